package executor_test

import (
	"context"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// failingUntil is a rail that gives one result to every request and query before a time.
type failingUntil struct {
	onRail
	end    time.Time
	result rail.Result
}

func (r failingUntil) Send(ctx context.Context, op rail.Operation) rail.Result {
	if r.now().Before(r.end) {
		return r.result
	}
	return r.onRail.Send(ctx, op)
}

func (r failingUntil) Query(ctx context.Context, op rail.Operation) rail.Result {
	if r.now().Before(r.end) {
		return r.result
	}
	return r.onRail.Query(ctx, op)
}

func TestAPromptWaitsForARateLimitAsInAQueue(t *testing.T) {
	throttled := rail.Result{Busy: true}
	for _, c := range []struct {
		name    string
		rules   payment.RulesVersion
		result  rail.Result
		lasts   time.Duration
		state   contract.State
		prompts int
	}{
		{"a short rate limit", payment.CurrentRules, throttled, 100 * time.Second, contract.Committed, 1},
		{"a long rate limit", payment.CurrentRules, throttled, 125 * time.Second, contract.Aborted, 0},
		{"lost responses", payment.CurrentRules, rail.Result{}, 40 * time.Second, contract.Aborted, 0},
		{"earlier rules", payment.FourthRules, throttled, 40 * time.Second, contract.Aborted, 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			collection := terms()
			collection.Rules, collection.PayeeTenant, collection.PayerRail = c.rules, "green", "acme"
			h := startReady(t, contract.PaymentCollection, collection)
			h.provider.idempotent = true
			limited := failingUntil{onRail{h.provider, "acme"}, h.now().Add(c.lasts), c.result}
			h.executor.Rails = func(payment.Place) (rail.Rail, bool) { return limited, true }
			h.run(10 * time.Minute)
			if got := h.payment().Status(); got.State != c.state || len(h.provider.requests) != c.prompts {
				t.Errorf("after %d prompts, the collection is %+v", len(h.provider.requests), got)
			}
		})
	}
}

func TestAThrottledPromptIsNotSentAfterItsCallersExpiry(t *testing.T) {
	collection := terms()
	collection.Rules, collection.PayeeTenant, collection.PayerRail = payment.CurrentRules, "green", "acme"
	collection.ExpiresAt = epoch.Add(45 * time.Second).UnixMilli()
	h := startReady(t, contract.PaymentCollection, collection)
	h.provider.idempotent = true
	limited := failingUntil{onRail{h.provider, "acme"}, h.now().Add(time.Minute), rail.Result{Busy: true}}
	h.executor.Rails = func(payment.Place) (rail.Rail, bool) { return limited, true }
	h.run(10 * time.Minute)
	if got := h.payment().Status(); got.State != contract.Aborted || len(h.provider.requests) != 0 {
		t.Errorf("after %d prompts, the collection is %+v", len(h.provider.requests), got)
	}
}
