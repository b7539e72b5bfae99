//go:build integration || slow

package histories

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"
)

// With the option systems=several, greenbank has two further account systems. Dan saves at one that keeps the whole contract. Eve has a
// loan at one that only credits, cannot be queried, and posts every request that it gets.
const (
	savings, dan = "savings", "savings:dan"
	loans, eve   = "loans", "loans:eve"
)

const furtherPayees = " to=" + dan + "|" + eve + "|" + eve

// creditFaults decide what the credit-only system does with its next request.
const creditFaults = " lose=||response|request"

var systemActions = []action{
	{
		verb: "deposit-further", weight: 6, names: "d", fitsWorld: hasSystems, create: withFault((*world).deposit),
		options: "from=zoe row=||both notified=||no" + furtherPayees + creditFaults + amounts,
	},
	{
		verb: "collect-further", weight: 2, names: "c", fitsWorld: hasSystems, create: withFault((*world).pay),
		options: "from=wes" + furtherPayees + creditFaults + amounts + railResponses,
	},
	{
		verb: "pay-further", weight: 3, names: "p", fitsWorld: hasSystems, create: withFault((*world).pay),
		options: "from=ann" + furtherPayees + creditFaults + amounts,
	},
	{
		verb: "pay-from-further", weight: 2, names: "p", fitsWorld: hasSystems, create: (*world).pay,
		options: "from=" + dan + " to=wes|shop|" + eve + amounts + railResponses,
	},
	{
		verb: "settle-credit", weight: 6, options: "missing=|rejected" + twoOperators, onItem: (*world).settleLostCredit,
		fitsItem: func(w *world, it *item) bool { return creditsLoan(w.paymentOf(it)) && !w.paymentOf(it).final() },
	},
}

func hasSystems(w *world) bool { return w.settings.options["systems"] == "several" }

func isFurther(customer string) bool { return customer == dan || customer == eve || isLoan(customer) }

// furtherSystems have their accounts under their own ids.
type furtherSystems struct {
	savings, loans *core
	lender         *lender
	// loses is the fault of the next credit of a loan. The lock of loans guards it.
	loses    string
	settings []object
	// archived counts the segments that the archive had before the last payment to a further system.
	archived int
}

func newFurtherSystems(t *testing.T) *furtherSystems {
	f := &furtherSystems{savings: newCore("dan"), loans: newCore("eve"), lender: newLender(t)}
	reads := f.loans.handler()
	creditOnly := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.Method == http.MethodPost:
			f.loans.with(func() { f.credit(w, r) })
		case r.URL.Path == "/operations", strings.HasSuffix(r.URL.Path, "/statement"):
			http.NotFound(w, r)
		default:
			reads.ServeHTTP(w, r)
		}
	})
	f.settings = []object{
		{"id": savings, "kind": "http", "url": servePlace(t, f.savings.handler())},
		{"id": loans, "kind": "http", "url": servePlace(t, creditOnly), "creditOnly": true},
	}
	return f
}

func (f *furtherSystems) credit(w http.ResponseWriter, r *http.Request) {
	var e entry
	if err := json.NewDecoder(r.Body).Decode(&e); err != nil || e.change() <= 0 {
		http.Error(w, "only credits are taken", http.StatusBadRequest)
		return
	}
	loses := f.loses
	f.loses, e.At = "", time.Now().UTC()
	if loses != "request" {
		f.loans.entries = append(f.loans.entries, e)
	}
	if loses != "" {
		panic(http.ErrAbortHandler)
	}
	respond(w, http.StatusOK, e)
}

// entries names the accounts as the hub does.
func (f *furtherSystems) entries() (all []entry) {
	for i, c := range []*core{f.savings, f.loans} {
		c.with(func() {
			for _, e := range c.entries {
				e.Account = []string{savings, loans}[i] + ":" + e.Account
				all = append(all, e)
			}
		})
	}
	f.lender.with(func(l *lender) { all = append(all, l.entries...) })
	return all
}

func withFault(create func(*world, step)) func(*world, step) {
	return func(w *world, s step) {
		w.further.loans.with(func() { w.further.loses = s.options["lose"] })
		w.further.archived = len(w.archiveSegments())
		create(w, s)
	}
}

func creditsLoan(p *payment) bool {
	return slices.ContainsFunc(p.Legs, func(l leg) bool { return l.Account == eve && l.Side == "credit" })
}

// settleLostCredit waits for the deadline of a credit, which an operator then settles.
func (w *world) settleLostCredit(it *item, s step) {
	within(time.Minute, func() bool {
		w.observe()
		return w.paymentOf(it).final() || w.paymentOf(it).State == inDoubt
	})
	isOwn := func(doubt *workItem) bool {
		return doubt.Kind == "doubts" && doubt.About.TransactionID == w.paymentOf(it).transfer()
	}
	for _, doubt := range filter(w.workItems(), isOwn) {
		for _, c := range filter(w.doubtChoices(doubt, it.money), func(c choice) bool { return c.when == atOnce }) {
			if c.offer == "decide:resend" && s.options["missing"] != "" {
				c.offer = "decide:" + s.options["missing"]
			}
			w.take(doubt, c)
		}
	}
}

// debitByHand takes a credit back, or makes the debit of a reversal, unless the operator has done so before a restore.
func (w *world) debitByHand(p *payment) {
	var amount cents
	for _, e := range w.further.entries() {
		if e.Account == eve && strings.HasPrefix(e.Reference, p.transfer()) {
			amount += e.change()
		}
	}
	for _, l := range p.Legs {
		if l.Account == eve && l.Side == "debit" {
			amount += l.Amount
		}
	}
	if amount > 0 {
		c := w.further.loans
		debit := entry{Reference: p.transfer() + ":by-hand", Account: "eve", Amount: amount, Direction: "DEBIT"}
		c.with(func() { c.entries = append(c.entries, debit) })
	}
}
