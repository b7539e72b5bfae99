package recovery

import (
	"context"

	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/internal/callback"
	"github.com/payhub/payhub/internal/ops"
)

// recoverCallbacks starts the callbacks again that were ordered after the backup and had not been delivered.
func (r *run) recoverCallbacks(ctx context.Context) error {
	filter := ops.InstanceFilter{ProcessID: flows.CallbackDelivery, State: "ACTIVE", Started: r.period()}
	return eachItem(ctx, r.old.Instances, filter, func(i ops.Instance) error {
		variables, err := r.variablesOf(ctx, i)
		if err != nil {
			return err
		}
		return callback.Recover(ctx, r.engine, flows.CallbackDelivery, variables)
	})
}
