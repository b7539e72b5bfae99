package deployment

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/authoring/moneytask"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/records/deployed"
	"github.com/payhub/payhub/hub/internal/rules/hooks"
	"github.com/payhub/payhub/hub/internal/server/access"
	"github.com/payhub/payhub/internal/auth/guard"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/platform/retry"
)

// bindings are the flows and hooks of a hub's tenants.
type bindings struct {
	node    *node
	access  *access.Control
	tenants *tenant.Directory
	store   *ops.Store // nil without one
	starter *intake.Starter
	// reloadFailure is why the configuration file's bindings are not in use; nil if they are.
	reloadFailure atomic.Pointer[string]
}

// watchBindings reloads the bindings when the configuration file changes, and reports unusable ones as health warnings.
func watchBindings(h *Host, tenants *tenant.Directory, store *ops.Store) *bindings {
	n := h.node
	b := &bindings{node: n, access: h.listeners.access, tenants: tenants, store: store, starter: h.starter}
	n.tenants.Store(tenants)
	n.onActive(func() {
		for _, t := range tenants.All() { // a restart can change them too
			b.audit(t, "at start")
		}
		b.logFlows()
	})
	n.onWarnings(b.warnings)
	n.background(func(ctx context.Context) {
		for _, t := range tenants.All() {
			for _, reason := range b.obstacles(ctx, t) {
				n.log.Error("a tenant's new payments are rejected", "tenant", t.ID, "cause", reason)
			}
		}
	})
	onFileChange(n, b.reload)
	return b
}

// logFlows shows the flow that each tenant pays with, which the configuration does not name for a tenant that binds none.
func (b *bindings) logFlows() {
	for _, t := range b.tenants.All() {
		b.node.log.Info("payment flow", "tenant", t.ID, "flow", t.Flow())
	}
}

func (b *bindings) reload() {
	n := b.node
	changed, err := rebind(n, b.tenants, func(ctx context.Context, next *tenant.Directory) error {
		return checkNewHooks(ctx, b.store, b.tenants, next)
	})
	if err != nil {
		text := "the tenants' bindings were not reloaded, and the previous ones stay in use: " + err.Error()
		b.reloadFailure.Store(&text)
		n.log.Error(text, "file", n.options.ConfigFile)
		return
	}
	b.reloadFailure.Store(nil)
	if len(changed) > 0 {
		n.log.Info("bindings reloaded", "file", n.options.ConfigFile, "tenants", changed)
		b.logFlows()
	}
	for _, id := range changed {
		t, _ := b.tenants.Get(id)
		b.audit(t, "changed")
	}
}

// audit records a tenant's hooks and payment flow in the audit stream.
func (b *bindings) audit(t tenant.Tenant, when string) {
	if b.access.Guard == nil {
		return
	}
	var bound []string
	for _, call := range t.AllHooks() {
		bound = append(bound, call.Role+"."+call.Hook+"="+call.Process+call.Decision)
	}
	for _, id := range slices.Sorted(maps.Keys(t.Pins())) {
		bound = append(bound, "pin="+id+":"+t.Pins()[id])
	}
	b.access.Guard.Trail.RecordChange("", "bindings of "+t.ID+" "+when, guard.Effect{Changes: append(bound, "flow="+t.Flow())})
}

// rebind reads the bindings again, and uses them if they pass a check.
func rebind(n *node, tenants *tenant.Directory, check func(context.Context, *tenant.Directory) error) (changed []string, err error) {
	loaded, err := n.options.Reload()
	if err != nil {
		return nil, err
	}
	addDevRail(n, loaded.Hub.Tenants)
	next, err := tenantsOf(n, loaded.Hub.Tenants)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(context.Background(), hookCheckTimeout)
	defer cancel()
	if err := check(ctx, next); err != nil {
		return nil, err
	}
	if changed, err = tenants.Rebind(next); err == nil {
		n.rebound.Store(loaded)
	}
	return changed, err
}

// obstacles lists what a tenant has to change in its settings after an upgrade, before it can pay.
func (b *bindings) obstacles(ctx context.Context, t tenant.Tenant) (reasons []string) {
	if err := b.starter.CheckUpToDate(t.ID); err != nil {
		reasons = append(reasons, err.Error())
	}
	for _, purpose := range tenant.Purposes() {
		if unbound, is := errors.AsType[*hooks.BindingError](b.starter.RequireBinding(ctx, t, purpose)); is {
			reasons = append(reasons, unbound.Reason)
		}
	}
	return reasons
}

