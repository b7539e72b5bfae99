package fineract_test

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/fineract"
	"github.com/payhub/payhub/adapters/ams/guard"
	"github.com/payhub/payhub/internal/sim/fineractdouble"
)

func TestAnUnreadableAccountDoesNotHideTheHoldsOfOthers(t *testing.T) {
	var broken atomic.Bool
	var failing atomic.Value // the path of the history that times out
	system := bank(t, fineractdouble.Options{User: "mifos", Password: "password"}, func(h http.Handler) http.Handler {
		must(t, h.(*fineractdouble.Server).OpenAccount(fineractdouble.Account{Tenant: "green", ExternalID: "bob", Holder: "Bob", Opening: usd(1000)}))
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if broken.Load() && strings.HasSuffix(r.URL.Path, "/search") {
				if failing.CompareAndSwap(nil, r.URL.Path); failing.Load() == r.URL.Path {
					w.WriteHeader(http.StatusGatewayTimeout)
					return
				}
			}
			h.ServeHTTP(w, r)
		})
	}, basic)
	must(t, hold(system, t).Err())
	must(t, system.Hold(t.Context(), ams.HoldRequest{Reference: "b:hold", Account: "bob", Amount: usd(100)}).Err())
	broken.Store(true)
	list := func() ams.Outcome[[]ams.HeldAmount] {
		return system.(ams.HoldLister).HeldBefore(t.Context(), time.Now().Add(time.Hour), 0)
	}
	if holds, err := ams.FoundHolds(list()); len(holds) != 1 || holds[0].Reference != "b:hold" || err == nil {
		t.Fatalf("the list is %v", list())
	}
	must(t, system.Release(t.Context(), ams.ReleaseRequest{Reference: "b:release", Hold: "b:hold"}).Err())
	if err := list().Err(); err == nil || !strings.Contains(err.Error(), "504") {
		t.Errorf("with nothing but the unreadable account, the list is %v", list())
	}
}

// unindexed are notes as the first release wrote them: without the index of holds.
type unindexed struct {
	guard.Notes
	off *atomic.Bool
}

func (u unindexed) Once(ctx context.Context, name string, value []byte) (there []byte, written bool, err error) {
	if strings.HasPrefix(name, "held:") && !u.off.Load() {
		return value, true, nil
	}
	return u.Notes.Once(ctx, name, value)
}

func TestHoldsOfTheFirstReleaseAreFound(t *testing.T) {
	var upgraded, denied atomic.Bool
	var days, minutes atomic.Int64
	var double http.Handler
	now := func() time.Time {
		return time.Date(2026, 1, 1+int(days.Load()), 12, int(minutes.Load()), 0, 0, time.UTC)
	}
	options := mifos
	options.Now = now
	system := bank(t, options, func(h http.Handler) http.Handler {
		double = h
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if denied.Load() && strings.HasSuffix(r.URL.Path, "/audits") {
				h.(*fineractdouble.Server).Inject(fineractdouble.FaultForbidden)
			}
			h.ServeHTTP(w, r)
		})
	}, func(o *fineract.Options, url string) {
		basic(o, url)
		o.Notes, o.Now = unindexed{o.Notes, &upgraded}, now
	})
	for i := range 6 { // holds of the same amount that have ended, the last on the same day
		days.Add(1)
		id := fmt.Sprint("ended", i)
		must(t, holdOf(t, system, id, 100).Err())
		must(t, system.Release(t.Context(), ams.ReleaseRequest{Reference: ams.Reference(id + ":release"), Hold: ams.Reference(id + ":hold")}).Err())
	}
	must(t, holdOf(t, system, "old", 100).Err())
	upgraded.Store(true)
	minutes.Add(1) // drops the adapter's cache, as the restart of an upgrade does
	must(t, holdOf(t, system, "new", 100).Err())
	prepare(t, double, "alice", "another-program", "2", "")
	prepare(t, double, "alice", "elsewhere:hold", "3", "hold elsewhere:hold")
	post(t, double, "/savingsaccounts/1/transactions?command=holdAmount", `{"transactionAmount":1,"reasonForBlock":"court order"}`)
	list := func() (references []ams.Reference, err error) {
		holds, err := ams.FoundHolds(system.(ams.HoldLister).HeldBefore(t.Context(), now().Add(time.Hour), 0))
		for _, h := range holds {
			references = append(references, h.Reference)
		}
		return references, err
	}
	if got, err := list(); !slices.Equal(got, []ams.Reference{"new:hold", "old:hold", "elsewhere:hold"}) || err != nil {
		t.Errorf("found %v, %v", got, err)
	}
	denied.Store(true)
	if got, err := list(); !slices.Equal(got, []ams.Reference{"new:hold"}) || err == nil || !strings.Contains(err.Error(), "READ_AUDIT") {
		t.Errorf("without the audit trail, found %v, %v", got, err)
	}
}
