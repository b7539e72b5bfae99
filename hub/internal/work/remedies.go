package work

import (
	"context"

	"github.com/payhub/payhub/flows/contract"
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
// follows the money, and opens a receivable for what is gone.
func neverMoved(t ops.Transfer) []Candidate {
	id := decimal(t.InstanceKey)
	all := []Candidate{post("correct:position", "Take the money back, because it never came", Body{"to": "position"}, correctRoute, id)}
	o := payment.Returnable(t.Payment)
	if o != nil && o.Kind == payment.Collect && !payment.Returned(t.Payment).IsPositive() {
		body := Body{"returnId": submission.RejectionOf(o.Reference)}
		all = append(all, post("reverse", "Reverse all of it, because the money never came", body, returnRoute, id))
	}
	return all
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
func undoNeverCame(ctx context.Context, store *ops.Store, t ops.Transfer) (all []Candidate, _ error) {
	draws, err := ops.Draws(ctx, store, t.TransactionID)
	for _, draw := range draws {
		if draw.Payment.Leg(payment.PayeeLeg).Role != payment.RolePosition {
			continue
		}
		elsewhere := post("correct:"+draw.TransactionID, "Credit the corrected money to another account", nil, correctRoute,
			decimal(draw.InstanceKey))
		all = append(all, undo(draw, "Undo the correction, because the money has come"), elsewhere)
	}
	return all, err
}

// undoRecoveries opens a payout's receivable again where others than its payer have settled it. The payer can then be debited for it.
func undoRecoveries(ctx context.Context, store *ops.Store, t ops.Transfer) (all []Candidate, _ error) {
	debtor := t.Payment.Leg(payment.PayerLeg).Debtor
	if debtor == "" {
		return nil, nil
	}
	draws, err := ops.Draws(ctx, store, t.TransactionID)
	for _, draw := range draws {
		if draw.Payment.Terms.Kind == payment.KindRecovery && draw.Payment.Leg(payment.PayerLeg).Account != debtor {
			all = append(all, undo(draw, "First undo the write-off or the recovery of the payer's debt"))
		}
	}
	return all, err
}

// beforeReturn undoes what stands in the way of an open return.
func beforeReturn(ctx context.Context, store *ops.Store, t ops.Transfer) ([]Candidate, error) {
	if t.Payment.Leg(payment.PayerLeg).OnRail() {
		return undoNeverCame(ctx, store, t)
	}
	return undoRecoveries(ctx, store, t)
}
