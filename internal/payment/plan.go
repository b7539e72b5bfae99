package payment

import (
	"slices"

	"github.com/payhub/payhub/flows/contract"
)

// Plan is what a step needs next. If it is empty, the step is complete. At most one of its fields is set.
type Plan struct {
	// Rejection ends the step with an error.
	Rejection *Rejection
	// Lookup means that the legs must be looked up and quoted first.
	Lookup bool
	// Audit means that the places must be queried for [Payment.Candidates] first.
	Audit bool
	// Claim means that the receipt of the payer's money must be claimed first, or that an operator must decide its claim.
	Claim bool
	// Screen are credit legs whose customers must pass the screening hooks first.
	Screen []*Leg
	// Confirm means that the caller must confirm the payment first.
	Confirm bool
	// Suspense are credit legs that the flow never delivered, although their money has arrived.
	Suspense []*Leg
	// Return is a report of the payment's rail that must be booked.
	Return *Return
	// ReportRefund means that the payout which an incoming transfer refunds must learn of it.
	ReportRefund bool
	// ReviewStarts means that the outcomes of the payments which the flow has started must be found.
	ReviewStarts bool
	// Collect means that the payment's receivables must be collected from their debtors.
	Collect bool
	// Operations are those of the journal that need work, and proposed ones, which the step's next delivery admits.
	Operations []*Operation
}

// Empty reports whether the step is complete.
func (p Plan) Empty() bool {
	waits := p.Lookup || p.Audit || p.Claim || len(p.Screen) > 0 || p.Confirm
	moves := len(p.Suspense) > 0 || p.Return != nil || p.ReportRefund || p.ReviewStarts || p.Collect || len(p.Operations) > 0
	return p.Rejection == nil && !waits && !moves
}

func notAdmitted(reason string) Plan {
	return Plan{Rejection: &Rejection{Code: contract.CodeNotAdmitted, Reason: reason, Step: StepFlow}}
}

// Plan returns what a step needs next. It is the only place that admits operations.
func (p *Payment) Plan(step contract.Step) Plan {
	if p.Unreadable != "" {
		return notAdmitted("the payment's journal cannot be read: " + p.Unreadable)
	}
	if awaitsVerification(p) && edits[step] == nil {
		return Plan{Operations: p.Operations[:1]}
	}
	if p.awaitsClaim() && edits[step] == nil {
		return Plan{Claim: true}
	}
	switch step {
	case contract.StepPrepare, contract.StepHooks:
		return p.planPrepare()
	case contract.StepFee, contract.StepSplit, contract.StepExchange:
		return Plan{}
	}
	if step == contract.JobPaymentStart && p.Terms.Ruleset().Grants {
		return p.planStart()
	}
	if p.Restore != nil {
		// The audit needs accounts, and a rejected lookup still finds those that exist.
		lookup := !p.Draft.LookedUp && !p.started()
		return Plan{Lookup: lookup, Audit: !lookup}
	}
	switch step {
	case contract.StepTransfer:
		return p.planTransfer()
	case contract.StepReserve:
		return p.planReserve()
	case contract.StepDeliver:
		return p.planDeliver()
	case contract.StepBook:
		return p.planBook()
	case contract.StepRelease:
		return p.planRelease()
	case contract.StepSettle:
		return p.planSettle()
	}
	return notAdmitted("there is no step " + string(step))
}

// awaitsVerification reports whether the rail has yet to confirm the money that a payment began with.
func awaitsVerification(p *Payment) bool {
	return p.Terms.Unverified && p.Terms.Received != "" && p.Operations[0].Unresolved()
}

func (p *Payment) planPrepare() Plan {
	if p.Failure != nil {
		return Plan{Rejection: p.Failure}
	}
	return Plan{Lookup: !p.Prepared() && !p.started()}
}

// obstacle returns what keeps the payment from going forward; an empty plan if nothing does.
func (p *Payment) obstacle() Plan {
	switch {
	case p.Failure != nil:
		return Plan{Rejection: p.Failure}
	case p.Closing:
		return notAdmitted("the payment was released")
	case !p.Prepared() && !p.started():
		return Plan{Lookup: true}
	case p.AwaitsHooks():
		return Plan{Rejection: &Rejection{
			Code: contract.CodeHookFailed, Step: StepFlow,
			Reason: "the flow did not run the payment's hooks: call the process " + contract.PaymentChecks +
				" after " + string(contract.StepPrepare),
		}}
	}
	if rejection := exceedsStart(p); rejection != nil {
		return Plan{Rejection: rejection}
	}
	if legs := unscreened(p); len(legs) > 0 {
		return Plan{Screen: legs}
	}
	return Plan{Confirm: p.needsConfirmation()}
}

