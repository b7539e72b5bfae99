package fineract_test

import (
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/fineractdouble"
)

func TestAnUnreadableAccountDoesNotHideTheHoldsOfOthers(t *testing.T) {
	var broken atomic.Bool
	var failing atomic.Value // the path of the history that times out
	system := bank(t, fineractdouble.Options{User: "mifos", Password: "password"}, func(h http.Handler) http.Handler {
		must(t, h.(*fineractdouble.Server).OpenAccount(fineractdouble.Account{Tenant: "green", ExternalID: "bob", Holder: "Bob", Opening: usd(1000)}))
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if broken.Load() && strings.Contains(r.URL.RawQuery, "associations=transactions") {
				if failing.CompareAndSwap(nil, r.URL.Path); failing.Load() == r.URL.Path {
					w.WriteHeader(http.StatusGatewayTimeout)
					return
				}
			}
			h.ServeHTTP(w, r)
		})
	}, basic)
	must(t, hold(system, t).Err())
	must(t, system.Hold(t.Context(), ams.HoldRequest{Reference: "b:hold", Account: "bob", Amount: usd(300)}).Err())
	broken.Store(true)
	list := func() ams.Outcome[[]ams.HeldAmount] {
		return system.(ams.HoldLister).HeldBefore(t.Context(), time.Now().Add(time.Hour), 0)
	}
	if holds, _ := list().Value(); len(holds) != 1 || holds[0].Reference != "b:hold" {
		t.Fatalf("the list is %v", list())
	}
	must(t, system.Release(t.Context(), ams.ReleaseRequest{Reference: "b:release", Hold: "b:hold"}).Err())
	if err := list().Err(); err == nil || !strings.Contains(err.Error(), "504") {
		t.Errorf("with nothing but the unreadable account, the list is %v", list())
	}
}
