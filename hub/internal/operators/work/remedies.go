package work

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/execution/submission"
	"github.com/payhub/payhub/hub/internal/records/refund"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/lineage"
)

const (
	correctRoute = "/api/v1/transfers/{id}/correct"
	recoverRoute = "/api/v1/transfers/{id}/recover"
	returnRoute  = "/api/v1/transfers/{id}/return"
)

// subject is the payment that an item is about.
type subject struct {
	*lineage.Lineage
	// instance names it in a route, because the two sides of a scheme's payment can share a transaction id.
	instance string
	// find loads any other payment in the same way.
	find func(id string) (*subject, error)
}

// findSubject returns nil if no payment with a lineage has the id.
func findSubject(ctx context.Context, store *ops.Store, id string) (*subject, error) {
	t, err := store.Transfer(ctx, id)
	if errors.Is(err, ops.ErrNotFound) || err == nil && (t.Payment.CheckAdjustable() != nil || len(t.Payment.Legs) == 0) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	l, err := store.LineageOf(ctx, t.Payment)
	find := func(id string) (*subject, error) { return findSubject(ctx, store, id) }
	return &subject{Lineage: l, instance: decimal(t.InstanceKey), find: find}, err
}

// latestBooking returns the payment that has booked a return last, if the subject's booking of it was undone or moved. The row is still
// compared with the first one. Any other subject is returned as it is.
func (m subject) latestBooking() (subject, error) {
	var seen []string
	latest := m.ID()
	for at := m.Payment.Terms.ReturnOf; at != "" && !slices.Contains(seen, at); { // A store that lags may show a circle of moves.
		original, err := m.find(at)
		if original == nil {
			return m, err
		}
		seen, at = append(seen, at), ""
		for _, r := range original.Payment.Returns {
			if r.HasIDOf(m.Payment.Terms) && r.State == payment.ReturnBooked {
				latest, at = r.TransactionID, ""
				break
			}
			if r.HasIDOf(m.Payment.Terms) && r.MovedTo != "" {
				latest, at = r.TransactionID, r.MovedTo
			}
		}
	}
	if latest == m.ID() {
		return m, nil
	}
	booking, err := m.find(latest)
	return *cmp.Or(booking, &m), err
}

func revise(m subject, d contract.Decision, receipt, label string) Candidate {
	c := decide(m.instance, d, label)
	c.Body["revise"], c.Body["reference"] = true, receipt
	return c
}

// neverMoved takes back money that no rail has delivered. A correction takes the payee's credit. A reversal also takes fees and splits,
// follows the money, and opens a receivable for what is gone.
func neverMoved(m subject) []Candidate {
	id, p := m.instance, m.Payment
	all := []Candidate{post("correct:position", "Take the money back, because it never came", Body{"to": "position"}, correctRoute, id)}
	o := payment.Returnable(p)
	if o == nil {
		return all
	}
	isDenied := p.Remainder.Contradicted == o.Reference && o.ByOperator
	if o.Kind == payment.Payout && !isDenied {
		return all
	}
	if payment.Returned(p).IsPositive() || m.AtPosition() > 0 {
		body := Body{"to": "position", "owed": true}
		all = append(all, post("correct:owed", "Take the rest back, with a receivable for what is spent", body, correctRoute, id))
		return slices.Concat(all, reverseRest(m, o), fromOtherHolders(m))
	}
	body := Body{"returnId": submission.RejectionOf(o.Reference)}
	return append(all, post("reverse", "Reverse all of it, because the money never moved", body, returnRoute, id))
}

// reverseRest does in one action what would take a correction for each holder of a deposit, and a write-off for what was refunded.
func reverseRest(m subject, o *payment.Operation) []Candidate {
	rest := m.Unreturned()
	if o.Kind != payment.Collect || !rest.IsPositive() || oneHolderHas(m, rest) {
		return nil
	}
	body := Body{"returnId": payment.ShortfallID(o, rest), "amount": rest.Decimal()}
	return []Candidate{post("reverse", "Reverse the rest, because the money never moved", body, returnRoute, m.instance)}
}

// takeBack gives a holder's money to the rail's position.
func takeBack(m subject, holder lineage.Holder, label string) Candidate {
	id := holder.ID()
	if holder.Lineage == m.Lineage {
		id = m.instance
	}
	body := Body{"to": "position", "leg": holder.Credit.ID, "owed": holder.Credit.IsCustomers()}
	return post(takeBackID(holder), label, body, correctRoute, id)
}

func takeBackID(holder lineage.Holder) string {
	return "take-back:" + holder.ID() + "/" + holder.Credit.ID
}

