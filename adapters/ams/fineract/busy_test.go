package fineract_test

import (
	"net/http"
	"sync/atomic"
	"testing"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/fineract"
	"github.com/payhub/payhub/internal/sim/fineractdouble"
)

// That a repeat is turned away says nothing about the command that still runs.
func TestTooManyRequestsAfterTooEarlyIsUnknown(t *testing.T) {
	var posts atomic.Int32
	system := bank(t, fineractdouble.Options{User: "mifos", Password: "password"}, func(next http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			switch {
			case !r.URL.Query().Has("action"): // reads
				next.ServeHTTP(w, r)
			case posts.Add(1) == 1:
				w.WriteHeader(http.StatusTooEarly)
			default:
				w.WriteHeader(http.StatusTooManyRequests)
			}
		})
	}, func(o *fineract.Options, _ string) { o.User, o.Password = "mifos", "password" })
	if got := system.Hold(t.Context(), ams.HoldRequest{Reference: "t:hold", Account: "alice", Amount: usd(100)}); got.Kind() != ams.KindUnknown {
		t.Errorf("%v, want it unknown", got)
	}
}