// unresolved lists the operations on some legs that may still take effect.
func (p *Payment) unresolved(legs ...*Leg) []*Operation {
	var found []*Operation
	for _, o := range p.Operations {
		onLeg := o.Kind == Transfer || slices.ContainsFunc(legs, func(l *Leg) bool { return l.ID == o.Leg })
		if onLeg && o.Unresolved() {
			found = append(found, o)
		}
	}
	return found
}

func (p *Payment) allUnresolved() []*Operation {
	var found []*Operation
	for _, o := range p.Operations {
		if o.Unresolved() {
			found = append(found, o)
		}
	}
	return found
}

// planTransfer executes all legs: by one operation where that is possible, and otherwise as the three steps would.
func (p *Payment) planTransfer() Plan {
	if p.Draft.Atomic && !p.started() && p.obstacle().Empty() {
		return Plan{Operations: []*Operation{p.propose(nil, Transfer, nil)}}
	}
	if p.State(p.Leg(PayeeLeg)) == LegDone {
		return p.planBook()
	}
	if plan := p.planReserve(); !plan.Empty() {
		return plan
	}
	return p.planDeliver()
}

func (p *Payment) planReserve() Plan {
	debits := p.side(Debit)
	if open := p.unresolved(debits...); len(open) > 0 {
		return Plan{Operations: open}
	}
	if p.all(debits, LegHeld, LegDone) {
		return Plan{}
	}
	if obstacle := p.obstacle(); !obstacle.Empty() {
		return obstacle
	}
	if untried := p.untriedDebits(); len(untried) > 0 {
		return Plan{Operations: untried}
	}
	return notAdmitted("the payer's hold has ended, and a leg is executed once")
}

func (p *Payment) untriedDebits() []*Operation {
	var proposed []*Operation
	for _, l := range p.side(Debit) {
		if p.first(l) == nil {
			proposed = append(proposed, p.propose(l, l.firstKind(), nil))
		}
	}
	return proposed
}

// covered reports whether every debit leg is held or done. The legs balance, so that covers every credit.
func (p *Payment) covered() bool { return p.all(p.side(Debit), LegHeld, LegDone) }

func (p *Payment) planDeliver() Plan {
	payee := p.Leg(PayeeLeg)
	switch p.State(payee) {
	case LegOpen:
		return Plan{Operations: p.unresolved(payee)}
	case LegDone:
		return Plan{}
	}
	if obstacle := p.obstacle(); !obstacle.Empty() {
		return obstacle
	}
	if !p.covered() {
		return notAdmitted("the payer's money is not reserved: complete " + string(contract.StepReserve) + " first")
	}
	if failed := p.first(payee); failed != nil {
		return p.planPayout(failed)
	}
	return Plan{Operations: []*Operation{p.propose(payee, payee.firstKind(), nil)}}
}

func (p *Payment) planBook() Plan {
	if p.State(p.Leg(PayeeLeg)) != LegDone || !p.MustComplete() {
		if p.Failure != nil {
			return Plan{Rejection: p.Failure}
		}
		return notAdmitted("the payee is not paid: complete " + string(contract.StepDeliver) +
			" first. To pay through a system of your own, connect it as a rail")
	}
	if open := p.allUnresolved(); len(open) > 0 {
		return Plan{Operations: open}
	}
	return p.withoutRetries(p.completion())
}

func (p *Payment) planRelease() Plan {
	if !p.mayUnwind() {
		return notAdmitted("the payee is paid or may be, so the payer's money stays reserved")
	}
	if open := p.allUnresolved(); len(open) > 0 {
		return Plan{Operations: open}
	}
	return p.withoutRetries(admittedUnwinding(p))
}

// mayUnwind reports whether the journal proves that the payee is not paid, and that no operation on its way can change that.
func (p *Payment) mayUnwind() bool {
	paying := p.first(p.Leg(PayeeLeg))
	return !p.MustComplete() && (paying == nil || paying.failed() || paying.State == Unsent)
}

// withoutRetries turns an operation that was tried before into the step's error. Only the settlement tries again.
func (p *Payment) withoutRetries(operations []*Operation) Plan {
	for _, o := range operations {
		if before := p.failedBefore(o); before != nil {
			return Plan{Rejection: p.rejectionOf(before)}
		}
	}
	return Plan{Operations: operations}
}

// failedBefore returns the failed operation that a planned one repeats; nil if it is a first attempt.
func (p *Payment) failedBefore(o *Operation) *Operation {
	before := p.last(func(other *Operation) bool { return other.Leg == o.Leg && other.Kind == o.Kind })
	if before.failed() {
		return before
	}
	return nil
}

// rejectionOf describes a failed operation.
func (p *Payment) rejectionOf(o *Operation) *Rejection {
	step := contract.VarCredit
	payeeRejected := o.Kind == Transfer && o.Code != contract.CodeInsufficientFunds
	if !payeeRejected && o.Kind != Post && o.Kind != Payout {
		step = contract.VarHold
	}
	return &Rejection{Code: o.Code, Reason: o.Reason, Step: step}
}
