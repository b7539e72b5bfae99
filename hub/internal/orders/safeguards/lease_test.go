package safeguards

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/payhub/payhub/hub/internal/execution/executor"
	"github.com/payhub/payhub/hub/internal/records/settings"
	"github.com/payhub/payhub/hub/internal/rules/velocity"
	"github.com/payhub/payhub/internal/payment"
)

func TestAnExecutorWithoutALeaseServesOnlyEarlierPayments(t *testing.T) {
	var lease settings.Lease
	const before, after = 1_000, 60_000
	lease.Renew(time.UnixMilli(before))
	e := &executor.Executor{
		Limits:   velocity.TenantLimits{}.Claim,
		Schedule: executor.Schedule{Due: func(context.Context, *payment.Payment) (payment.Due, error) { return payment.Due{}, nil }},
	}
	RequireLease(e, &lease)
	for _, c := range []struct {
		name          string
		accepted, due int64
		want          error
	}{
		{"accepted before the outage", before, 0, nil},
		{"accepted during it", after, 0, settings.ErrOutdated},
		{"due during it", before, after, settings.ErrOutdated},
	} {
		p := &payment.Payment{Legs: []payment.Leg{{ID: payment.PayerLeg}}}
		p.History.AcceptedAt, p.Terms.ExecuteAt = c.accepted, c.due
		_, limits := e.Limits(t.Context(), p, payment.Spender{Account: "green-1"})
		_, due := e.Due(t.Context(), p)
		if !errors.Is(limits, c.want) || !errors.Is(due, c.want) {
			t.Errorf("%s: the limits give %v, and the due settings %v", c.name, limits, due)
		}
	}
}
