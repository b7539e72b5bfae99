package apply

import (
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// compensationSubscriptionEnded removes a subscription.
func compensationSubscriptionEnded(t *state.Tables, r *record.Record) {
	t.DeleteCompensation(&state.Compensation{CompensationSubscription: *r.Value.(*record.CompensationSubscription), Key: r.Key})
}