// fromOtherHolders takes money that never came back from a payment's fees and splits, and from those to whom it was passed on.
func fromOtherHolders(m subject) (all []Candidate) {
	for _, holder := range m.Holders() {
		label := "Take back what was corrected or assigned to another account"
		if holder.Lineage == m.Lineage {
			label = "Take a fee or a split back"
		}
		if holder.Credit != m.Payment.Leg(payment.PayeeLeg) {
			all = append(all, takeBack(m, holder, label))
		}
	}
	return all
}

// relinkToHolder moves a reversal of a second credit to the payment that has the same money. All of that credit can then be taken back.
func relinkToHolder(m subject) []Candidate {
	var holder string
	for _, c := range m.Payment.Claims { // An operator may have decided by mistake that the two are different money.
		holder = cmp.Or(holder, c.Holder)
	}
	for _, r := range m.Payment.Returns {
		_, isRemedy := submission.RejectedPayout(r.ID)
		if holder != "" && r.State == payment.ReturnBooked && r.ID != "" && !isRemedy {
			body := Body{"returnId": r.ID, "amount": r.Amount.Decimal(), "relink": true}
			var first []Candidate
			for _, booking := range m.Next(lineage.Reversal) {
				if booking.ID() == r.TransactionID {
					first = beforeUnbooking(booking)
				}
			}
			return append(first, post("return:relink", "First move its reversal to the payment that has the money", body, returnRoute, holder))
		}
	}
	return nil
}

func undo(id, label string) Candidate {
	return post("undo:"+id, label, Body{"to": "source"}, correctRoute, id)
}

// undoAdjustments takes back what operators have changed of a payment's money at its rail. helps selects those changes by what they
// have credited to the rail's position.
func undoAdjustments(l *lineage.Lineage, helps func(toPosition int64) bool) (all []Candidate) {
	for _, move := range l.Moves()[1:] {
		switch toPosition := lineage.ToPosition(move.Payment); {
		case !move.Leg(payment.PayeeLeg).Free.IsPositive(), !helps(toPosition):
		case slices.Contains(l.Next(lineage.Supplement), move):
			all = append(all, undoSettlements(move, payment.IsWriteOff)...)
			all = append(all, undo(move.ID(), "Undo the settlement of the difference"))
		case toPosition > 0: // Its account may be closed by now.
			elsewhere := post("correct:"+move.ID(), "Credit the corrected money to another account", nil, correctRoute, move.ID())
			all = append(all, undoSettlements(move, payment.IsWriteOff)...)
			all = append(all, undo(move.ID(), "Undo the correction, because the money has come"), elsewhere)
		}
	}
	return all
}

// undoMovesOfReturn brings the credit of a return back from other accounts, because the return cannot be undone before that. Once
// some of it is spent or refunded, the rest can only be taken back where it is.
func undoMovesOfReturn(booking *lineage.Lineage) (all []Candidate) {
	isRails := strings.HasPrefix(booking.Payment.Terms.CreatedBy, payment.CreatedByRail(""))
	if isRails || len(booking.Takers(payment.PayeeLeg)) == 0 {
		return nil
	}
	for _, holder := range slices.Backward(booking.Holders()) { // The booking's own account comes last.
		mayGoBack := holder.Credit.Account != booking.Payment.Leg(payment.PayeeLeg).Account
		if mayGoBack {
			all = append(all, undo(holder.ID(), "Bring the money of a recorded return back, so that the return can be undone"))
		}
		if mayGoBack && payment.UndoesExchange(booking.Payment.Terms) { // No correction reaches a position in another currency.
			const label = "Bring it back, with a receivable for what is spent"
			all = append(all, post("undo:"+holder.ID()+"/owed", label, Body{"to": "source", "owed": true}, correctRoute, holder.ID()))
		}
		all = append(all, takeBack(subject{}, holder, "Take the money of a recorded return back, because it never came"))
	}
	return all
}

// undoReturns takes back the returns that only operators have recorded. For the booking of a return, it takes back that or its undoing.
func undoReturns(l *lineage.Lineage) []Candidate {
	return undoSomeReturns(l, func(*payment.Payment) bool { return true })
}

func undoSomeReturns(l *lineage.Lineage, selects func(booking *payment.Payment) bool) (all []Candidate) {
	bookings := slices.Concat(l.Booked(), l.Next(lineage.Reversal))
	if l.Payment.Terms.ReturnOf != "" {
		bookings = []*lineage.Lineage{l}
	}
	for _, booking := range bookings {
		r, isBooked := payment.BookedAs(l.Payment, booking.ID())
		if booking == l || isBooked && !r.IsByRail() && selects(booking.Payment) {
			all = append(all, beforeUnbooking(booking)...)
			all = append(all, undoMovesOfReturn(booking)...)
			all = append(all, undo(booking.ID(), "Undo the return that an operator has recorded"))
		}
	}
	for _, unbooking := range l.Next(lineage.Unbooking) {
		all = append(all, undo(unbooking.ID(), "Book the undone return again"))
	}
	return all
}

