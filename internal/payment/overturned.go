package payment

import (
	"slices"

	"github.com/payhub/payhub/flows/contract"
)

// IsOverturned reports whether a rail or an operator has contradicted the outcome of a final payment whose flow still runs. Only the
// settlement acts on that, and it starts when the flow ends. So the hub ends the flow, whose further work rests on a wrong outcome.
func IsOverturned(p *Payment) bool {
	if p.Flow.Ended || p.finalState() == "" {
		return false
	}
	return slices.ContainsFunc(p.Admitted(), (*Operation).isContradicted)
}

// HasSucceededLate reports whether a payment is paid after its caller was told that it had failed. A collection whose receipt is not
// claimed yet may still turn out to be another payment's money.
func HasSucceededLate(p *Payment) bool {
	h := p.History
	return (h.First == contract.Aborted || h.AbortedLater || h.Unwanted) && p.MustComplete() && !p.awaitsClaim()
}

func (o *Operation) isContradicted() bool {
	switch {
	case !o.Unverified:
		return false
	case o.failed():
		return o.isReportedAsPaid() || o.isDecided(contract.DecideDone)
	case o.done() && o.ByOperator:
		return o.hasNotice(FoundRejected) || o.isDecided(contract.DecideRejected)
	}
	return false
}

// isReportedAsPaid reports whether a callback has proved that the rail has moved money, in any amount.
func (o *Operation) isReportedAsPaid() bool {
	return o.hasNotice(FoundDone) || o.hasNotice(FoundOverdue)
}

func (o *Operation) hasNotice(finding Finding) bool {
	return o.Notice != nil && o.Notice.Finding == finding
}

func (o *Operation) isDecided(d contract.Decision) bool {
	return o.Decision != nil && o.Decision.Decision == d
}
