package ops

import (
	"context"

	"github.com/payhub/payhub/flows/contract/money"
)

// OpenKind is the account of the journal that has an [OpenAmount].
type OpenKind string

// The kinds of open amounts.
const (
	OpenInSuspense OpenKind = "suspense"
	OpenReceivable OpenKind = PlaceReceivables
)

// OpenAmount is what a payment had in suspense, or was owed, at some time.
type OpenAmount struct {
	Kind          OpenKind
	TransactionID string
	Amount        money.Amount
	// Since is when the payment started, in ms since the epoch.
	Since int64
}

// OpenAmountsAt lists a tenant's suspense and receivables, oldest first. Like a day's journal, it counts only the payments that have
// started before a time, in ms since the epoch. So it also has the amounts that were settled later, until retention deletes them.
func (s *Store) OpenAmountsAt(ctx context.Context, tenant string, before int64) (open []OpenAmount, err error) {
	ctx, started := WithTenants(ctx, []string{tenant}), Period{To: before}
	for _, kind := range []OpenKind{OpenInSuspense, OpenReceivable} {
		var c condition
		c.where(everOpen[kind])
		c.within("started_at", started)
		err := eachPage(ctx, s, transferList, c, "startedAt", func(t *Transfer) error {
			if t.Payment.CheckAdjustable() != nil {
				return nil
			}
			l, err := s.loadLineageWithin(ctx, t.Payment, started)
			if err != nil {
				return err
			}
			for _, amount := range openAmountsOf(ctx, kind, *t, l) {
				open = append(open, OpenAmount{Kind: kind, TransactionID: t.TransactionID, Amount: amount, Since: t.StartedAt})
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	return open, nil
}

// everOpen has the conditions of the two partial indexes.
var everOpen = map[OpenKind]string{OpenInSuspense: "suspended > 0", OpenReceivable: "owed > 0"}

func openAmountsOf(ctx context.Context, kind OpenKind, t Transfer, l storedLineage) (amounts []money.Amount) {
	if kind == OpenReceivable {
		for _, r := range receivablesOf(ctx, t, l) {
			amounts = append(amounts, r.Owed)
		}
		return amounts
	}
	for _, s := range l.suspense(ctx) {
		if s.Remaining.IsPositive() {
			amounts = append(amounts, s.Remaining)
		}
	}
	return amounts
}
