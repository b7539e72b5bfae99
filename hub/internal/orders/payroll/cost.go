package payroll

import (
	"context"

	"golang.org/x/sync/errgroup"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/rules/hooks"
)

const (
	// maxPriced bounds the evaluations of a tariff for one batch. A later row counts with the highest fee that the hub admits.
	maxPriced    = 5000
	priceWorkers = 16
)

// Cost is a row with the fees that it would get now.
type Cost struct {
	batch.HeldRow
	intake.Price
	// From is shared by the rows of one payer in one currency.
	From *Source
}

// Source is the account that some rows debit. Account is empty if it was not found, and Available if the balance is not known.
type Source struct {
	hooks.Customer
	Available money.Amount
}

// Costs prices rows as their payments would be priced now.
func (r Reviewer) Costs(ctx context.Context, evaluate hooks.Evaluate, order contract.BatchOrder, rows []batch.HeldRow) ([]Cost, error) {
	costs, sources := make([]Cost, len(rows)), map[payerKey]*Source{}
	lookups, cancel := context.WithTimeout(ctx, coverTimeout)
	defer cancel()
	for i, row := range rows {
		key := payerKeyOf(row.BatchRow)
		if sources[key] == nil {
			sources[key] = &Source{}
			if len(sources) <= maxPayers {
				sources[key] = r.findSource(lookups, order, row.BatchRow)
			}
		}
		costs[i] = Cost{HeldRow: row, From: sources[key]}
	}
	workers, ctx := errgroup.WithContext(ctx)
	workers.SetLimit(priceWorkers)
	for i := range costs {
		c := &costs[i]
		pricer := intake.Pricer{Orders: r.Orders, Payer: c.From.Customer}
		if i < maxPriced && c.From.Account != "" { // A tariff may depend on the account.
			pricer.Evaluate = evaluate
		}
		workers.Go(func() (err error) {
			c.Price, err = pricer.Row(ctx, r.Tenant, order, c.BatchRow)
			return err
		})
	}
	return costs, workers.Wait()
}

func (r Reviewer) findSource(ctx context.Context, order contract.BatchOrder, row contract.BatchRow) *Source {
	if r.System == nil {
		return &Source{}
	}
	found, err := r.findPayer(ctx, order, row)
	party, isKnown := found.Value()
	if err != nil || !isKnown {
		return &Source{}
	}
	source := &Source{Customer: r.Orders.CustomerAt(ctx, r.Tenant, r.System, party)}
	if balance, done := r.System.Balance(ctx, party.Account).Value(); done && string(balance.Available.Currency) == row.Amount.Currency {
		source.Available = balance.Available
	}
	return source
}
