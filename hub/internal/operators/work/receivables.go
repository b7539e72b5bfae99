package work

import (
	"context"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
)

// receivables are the debits that no account has paid in full. A payment may have several, each with its own debtor.
func receivables(d Dependencies) source {
	stored := ops.NewOpenWork(d.Store)
	return source{kind: kindReceivables, list: func(ctx context.Context, q query) (items []Item, err error) {
		rows, err := stored.ReceivableRows(q.scope(ctx), q.page)
		for _, r := range rows {
			for _, owed := range r.Row {
				item := receivableItem(owed)
				item.Since, item.seq = r.At, r.Seq
				items = append(items, item)
			}
		}
		return items, err
	}}
}

func receivableItem(owed ops.Receivable) Item {
	id := decimal(owed.InstanceKey)
	item := Item{
		key: id, Tenant: owed.Tenant, About: Subject{TransactionID: owed.TransactionID, Instance: owed.InstanceKey},
		Amounts: []contract.Amount{payment.Wire(owed.Owed)},
		Facts:   Facts{Personal: Personal{Account: owed.Account}},
	}
	if owed.Account != "" {
		item.favour("recover")
	}
	if owed.Leg != payment.PayerLeg {
		item.key += "/" + owed.Leg
	}
	item.propose(
		post("recover", "Debit an account for it", Body{"leg": owed.Leg}, recoverRoute, id),
		post("write-off", "Write it off", Body{"leg": owed.Leg}, "/api/v1/transfers/{id}/write-off", id),
	)
	return item
}
