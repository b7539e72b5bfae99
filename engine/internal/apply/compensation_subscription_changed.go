package apply

import (
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// compensationSubscriptionChanged stores a new or changed subscription.
func compensationSubscriptionChanged(t *state.Tables, r *record.Record) {
	t.PutCompensation(&state.Compensation{CompensationSubscription: *r.Value.(*record.CompensationSubscription), Key: r.Key})
}
