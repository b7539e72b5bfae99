package fineract_test

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/fineract"
	"github.com/payhub/payhub/adapters/ams/guard"
	"github.com/payhub/payhub/internal/sim/fineractdouble"
)

// countedIndex counts the requests for the index of holds.
type countedIndex struct {
	guard.Notes
	requests *atomic.Int64
}

func (c countedIndex) Once(ctx context.Context, name string, value []byte) (there []byte, written bool, err error) {
	c.count(name)
	return c.Notes.Once(ctx, name, value)
}

func (c countedIndex) Read(ctx context.Context, name string) ([]byte, error) {
	c.count(name)
	return c.Notes.Read(ctx, name)
}

func (c countedIndex) count(name string) {
	if strings.HasPrefix(name, "held:") {
		c.requests.Add(1)
	}
}

// The holds of a payroll share one list of the index.
func TestEqualHoldsCostOneIndexRequestEachAndAreAllFound(t *testing.T) {
	const each = 20
	var requests atomic.Int64
	var options fineract.Options
	now := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	clock := func() time.Time { return now }
	withoutAuditTrail := func(h http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if strings.HasSuffix(r.URL.Path, "/audits") {
				w.WriteHeader(http.StatusForbidden)
				return
			}
			h.ServeHTTP(w, r)
		})
	}
	first := bank(t, fineractdouble.Options{User: "mifos", Password: "password", Now: clock}, withoutAuditTrail, func(o *fineract.Options, url string) {
		basic(o, url)
		o.Notes, o.Now = countedIndex{o.Notes, &requests}, clock
		options = *o
	})
	second, err := fineract.New(options) // another node
	must(t, err)
	holdAll := func(system ams.System, round string) {
		var holds sync.WaitGroup
		for i := range each {
			holds.Go(func() {
				request := ams.HoldRequest{Reference: ams.Reference(fmt.Sprintf("%s%d:hold", round, i)), Account: "alice", Amount: usd(1)}
				if err := system.Hold(t.Context(), request).Err(); err != nil {
					t.Error(err)
				}
			})
		}
		holds.Wait()
	}
	if holdAll(first, "a"); requests.Load() != each {
		t.Errorf("%d holds made %d requests for the index", each, requests.Load())
	}
	holdAll(second, "b")
	holdAll(first, "c") // its cached end is stale
	if holds, err := ams.FoundHolds(second.HeldBefore(t.Context(), now.Add(time.Hour), 0)); len(holds) != 3*each || err != nil {
		t.Errorf("found %d of %d holds: %v", len(holds), 3*each, err)
	}
}
