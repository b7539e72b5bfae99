package timeline

import (
	"cmp"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
)

// noticeable is the time in ms from which a step or a call counts as having waited.
const noticeable = 1000

// operationEntries returns the calls to places. One whose result came at once has no entry for its request.
func operationEntries(t ops.Transfer) (requests, results []Entry) {
	for _, m := range t.Details.Movements {
		o := t.OperationOf(m)
		if o == nil { // A flow's own result has no time.
			results = append(results, resultEntry(t, m, t.ChangedAt, cmp.Or(outcomeKeys[m.Outcome], "unknown")))
			continue
		}
		sentAt := payment.TimeOfSending(o)
		wasSent := sentAt != 0 && o.State != payment.Void && !o.RuledOut
		switch {
		case wasSent && payment.IsMember(o):
			requests = append(requests, operationEntry(t, m, sentAt, Operation, "operation.sealed"))
		case wasSent && (o.Unresolved() || o.Since-sentAt >= noticeable):
			requests = append(requests, operationEntry(t, m, sentAt, Operation, "operation.sent"))
		}
		if !o.Unresolved() {
			e := resultEntry(t, m, cmp.Or(o.Since, t.StartedAt), resultKey(t.Payment, o))
			e.By = o.DecidedBy
			results = append(results, e)
		}
	}
	return requests, results
}

var outcomeKeys = map[contract.Outcome]string{contract.Done: "done", contract.Rejected: "rejected"}

func resultKey(p *payment.Payment, o *payment.Operation) string {
	switch {
	case o.ByOperator && o.State != payment.Void:
		return string(o.State) + ".decided"
	case o.Kind == payment.Collect && o.State == payment.Done && p.Terms.Received != "":
		return "done.reported"
	}
	return string(o.State)
}

func resultEntry(t ops.Transfer, m ops.Movement, at int64, key string) Entry {
	e := operationEntry(t, m, at, Operation, "operation."+key)
	e.Code, e.Detail = string(m.Code), m.Reason
	if m.Reference != m.Key {
		e.Reference = m.Reference
	}
	return e
}

func operationEntry(t ops.Transfer, m ops.Movement, at int64, kind Kind, key string) Entry {
	e := newEntry(at, kind, key, values{"operation": string(m.Operation), "place": cmp.Or(m.Rail, m.Tenant)})
	for _, l := range t.Details.Legs {
		if l.ID == m.Leg {
			e.Amount = l.Amount
		}
	}
	return e
}
