package payment

import (
	"cmp"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
)

// StepFlow is the step of a status whose code is the flow's own, and not that of a place.
const StepFlow = "flow"

// The codes of a payment that its flow ended without stating a reason.
const (
	CodeCancelled      contract.Code = "CANCELLED"
	CodeRejectedByFlow contract.Code = "REJECTED_BY_FLOW"
)

// derivedStatus computes the status from the legs and operations.
func (p *Payment) derivedStatus() contract.Status {
	switch p.finalState() {
	case contract.Committed:
		return p.committed()
	case contract.Aborted:
		return p.aborted()
	}
	if step, reason := p.doubt(); reason != "" {
		if held := inSuspenseReason(p); held != "" && p.Contradiction() != nil { // Its postings stand, so it stays an item of suspense.
			reason += "; " + held
		}
		return contract.Status{State: contract.InDoubt, Step: step, Reason: reason}
	}
	if p.reserved() {
		return contract.Status{State: contract.Reserved, Step: contract.VarHold}
	}
	return contract.Status{State: contract.Received}
}

// finalState is COMMITTED or ABORTED, and empty while the payment is neither.
func (p *Payment) finalState() contract.State {
	if p.Unreadable != "" || len(p.Legs) == 0 || len(p.surplus()) > 0 {
		return ""
	}
	if p.allLegs(LegDone) {
		return contract.Committed
	}
	over := p.Failure != nil || p.Closing || p.Flow.Ended
	mayAbort := p.Restore == nil && !p.Terms.cannotFail()
	if over && mayAbort && p.allLegs(LegIdle) {
		return contract.Aborted
	}
	return ""
}

// reserved reports whether a place has confirmed any hold or movement.
func (p *Payment) reserved() bool {
	return slices.ContainsFunc(p.Operations, func(o *Operation) bool { return o.done() })
}

// inSuspenseReason is empty unless a credit goes to a suspense account.
func inSuspenseReason(p *Payment) string {
	if i := slices.IndexFunc(p.Legs, func(l Leg) bool { return l.Role == RoleSuspense && l.Side == Credit }); i >= 0 {
		return "leg " + p.Legs[i].ID + " could not be credited, and its money is in the suspense account"
	}
	return ""
}

func (p *Payment) committed() contract.Status {
	s := contract.Status{State: contract.Committed, Step: contract.VarBook, Reason: inSuspenseReason(p)}
	if owed := receivableReason(p); owed != "" {
		s.Reason = strings.TrimPrefix(s.Reason+"; "+owed, "; ")
	}
	if returned := Returned(p); returned.IsPositive() {
		s.Reason = strings.TrimPrefix(s.Reason+"; the rail has returned "+returned.String()+" of it", "; ")
		if HasSurplusPayout(p) {
			s.Reason += ", but another attempt was paid too"
		}
	}
	return s
}

func (p *Payment) aborted() contract.Status {
	if r := cmp.Or(p.Failure, p.Draft.Rejection); r != nil {
		return contract.Status{
			State: contract.Aborted, Step: r.Step, Code: cmp.Or(r.Code, contract.CodeOther), Reason: cmp.Or(r.Reason, string(r.Code)),
		}
	}
	code, reason := CodeRejectedByFlow, "the flow did not complete the payment, and no money moved"
	if wasRecreated(p) {
		code, reason = CodeLostInRestore, reasonLost
	}
	if p.Flow.Cancelled {
		code, reason = CodeCancelled, "the payment was cancelled, and no money moved"
	}
	return contract.Status{
		State: contract.Aborted, Step: StepFlow, Code: cmp.Or(contract.Code(p.Flow.ErrorCode), code), Reason: cmp.Or(p.Flow.ErrorMessage, reason),
	}
}

// doubt says why a payment that is not final needs attention. The reason is empty if it does not.
func (p *Payment) doubt() (step, reason string) {
	if p.Unreadable != "" || len(p.Legs) == 0 {
		return "", "the payment's journal cannot be read: " + p.Unreadable
	}
	if o := p.Undecided(); o != nil {
		reason = "the outcome of " + p.describe(o) + " is not known"
		if o.Reason != "" {
			reason += ": " + o.Reason
		}
		return string(o.Kind), reason
	}
	isTriedAgain := !AwaitsExcessDecision(p)
	if o := p.stuck(); o != nil && isTriedAgain {
		return string(o.Kind), p.describe(o) + " was rejected and is tried again: " + cmp.Or(o.Reason, string(o.Code))
	}
	if o := undoBlocker(p); o != nil && o.ByOperator && !p.MustComplete() {
		return string(o.Kind), "an operator has rejected " + p.describe(o) + ", and the loan stays disbursed until that is confirmed there"
	}
	switch {
	case p.Blocked != "":
		return "", p.Blocked
	case p.Flow.Incidents > 0 && len(p.Operations) > 0:
		return "", "money is held or on its way, and the flow has an incident: resolve it, or cancel the instance to settle the payment"
	case p.Flow.Ended && !p.Flow.Settling:
		return "", "the flow has ended and the settlement flow is not running: deploy " + contract.PaymentSettlement + ", then decide retry"
	}
	return "", ""
}

// Undecided returns the operation that an operator may decide; nil if every outcome is known or still within its deadline.
func (p *Payment) Undecided() *Operation {
	return p.last(func(o *Operation) bool { return o.Overdue })
}

// stuck returns a rejected operation that the payment cannot do without, until an attempt succeeds; nil if there is none.
func (p *Payment) stuck() *Operation {
	mustComplete := p.MustComplete()
	for i := range p.Legs {
		l := &p.Legs[i]
		state := p.State(l)
		if mustComplete && state == LegDone || !mustComplete && state == LegIdle {
			continue
		}
		last := p.last(func(o *Operation) bool { return o.Leg == l.ID && (!o.Unresolved() || o.Rejections > 0) })
		if last == nil || last.done() || last.State == Void {
			continue
		}
		redirected := last.Account != l.Account
		if !redirected && (mustComplete || last.Target != "") {
			return last
		}
	}
	return nil
}

// AwaitsPlace reports whether a place has accepted an operation and has not finished it.
func (p *Payment) AwaitsPlace() bool {
	return p.last(func(o *Operation) bool { return o.State == Pending }) != nil
}
