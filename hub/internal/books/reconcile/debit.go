package reconcile

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/ops"
)

// debitLookback is the number of days before a row in which its payout may have started without being missed yet.
const debitLookback = 7

// checkDebit looks for a payout that has debited a customer for the row's money, or may still do so.
func (c Credit) checkDebit(ctx context.Context) (problem string, err error) {
	s, tenant, b := c.service, c.target.Tenant, c.target.Booking
	m, err := NewMatcher(ctx, s, tenant)
	if err != nil {
		return "", err
	}
	if problem, err = c.findWithdrawnCredit(ctx, m.run.bookings); problem != "" || err != nil {
		return problem, err
	}
	day, err := dayOf(b.Day, cmp.Or(s.Tenants[tenant].Zone, time.UTC))
	if err != nil {
		return "", err
	}
	missing, err := ops.NewBreakCases(s.store).PaymentsWithoutRows(ctx, tenant, b.Place)
	if err != nil {
		return "", err
	}
	row := amountOf(*b)
	visit := func(t *ops.PaymentRecord) error {
		p := m.run.paymentOf(t)
		isLike := p.concerns(tenant) && p.Transit.Place == b.Place && p.moved() == row && !isMadeBy(t, *b)
		switch {
		case problem != "", !isLike, p.State == contract.Aborted, p.Transit.Void:
			return nil
		case !p.State.Final():
			problem = "the row may be the unfinished payout " + p.ID + ": match it to that, or decide that first"
			return nil
		}
		isFree, err := m.isFree(ctx, t, p, false, missing[p.ID])
		if isFree {
			problem = "the row may be the payment " + p.ID + ", which no statement has: match it to that, or book that payment's own break first"
		}
		return err
	}
	records := ops.NewPaymentRecords(s.store)
	for id := range missing {
		if err := records.Named(ctx, []string{id}, visit); err != nil {
			return "", err
		}
	}
	recent := ops.Period{From: day.from.AddDate(0, 0, -debitLookback).UnixMilli(), To: day.to.Add(cutoffMargin).UnixMilli()}
	err = errors.Join(
		records.Unfinished(ctx, tenant, recent.To, visit),
		records.OfAmount(ctx, tenant, row.abs().money().Decimal(), recent, visit),
	)
	return problem, err
}
