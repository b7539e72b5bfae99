package work

import (
	"cmp"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/ops"
)

// doubts are the payments that are IN_DOUBT. They count from their start.
func doubts(d Dependencies) source {
	stored := ops.NewOpenWork(d.Store)
	return source{kind: "doubts", list: fromStore(stored.DoubtRows, doubtItem), count: stored.Doubts}
}

// doubtSummaries are by the reason code of a payment.
var doubtSummaries = map[string]string{
	"OUTCOME_UNKNOWN":       "An account system or a rail has not confirmed an operation of the payment.",
	"JOURNAL_UNREADABLE":    "The payment's journal cannot be read.",
	"POSSIBLE_DUPLICATE":    "Another payment may have the same receipt.",
	"DECISION_CONTRADICTED": "An operator marked the payment as paid, and its provider or account system denies that.",
	"POSTING_REJECTED":      "An account system rejects a posting that the payment needs.",
}

func doubtItem(t ops.Transfer) Item {
	item := paymentItem(t)
	item.addAmount(t.Amount, t.Currency)
	if t.Details.Summary != nil {
		item.Cause = t.Details.Summary.ReasonCode
	}
	item.Summary = cmp.Or(doubtSummaries[item.Cause], "The payment cannot end without an operator.")
	item.further = returnsOfSurplus
	item.propose(
		decide(item.key, contract.DecideDone, "Record that it succeeded"),
		decide(item.key, contract.DecideRejected, "Record that it failed"),
		decide(item.key, contract.DecideRetry, "Query it again"),
		decide(item.key, contract.DecideResend, "Send it once more"),
	)
	if t.HasIncident {
		item.propose(post("retry", "Retry its failed task", nil, "/api/v1/transfers/{id}/retry", item.key))
	}
	return item
}

// paymentItem has the instance as its key, because the two sides of a scheme's payment can share a transaction id.
func paymentItem(t ops.Transfer) Item {
	return Item{
		key: decimal(t.InstanceKey), group: t.Details.BatchID, Tenant: cmp.Or(t.Tenant, t.PayeeTenant),
		About: Subject{TransactionID: t.TransactionID, Instance: t.InstanceKey, Batch: t.Details.BatchID},
	}
}

func decide(payment string, d contract.Decision, label string) Candidate {
	return post("decide:"+string(d), label, Body{"decision": d}, "/api/v1/transfers/{id}/decide", payment)
}
