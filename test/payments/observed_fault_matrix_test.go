//go:build integration || slow

package payments_test

import (
	"testing"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// Each operation of a payment meets each fault once. Whatever the answer's fate, the outcome is found out, nothing is
// done twice, and the status is what the ledgers' books say.
func TestEveryFaultAtEveryOperation(t *testing.T) {
	for _, operation := range []struct {
		target string
		except map[string]outcome // other than committed, by kind
	}{
		{target: "greenbank/lookup-party", except: map[string]outcome{"wrong-id": wrongPayer}},
		{target: "bluebank/lookup-party", except: map[string]outcome{"wrong-id": wrongPayee}},
		{target: "bluebank/quote"},
		{target: "greenbank/hold"},
		{target: "bluebank/credit"},
		{target: "greenbank/book"},
	} {
		hubtest.Run(t, operation.target, func(t *testing.T) {
			p := dev.StartWithoutLegs(t, "")
			books := newExpectation(p)
			for _, kind := range []string{"answer-lost-after-commit", "error-5xx", "stall", "wrong-id", "duplicate-answer"} {
				setFaults(t, p, dev.Fault{Kind: kind, Target: operation.target, Count: 1, Delay: "100ms"})
				want, other := operation.except[kind]
				if !other {
					want = committed
				}
				end := books.pay(t, kind, want)
				if hits := hit(t, p); hits != 1 {
					t.Errorf("%s at %s: hit %d times; the payment ended %+v", kind, operation.target, hits, end)
				}
			}
		})
	}
}
