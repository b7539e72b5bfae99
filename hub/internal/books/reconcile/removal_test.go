package reconcile

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/ops"
)

// send reconciles a file under an id, which is its name too.
func (m *month) send(id string, day int, options ops.StatementOptions, content string) ops.Reconciliation {
	time.Sleep(time.Minute)
	options.Name, options.Currency = id, "USD"
	request := ops.Reconciliation{ID: id, Tenant: "green", Date: january(day), Statement: &options}
	_, err := m.service.Start(m.t.Context(), request, []byte(content))
	must(m.t, errors.Join(err, m.service.drain(m.t.Context())))
	return m.report(id)
}

func (m *month) report(id string) ops.Reconciliation {
	run, err := m.service.runs.Get(m.t.Context(), id)
	must(m.t, err)
	return run
}

// withdraw returns the state of the action's run, or what has stopped it.
func (m *month) withdraw(id string, approved bool) string {
	run := m.report(id)
	target, err := PlanWithdrawal(m.t.Context(), m.service, run)
	if err != nil {
		return err.Error()
	}
	return m.carryOut(contract.OperatorAction{Kind: contract.ActionWithdrawStatement, Approval: approved}, run.Date, target)
}

// accept is like withdraw, for a held statement.
func (m *month) accept(id string) string {
	run := m.report(id)
	action := contract.OperatorAction{Kind: contract.ActionAcceptStatement, Approval: true}
	return m.carryOut(action, run.Date, append([]contract.StatementTarget{{Run: id}}, run.Held.Replaces...)...)
}

func (m *month) carryOut(action contract.OperatorAction, date string, targets ...contract.StatementTarget) string {
	time.Sleep(time.Minute)
	action.ID = uuid.NewString()
	for _, target := range targets {
		action.Targets = append(action.Targets, contract.ActionTarget{Tenant: "green", Day: date, Statement: &target})
	}
	drained := make(chan error)
	time.AfterFunc(time.Second, func() { drained <- m.service.drain(m.t.Context()) })
	run, err := CarryOut(m.t.Context(), m.service, action)
	must(m.t, errors.Join(err, <-drained))
	return strings.TrimSpace(string(run.State) + " " + run.Error)
}

var ofBank = ops.StatementOptions{Rail: "bank"}

func TestAnotherAccountIsNewAndItsFileCanBeWithdrawn(t *testing.T) {
	for _, rail := range []string{"bank", ""} {
		withBank(t, "rail "+rail, false, func(t *testing.T, m *month) {
			m.service.DismissalsNeedApproval = true
			m.send("own", 1, ofBank, heading+sweep1+"01/01/2000,X1,,5,85\n")
			before := m.standing()
			const foreign = "Account: 9988\n" + heading + "01/01/2000,CH1,Ledger fee,30,45970\n"
			held := m.send("held", 1, ops.StatementOptions{Rail: rail, KnownAccountsOnly: true}, foreign)
			expect(t, fmt.Sprint(held.State, held.Held.NewAccounts, m.standing()), "FAILED[9988]"+before)

			stored := m.send("foreign", 1, ops.StatementOptions{Rail: rail}, foreign)
			expect(t, fmt.Sprint(stored.Result.Statement.NewAccounts, m.standing() == before), "[9988] false")
			expect(t, m.withdraw("foreign", true)+" "+m.standing(), "BREAKS "+before)
			expect(t, fmt.Sprint(m.report("foreign").Withdrawn, m.report("own").Withdrawn), "true false")
		})
	}
}

func TestOpenBreaksAreNotRemovedWithoutAnApproval(t *testing.T) {
	const list = "id,amount\nFT26AAA001,10.50\nFT26AAA002,234\n"
	const whole = "Date,Reference,Debit\n2000-01-01,FT26AAA001,10.50\n2000-01-01,FT26AAA002,234\n2000-01-01,4417002931,40\n"
	for name, files := range map[string][2]string{
		"an unknown row":          {whole + "2000-01-01,X1,900\n", whole},
		"another amount":          {strings.Replace(whole, "234", "235", 1), whole},
		"a wrong total":           {whole + ",Total,1\n", whole},
		"a list that lacks a row": {list, list + "4417002931,40\n"},
	} {
		withBank(t, name, true, func(t *testing.T, m *month) {
			m.service.DismissalsNeedApproval = true
			m.send("wrong", 1, ofBank, files[0])
			expect(t, m.withdraw("wrong", false),
				"FAILED the statement has open breaks now, so its withdrawal needs an approval: request it again")
			held := m.send("right", 1, ops.StatementOptions{Rail: "bank", Replace: files[1] == whole}, files[1])
			expect(t, fmt.Sprint(held.State, held.Held.Replaces[0].OpenBreaks, len(m.openBreaks())), "FAILED1 1")
			expect(t, fmt.Sprint(m.accept("right"), len(m.openBreaks())), "CLEAN0")
			expect(t, string(m.send("again", 1, ops.StatementOptions{Rail: "bank", Replace: true}, files[1]).State), "CLEAN")
		})
	}
}

