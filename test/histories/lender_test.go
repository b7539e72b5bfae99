//go:build integration || slow

package histories

import (
	"bytes"
	"encoding/json"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"

	exact "github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/sim/fineractdouble"
)

// With the option lender=fineract, greenbank has two loans at a simulated Fineract. They take no debit, so money comes back only by
// reversing a repayment. The small one is soon paid off or overpaid, and then takes no repayment until one is reversed.
const (
	lenderID             = "lender"
	largeLoan, smallLoan = lenderID + ":loan:1", lenderID + ":loan:2"
)

var principals = map[string]cents{largeLoan: 100_000_00, smallLoan: 26_00}

const toLoans = " to=" + largeLoan + "|" + largeLoan + "|" + smallLoan

var lenderActions = []action{
	{
		verb: "deposit-loan", weight: 8, names: "d", fitsWorld: hasLender, create: (*world).deposit,
		options: "from=zoe typed=|||typo row=||both notified=|||no" + toLoans + amounts,
	},
	{
		verb: "collect-loan", weight: 2, names: "c", fitsWorld: hasLender, create: (*world).pay,
		options: "from=wes" + toLoans + amounts + railResponses,
	},
	{verb: "pay-loan", weight: 2, names: "p", fitsWorld: hasLender, create: (*world).pay, options: "from=ann" + toLoans + amounts},
	towardsLoans(operatorActions, "assign", "amount=|||half"),
	towardsLoans(correctionActions, "correct-credit", "leg=|||last amount=|||half"),
	{
		verb: "lender-loses", weight: 3, options: "lose=response|response|request", fitsWorld: hasLender,
		onWorld: func(w *world, s step) { w.further.lender.with(func(l *lender) { l.loses = s.options["lose"] }) },
	},
}

// towardsLoans returns a copy of an action whose money goes to a loan.
func towardsLoans(among []action, verb, options string) action {
	a := among[slices.IndexFunc(among, func(a action) bool { return a.verb == verb })]
	fits := a.fitsItem
	a.verb, a.options = verb+"-loan", options+toLoans
	a.fitsItem = func(w *world, it *item) bool { return hasLender(w) && fits(w, it) }
	return a
}

func hasLender(w *world) bool { return w.settings.options["lender"] == "fineract" }

func isLoan(customer string) bool { return principals[customer] != 0 }

// lender keeps an entry for each command that has changed what a borrower owes.
type lender struct {
	mu       sync.Mutex
	fineract *fineractdouble.Server
	url      string
	entries  []entry
	// loses is the fault of the next command.
	loses string
}

func newLender(t *testing.T) *lender {
	l := &lender{fineract: fineractdouble.New(fineractdouble.Options{Tenants: []string{green}, User: "hub", Password: "secret"})}
	for _, loan := range []string{largeLoan, smallLoan} {
		l.fineract.OpenLoan(green, loanNumber(loan), loan, exact.Amount{Minor: int64(principals[loan]), Currency: "USD"})
	}
	l.url = servePlace(t, l) + fineractdouble.Root
	return l
}

func loanNumber(account string) string { return strings.TrimPrefix(account, lenderID+":loan:") }

func (l *lender) with(do func(*lender)) {
	l.mu.Lock()
	defer l.mu.Unlock()
	do(l)
}

// addLender adds the lender to greenbank's settings. The operator cannot count on the small loan being open at the end.
func (w *world) addLender(tenant object) {
	if !hasLender(w) {
		return
	}
	w.closedForGood[smallLoan] = true
	others, _ := tenant["accountSystems"].([]object)
	tenant["accountSystems"] = append(slices.Clone(others), object{
		"id": lenderID, "kind": "fineract", "url": w.further.lender.url, "tenant": green, "user": "hub", "password": "secret",
		"backdateRepayments": true,
	})
}

func (l *lender) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.Method != http.MethodPost {
		l.fineract.ServeHTTP(w, r)
		return
	}
	body, err := io.ReadAll(r.Body)
	if err != nil {
		panic(http.ErrAbortHandler)
	}
	r.Body = io.NopCloser(bytes.NewReader(body))
	response, loses := httptest.NewRecorder(), ""
	l.with(func(l *lender) {
		if loses, l.loses = l.loses, ""; loses != "request" {
			l.fineract.ServeHTTP(response, r)
			l.record(body)
		}
	})
	if loses != "" {
		panic(http.ErrAbortHandler)
	}
	maps.Copy(w.Header(), response.Header())
	w.WriteHeader(response.Code)
	_, _ = response.Body.WriteTo(w) // A hub that has hung up queries again.
}

// record books the change of each loan under the reference in a command's note.
func (l *lender) record(body []byte) {
	var command struct{ Note string }
	_ = json.Unmarshal(body, &command) // The judge reports an entry without a reference.
	_, reference, _ := strings.Cut(command.Note, " ")
	reference, _, _ = strings.Cut(reference, " ")
	for _, loan := range []string{largeLoan, smallLoan} {
		repaid := principals[loan] - cents(l.fineract.Outstanding(green, loanNumber(loan)).Minor)
		for _, e := range l.entries {
			if e.Account == loan {
				repaid -= e.change()
			}
		}
		switch {
		case repaid > 0:
			l.entries = append(l.entries, entry{Reference: reference, Account: loan, Amount: repaid, Direction: "CREDIT"})
		case repaid < 0:
			l.entries = append(l.entries, entry{Reference: reference, Account: loan, Amount: -repaid, Direction: "DEBIT"})
		}
	}
}
