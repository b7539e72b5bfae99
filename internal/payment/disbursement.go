package payment

import "slices"

// undoBlocker returns the failed operation that keeps a disbursement from being undone, because its place may still pay the payee.
// A hold that is released too early can be placed again, but a loan that is approved again can be paid out a second time.
func undoBlocker(p *Payment) *Operation {
	if payer := p.Leg(PayerLeg); !payer.Disbursement || p.State(payer) == LegIdle {
		return nil
	}
	return p.last(func(o *Operation) bool { return o.Leg == PayeeLeg && o.failed() && o.Unverified })
}

// admittedUnwinding is the part of [Payment.unwinding] that may be sent now.
func admittedUnwinding(p *Payment) []*Operation {
	operations := p.unwinding()
	if undoBlocker(p) == nil {
		return operations
	}
	return slices.DeleteFunc(operations, func(o *Operation) bool { return o.Leg == PayerLeg })
}
