package server

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/payments/executor"
	"github.com/payhub/payhub/hub/internal/settings"
	"github.com/payhub/payhub/internal/payment"
)

func TestAnExecutorWithoutALeaseServesOnlyEarlierPayments(t *testing.T) {
	var lease settings.Lease
	const before, after = 1_000, 60_000
	lease.Renew(time.UnixMilli(before))
	e := &executor.Executor{
		Limits: tenantLimits{}.claim,
		Screen: func(context.Context, *payment.Payment, *payment.Leg) (contract.Result, error) {
			return contract.Result{}, nil
		},
	}
	requireLease(e, &lease)
	for _, c := range []struct {
		name           string
		accepted, due  int64
		limits, screen error
	}{
		{"accepted before the outage", before, 0, nil, nil},
		{"accepted during it", after, 0, settings.ErrOutdated, nil},
		{"due during it", before, after, settings.ErrOutdated, settings.ErrOutdated},
	} {
		p := &payment.Payment{Legs: []payment.Leg{{ID: payment.PayerLeg}}}
		p.History.AcceptedAt, p.Terms.ExecuteAt = c.accepted, c.due
		_, limits := e.Limits(t.Context(), p, "green-1")
		_, screen := e.Screen(t.Context(), p, nil)
		if !errors.Is(limits, c.limits) || !errors.Is(screen, c.screen) {
			t.Errorf("%s: the limits give %v, and the screening %v", c.name, limits, screen)
		}
	}
}
