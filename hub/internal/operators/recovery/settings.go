package recovery

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/records/settings"
	"github.com/payhub/payhub/internal/ops"
)

// recoverSettings appends the versions of the settings that were applied after the backup. A version that was applied since the restore
// stands, because each one replaces the whole document.
func (r *run) recoverSettings(ctx context.Context) error {
	log := settings.Log{Engine: r.engine}
	history, err := log.History(ctx)
	if err != nil {
		return err
	}
	latest := history.Latest()
	var lost []contract.OperatorAction
	filter := ops.ActionFilter{State: string(contract.ActionStateDone), Kind: string(contract.ActionApplySettings)}
	err = eachItem(ctx, r.old.Actions, filter, func(a ops.Action) error {
		if a.ChangedAt >= r.period().From && a.Action.At.After(latest.RequestedAt) {
			lost = append(lost, a.Action)
		}
		return nil
	})
	if err != nil || len(lost) == 0 {
		return err
	}
	slices.SortFunc(lost, func(a, b contract.OperatorAction) int { return a.At.Compare(b.At) })
	for _, action := range lost {
		var change settings.Change
		if err := json.Unmarshal(action.Variables, &change); err != nil {
			return fmt.Errorf("the settings of action %s: %w", action.ID, err)
		}
		change.Base = latest.Number
		if latest, err = log.Append(ctx, action, change); err != nil {
			return err
		}
	}
	select { // the nodes follow before any payment continues
	case <-ctx.Done():
	case <-time.After(3 * settings.PollInterval):
	}
	return ctx.Err()
}
