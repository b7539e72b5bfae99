package submission

import (
	"testing"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
)

func row(name string, state rail.State) rail.Push {
	return rail.Push{Reference: name + ":payout", Result: rail.Result{State: state, Reason: "about " + name}}
}

func whole(state rail.State, rows ...rail.Push) rail.Response {
	return rail.Response{Submission: payroll, Result: rail.Result{State: state, Reason: "about the file"}, Members: rows}
}

func decide(decision contract.Decision) func(*world) {
	return func(w *world) {
		_, version, err := w.Check(w.t.Context(), payroll, decision)
		w.check(err)
		w.check(w.Decide(w.t.Context(), payroll, Decision{Decision: decision, By: "ada", Action: "1", Version: version}))
	}
}

var (
	acceptance = file(whole(rail.Done))
	rejection  = file(whole(rail.Rejected))
	duplicate  = file(rail.Response{Submission: payroll, Result: rail.Result{State: rail.Rejected}, Duplicate: true})
	annFails   = file(whole(rail.Pending, row("ann", rail.Rejected)))
	annIsPaid  = file(whole(rail.Pending, row("ann", rail.Done)))
)

func TestARefusalRejectsMembersOnlyIfNoneCanBePaid(t *testing.T) {
	const inDoubt = "IN_DOUBT: doubt, doubt, doubt"
	runStories(t, map[string]story{
		"the sole copy":            {steps{rejection}, "REFUSED: rejected, rejected, rejected", ""},
		"a second copy":            {steps{download, rejection}, inDoubt, "may have executed another one"},
		"a row of a second copy":   {steps{download, file(whole(rail.Rejected, row("ann", rail.Rejected)))}, inDoubt, "another one"},
		"the first copy is paid":   {steps{download, rejection, acceptance}, "COMPLETED: paid, paid, paid", ""},
		"an operator sends again":  {steps{download, rejection, decide(contract.DecideResend)}, "WITHDRAWN: released, released, released", ""},
		"a duplicate":              {steps{duplicate}, "RECEIVED: open, open, open", ""},
		"after a duplicate":        {steps{duplicate, rejection}, inDoubt, "may have executed another one"},
		"after a restore":          {steps{restore, rejection}, inDoubt, "a restore may have lost another copy"},
		"after a member's payment": {steps{annIsPaid, rejection}, "IN_DOUBT: paid, doubt, doubt", "also reports members as paid"},
	})
}

func TestAnAcceptancePaysNoMemberThatMayBeRejected(t *testing.T) {
	altered, shortage := whole(rail.Pending, row("ann", rail.Rejected)), whole(rail.Rejected, row("ann", rail.Rejected))
	altered.Submission, shortage.Result.Halted, shortage.Result.Scope = payroll[:16], true, rail.ScopeAmount
	less := row("ann", rail.Done)
	less.Implied, less.Amount = true, new(usd(10))
	annIsUnclear := whole(rail.Pending, row("ann", rail.Mismatch))
	stranger := file(whole(rail.Pending, row("ann", rail.Rejected), row("dee", rail.Rejected)))
	runStories(t, map[string]story{
		"an earlier rejection":   {steps{annFails, acceptance}, "COMPLETED: rejected, paid, paid", ""},
		"a doubt after it":       {steps{file(whole(rail.Done), annIsUnclear)}, "RECEIVED: own doubt, paid, paid", ""},
		"another amount":         {steps{file(whole(rail.Done, less))}, "RECEIVED: own doubt, paid, paid", ""},
		"an altered id":          {steps{file(altered), acceptance}, "RECEIVED: own doubt, paid, paid", ""},
		"a row of no member":     {steps{stranger, acceptance}, "IN_DOUBT: rejected, doubt, doubt", "names no member"},
		"an unclear report":      {steps{file(whole(rail.Mismatch)), acceptance}, "IN_DOUBT: doubt, doubt, doubt", "pays none"},
		"a restore":              {steps{restore, acceptance}, "RECEIVED: open, open, open", "a restore may have lost a report"},
		"a refusal taken back":   {steps{annFails, rejection, acceptance}, "REFUSED: rejected, paid, paid", "although it was refused"},
		"a shortage taken back":  {steps{file(shortage), acceptance}, "REFUSED: rejected, paid, paid", "although it was refused"},
		"an operator's decision": {steps{file(annIsUnclear), decide(contract.DecideDone)}, "DECIDED: own doubt, decided, decided", ""},
	})
}

func TestALateObjectionIsAReturnThatWaitsUnlessItIsCertain(t *testing.T) {
	const bothHeld = "COMPLETED: rejected, paid + held return, paid + held return"
	unclear := file(whole(rail.Mismatch))
	runStories(t, map[string]story{
		"a row of the sole copy": {steps{acceptance, annFails, annFails}, "COMPLETED: paid + return, paid, paid", ""},
		"a row of a second copy": {steps{download, acceptance, annFails}, "COMPLETED: paid + held return, paid, paid", ""},
		"a refusal":              {steps{annFails, acceptance, rejection, rejection}, bothHeld, "whose members have their outcomes"},
		"an unclear refusal":     {steps{annFails, acceptance, unclear, unclear}, bothHeld, "is unclear"},
	})
}
