//go:build integration || slow

package railtest_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/rail/railtest"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

// fake is a correct rail unless it has a bug. Its parties are named after what the provider does.
type fake struct {
	bug        string
	idempotent bool

	mu      sync.Mutex
	sends   int
	results map[string]rail.Result
	moved   []rail.Operation
}

func (f *fake) Capabilities(context.Context) (rail.Capabilities, error) {
	if f.bug == "lists nothing" {
		return rail.Capabilities{}, nil
	}
	cancels := f.bug == "" || strings.Contains(f.bug, "cancel")
	return rail.Capabilities{Operations: []rail.Kind{rail.Payout}, Idempotent: f.idempotent, Statement: true, Cancels: cancels}, nil
}

func (f *fake) Statement(_ context.Context, from, to time.Time) (s rail.Statement, err error) {
	for _, op := range f.moved {
		m := rail.Movement{Kind: rail.MovementPayment, Reference: op.Reference, Amount: op.Amount.Neg()}
		if f.bug == "lists no signs" {
			m.Amount = op.Amount
		}
		within := !op.SentAt.Before(from) && op.SentAt.Before(to)
		if within && f.bug != "lists no movement" || f.bug == "ignores the period" {
			s.Movements = append(s.Movements, m)
		}
	}
	return s, nil
}

func (f *fake) FindParty(context.Context, contract.Party) (string, rail.Result) {
	return "", f.unless("finds no party", rail.Result{State: rail.Done}, rail.Rejected)
}

// unless returns the correct result, or the wrong state if the rail has the bug.
func (f *fake) unless(bug string, correct rail.Result, wrong rail.State) rail.Result {
	if f.bug == bug {
		return rail.Result{State: wrong}
	}
	return correct
}

// key is the provider's name for an operation.
func (f *fake) key(op rail.Operation) string {
	switch f.bug {
	case "keeps the start of a reference":
		return rail.ShortReference(op.Reference)[:32]
	case "keeps the end of a reference":
		return op.Reference[len(op.Reference)-30:]
	}
	return op.Reference
}

func (f *fake) Send(ctx context.Context, op rail.Operation) rail.Result {
	f.mu.Lock()
	defer f.mu.Unlock()
	if ctx.Err() != nil {
		return f.unless("ignores the deadline", rail.Result{State: rail.NotSent}, rail.Done)
	}
	if first, seen := f.results[f.key(op)]; seen && f.idempotent && f.bug != "pays twice" {
		return f.unless("rejects a duplicate", first, rail.Rejected)
	}
	f.sends++
	if op.Party.ID != "rejected" || f.bug == "lists a failed attempt" {
		f.moved = append(f.moved, op)
	}
	done := rail.Result{State: rail.Done, ProviderReference: fmt.Sprint("R", f.sends)}
	stored, response := done, done
	if op.Amount.Minor%100 != 0 && f.bug == "drops the cents" {
		response = rail.Executed(op, done.ProviderReference, amount)
	}
	switch op.Party.ID {
	case "rejected":
		response = rail.Result{State: rail.Rejected}
		stored = f.unless("reports a failure as done", response, rail.Done)
	case "pending":
		stored, response.State = f.unless("forgets a pending operation", done, rail.None), rail.Pending
	case "lost":
		response = f.unless("rejects on a timeout", rail.Result{}, rail.Rejected)
	case "unlisted":
		stored, response.State = f.unless("rejects by default", rail.Result{}, rail.Rejected), rail.Pending
	}
	f.results[f.key(op)] = stored
	return response
}

// Cancel always comes too late.
func (f *fake) Cancel(_ context.Context, op rail.Operation) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	result := f.unless("calls a late cancellation rejected", f.results[f.key(op)], rail.Rejected)
	f.results[f.key(op)] = f.unless("forgets what it cancels", result, rail.None)
	return nil
}

