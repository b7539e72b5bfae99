package instances

import (
	"context"
	"encoding/json"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/operators/action/migration"
	"github.com/payhub/payhub/internal/ops"
)

// Migration is a request to migrate one instance, or all running instances of a process definition.
type Migration struct {
	Reason   string      `json:"reason"`
	Instance json.Number `json:"processInstanceKey"`
	Source   json.Number `json:"sourceProcessDefinitionKey"`
	Target   json.Number `json:"targetProcessDefinitionKey"`
	// Elements has target ids by source id. Any other element is mapped to the one with the same id and type.
	Elements map[string]string `json:"elements"`
}

// MigrateWith returns the request of a migration to its kind.
func (k *Kinds) MigrateWith(m Migration) action.Request {
	return action.Request{Kind: contract.ActionMigrate, Plan: func(ctx context.Context, caller action.Caller) (action.Plan, error) {
		source, instances, err := k.instancesToMigrate(ctx, m)
		if err != nil {
			return action.Plan{}, err
		}
		b := BatchOperation{Kind: contract.ActionMigrate, Reason: m.Reason, Instances: instances}
		if b.Target, err = action.ParseKey("targetProcessDefinitionKey", m.Target); err != nil {
			return action.Plan{}, err
		}
		if b.Elements, err = migration.NewPlanner(k.Store).WithEqualIDs(ctx, source, b.Target, m.Elements); err != nil {
			return action.Plan{}, err
		}
		plan, err := k.planBatchOperation(ctx, caller, b)
		plan.MayBeEmpty = false
		return plan, err
	}}
}

func (k *Kinds) instancesToMigrate(ctx context.Context, m Migration) (source int64, keys []int64, err error) {
	if (m.Instance == "") == (m.Source == "") {
		return 0, nil, action.Invalid("set either processInstanceKey or sourceProcessDefinitionKey")
	}
	if m.Instance != "" {
		key, err := action.ParseKey("processInstanceKey", m.Instance)
		if err != nil {
			return 0, nil, err
		}
		instance, err := k.Store.Instance(ctx, key)
		return instance.DefinitionKey, []int64{key}, err
	}
	if source, err = action.ParseKey("sourceProcessDefinitionKey", m.Source); err != nil {
		return 0, nil, err
	}
	// Migrated instances leave the list, so the same request takes the next ones.
	page := ops.Page{Limit: action.MaxTargets, Ascending: true}
	found, err := k.Store.Instances(ctx, ops.InstanceFilter{State: ops.Active.String(), DefinitionKey: source}, page)
	for _, i := range found.Items {
		keys = append(keys, i.Key)
	}
	return source, keys, err
}
