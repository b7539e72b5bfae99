package work

import (
	"github.com/payhub/payhub/hub/ops"
	"github.com/payhub/payhub/internal/payment"
)

// receivables are the payments with a debit that no account has paid in full.
func receivables(d Dependencies) source {
	return source{kind: "receivables", list: fromStore(ops.NewOpenWork(d.Store).ReceivableRows, receivableItem)}
}

func receivableItem(owed []ops.Receivable) Item {
	first := owed[0]
	item := Item{
		key: decimal(first.InstanceKey), Tenant: first.Tenant, About: Subject{TransactionID: first.TransactionID, Instance: first.InstanceKey},
		Summary: "Money had to come back, and was no longer in its account.",
	}
	for _, r := range owed {
		item.Amounts = append(item.Amounts, payment.Wire(r.Owed))
	}
	// The offers are for the first receivable. The next one takes its place once it is closed.
	item.propose(
		post("recover", "Debit an account for it", Body{"leg": first.Leg}, "/api/v1/transfers/{id}/recover", item.key),
		post("write-off", "Write it off", Body{"leg": first.Leg}, "/api/v1/transfers/{id}/write-off", item.key),
	)
	return item
}
