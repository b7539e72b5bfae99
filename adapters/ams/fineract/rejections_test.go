package fineract_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/internal/sim/fineractdouble"
)

func credit(t *testing.T, system ams.System) ams.Outcome[ams.Receipt] {
	return system.Credit(t.Context(), ams.CreditRequest{Reference: "t:credit", Account: "alice", Amount: usd(200)})
}

// Fineract executes one copy of a command and responds to the other with an error. Even a known rejection must not hide the credit.
func TestAnErrorForOneCopyDoesNotHideTheOther(t *testing.T) {
	for _, code := range []string{"error.msg.data.integrity.issue", "error.msg.saving.account.blocked.transaction.not.allowed"} {
		t.Run(code, func(t *testing.T) {
			var met atomic.Bool
			system := bank(t, fineractdouble.Options{User: "mifos", Password: "password"}, func(h http.Handler) http.Handler {
				return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
					if !r.URL.Query().Has("action") || met.Swap(true) {
						h.ServeHTTP(w, r)
						return
					}
					h.ServeHTTP(httptest.NewRecorder(), r)
					w.WriteHeader(http.StatusForbidden)
					_, _ = io.WriteString(w, `{"userMessageGlobalisationCode":"`+code+`"}`)
				})
			}, basic)
			if outcome := credit(t, system); outcome.Kind() != ams.KindDone && outcome.Kind() != ams.KindUnknown {
				t.Fatalf("the account is credited, and the outcome is %s", outcome)
			}
			must(t, credit(t, system).Err())
			expectBalance(t, system, 1200, 0)
		})
	}
}