// undoSettlements opens a payment's receivable again where some recoveries have settled it, so that its debtor pays it.
func undoSettlements(l *lineage.Lineage, selects func(*payment.Payment) bool) (all []Candidate) {
	for _, settlement := range l.SettledForDebtor() {
		if selects(settlement) {
			all = append(all, undo(settlement.Terms.TransactionID, firstUndoSettlement))
		}
	}
	return all
}

const firstUndoSettlement = "First undo the write-off or the recovery of the debt"

func beforeUnbooking(booking *lineage.Lineage) (all []Candidate) {
	for _, id := range booking.SettlementsToUndo() {
		all = append(all, undo(id, firstUndoSettlement))
	}
	return all
}

// beforeReturn undoes what stands in the way of the open return with an id, or of moving it here.
func beforeReturn(m subject, id string) ([]Candidate, error) {
	all, err := undoObstacles(m, id)
	return append(all, undoReturns(m.Lineage)...), err
}

func undoObstacles(m subject, id string) ([]Candidate, error) {
	switch payer := m.Payment.Leg(payment.PayerLeg); {
	case payer.Debtor != "":
		return undoSettlements(m.Lineage, payment.SettlesForDebtor), nil
	case !payer.OnRail():
		return append(undoTakeBacks(m.Lineage), undoDenials(m.Lineage, id)...), nil
	}
	lacksMoney := slices.ContainsFunc(m.Payment.Returns, func(r payment.Return) bool {
		hasRow := !strings.HasSuffix(r.ID, payment.RejectionSuffix) // Any other says what the corrections to the position say.
		return (r.ID == id || r.ID == "") && hasRow && isShort(m.Lineage, r)
	})
	all := undoAdjustments(m.Lineage, func(toPosition int64) bool { return lacksMoney && toPosition > 0 })
	for _, r := range m.Payment.Returns {
		if r.State != payment.ReturnOpen || m.Payment.Operation(r.Operation) == nil {
			continue
		}
		wrong, err := m.find(refund.BookingID(m.Payment, r))
		if err != nil {
			return nil, err
		}
		if wrong != nil {
			all = append(all, beforeUnbooking(wrong.Lineage)...)
		}
	}
	return all, nil
}

// isShort reports whether a reversal stays open even if an operator confirms it.
func isShort(l *lineage.Lineage, r payment.Return) bool {
	if r.State != payment.ReturnOpen {
		return false
	}
	// The approver of the confirmation sees the present holders.
	r.Confirmed, r.Shown = true, ""
	_, booking, _ := l.PlanReversal(lineage.ReversalRequest{Report: r}, lineage.Policy{}) // It is not short while it waits.
	return booking.State == payment.ReturnOpen
}

// undoTakeBacks gives the payer the return of one attempt again, once the rail of the other attempt has returned that too.
func undoTakeBacks(l *lineage.Lineage) (all []Candidate) {
	for _, booking := range l.Booked() {
		for _, move := range booking.Moves() {
			if move.Payment.Leg(payment.PayeeLeg).Role == payment.RoleWriteOff {
				all = append(all, undo(move.ID(), "Give the payer its money again, because both attempts have come back"))
			}
		}
	}
	return all
}

// undoDenials gives the payer the money of the return with an id again, which corrections have taken to the rail's position.
func undoDenials(l *lineage.Lineage, id string) (all []Candidate) {
	for _, r := range l.Payment.Returns {
		if r.ID == id && l.DenialOf(r) != "" {
			all = append(all, undoAdjustments(l.Return(r.TransactionID), func(toPosition int64) bool { return toPosition > 0 })...)
		}
	}
	return all
}

// coverRefund gives the payer of a late refund the money which corrections have taken meanwhile, so that the tenant need not pay it.
func coverRefund(m subject) ([]Candidate, error) {
	original, err := m.find(m.Payment.Terms.RefundOf)
	if original == nil {
		return nil, err
	}
	return bringBack(original.Lacking(*m.Payment.Terms.Refund)), nil
}

// bringBack undoes as much of the later moves of a payment's money as its accounts lack.
func bringBack(lacks map[string]lineage.Lack) (all []Candidate) {
	for _, debit := range slices.Sorted(maps.Keys(lacks)) {
		for _, holder := range lacks[debit].MovedTo {
			part := holder.Leg(holder.Credit.ID).Free
			part.Minor = min(part.Minor, lacks[debit].Amount.Minor)
			if part.IsPositive() {
				c := undo(holder.ID(), "First give the account that refunds the money which was moved from it")
				c.Body["amount"] = part.Decimal()
				all = append(all, c)
			}
		}
	}
	return all
}
