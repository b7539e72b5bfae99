package histories

import (
	"net/http"
	"strings"
	"testing"
)

// plantedBugs are put between the hub and the world, so the product needs no hook for them.
var plantedBugs = []struct {
	name, kind string
	plant      func(w *world)
}{
	{"a credit is sent twice", once + ": the accounts have more than the rail has moved", func(w *world) {
		w.cores[green].tamper = func(e entry) []entry {
			if e.Account != "shop" {
				return []entry{e}
			}
			again := e
			again.Reference += "-again"
			return []entry{e, again}
		}
	}},
	{"a failed row cannot be retried", owed + ": no retry pays an unpaid wage", func(w *world) {
		w.hub.intercept = func(request string) *response {
			if strings.HasSuffix(request, "/retry") {
				return &response{http.StatusConflict, "{}"}
			}
			return nil
		}
	}},
	{"the suspense list is empty", books + ": the suspense account differs from its open items", respondsWithNoItems("/api/v1/suspense")},
	{"the feed is empty", views + ": the feed differs from the payment", respondsWithNoItems("/v1/events")},
	{"a stranger is debited too", authority + ": the account bob is debited without authority", func(w *world) {
		w.cores[green].tamper = func(e entry) []entry {
			if e.change() >= 0 {
				return []entry{e}
			}
			return []entry{e, {Reference: e.Reference + "-again", Account: "bob", Direction: "DEBIT", Amount: 1}}
		}
	}},
}

func respondsWithNoItems(path string) func(*world) {
	return func(w *world) {
		w.hub.intercept = func(request string) *response {
			if strings.HasPrefix(request, "GET "+path) {
				return &response{http.StatusOK, `{"items": []}`}
			}
			return nil
		}
	}
}

func TestPlantedBugsTripTheirChecks(t *testing.T) {
	h := parse(`
		hub defaults
		deposit d1 from=zoe to=shop amount=26 typed=typo
		batch b2 rows=wes:100 rail=rejected`)
	if r := replay(t, h, func(*world) {}); len(r.findings) > 0 {
		t.Errorf("the history fails without a bug:\n%s", r)
	}
	for _, bug := range plantedBugs {
		if r := replay(t, h, bug.plant); !r.has(bug.kind) {
			t.Errorf("%s, and the judge does not find %q:\n%s", bug.name, bug.kind, r)
		}
	}
}
