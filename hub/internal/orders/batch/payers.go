package batch

import (
	"context"
	"sync"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/rules/payers"
	"github.com/payhub/payhub/internal/payment"
)

// bindingsOf returns the bindings that a file, the part of it that was approved, and its retries share.
func bindingsOf(engine Engine, tenant string, order contract.BatchOrder) payers.Order {
	return payers.Order{Engine: engine, Tenant: tenant, ID: fileOf(order)}
}

// PayerOf returns the account that a row will debit. That is empty if the row will fail for lack of one.
// The result is nil if the account is not known yet.
func PayerOf(
	ctx context.Context, engine Engine, tenant string, order contract.BatchOrder, row contract.BatchRow,
) (*contract.BatchPayer, error) {
	return (&rowPayers{engine: engine, tenant: tenant, order: order}).of(ctx, row)
}

// rowPayers reads the accounts that the payers of a batch had at its acceptance. It is safe for concurrent use.
type rowPayers struct {
	engine Engine
	tenant string
	order  contract.BatchOrder
	// found has the *contract.BatchPayer of each party whose record was read.
	found sync.Map
}

// of returns nil if the row's payment must look its payer up. A retry debits the account that an earlier attempt has found.
func (p *rowPayers) of(ctx context.Context, row contract.BatchRow) (*contract.BatchPayer, error) {
	if p.order.Retry == nil {
		return p.stored(ctx, row.Payer)
	}
	for _, attempt := range p.order.Retry.Of {
		earlier, err := load(ctx, p.engine, PaymentKey(p.tenant, attempt, row.Row))
		if err != nil {
			return nil, err
		}
		if earlier == nil {
			continue
		}
		if leg := earlier.Leg(payment.PayerLeg); leg != nil && leg.Account != "" {
			return &contract.BatchPayer{Account: leg.PartyAccount(), Name: leg.Name}, nil
		}
	}
	payer, err := p.stored(ctx, row.Payer)
	if payer != nil && payer.Account == "" { // Such a row is retried because its payer has an account now.
		return nil, nil
	}
	return payer, err
}

func (p *rowPayers) stored(ctx context.Context, party contract.Party) (*contract.BatchPayer, error) {
	if cached, isCached := p.found.Load(party); isCached || !payers.IsAlias(party) {
		payer, _ := cached.(*contract.BatchPayer)
		return payer, nil
	}
	payer, isStored, err := bindingsOf(p.engine, p.tenant, p.order).Read(ctx, party)
	if err != nil || !isStored {
		return nil, err
	}
	p.found.Store(party, payer)
	return payer, nil
}