func (f *fake) Query(_ context.Context, op rail.Operation) rail.Result {
	f.mu.Lock()
	defer f.mu.Unlock()
	result, seen := f.results[f.key(op)]
	switch {
	case !seen:
		return f.unless("rejects what it does not know", rail.Result{State: rail.None}, rail.Rejected)
	case op.Party.ID != "paid":
		return result
	case op.Amount != amount && f.bug == "drops the receipt of a mismatch":
		return rail.Executed(op, "", amount)
	case op.Amount != amount:
		return f.unless("ignores the amount", rail.Executed(op, result.ProviderReference, amount), rail.Done)
	case op.ProviderReference == "":
		return f.unless("finds only by receipt", result, rail.None)
	}
	return f.unless("forgets a receipt", result, rail.None)
}

var amount = money.Amount{Minor: 100, Currency: "USD"}

func TestEachCheckFindsItsBug(t *testing.T) {
	mismatch := []string{"payout: an operation that the provider has for another amount is a mismatch"}
	statement := []string{"payout: an operation is on the statement once"}
	cancellation := []string{"payout: a cancellation leaves the outcome to the provider"}
	copies := []string{"payout: a repeated operation is executed once", "payout: concurrent copies are executed once"}
	for _, c := range []struct {
		bug        string
		idempotent bool
		failures   []string
	}{
		{"", true, nil},
		{"", false, nil},
		{"lists nothing", true, []string{"the capabilities list an operation"}},
		{"finds no party", true, []string{"a party that can be paid is found"}},
		{"forgets a receipt", true, []string{"payout: an operation is done and stays done"}},
		{"finds only by receipt", true, nil},
		{"finds only by receipt", false, []string{"payout: an operation is found after its response was lost"}},
		{"rejects what it does not know", true, []string{"payout: an operation that was never sent is none"}},
		{"pays twice", true, copies},
		{"rejects a duplicate", true, copies},
		{"ignores the deadline", true, []string{"payout: an operation is not sent after its deadline"}},
		{"reports a failure as done", true, []string{"payout: a rejected operation stays rejected"}},
		{"forgets a pending operation", true, []string{"payout: a pending operation ends"}},
		{"calls a late cancellation rejected", true, cancellation},
		{"forgets what it cancels", true, cancellation},
		{"rejects on a timeout", true, []string{"payout: a lost response of the provider is not a rejection"}},
		{"ignores the amount", true, mismatch},
		{"drops the receipt of a mismatch", true, mismatch},
		{"drops the cents", true, []string{"payout: an amount with minor units is moved exactly or rejected"}},
		{"lists a failed attempt", true, []string{"payout: a rejected operation moves nothing on the statement"}},
		{"lists no signs", true, statement},
		{"lists no movement", true, statement},
		{"ignores the period", true, statement},
		{"keeps the start of a reference", true, []string{"payout: similar references are different operations"}},
		{"keeps the end of a reference", false, []string{"payout: similar references are different operations"}},
		{"rejects by default", true, []string{"payout: an unlisted code is unknown"}},
	} {
		synctest.Test(t, func(t *testing.T) {
			subject := railtest.Subject{
				Rail: &fake{bug: c.bug, idempotent: c.idempotent, results: map[string]rail.Result{}}, Amount: amount,
				Paid: contract.Party{ID: "paid"}, Rejected: contract.Party{ID: "rejected"}, Pending: contract.Party{ID: "pending"},
				Lost: contract.Party{ID: "lost"}, Unlisted: contract.Party{ID: "unlisted"},
			}
			var failures []string
			for _, check := range railtest.Checks() {
				r := check.Run(t.Context(), subject)
				if r.State == railtest.Failed {
					failures = append(failures, r.Check)
				}
				if r.State != railtest.Passed && r.Found == "" {
					t.Errorf("%+v is not explained", r)
				}
			}
			if !slices.Equal(failures, c.failures) {
				t.Errorf("a rail that %q (idempotent: %t) fails %q, want %q", c.bug, c.idempotent, failures, c.failures)
			}
		})
	}
}