func TestAWithdrawalUndoesWhatReliedOnTheFile(t *testing.T) {
	withBank(t, "a late row", true, func(t *testing.T, m *month) {
		const columns = "Date,Reference,Debit\n"
		m.send("first", 1, ofBank, columns+"2000-01-01,FT26AAA001,10.50\n2000-01-01,FT26AAA002,234\n")
		m.send("late", 2, ofBank, columns+"2000-01-02,4417002931,40\n")
		expect(t, m.standing()+m.withdraw("late", false)+" "+m.standing(), "BREAKS missing-in-statement 40.00")
	})
	withBank(t, "the next day's balance, and a rebuilt store", false, func(t *testing.T, m *month) {
		for i, row := range []string{sweep1, sweep2, sweep3} {
			m.send(fmt.Sprint(i+1), i+1, ofBank, heading+row)
			must(t, m.service.archive(t.Context()))
		}
		whole := m.standing()
		expect(t, m.withdraw("2", false)+" "+m.standing(), "CLEAN balance-gap -10.00, "+swept1+", 3: transfers -10.00, 3: 80.00 of 70.00")
		must(t, m.service.archive(t.Context()))
		rebuilt := newMonth(t)
		rebuilt.apply(t, func(changes *ops.Changes) { changes.Archive = slices.Clone(m.archive) })
		expect(t, fmt.Sprint(rebuilt.report("2").Withdrawn, " ", rebuilt.standing()), "true "+m.standing())
		m.send("2 again", 2, ofBank, heading+sweep2)
		expect(t, m.standing(), whole)
	})
	withBank(t, "a booking", false, func(t *testing.T, m *month) {
		m.send("wrong", 1, ofBank, heading+"01/01/2000,X1,,7,93\n")
		m.decide(m.openBreaks()[0], &contract.Booking{Kind: contract.BookTransfer})
		expect(t, m.withdraw("wrong", false)+" "+m.standing(), "BREAKS balance-gap 7.00, 1: transfers -7.00")
	})
	withBank(t, "a replacement that lacks a currency", false, func(t *testing.T, m *month) {
		const dollars = "Date,Reference,Details,Amount,Balance,Currency\n2000-01-01,X1,,7,107,USD\n"
		m.send("both", 1, ofBank, dollars+"2000-01-01,X2,,5,105,EUR\n")
		corrected := m.send("corrected", 1, ops.StatementOptions{Rail: "bank", Replace: true}, dollars)
		expect(t, fmt.Sprint(corrected.Result.Warnings),
			`[the statement "both" has an account or a currency that the file lacks, so it is not replaced: `+
				"withdraw the run both, and send the file again]")
	})
	withBank(t, "a file that repeats its rows", false, func(t *testing.T, m *month) {
		m.send("first", 1, ofBank, heading+sweep1)
		m.send("both", 2, ofBank, heading+sweep1+sweep2)
		expect(t, m.withdraw("first", true),
			`the statement "both" of 2000-01-02 repeats its rows: withdraw that first (run both), or replace this one`)
		corrected := m.send("corrected", 1, ops.StatementOptions{Rail: "bank", Replace: true}, heading+sweep1)
		expect(t, fmt.Sprint(len(corrected.Result.Warnings), " ", m.standing()), "1 "+swept2)
		expect(t, fmt.Sprint(strings.Contains(m.withdraw("corrected", true), "repeats its rows")), "true")
		expect(t, m.withdraw("both", false)+" "+m.standing(), "CLEAN "+swept1)
	})
}

func TestEqualRowsOnTwoPagesAreTwoRows(t *testing.T) {
	withBank(t, "sent apart", false, func(t *testing.T, m *month) {
		for range 2 {
			m.upload(on(1, sweep1))
			m.upload(on(1, "01/01/2000,,Sweep,10,80\n"))
			expect(t, m.standing(), "1: transfers -20.00, 1: 80.00 of 80.00")
		}
	})
}
