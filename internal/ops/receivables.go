package ops

import (
	"cmp"
	"context"
	"slices"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment/lineage"
)

// PlaceReceivables is the position of what the tenant is owed for debits that payments could not make.
const PlaceReceivables = "receivables"

// Receivable is a debit of a COMMITTED payment that no account has paid in full.
type Receivable struct {
	TransactionID string `json:"transactionId"`
	InstanceKey   int64  `json:"processInstanceKey,string"`
	Leg           string `json:"leg"`
	Tenant        string `json:"tenantId"`
	// Account is the debtor's. It is empty if no account is known to owe the money.
	Account string       `json:"account,omitempty"`
	Amount  money.Amount `json:"amount"`
	// Owed is what has been neither recovered nor written off.
	Owed money.Amount `json:"owed"`
	// Since is when the payment started, in ms since the epoch.
	Since int64 `json:"since"`
}

// OpenReceivables lists the receivables of the payments of a period, oldest first. A page may be short before the last one.
func (s *Store) OpenReceivables(ctx context.Context, started Period, p Page) (List[Receivable], error) {
	return openMoney[Receivable]{s, mayOwe, receivablesOf}.list(ctx, started, p)
}

// DebtInCollection returns the oldest receivable that the hub still collects from an account, or [ErrNotFound].
func (s *Store) DebtInCollection(ctx context.Context, tenant, account string) (debt Receivable, err error) {
	debts, err := s.Debts(ctx)
	for _, d := range debts {
		if d.Tenant != tenant || d.Account != account {
			continue
		}
		t, err := s.Transfer(ctx, d.Of.ID)
		if err != nil {
			return debt, err
		}
		open, err := openMoney[Receivable]{s, mayOwe, receivablesOf}.of(ctx, t)
		if err != nil {
			return debt, err
		}
		if i := slices.IndexFunc(open, func(r Receivable) bool { return r.Leg == d.Leg }); i >= 0 {
			return open[i], nil
		}
	}
	return debt, cmp.Or(err, ErrNotFound)
}

// ReceivableRows lists the open receivables of each payment that has some.
func (o OpenWork) ReceivableRows(ctx context.Context, p WorkPage) (open []WorkRow[[]Receivable], err error) {
	return openMoney[Receivable]{o.store, mayOwe, receivablesOf}.rows(ctx, p)
}

func receivablesOf(ctx context.Context, t Transfer, l storedLineage) (open []Receivable) {
	for _, leg := range lineage.Receivables(l.Payment) {
		if owed := l.Leg(leg.ID).Held; owed.IsPositive() && inScope(ctx, leg.Tenant) {
			open = append(open, Receivable{
				TransactionID: t.TransactionID, InstanceKey: t.InstanceKey, Leg: leg.ID, Tenant: leg.Tenant, Account: leg.Debtor,
				Amount: leg.Amount, Owed: owed, Since: t.StartedAt,
			})
		}
	}
	return open
}
