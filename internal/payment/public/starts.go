package public

import "github.com/payhub/payhub/internal/payment"

// ownsAccount reports whether the viewer is a payment's whole tenant, or may act for one account there.
func (v Viewer) ownsAccount(p *payment.Payment, account string) bool {
	return v.owns(payment.AccountLeg(payment.Place{Tenant: p.Terms.Owner()}, "", account))
}

// startedBy returns the payment whose flow has started this one. The holder of a grant's other account does not learn it.
func (v Viewer) startedBy(p *payment.Payment, sight Sight) string {
	isVisible := sight.Order
	if p.Terms.IsGranted() {
		isVisible = v.ownsAccount(p, p.Terms.Granted().PartyAccount)
	}
	if !isVisible {
		return ""
	}
	return p.Terms.ParentID()
}

// started lists the payments that the flow has started. A payer does not learn what a grant has done for its payee, nor the reverse.
func (v Viewer) started(p *payment.Payment, sight Sight) (ids []string) {
	for _, id := range p.Remainder.Started {
		if sight.Order && !p.Flow.HasGranted(id) {
			ids = append(ids, id)
		}
	}
	for _, start := range p.Flow.Granted {
		if v.owns(legOf(p, start.Party)) {
			ids = append(ids, start.TransactionID)
		}
	}
	return ids
}

// seesAttempt is true for the starts from the viewer's own credits, and under its grants. The reason of a failure may be about that
// account, so the other party does not get it.
func (v Viewer) seesAttempt(p *payment.Payment, a payment.StartAttempt) bool {
	from := p.Leg(a.Leg)
	ownsLeg := from != nil && v.owns(*from)
	if a.IsByHook() {
		return ownsLeg
	}
	isOthersGrant := a.Grant != "" && from != nil && from.Tenant != p.Terms.Owner()
	return v.isWholeTenant(p.Terms.Owner()) || ownsLeg && !isOthersGrant
}

func (v Viewer) isWholeTenant(tenant string) bool {
	return len(v.Accounts) == 0 && v.owns(payment.Leg{Place: payment.Place{Tenant: tenant}})
}

func (v Viewer) failedStarts(p *payment.Payment) (failed []FailedStart) {
	for _, a := range p.Flow.Starts.Attempts {
		if a.Failed() && v.seesAttempt(p, a) {
			failure := Failure{Code: a.Failure.Code, Message: a.Failure.Reason}
			failed = append(failed, FailedStart{Name: a.Name, Payment: a.TransactionID, Failure: failure})
		}
	}
	return failed
}
