package server

import (
	"bytes"
	"context"
	"os"
	"slices"

	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/dev/sandbox"
	"github.com/payhub/payhub/hub/internal/operators/rollout"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/rules/hooks"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
)

// tenantsOf returns the directory of some tenants, with what payhub dev allows them.
func tenantsOf(n *node, configured []tenant.Tenant) (*tenant.Directory, error) {
	list := slices.Clone(configured)
	for i := range list {
		list[i].Callbacks.Private = list[i].Callbacks.Private || n.IsSandbox()
	}
	if n.dev || n.options.mocks != nil {
		sandbox.PairSamples(list)
	}
	return tenant.New(list...)
}

// tenantsOfFile are the tenants with the bindings of one content of the configuration file.
type tenantsOfFile struct {
	content []byte
	tenants *tenant.Directory
}

// currentTenants returns the tenants with their latest bindings. Only a hub watches its configuration file, so another node reads it now.
func currentTenants(n *node) (*tenant.Directory, error) {
	if watched := n.tenants.Load(); watched != nil {
		return watched, nil
	}
	var content []byte
	if n.options.ConfigFile != "" {
		content, _ = os.ReadFile(n.options.ConfigFile) // rebind reports the error
	}
	if last := n.unwatched.Load(); last != nil && bytes.Equal(last.content, content) {
		return last.tenants, nil
	}
	tenants, err := tenantsOf(n, n.Hub.Tenants)
	if err == nil && n.options.ConfigFile != "" {
		_, err = rebind(n, tenants, func(*tenant.Directory) error { return nil }) // The hub checks them.
	}
	if err == nil {
		n.unwatched.Store(&tenantsOfFile{content, tenants})
	}
	return tenants, err
}

// rebind reads the bindings again, and uses them if they pass a check.
func rebind(n *node, tenants *tenant.Directory, check func(*tenant.Directory) error) (changed []string, err error) {
	loaded, err := n.options.Reload()
	if err != nil {
		return nil, err
	}
	addDevRail(n, loaded.Hub.Tenants)
	next, err := tenantsOf(n, loaded.Hub.Tenants)
	if err != nil {
		return nil, err
	}
	if err := check(next); err != nil {
		return nil, err
	}
	if changed, err = tenants.Rebind(next); err == nil {
		n.rebound.Store(loaded)
	}
	return changed, err
}

// watchBindings reloads the bindings when the configuration file changes, and reports unusable ones as health warnings.
func watchBindings(h *Host, tenants *tenant.Directory, store *ops.Store) *rollout.Rebinder {
	r := &rollout.Rebinder{
		Tenants: tenants, Store: store, Starter: h.starter, Audit: h.listeners.recordChange, File: h.options.ConfigFile, Logger: h.log,
		Rebind: func(check func(*tenant.Directory) error) ([]string, error) { return rebind(h.node, tenants, check) },
	}
	h.tenants.Store(tenants)
	h.onActive(r.Announce)
	h.onWarnings(r.Warnings)
	h.background(r.LogObstacles)
	h.background(rollout.WatchFile(r.File, r.Reload))
	return r
}

func newScreener(h *Host) hooks.Screener {
	tenants := func() (*tenant.Directory, error) { return currentTenants(h.node) }
	return hooks.Screener{Engine: h.Client, Evaluate: hooks.EvaluateAt(h.Client), Attributes: listedAttributes(h), Tenants: tenants}
}

// dueSettings gives a scheduled payment the settings that the node has on its date.
func dueSettings(h *Host) func(context.Context, *payment.Payment) (payment.Due, error) {
	return func(ctx context.Context, p *payment.Payment) (payment.Due, error) {
		tenants, err := currentTenants(h.node)
		if err != nil {
			return payment.Due{}, err
		}
		return intake.Due(ctx, h.Client, tenants, p.Terms)
	}
}
