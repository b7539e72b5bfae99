package deployment

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/authoring/decisionlint"
	"github.com/payhub/payhub/hub/internal/authoring/fieldlint"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/internal/ops"
)

// checkHookProcesses rejects a BPMN file with a process that is faulty as the hook of a tenant.
func checkHookProcesses(tenants *tenant.Directory, name string, content []byte) error {
	hasHookProcess := func(t tenant.Tenant) bool { return len(hookProcesses(t)) > 0 }
	if !slices.ContainsFunc(tenants.All(), hasHookProcess) {
		return nil
	}
	model, err := bpmn.Read(name, content)
	if err != nil {
		return nil // the engine rejects it, in the words that clients expect
	}
	var wrong []error
	for _, t := range tenants.All() {
		for _, p := range model.Processes {
			wrong = append(wrong, fieldlint.CheckHook(t, p))
		}
	}
	return errors.Join(wrong...)
}

// hookProcesses returns the hooks that a tenant binds to processes.
func hookProcesses(t tenant.Tenant) []contract.HookCall {
	return slices.DeleteFunc(t.AllHooks(), func(call contract.HookCall) bool { return call.Process == "" })
}

// CheckNewHooks rejects the bindings that next adds, if the operations store has a faulty model for one. Running hooks stay, unless the
// fees that they may read change.
func CheckNewHooks(ctx context.Context, store *ops.Store, current, next *tenant.Directory) error {
	var wrong []error
	for _, t := range next.All() {
		before, _ := current.Get(t.ID)
		for _, call := range t.AllHooks() {
			isSame := func(old contract.HookCall) bool {
				return old.Binding == call.Binding && old.Hook == call.Hook && slices.Equal(old.FeeIDs, call.FeeIDs)
			}
			if store != nil && !slices.ContainsFunc(before.AllHooks(), isSame) {
				wrong = append(wrong, checkHookModel(ctx, store, t, call))
			}
		}
	}
	return errors.Join(wrong...)
}

// checkHookModel returns nil for a hook that is not deployed.
func checkHookModel(ctx context.Context, store *ops.Store, t tenant.Tenant, call contract.HookCall) error {
	if call.Process != "" {
		p, err := latestProcess(ctx, store, call.Process)
		if p == nil {
			return err
		}
		return fieldlint.CheckHook(t, p)
	}
	finder := ops.NewFinder(store)
	found, err := finder.Decisions(ctx, ops.Terms{All: []ops.Term{
		{Field: "decisionDefinitionId", Operator: ops.Equal, Values: []any{call.Decision}},
		{Field: "isLatestVersion", Operator: ops.Equal, Values: []any{true}},
	}}, ops.Page{Limit: 1})
	if err != nil || len(found.Items) == 0 {
		return err
	}
	text, err := finder.DecisionXML(ctx, found.Items[0].RequirementsKey)
	if err == nil {
		err = decisionlint.CheckFees(call, []byte(text))
	}
	if err != nil {
		return fmt.Errorf("the decision %q: %w", call.Decision, err)
	}
	return nil
}

// latestProcess returns nil for a process that is not deployed.
func latestProcess(ctx context.Context, store *ops.Store, id string) (*bpmn.Process, error) {
	found, err := store.Definitions(ctx, ops.DefinitionFilter{ProcessID: id, Latest: true}, ops.Page{Limit: 1})
	if err != nil || len(found.Items) == 0 {
		return nil, err
	}
	definition, err := store.Definition(ctx, found.Items[0].Key)
	if err != nil {
		return nil, err
	}
	model, err := bpmn.Read(definition.ResourceName, []byte(definition.XML))
	if err != nil {
		return nil, err
	}
	for _, p := range model.Processes {
		if p.ID == id {
			return p, nil
		}
	}
	return nil, nil
}
