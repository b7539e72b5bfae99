// Package instances declares the actions that repair process instances.
package instances

import (
	"context"
	"time"

	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/ops"
)

// Kinds declares the actions of this package.
type Kinds struct {
	// Store is nil on a node without an operations store, which can only run the actions.
	Store  *ops.Store
	Engine action.Engine
	// MakerChecker is true if operations.fourEyes lists any kind.
	MakerChecker bool
}

// All returns the declarations.
func (k *Kinds) All() []action.Declaration {
	return []action.Declaration{k.Retry(), k.Resolve(), k.Cancel(), k.SetVariables(), k.Move(), k.Migrate()}
}

// storeDelay is how far the store may lag behind the engine before an action gives up on what it does not show.
const storeDelay = 3 * time.Second

// mostCalled bounds how many instances of one payment are looked at.
const mostCalled = 100

// Family returns an instance and those that it called, however deep, without their steps, with the incidents of all.
func Family(ctx context.Context, store *ops.Store, root int64) (all []ops.Instance, incidents []ops.Incident, err error) {
	first, err := store.Instances(ctx, ops.InstanceFilter{Key: root}, ops.Page{})
	if err != nil {
		return nil, nil, err
	}
	all, incidents = first.Items, []ops.Incident{}
	for i := 0; i < len(all); i++ {
		if len(all) < mostCalled {
			page := ops.Page{Limit: mostCalled - len(all), Sort: "processInstanceKey", Ascending: true}
			called, err := store.Instances(ctx, ops.InstanceFilter{ParentKey: all[i].Key}, page)
			if err != nil {
				return nil, nil, err
			}
			all = append(all, called.Items...)
		}
		found, err := store.Incidents(ctx, ops.IncidentFilter{InstanceKey: all[i].Key}, ops.Page{})
		if err != nil {
			return nil, nil, err
		}
		incidents = append(incidents, found.Items...)
	}
	return all, incidents, nil
}
