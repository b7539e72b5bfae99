package executor

import (
	"context"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/hub/internal/execution/gate"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/amscall"
)

// Receivables collects the debits that payments could not make.
type Receivables interface {
	// Collect takes what the debtor of a leg has available, and reports whether the leg needs no further call. It is idempotent.
	Collect(ctx context.Context, p *payment.Payment, owed *payment.Leg, debtor ams.System) (ended bool, err error)
	// Owes reports whether the account of a debit has a debt in collection. It must be cheap, because every payment calls it.
	Owes(ctx context.Context, debit *payment.Leg) bool
	// CollectFirst collects those debts for a debit that has waited since a time, and reports whether it must go on waiting.
	CollectFirst(ctx context.Context, debit *payment.Leg, debtor ams.System, since int64) (mustWait bool, err error)
}

// The pause between two looks at a debtor's account is a tenth of the receivable's age, within these bounds.
const (
	minCollectionPause = 2 * time.Second
	maxCollectionPause = time.Hour
)

// journalOutcome is the result of a query about an operation in the day's journal, which keeps nothing. What goes forward counts as done,
// because it cannot fail. A payment that is audited after a restore then completes, and never unwinds a debit that it may have booked.
func journalOutcome(o *payment.Operation) rail.Result {
	if o.State == "" && (o.Kind == payment.Release || o.Kind == payment.Reverse) {
		return rail.Result{State: rail.None}
	}
	return rail.Result{State: rail.Done}
}

// oweRejected turns the debits that were just rejected, and that the payment cannot do without, into receivables.
func (d *delivery) oweRejected(ctx context.Context, report *payment.Report) error {
	if d.Receivables == nil {
		return nil
	}
	var legs []string
	for _, result := range report.Results {
		o := d.payment.Operation(result.Reference)
		isDebit := o.Kind == payment.Hold || o.ReversesPosting()
		isGivenUp := o.State == payment.Rejected && d.Now >= payment.BecomesReceivableAt(d.payment, o)
		if !isDebit || !isGivenUp || !payment.MayBecomeReceivable(d.payment, d.payment.Leg(o.Leg)) {
			continue
		}
		// The account must not owe what is uncovered. The next attempt leaves that part out.
		if lacking, err := d.uncovered(ctx, o.Leg); err == nil && !lacking.IsPositive() {
			legs = append(legs, o.Leg)
		}
	}
	if len(legs) == 0 {
		return nil
	}
	report.Receivables = legs
	return d.assume(payment.Report{Debts: payment.Debts{Receivables: legs}})
}

// keepSpent stops an unwinding that an empty or closed account prevents, so that the money gets another exit.
func (d *delivery) keepSpent(report *payment.Report) error {
	if d.Receivables == nil || !payment.CannotUnwind(d.payment) {
		return nil
	}
	report.Stands = true
	return d.assume(payment.Report{Debts: payment.Debts{Stands: true}})
}

// runCollection collects the payment's receivables, and waits until they are paid or written off. Meanwhile it makes some queries.
func (d *delivery) runCollection(ctx context.Context, queries []*payment.Operation) (Verdict, error) {
	pause := min(max(payment.Age(d.payment.History.ChangedAt, d.Now)/10, minCollectionPause), maxCollectionPause)
	waitsFor := ""
	for _, owed := range payment.Receivables(d.payment) {
		if owed.Debtor == "" {
			continue
		}
		switch ended, err := d.collect(ctx, owed); {
		case err != nil:
			waitsFor = "the receivable of leg " + owed.ID + " cannot be collected: " + err.Error()
		case !ended:
			waitsFor = "waiting for funds to collect the receivable of leg " + owed.ID
		}
	}
	if waitsFor != "" && len(queries) > 0 {
		return d.runOperations(ctx, queries)
	}
	if waitsFor != "" {
		return d.wait(nil, pause, waitsFor), nil
	}
	report := payment.Report{Debts: payment.Debts{CollectionEnded: true}}
	return d.again(report), d.assume(report)
}

func (d *delivery) collect(ctx context.Context, owed *payment.Leg) (ended bool, err error) {
	system, known := d.systemAt(owed.DebtorLeg().Place)
	if !known || d.Receivables == nil { // Another node may have the account system.
		return false, nil
	}
	ctx, cancel := context.WithTimeout(ctx, 2*amscall.Timeout(system))
	defer cancel()
	return d.Receivables.Collect(ctx, d.payment, owed, system)
}

// debtsComeFirst reports whether the operation would take money from an account that owes the tenant some.
func (u unsent) debtsComeFirst(ctx context.Context) bool {
	return u.Receivables != nil && payment.YieldsToDebts(u.payment, u.o) && u.Receivables.Owes(ctx, u.payment.Leg(payment.PayerLeg))
}

// awaitDebts collects the payer's debts. It returns nil once the account has paid what it can.
func (u unsent) awaitDebts(ctx context.Context) *gate.Wait {
	payer := u.payment.Leg(payment.PayerLeg)
	system, known := u.systemAt(payer.Place)
	if !known || !u.debtsComeFirst(ctx) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, 2*amscall.Timeout(system))
	defer cancel()
	mustWait, err := u.Receivables.CollectFirst(ctx, payer, system, u.o.ParkedAt)
	if err != nil {
		u.warn("the payer's debt cannot be collected", "error", err)
	}
	if !mustWait {
		return nil
	}
	return &gate.Wait{Reason: "a debt of the payer is collected first"}
}
