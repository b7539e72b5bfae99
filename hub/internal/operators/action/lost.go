package action

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/ops"
)

// LostAction is an action whose record or result a restore has lost.
type LostAction struct {
	contract.OperatorAction
	// State is the last one before the restore.
	State contract.ActionState
	Rule  RestoreRule
}

// String tells an operator what has become of the action.
func (a LostAction) String() string {
	name := fmt.Sprintf("the action %s (%s by %s)", a.ID, a.Kind, a.By)
	switch {
	case a.needsRepeat():
		return name + " is lost: repeat it if it is still needed"
	case tookEffect(a.State):
		return fmt.Sprintf("%s was %s, and the restore has dropped its record: do not repeat it unless its effect is missing", name, a.State)
	}
	return fmt.Sprintf("%s was last seen %s, and the restore has dropped it: check its target before you request it again", name, a.State)
}

func (a LostAction) needsRepeat() bool { return a.Rule == Lost && tookEffect(a.State) }

func tookEffect(state contract.ActionState) bool {
	return state == contract.ActionStateDone || state == contract.ActionStatePartly
}

// LostSince returns the actions that have changed after a time in a store from before a restore, and which the restored engine lacks
// or has not done. Those that an operator must repeat come first.
func (s *Service) LostSince(ctx context.Context, old *ops.Store, since time.Time) ([]LostAction, error) {
	changed, err := changedSince(ctx, old, since)
	if err != nil {
		return nil, err
	}
	var toRepeat, others []LostAction
	for _, a := range changed {
		restored, err := s.Get(ctx, a.Action.ID)
		isMissing := errors.Is(err, sdk.ErrNotFound)
		if err != nil && !isMissing {
			return nil, err
		}
		lacksResult := tookEffect(a.State) && restored.Result == nil && restored.State != contract.ActionStateRunning
		lost := LostAction{OperatorAction: a.Action, State: a.State, Rule: s.kinds[a.Action.Kind].Restore}
		switch {
		case !isMissing && !lacksResult:
		case lost.needsRepeat():
			toRepeat = append(toRepeat, lost)
		default:
			others = append(others, lost)
		}
	}
	return slices.Concat(toRepeat, others), nil
}

func changedSince(ctx context.Context, store *ops.Store, since time.Time) (changed []ops.Action, err error) {
	for page := (ops.Page{Sort: "changedAt", Limit: 200}); ; {
		found, err := store.Actions(ctx, ops.ActionFilter{}, page)
		if err != nil {
			return nil, err
		}
		for _, a := range found.Items {
			if a.ChangedAt < since.UnixMilli() {
				return changed, nil
			}
			changed = append(changed, a)
		}
		if page.After = found.Next; page.After == "" {
			return changed, nil
		}
	}
}
