//go:build integration || slow

package histories

import (
	"fmt"
	"net/http"
	"slices"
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
	{"a failed row cannot be retried", owed + ": no retry pays an unpaid wage", func(w *world) { rejects(w, "/retry") }},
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

func respondsWithNoItems(path string) func(*world) { return respondsWith(path, `{"items": []}`) }

func respondsWith(path, body string) func(*world) {
	return func(w *world) {
		w.hub.intercept = func(request string) *response {
			if strings.HasPrefix(request, "GET "+path) {
				return &response{http.StatusOK, body}
			}
			return nil
		}
	}
}

// rejects makes the hub reject the requests with some endings.
func rejects(w *world, endings ...string) {
	w.hub.intercept = func(request string) *response {
		if slices.ContainsFunc(endings, func(ending string) bool { return strings.HasSuffix(request, ending) }) {
			return &response{http.StatusConflict, "{}"}
		}
		return nil
	}
}

// redirects books the postings of one direction and account on another.
func redirects(w *world, direction, from, to string) {
	earlier := w.cores[green].tamper
	w.cores[green].tamper = func(e entry) []entry {
		if e.Direction == direction && e.Account == from {
			e.Account = to
		}
		return earlier(e)
	}
}

// plantedEndings share a run where they do not hide each other, because each run starts a hub.
var plantedEndings = []struct {
	name, script string
	kinds        []string
	plant        func(w *world)
}{
	{
		"no work can be closed, and the hub sees no funds", `
		hub defaults rows=opaque
		deposit d1 from=zoe to=shop amount=26
		spend account=shop keep=5
		rail-returns d1 by=push
		deposit d2 from=zoe to=shop amount=10 typed=typo
		deposit d3 from=zoe to=shop amount=11 row=other notified=no
		collect c6 from=wes to=shop amount=100 rail=pending
		decide c6 outcome=done
		refund c6 amount=0.01 as=r7
		rail-rejects c6 by=callback`,
		[]string{
			owed + ": a debtor's funds are not collected", ending + ": an item stays open: receivables",
			ending + ": an item stays open: suspense", ending + ": an item stays open: doubts DECISION_CONTRADICTED",
			ending + ": an item stays open: exceptions payment.contradicted", ending + ": an item stays open: breaks missing-in-hub",
		},
		func(w *world) {
			w.cores[green].hidesFunds = true
			rejects(w, "/recover", "/write-off", "/assign", "/dismiss", "/book")
			rejected := w.hub.intercept
			w.hub.intercept = func(request string) *response {
				if c := w.item("c6"); c != nil && w.paymentOf(c).State == inDoubt && strings.HasSuffix(request, "/decide") {
					return &response{http.StatusConflict, "{}"}
				}
				return rejected(request)
			}
		},
	},
	{
		"an offer changes nothing, a break is hidden, and the close has a leftover", `
		hub defaults rows=opaque
		deposit d1 from=zoe to=shop amount=26 row=other notified=no`,
		[]string{
			ending + ": an item of incidents needs more than three actions", owed + ": the accounts have less than the rail has moved",
			books + ": the day's close has open items",
		},
		func(w *world) {
			const items = `{"items": [{"id": "i", "kind": "incidents", "offers": [{"id": "retry", "path": "/planted", "body": {"n": %d}}]}]}`
			w.hub.intercept = func(request string) *response {
				switch {
				case strings.HasPrefix(request, "GET /api/v1/work/items"):
					return &response{http.StatusOK, fmt.Sprintf(items, len(w.taken["i"]))}
				case strings.HasSuffix(request, "/planted"):
					return &response{http.StatusOK, `{"state": "DONE"}`}
				}
				return nil
			}
		},
	},
	{
		"postings go to the wrong accounts, and the journal is empty", `
		hub defaults exchange=euros
		deposit d1 from=zoe to=shop amount=26
		correct-credit d1 to=bob as=k2
		rail-returns d1 by=push
		pay p3 from=ann to=wes amount=10`,
		[]string{
			owed + ": an account has lost money that it never got", books + ": the exchange differs from what the rail has paid",
			books + ": the journal differs from the books at rail",
		},
		func(w *world) {
			redirects(w, "DEBIT", "bob", "shop")
			redirects(w, "CREDIT", soldDollars, feeAccount)
			respondsWith("/api/v1/day-closes", "{}")(w)
		},
	},
}

func TestPlantedBugsTripTheChecksOfTheEnding(t *testing.T) {
	for _, bug := range plantedEndings {
		r := replay(t, parse(bug.script), bug.plant)
		for _, kind := range filter(bug.kinds, func(kind string) bool { return !r.has(kind) }) {
			t.Errorf("%s, and the judge does not find %q:\n%s", bug.name, kind, r)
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
