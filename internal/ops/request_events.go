package ops

import (
	"context"
	"encoding/json"

	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/entry"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/payment/public"
)

// factRequest is the folded journal of a request to pay or a refund. Earlier releases deleted it at the end of the flow.
const factRequest = "$openRequest"

// factRequestedBy names the creator of a request, because one that is rejected has no transfer to do so.
const factRequestedBy = "$requestedBy"

// noteRequestEvents records the changes of a request that has no transfer yet, and keeps its journal among its facts.
// It returns the times that a recovery has kept.
func noteRequestEvents(t *transaction, key int64, known map[string]json.RawMessage, change *PaymentChange) payment.OriginalTimes {
	if len(change.Journal) == 0 {
		return payment.OriginalTimes{}
	}
	var request journal.Request
	var changes public.Tracker
	if folded := known[factRequest]; folded != nil {
		if readLenient(folded, &request); request.Ended {
			return payment.OriginalTimes{}
		}
		if p := request.Payment(); p != nil {
			changes.Observe(p)
		}
	} else if !journal.OpensRequest(change.Journal[0]) {
		return payment.OriginalTimes{}
	}
	for i, e := range change.Journal {
		request.Apply(e)
		if e.Name == entry.Rejected {
			readLenient(e.Variables, &known)
		}
		if p := request.Payment(); p != nil {
			noteEvent(t, key, change, i, p, changes.Observe(p), traceParentOf(known))
		}
		if request.Ended {
			known[factRequestedBy], _ = json.Marshal(request.Terms.CreatedBy) // a string always has a JSON form
			break
		}
	}
	folded, err := json.Marshal(request)
	t.fail(err)
	known[factRequest] = folded
	return request.History.Original
}

// ReadRequest returns the folded journal of the request that an instance ran. It has no terms if the store lacks the journal.
func (s *Store) ReadRequest(ctx context.Context, instance int64) (request journal.Request, err error) {
	var text string
	err = s.one(ctx, "SELECT facts FROM payments WHERE instance_key = ?", []any{instance}, func(r row) error { return r.Scan(&text) })
	var known map[string]json.RawMessage
	readLenient([]byte(text), &known)
	readLenient(known[factRequest], &request)
	return request, err
}
