package submission

import (
	"testing"

	"github.com/payhub/payhub/connectors/rail"
)

func entries(rows ...rail.Push) func(*world) { return file(rail.Response{Booked: true, Members: rows}) }

func debit(name, reference string) rail.Push {
	return rail.Push{Reference: name + ":payout", Result: rail.Result{State: rail.Done, ProviderReference: reference}}
}

func credit(name, code string) rail.Push {
	returned := &rail.Return{Amount: wages[name], Code: code}
	return rail.Push{Reference: name + ":payout", Result: rail.Result{State: rail.Returned, Return: returned}}
}

func sum(dollars int64, reference string, rows ...rail.Push) func(*world) {
	movement := rail.Movement{Submission: payroll, Amount: usd(-dollars), ProviderReference: reference}
	return file(rail.Response{Booked: true, Movements: []rail.Movement{movement}, Members: rows})
}

func TestASumPaysOnlyTheMembersThatItProves(t *testing.T) {
	net := sum(600, "B1")
	runStories(t, map[string]story{
		"no total":             {steps{net}, "RECEIVED: open, open, open", "does not show which members"},
		"a rejection follows":  {steps{net, annFails}, "COMPLETED: rejected, paid, paid", ""},
		"the same sum again":   {steps{net, annFails, net}, "COMPLETED: rejected, paid, paid", ""},
		"a return after that":  {steps{net, annFails, net, entries(credit("bob", "FOCR"))}, "COMPLETED: rejected, paid + return, paid", ""},
		"with a rejected wage": {steps{annFails, sum(700, "B1")}, "COMPLETED: rejected + debit, paid, paid", ""},
		"a second sum": {
			steps{net, annFails, sum(600, "B2", credit("bob", "FOCR"))}, "COMPLETED: rejected, paid + held return, paid", "executed that twice",
		},
	})
}

func TestADebitOrACreditMovesNoMoneyThatMayBeElsewhere(t *testing.T) {
	const twoHeld = "paid + held return, paid + held return, paid + return"
	debits := entries(debit("ann", "B1"), debit("bob", "B2"), debit("bob", "B3"), debit("cy", "B4"))
	returns := entries(debit("cy", "B4"), credit("ann", "AM05"), credit("bob", "FOCR"), credit("cy", "AC04"))
	annsDebit, annsCredit, elsewhere := entries(debit("ann", "B1")), entries(credit("ann", "AC04")), debit("ann", "B1")
	elsewhere.Payee = "2222"
	runStories(t, map[string]story{
		"a rejected wage is debited":   {steps{annFails, annsDebit}, "RECEIVED: rejected + debit, open, open", ""},
		"its credit follows":           {steps{annFails, annsDebit, annsCredit}, "RECEIVED: rejected, open, open", ""},
		"its credit comes first":       {steps{annFails, annsCredit, annsDebit}, "RECEIVED: rejected, open, open", ""},
		"another account is paid":      {steps{entries(elsewhere), annsDebit}, "SENT: own doubt, open, open", ""},
		"returns of a second copy":     {steps{file(whole(rail.Pending)), debits, returns, returns}, "COMPLETED: " + twoHeld, ""},
		"the same after an acceptance": {steps{acceptance, debits, returns, returns}, "COMPLETED: " + twoHeld, ""},
	})
}
