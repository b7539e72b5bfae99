package server

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/authoring/fieldlint"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/internal/ops"
)

// hookCheckTimeout keeps a slow operations store from blocking the reload of a configuration file.
const hookCheckTimeout = 10 * time.Second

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
	calls := slices.Concat(t.BoundHooks(contract.RolePayer), t.BoundHooks(contract.RolePayee))
	return slices.DeleteFunc(calls, func(call contract.HookCall) bool { return call.Process == "" })
}

// checkNewHooks rejects the bindings that next adds, if the operations store has a faulty process for one. Running hooks stay.
func checkNewHooks(ctx context.Context, store *ops.Store, current, next *tenant.Directory) error {
	var wrong []error
	for _, t := range next.All() {
		before, _ := current.Get(t.ID)
		for _, call := range hookProcesses(t) {
			isSame := func(old contract.HookCall) bool { return old.Process == call.Process && old.Hook == call.Hook }
			if store == nil || slices.ContainsFunc(hookProcesses(before), isSame) {
				continue
			}
			p, err := latestProcess(ctx, store, call.Process)
			if p != nil {
				err = fieldlint.CheckHook(t, p)
			}
			wrong = append(wrong, err)
		}
	}
	return errors.Join(wrong...)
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
