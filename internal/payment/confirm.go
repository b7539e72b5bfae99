package payment

import "github.com/payhub/payhub/flows/contract"

// SignalConfirmation is the name of the signal that has a caller's [Confirmation].
const SignalConfirmation = "confirmation"

// Confirmation is a caller's response to the payee's name and the total.
type Confirmation struct {
	Accept bool `json:"accept"`
	// Version is that of the draft which the caller saw. Legs that change need a new confirmation.
	Version int `json:"version,omitempty"`
}

// needsConfirmation reports whether no operation may be admitted before the caller confirms.
func (p *Payment) needsConfirmation() bool {
	return p.Terms.ConfirmMillis > 0 && !p.Draft.Confirmed && !p.started()
}

// AwaitsConfirmation reports whether the payment has stopped for its caller. It waits until [ConfirmBy].
func AwaitsConfirmation(p *Payment) bool {
	return p.Draft.AskedAt != 0 && !p.Flow.Ended && p.obstacle().Confirm
}

// ConfirmBy is the deadline of the confirmation, in ms since the epoch.
func ConfirmBy(p *Payment) int64 {
	deadline := p.Draft.AskedAt + p.Terms.ConfirmMillis
	if p.Terms.ExpiresAt != 0 && p.Terms.Ruleset().Queues {
		return min(deadline, p.Terms.ExpiresAt)
	}
	return deadline
}

// ask starts the wait for the confirmation, and ends the payment when its deadline has passed.
func (p *Payment) ask(now int64) {
	if p.Draft.AskedAt == 0 {
		p.Draft.AskedAt = now
	}
	if now >= ConfirmBy(p) {
		p.Failure = &Rejection{Code: contract.CodeTimeout, Reason: "the payment was not confirmed in time", Step: contract.VarHold}
	}
}

// confirm applies the first response that comes in time.
func (p *Payment) confirm(c Confirmation, now int64) {
	if !AwaitsConfirmation(p) || c.Version != p.Draft.Version || now >= ConfirmBy(p) {
		return
	}
	p.Draft.Confirmed = c.Accept
	if !c.Accept {
		p.Failure = &Rejection{Code: contract.CodePayerRejected, Reason: "the payer did not confirm the payment", Step: contract.VarHold}
	}
}
