package deployment

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/authoring/moneytask"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/records/deployed"
	"github.com/payhub/payhub/hub/internal/rules/hooks"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/platform/retry"
)

// Bindings are the flows and hooks of a hub's tenants.
type Bindings struct {
	Tenants *tenant.Directory
	Store   *ops.Store // nil without one
	Starter *intake.Starter
}

// Obstacles lists what a tenant has to change in its settings after an upgrade, before it can pay.
func (b Bindings) Obstacles(ctx context.Context, t tenant.Tenant) (reasons []string) {
	if err := b.Starter.CheckUpToDate(t.ID); err != nil {
		reasons = append(reasons, err.Error())
	}
	for _, purpose := range tenant.Purposes() {
		if unbound, is := errors.AsType[*hooks.BindingError](b.Starter.RequireBinding(ctx, t, purpose)); is {
			reasons = append(reasons, unbound.Reason)
		}
	}
	return reasons
}

// bindingCheckTimeout keeps a slow operations store from failing a readiness probe.
const bindingCheckTimeout = 500 * time.Millisecond

// Warnings lists the bindings that payments cannot use. What is deployed comes from the operations store.
func (b Bindings) Warnings() (list []string) {
	ctx, cancel := context.WithTimeout(context.Background(), bindingCheckTimeout)
	defer cancel()
	for _, t := range b.Tenants.All() {
		list = append(list, b.Obstacles(ctx, t)...)
		for _, purpose := range t.BoundPurposes() {
			id, _ := t.FlowFor(purpose)
			// An id with a placeholder is completed by each request.
			if _, builtIn := flows.Find(id); !builtIn && id != "" && !strings.Contains(id, "{") && b.missing(ctx, contract.Binding{Process: id}) {
				list = append(list, fmt.Sprintf("the flow %q is not deployed, and tenant %q binds it in flows.%s", id, t.ID, purpose))
			}
		}
		for _, id := range slices.Sorted(maps.Keys(t.Pins())) {
			if b.lacksVersion(ctx, id, t.Pins()[id]) {
				list = append(list, fmt.Sprintf("the flow %s has no version or tag %s, which tenant %q pins", id, t.Pins()[id], t.ID))
			}
		}
		for _, call := range t.AllHooks() {
			if b.missing(ctx, call.Binding) {
				list = append(list, hooks.NotDeployed(call))
			}
			mustPass := call.Role == contract.RolePayer && call.IsCheck()
			if mustPass && !hooks.RunsHooks(t.Flow(), t) && b.lacksMoneyTasks(ctx, t.Flow()) {
				const text = "the flow %q does not run the %s hook of tenant %q, so its payments are rejected: see hooks.flows"
				list = append(list, fmt.Sprintf(text, t.Flow(), call.Hook, t.ID))
			}
		}
	}
	return list
}

// deploymentLag is how long the operations store may take to list a deployment.
const deploymentLag = 2 * time.Second

// AddedWarnings returns the warnings that are not among some known ones. It gives the store time to catch up, because a script may bind a
// flow right after it has deployed it.
func (b Bindings) AddedWarnings(ctx context.Context, known []string) []string {
	ctx, cancel := context.WithTimeout(ctx, deploymentLag)
	defer cancel()
	for {
		added := slices.DeleteFunc(b.Warnings(), func(warning string) bool { return slices.Contains(known, warning) })
		if len(added) == 0 || !retry.Sleep(ctx, deploymentLag/20) {
			return added
		}
	}
}

// missing reports whether the operations store responds and does not have a process or decision.
func (b Bindings) missing(ctx context.Context, binding contract.Binding) bool {
	switch {
	case b.Store == nil:
		return false
	case binding.Process != "":
		found, err := b.Store.Definitions(ctx, ops.DefinitionFilter{ProcessID: binding.Process, Latest: true}, ops.Page{Limit: 1})
		return err == nil && len(found.Items) == 0
	}
	found, err := ops.NewFinder(b.Store).Decisions(ctx, ops.Terms{All: []ops.Term{
		{Field: "decisionDefinitionId", Operator: ops.Equal, Values: []any{binding.Decision}},
	}}, ops.Page{Limit: 1})
	return err == nil && len(found.Items) == 0
}

// lacksVersion reports whether a pin is known to fit no deployed version.
func (b Bindings) lacksVersion(ctx context.Context, id, pin string) bool {
	version, err := deployed.New(b.Store).Version(ctx, id, pin)
	if err != nil || b.Store == nil {
		return errors.Is(err, deployed.ErrNoVersion)
	}
	found, err := b.Store.Definitions(ctx, ops.DefinitionFilter{ProcessID: id, Version: version}, ops.Page{Limit: 1})
	return err == nil && len(found.Items) == 0
}

// lacksMoneyTasks reports whether the operations store responds and has no flow with money tasks under an id. In such a flow,
// admission enforces the hooks.
func (b Bindings) lacksMoneyTasks(ctx context.Context, flow string) bool {
	processes := map[string]*bpmn.Process{}
	find := func(id string) *bpmn.Process {
		if processes[id] == nil && b.Store != nil {
			processes[id], _ = latestProcess(ctx, b.Store, id) // One that cannot be read is not known to lack them.
		}
		return processes[id]
	}
	p := find(flow)
	if p == nil {
		return b.missing(ctx, contract.Binding{Process: flow})
	}
	return !moneytask.In(p, find) && ctx.Err() == nil
}
