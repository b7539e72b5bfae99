package ops

import (
	"encoding/json"

	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/payment/public"
)

// factOpenRequest is the folded journal of a request to pay or a refund, until its flow ends.
const factOpenRequest = "$openRequest"

// factRequestedBy outlasts the folded journal, because a request that is rejected has no transfer to name its creator.
const factRequestedBy = "$requestedBy"

// noteRequestEvents records the changes of a request that has no transfer yet, and keeps its journal among its facts.
func noteRequestEvents(t *transaction, key int64, known map[string]json.RawMessage, change *PaymentChange) {
	if len(change.Journal) == 0 {
		return
	}
	var request journal.Request
	var changes public.Tracker
	if folded := known[factOpenRequest]; folded != nil {
		readLenient(folded, &request)
		if p := request.Payment(); p != nil {
			changes.Observe(p)
		}
	} else if !journal.OpensRequest(change.Journal[0]) {
		return
	}
	for i, e := range change.Journal {
		request.Apply(e)
		if p := request.Payment(); p != nil {
			noteEvent(t, key, change, i, p, changes.Observe(p))
		}
		if request.Ended {
			delete(known, factOpenRequest)
			known[factRequestedBy], _ = json.Marshal(request.Terms.CreatedBy) // a string always has a JSON form
			return
		}
	}
	folded, err := json.Marshal(request)
	t.fail(err)
	known[factOpenRequest] = folded
}
