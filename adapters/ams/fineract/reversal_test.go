package fineract_test

import (
	"net/http"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/internal/sim/fineractdouble"
)

// expectBalance expects what alice has, and what of it is held.
func expectBalance(t *testing.T, system ams.System, ledger, held int64) {
	t.Helper()
	expectBalanceOf(t, system, "alice", ledger, held)
}

// mostRefusals is more than the adapter sends a command in one attempt.
const mostRefusals = 8

// A credit is undone in two steps. An account that is blocked between them keeps the hold, so the reversal is neither done nor
// refused until the account is open again.
func TestAReversalThatWasRefusedHalfwayIsFinished(t *testing.T) {
	var double *fineractdouble.Server
	stand := func(standing ams.Standing) {
		if err := double.SetStanding("green", "alice", standing); err != nil {
			t.Error(err)
		}
	}
	var credited atomic.Bool
	block := sync.OnceFunc(func() { stand(ams.StandingFrozen) })
	system := bank(t, fineractdouble.Options{User: "mifos", Password: "password"}, func(h http.Handler) http.Handler {
		double = h.(*fineractdouble.Server)
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Query().Get("action") == "CREATE" && credited.Swap(true) {
				block()
			}
			h.ServeHTTP(w, r)
		})
	}, basic)
	if err := system.Credit(t.Context(), ams.CreditRequest{Reference: "t:credit", Account: "alice", Amount: usd(200)}).Err(); err != nil {
		t.Fatal(err)
	}
	reverse := func() ams.Outcome[ams.Receipt] {
		return system.Reverse(t.Context(), ams.ReverseRequest{Reference: "t:reverse", Original: "t:credit"})
	}
	for range mostRefusals {
		if outcome := reverse(); outcome.Kind() != ams.KindUnknown {
			t.Fatalf("on the blocked account: %s", outcome)
		}
	}
	expectBalance(t, system, 1200, 200)
	stand(ams.StandingOpen)
	if err := reverse().Err(); err != nil {
		t.Fatalf("on the open account: %v", err)
	}
	expectBalance(t, system, 1000, 0)
}
