package work

import (
	"context"

	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
)

// waits are the payments whose flow has waited too long for a message or a response, without a timer that would end the wait.
func waits(d Dependencies) source {
	return source{kind: "waits", list: fromAll(func(ctx context.Context, q query) (items []Item, _ error) {
		if d.Overdue == 0 {
			return nil, nil
		}
		overdue, err := d.Store.OverdueWaits(ctx, d.Now().Add(-d.Overdue).UnixMilli())
		for _, w := range overdue {
			if q.covers(ctx, w.Payment.Terms.Owner()) {
				items = append(items, waitItem(w))
			}
		}
		return items, err
	})}
}

func waitItem(w ops.Wait) Item {
	t := w.Payment.Terms
	item := Item{
		key: decimal(w.Instance), Tenant: t.Owner(), Since: w.Since, About: Subject{TransactionID: t.TransactionID, Instance: w.Instance},
		Cause: "MESSAGE",
	}
	if len(payment.OpenQuestions(w.Payment)) > 0 {
		item.Cause = "RESPONSE"
	}
	item.addAmount(t.Amount.Value, t.Amount.Currency)
	item.propose(post("cancel", "End its flow", nil, "/api/v1/instances/{key}/cancel", item.key))
	return item
}

// escrowItem describes an item of the kind suspense whose money a flow has left in escrow.
func escrowItem(item Item, credits []*payment.Leg) Item {
	item.Cause = "ESCROW"
	for _, credit := range credits {
		item.propose(post("correct:"+credit.ID, "Move it to an account", Body{"leg": credit.ID}, correctRoute, item.key))
	}
	var refund Body
	if left := item.Amounts; len(left) == 1 && left[0] != payment.Wire(credits[0].Amount) {
		refund = Body{"amount": left[0]}
	}
	item.propose(post("refund", "Refund it to its payer", refund, "/api/v1/transfers/{id}/refund", item.key))
	return item
}