// bindingCheckTimeout keeps a slow operations store from failing a readiness probe.
const bindingCheckTimeout = 500 * time.Millisecond

// warnings lists the bindings that payments cannot use. What is deployed comes from the operations store.
func (b *bindings) warnings() (list []string) {
	if failure := b.reloadFailure.Load(); failure != nil {
		list = append(list, *failure)
	}
	ctx, cancel := context.WithTimeout(context.Background(), bindingCheckTimeout)
	defer cancel()
	for _, t := range b.tenants.All() {
		list = append(list, b.obstacles(ctx, t)...)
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
				list = append(list, fmt.Sprintf("the flow %q does not run the %s hook of tenant %q, so its payments are rejected: see hooks.flows", t.Flow(), call.Hook, t.ID))
			}
		}
	}
	return list
}

// deploymentLag is how long the operations store may take to list a deployment.
const deploymentLag = 2 * time.Second

// addedWarnings returns the warnings that are not among some known ones. It gives the store time to catch up, because a script may bind a
// flow right after it has deployed it.
func (b *bindings) addedWarnings(ctx context.Context, known []string) []string {
	ctx, cancel := context.WithTimeout(ctx, deploymentLag)
	defer cancel()
	for {
		added := slices.DeleteFunc(b.warnings(), func(warning string) bool { return slices.Contains(known, warning) })
		if len(added) == 0 || !retry.Sleep(ctx, deploymentLag/20) {
			return added
		}
	}
}

// missing reports whether the operations store responds and does not have a process or decision.
func (b *bindings) missing(ctx context.Context, binding contract.Binding) bool {
	switch {
	case b.store == nil:
		return false
	case binding.Process != "":
		found, err := b.store.Definitions(ctx, ops.DefinitionFilter{ProcessID: binding.Process, Latest: true}, ops.Page{Limit: 1})
		return err == nil && len(found.Items) == 0
	}
	found, err := ops.NewFinder(b.store).Decisions(ctx, ops.Terms{All: []ops.Term{
		{Field: "decisionDefinitionId", Operator: ops.Equal, Values: []any{binding.Decision}},
	}}, ops.Page{Limit: 1})
	return err == nil && len(found.Items) == 0
}

// lacksVersion reports whether a pin is known to fit no deployed version.
func (b *bindings) lacksVersion(ctx context.Context, id, pin string) bool {
	version, err := deployed.New(b.store).Version(ctx, id, pin)
	if err != nil || b.store == nil {
		return errors.Is(err, deployed.ErrNoVersion)
	}
	found, err := b.store.Definitions(ctx, ops.DefinitionFilter{ProcessID: id, Version: version}, ops.Page{Limit: 1})
	return err == nil && len(found.Items) == 0
}

// lacksMoneyTasks reports whether the operations store responds and has no flow with money tasks under an id. In such a flow,
// admission enforces the hooks.
func (b *bindings) lacksMoneyTasks(ctx context.Context, flow string) bool {
	processes := map[string]*bpmn.Process{}
	find := func(id string) *bpmn.Process {
		if processes[id] == nil {
			processes[id] = b.deployed(ctx, id)
		}
		return processes[id]
	}
	p := find(flow)
	if p == nil {
		return b.missing(ctx, contract.Binding{Process: flow})
	}
	return !moneytask.In(p, find) && ctx.Err() == nil
}

// deployed reads the latest version of a process from the operations store; nil if that is not possible.
func (b *bindings) deployed(ctx context.Context, id string) *bpmn.Process {
	if b.store == nil {
		return nil
	}
	found, err := b.store.Definitions(ctx, ops.DefinitionFilter{ProcessID: id, Latest: true}, ops.Page{Limit: 1})
	if err != nil || len(found.Items) == 0 {
		return nil
	}
	definition, err := b.store.Definition(ctx, found.Items[0].Key)
	if err != nil {
		return nil
	}
	model, err := bpmn.Read(definition.ResourceName, []byte(definition.XML))
	if err != nil {
		return nil
	}
	for _, p := range model.Processes {
		if p.ID == id {
			return p
		}
	}
	return nil
}
