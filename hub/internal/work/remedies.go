package work

import (
	"context"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/payments/refund"
	"github.com/payhub/payhub/hub/internal/payments/submission"
	"github.com/payhub/payhub/hub/ops"
	"github.com/payhub/payhub/internal/payment"
)

const (
	correctRoute = "/api/v1/transfers/{id}/correct"
	recoverRoute = "/api/v1/transfers/{id}/recover"
	returnRoute  = "/api/v1/transfers/{id}/return"
)

func revise(t ops.Transfer, d contract.Decision, receipt, label string) Candidate {
	c := decide(decimal(t.InstanceKey), d, label)
	c.Body["revise"], c.Body["reference"] = true, receipt
	return c
}

// neverMoved takes back money that no rail has delivered. A correction takes the payee's credit. A reversal also takes fees and splits,
// follows the money, and opens a receivable for what is gone, but only if none of it has gone back to the rail yet.
func neverMoved(ctx context.Context, store *ops.Store, t ops.Transfer) ([]Candidate, error) {
	id := decimal(t.InstanceKey)
	all := []Candidate{post("correct:position", "Take the money back, because it never came", Body{"to": "position"}, correctRoute, id)}
	o := payment.Returnable(t.Payment)
	if o == nil {
		return all, nil
	}
	isDenied := t.Payment.Remainder.Contradicted == o.Reference && o.ByOperator
	if o.Kind == payment.Payout && !isDenied {
		return all, nil
	}
	draws, err := ops.Draws(ctx, store, t.TransactionID)
	if payment.Returned(t.Payment).IsPositive() || atPosition(draws) > 0 {
		body := Body{"to": "position", "owed": true}
		all = append(all, post("correct:owed", "Take the rest back, with a receivable for what is spent", body, correctRoute, id))
		return append(all, fromOtherHolders(t, draws)...), err
	}
	body := Body{"returnId": submission.RejectionOf(o.Reference)}
	return append(all, post("reverse", "Reverse all of it, because the money never moved", body, returnRoute, id)), err
}

// fromOtherHolders takes money that never came back from a payment's fees and splits, and from those to whom it was passed on.
func fromOtherHolders(t ops.Transfer, draws []ops.Transfer) (all []Candidate) {
	offer := func(holder ops.Transfer, l *payment.Leg, label string) {
		if payment.IsHolding(holder.Payment, l) {
			body := Body{"to": "position", "leg": l.ID, "owed": l.IsCustomers()}
			all = append(all, post("take-back:"+holder.TransactionID+"/"+l.ID, label, body, correctRoute, decimal(holder.InstanceKey)))
		}
	}
	for _, l := range t.Payment.Legs {
		if l.ID != payment.PayeeLeg {
			offer(t, &l, "Take a fee or a split back")
		}
	}
	for _, draw := range draws {
		if draw.Payment.Terms.PassesOn() {
			offer(draw, draw.Payment.Leg(payment.PayeeLeg), "Take back what was corrected or assigned to another account")
		}
	}
	return all
}

// atPosition returns the minor units that some corrections have left at a rail's position.
func atPosition(draws []ops.Transfer) (minor int64) {
	for _, draw := range draws {
		if draw.State != string(contract.Committed) {
			continue
		}
		if to := draw.Payment.Leg(payment.PayeeLeg); to.Role == payment.RolePosition {
			minor += to.Amount.Minor
		}
		if from := draw.Payment.Leg(payment.PayerLeg); from.Role == payment.RolePosition {
			minor -= from.Amount.Minor
		}
	}
	return minor
}

// relinkToHolder moves a reversal of a second credit to the payment that has the same money. All of that credit can then be taken back.
func relinkToHolder(t ops.Transfer) []Candidate {
	holder := payment.HolderOf(t.Payment)
	for _, r := range t.Payment.Returns {
		_, isRemedy := submission.RejectedPayout(r.ID)
		if holder != "" && r.State == payment.ReturnBooked && r.ID != "" && !isRemedy {
			body := Body{"returnId": r.ID, "amount": r.Amount.Decimal(), "relink": true}
			return []Candidate{post("return:relink", "First move its reversal to the payment that has the money", body, returnRoute, holder)}
		}
	}
	return nil
}

func undo(t ops.Transfer, label string) Candidate {
	return post("undo:"+t.TransactionID, label, Body{"to": "source"}, correctRoute, decimal(t.InstanceKey))
}

// undoNeverCame gives back the money that corrections have taken to a rail's position. Its account may be closed by now.
func undoNeverCame(ctx context.Context, store *ops.Store, id string) (all []Candidate, _ error) {
	draws, err := ops.Draws(ctx, store, id)
	for _, draw := range draws {
		if draw.Payment.Leg(payment.PayeeLeg).Role != payment.RolePosition {
			continue
		}
		first, err := undoSettlements(ctx, store, draw.TransactionID, payment.IsWriteOff)
		if err != nil {
			return nil, err
		}
		all = append(all, first...)
		elsewhere := post("correct:"+draw.TransactionID, "Credit the corrected money to another account", nil, correctRoute,
			decimal(draw.InstanceKey))
		all = append(all, undo(draw, "Undo the correction, because the money has come"), elsewhere)
	}
	return all, err
}

// undoSettlements opens a payment's receivable again where some recoveries have settled it, so that its debtor pays it.
func undoSettlements(ctx context.Context, store *ops.Store, id string, selects func(*payment.Payment) bool) (all []Candidate, _ error) {
	draws, err := ops.Draws(ctx, store, id)
	for _, draw := range draws {
		if !payment.SettlesForDebtor(draw.Payment) {
			continue
		}
		if selects(draw.Payment) {
			all = append(all, undo(draw, "First undo the write-off or the recovery of the debt"))
		}
		later, err := undoSettlements(ctx, store, draw.TransactionID, selects) // It may have been undone, and settled again.
		if err != nil {
			return nil, err
		}
		all = append(all, later...)
	}
	return all, err
}

// beforeReturn undoes what stands in the way of an open return, or of moving it here.
func beforeReturn(ctx context.Context, store *ops.Store, t ops.Transfer) ([]Candidate, error) {
	switch payer := t.Payment.Leg(payment.PayerLeg); {
	case payer.Debtor != "":
		return undoSettlements(ctx, store, t.TransactionID, payment.SettlesForDebtor)
	case !payer.OnRail():
		return undoTakeBacks(ctx, store, t.Payment)
	}
	all, err := undoNeverCame(ctx, store, t.TransactionID)
	for _, r := range t.Payment.Returns {
		if r.State != payment.ReturnOpen || t.Payment.Operation(r.Operation) == nil {
			continue
		}
		ofWrongBooking, err := undoSettlements(ctx, store, refund.BookingID(t.Payment, r), payment.IsWriteOff)
		if err != nil {
			return nil, err
		}
		all = append(all, ofWrongBooking...)
	}
	return all, err
}

// undoTakeBacks gives the payer the return of one attempt again, once the rail of the other attempt has returned that too.
func undoTakeBacks(ctx context.Context, store *ops.Store, p *payment.Payment) (all []Candidate, _ error) {
	for _, id := range payment.ReturnBookings(p) {
		draws, err := ops.Draws(ctx, store, id)
		if err != nil {
			return nil, err
		}
		for _, draw := range draws {
			if draw.Payment.Leg(payment.PayeeLeg).Role == payment.RoleWriteOff {
				all = append(all, undo(draw, "Give the payer its money again, because both attempts have come back"))
			}
		}
	}
	return all, nil
}
