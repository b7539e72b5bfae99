package lineage

import (
	"cmp"
	"maps"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// Kind says what a draw does with a payment's money.
type Kind string

// The kinds of draws.
const (
	Refund     Kind = "refund"     // gives it back to the payer
	Assignment Kind = "assignment" // moves it out of suspense
	Correction Kind = "correction" // moves it to another account, or to a rail's position
	Undo       Kind = "undo"       // puts it back where an assignment or a correction took it from
	Reversal   Kind = "reversal"   // books what a rail has taken back
	Recovery   Kind = "recovery"   // pays a receivable, or writes it off
	Unbooking  Kind = "unbooking"  // undoes the booking of a return
	Supplement Kind = "supplement" // books what a rail has moved beyond the payment's amount
	Start      Kind = "start"      // is a payment that the flow has started
)

// Stage says how far a draw has got.
type Stage int

// The stages of a draw.
const (
	// Unknown means that no record of the draw was read. It may have expired, so it counts as if it had moved its money.
	Unknown Stage = iota
	// Reserved means that the draw is under way.
	Reserved
	// Unconfirmed means that the draw is ABORTED, and that its place may still execute it. Its money is held, but not free.
	Unconfirmed
	// Committed means that the money has moved.
	Committed
	// Void means that the draw has moved no money and will move none.
	Void
)

// Record is a reservation, with what a [Source] has found of it.
type Record struct {
	Reservation payment.Refund
	// Payment is nil until it has started. Request is the status of a refund's flow until then, and nil without one.
	Payment *payment.Payment
	Request *contract.Status
	// Abandoned is true if the payment has not started, and never will.
	Abandoned bool
}

// Draw is a claim on a payment's money.
type Draw struct {
	// Refund is the stored form of every kind.
	payment.Refund
	Kind   Kind
	Stage  Stage
	Status contract.Status
	// Lineage is nil until the draw's payment has started.
	Lineage *Lineage
	// IsRecorded is false if only the reservation was found.
	IsRecorded bool
	// takenBeside is the minor units of a reversal that have come from [Lineage.CameBack], and so leave the payment's own amount whole.
	takenBeside int64
}

func drawOf(original *payment.Payment, record Record) Draw {
	p, id := record.Payment, original.Terms.TransactionID
	d := Draw{Refund: record.Reservation, Status: contract.Status{State: contract.Received}}
	if p != nil && p.Terms.RefundOf != "" && p.Terms.RefundOf != id {
		followed, drawsHere := p.Terms.DrawOn(id)
		if drawsHere {
			followed.Waived = d.Waived
			d.Refund = followed
		} else { // The caller's key has refunded another payment, or a reversal has found its money elsewhere.
			p, record.Abandoned = nil, true
		}
	}
	d.Kind = kindOf(original, d.Refund, p)
	switch {
	case p != nil:
		d.Lineage, d.IsRecorded = alone(p), true
		d.Status, d.Stage = d.Lineage.status, stageOf(d.Lineage, record.Reservation.Waived)
	case record.Request != nil:
		d.Status, d.Stage, d.IsRecorded = *record.Request, Reserved, true
	}
	isWaived := d.Waived && d.IsWaivable()
	if record.Abandoned || isWaived {
		d.Stage = Void
	}
	if d.Kind == Start && p != nil {
		d.Refund = payment.AsDebited(p, d.Refund)
	}
	return d
}

// kindOf is the only place that tells the kinds of a stored reservation apart. drawing is nil until that payment has started.
func kindOf(original *payment.Payment, r payment.Refund, drawing *payment.Payment) Kind {
	var terms payment.Terms
	if drawing != nil {
		terms = drawing.Terms
	}
	leg := original.Leg(r.Leg)
	switch {
	case r.ByFlow:
		return Start
	case terms.Unbooks():
		return Unbooking
	case terms.ReturnOf != "", r.ByRail:
		return Reversal
	case leg != nil && leg.OnRail() && original.Terms.ReturnOf == "":
		return Supplement
	case terms.Kind == payment.KindAssignment:
		return Assignment
	case terms.Kind == payment.KindRecovery, leg != nil && leg.IsReceivable():
		return Recovery
	case r.Undoes, leg == nil && original.Terms.Kind == payment.KindAssignment:
		return Undo
	case leg == nil, r.TransactionID != r.TransferID: // Only a refund has a request before its payment.
		return Refund
	}
	return Correction
}

func stageOf(l *Lineage, isWaived bool) Stage {
	switch state := l.status.State; {
	case state == contract.Committed:
		return Committed
	case state != contract.Aborted:
		return Reserved
	case isWaived, payment.IsVoid(l.Payment):
		return Void
	}
	return Unconfirmed
}

// Counts reports whether the draw has moved money, or may still move it.
func (d Draw) Counts() bool { return d.Stage != Void }

// Unresolved reports whether it is still open what the draw moves.
func (d Draw) Unresolved() bool { return d.Counts() && d.Status.State != contract.Committed }

// IsListedAsRefund reports whether the payment lists the draw among its refunds. It also covers assignments and reversals.
func (d Draw) IsListedAsRefund() bool { return d.Of.ID == "" && !d.refundsFromHolder() }

func (d Draw) refundsFromHolder() bool { return d.Kind == Refund && len(d.Followed) > 0 }

// IsWaivable reports whether nothing in the hub works on a refund that is not known to be paid. Without a payment, a refund is in doubt
// only if its flow has ended, and no decision can settle that.
func (d Draw) IsWaivable() bool {
	wasAbandoned := d.Lineage == nil && d.Status.State == contract.InDoubt
	return wasAbandoned || d.Status.State == contract.Aborted
}

// Undoings lists the draws that put some of an assignment or a correction back into the account that it has debited.
func (d Draw) Undoings() []Draw {
	if d.Lineage == nil {
		return nil
	}
	return d.Lineage.Select(func(undo Draw) bool { return undo.Lineage != nil && undo.Lineage.wentBack })
}

// wentBack reports whether an undoing credits the account that a payment has debited. One that has gone to suspense does not.
func wentBack(undoing, undone *payment.Payment) bool {
	// Data format 4 allowed the refund of an undoing. Any later draw recovers the debt of one that is owed.
	wasTakenAgain := len(undoing.Remainder.Draws) > 0 && !undoing.Leg(payment.PayerLeg).IsReceivable()
	credited, source := undoing.Leg(payment.PayeeLeg).Account, undone.Leg(payment.PayerLeg)
	return !wasTakenAgain && (credited == source.Account || credited == source.PartyAccount())
}

// isCancelled reports whether undos have cancelled the whole debt of a correction that was owed. Its account has then had no posting.
func (d Draw) isCancelled() bool {
	var cancelled int64
	for _, undo := range d.Undoings() {
		cancelled += undo.Parts[payment.PayerLeg]
	}
	return d.Owed && cancelled == d.Amount.Minor
}

// isFinal reports whether a draw has moved its money for good. An operator's decision may still be overturned.
func (d Draw) isFinal() bool { return d.isCommitted() && d.Lineage.Payment.IsPosted() }

// isUncovered reports whether the tenant has paid some of a late refund, because its account no longer had that money.
func (d Draw) isUncovered() bool {
	return d.Kind == Refund && d.Lineage != nil && payment.IsUncovered(d.Lineage.Payment)
}

func (d Draw) isCommitted() bool { return d.Stage == Committed }

// net returns what a draw takes from its payment, less those of its undoings that satisfy a condition.
func (d Draw) net(original *payment.Payment, isBack func(Draw) bool) payment.Refund {
	r := d.Refund
	// Some draws concern only money that has come beside the payment's own amount.
	if d.Kind == Supplement || d.refundsFromHolder() && len(d.FollowedParts) == 0 {
		return payment.Refund{TransactionID: r.TransactionID, TransferID: r.TransferID}
	}
	if d.Lineage == nil {
		return r
	}
	r = d.covered(original)
	r.Amount.Minor -= d.takenBeside
	p, leg := d.Lineage.Payment, cmp.Or(r.Leg, payment.PayeeLeg)
	if d.Kind == Assignment { // It draws on one leg, although its reservation has the form of a refund.
		r.Leg = leg
	}
	var untaken int64
	for _, undo := range d.Undoings() {
		if isBack(undo) {
			untaken += undo.Lineage.Payment.Leg(payment.PayeeLeg).Amount.Minor
		}
	}
	if untaken > 0 && r.Parts[leg] > 0 {
		r.Amount.Minor -= untaken
		r.Parts = map[string]int64{payment.PayerLeg: r.Amount.Minor, leg: r.Amount.Minor}
	}
	if d.isCommitted() && hasOtherPayer(p) && p.Leg(payment.PayerLeg).PartyAccount() != original.Leg(leg).Account {
		r.Parts = maps.Clone(r.Parts)
		delete(r.Parts, leg)
	}
	return r
}

// hasOtherPayer reports whether a tenant's flow has named the payer of a refund, in place of the account that was credited.
func hasOtherPayer(p *payment.Payment) bool {
	payer := p.Terms.Ordered(payment.PayerLeg)
	return p.Terms.Refund != nil && payer != nil && payer.Account == ""
}

// hasDebited reports whether the draw's part of a leg has left that account.
func (d Draw) hasDebited(drawn *payment.Leg) bool {
	if d.Lineage == nil { // A tenant's flow may have moved the money by its own tasks.
		return d.Stage == Unknown || d.Status.State != contract.Received
	}
	if d.isCommitted() {
		return true
	}
	p := d.Lineage.Payment
	debits := slices.DeleteFunc(slices.Clone(p.Legs), func(l payment.Leg) bool { return l.Side != payment.Debit })
	isElsewhere := func(l payment.Leg) bool { return l.Tenant != drawn.Tenant || l.PartyAccount() != drawn.Account }
	if own := slices.DeleteFunc(slices.Clone(debits), isElsewhere); len(own) > 0 { // The recovery of a receivable has none.
		debits = own
	}
	return !slices.ContainsFunc(debits, func(l payment.Leg) bool { return p.State(&l) != payment.LegDone })
}
