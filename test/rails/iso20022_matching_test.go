//go:build integration || slow

package rails

import (
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/bankmodel"
)

func (p isoPayroll) model() bankmodel.Payroll {
	model := bankmodel.Payroll{ID: p.id, Account: bankAccount, Day: time.Now().UTC()}
	for row := range p.payments {
		model.Wages = append(model.Wages, bankmodel.Wage{Reference: p.reference(row), Cents: int64(row+1) * 100_00, IsRejected: row < 2})
	}
	return model
}

// deliverAndMatch gives a statement to both entrances, and expects a CLEAN day after the suggestions, if it needs any.
func (p isoPayroll) deliverAndMatch(content string, needsApproval bool) {
	p.t.Helper()
	statement := p.deliver(content)
	if needsApproval {
		day := time.Now().UTC().Format(time.DateOnly)
		p.Command(append([]string{"reconcile", "--tenant", "greenbank", "--date", day, "--rail", "acme"}, statement...)...)
		p.takeOffer("book:suggested")
		time.Sleep(5 * time.Second)
	}
	p.expectClean(statement)
}

func (p isoPayroll) outwaitCredits() {
	p.restartAfter(5 * 24 * time.Hour)
	time.Sleep(5 * time.Minute)
}

func TestRejectedWagesThatAreCreditedBackStayAborted(t *testing.T) {
	for name, c := range map[string]struct {
		sample, without string
		needsApproval   bool
	}{
		"one sum":                 {"credited-as-one-sum.xml", "", false},
		"a sum with two readings": {"credited-as-one-sum.xml", "<NbOfTxs>2</NbOfTxs>", true},
		"the bank's references":   {"credited-under-bank-references.xml", "", true},
	} {
		t.Run(name, func(t *testing.T) {
			withISOPayroll(t, "portal", func(p isoPayroll) {
				p.deliver(p.model().Sample("two-rejected-pain002.xml"))
				p.deliverAndMatch(strings.Replace(p.model().Sample(c.sample), c.without, "", 1), c.needsApproval)
				p.outwaitCredits()
				p.expectStates(isAborted, isAborted, isCommitted)
				p.expectBooks("green-1 700.00")
				if c.needsApproval {
					p.reverseMatches()
					p.expectStates(isInDoubt, isInDoubt, isCommitted)
					p.takeOffer("book:suggested")
					p.expectStates(isAborted, isAborted, isCommitted)
				}
			})
		})
	}
}

func (p isoPayroll) reverseMatches() {
	var booked struct{ Items []struct{ ID string } }
	p.Ask(http.MethodGet, "/api/v1/breaks?state=CLOSED", "").JSON(p.t, &booked)
	for _, b := range booked.Items {
		var requested struct{ Action struct{ ID string } }
		p.Ask(http.MethodPost, "/api/v1/breaks/reverse", `{"reason":"test","ids":["`+b.ID+`"]}`, asJSON).JSON(p.t, &requested)
		p.approveAction(requested.Action.ID, "DONE")
	}
	time.Sleep(5 * time.Second)
}

func TestSeveralSumsPayASubmission(t *testing.T) {
	withISOPayroll(t, "portal", func(p isoPayroll) {
		p.deliverAndMatch(p.model().Sample("two-sums.xml"), false)
		p.expectBooks("green-1 400.00")
		awaitExceptions(p.hub, 0)
	})
	withISOPayroll(t, "portal", func(p isoPayroll) {
		halves := isoStatement("900.00", "300.00", isoSum("300", "B1", p.id)+isoSum("300", "B2", p.id))
		p.deliver(halves)
		p.expectStates(isReserved, isReserved, isReserved)
		p.deliverAndMatch(halves, true)
		p.expectBooks("green-1 400.00")
	})
}

func TestApprovedSumsPayASubmissionWhoseRailHasNotReadThem(t *testing.T) {
	withISOPayroll(t, "portal", func(p isoPayroll) {
		halves := isoStatement("900.00", "300.00", isoSum("300", "B1", p.id)+isoSum("300", "B2", p.id))
		file := filepath.Join(t.TempDir(), "statement.xml")
		if err := os.WriteFile(file, []byte(halves), 0o600); err != nil {
			t.Fatal(err)
		}
		p.Command("reconcile", "--tenant", "greenbank", "--date", time.Now().UTC().Format(time.DateOnly), "--rail", "acme", "--statement", file)
		p.takeOffer("book:suggested")
		time.Sleep(5 * time.Second)
		p.expectStates(isCommitted, isCommitted, isCommitted)
		p.expectBooks("green-1 400.00")
	})
}

func TestTheReaderAndTheReconciliationAgreeOnABanksHabits(t *testing.T) {
	for _, c := range []struct {
		habits        bankmodel.Habits
		transport     string
		needsApproval bool
	}{
		{bankmodel.Habits{Debits: "rows", CreditBack: "text", Spelling: "text"}, "portal", true},
		{bankmodel.Habits{Debits: "rows", CreditBack: "none", Spelling: "cut"}, "portal", true},
		{bankmodel.Habits{Debits: "rows", CreditBack: "reference", Spelling: "cut"}, cuttingPortal, false},
	} {
		withISOPayroll(t, c.transport, func(p isoPayroll) {
			bank := p.model()
			entries := bank.Book(c.habits, rand.New(rand.NewPCG(1, 1)))
			for i := range entries {
				entries[i].Day = 0
			}
			p.deliver(bank.Sample("two-rejected-pain002.xml"))
			p.deliverAndMatch(bank.Camt(bankmodel.Paginate(entries, 2)), c.needsApproval)
			p.expectStates(isAborted, isAborted, isCommitted)
			p.expectBooks("green-1 700.00")
		})
	}
}

func TestABanksOpenReturnCanBeBooked(t *testing.T) {
	withISOPayroll(t, "portal", func(p isoPayroll) {
		p.deliver(p.model().Sample("returned-as-duplicate.xml"))
		p.takeOffer("return")
		p.expectBooks("green-1 600.00")
		awaitExceptions(p.hub, 0)
	})
}
