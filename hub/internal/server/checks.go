package server

import (
	"bytes"
	"context"
	"path"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/authoring/decisionlint"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/rules/hooks"
	"github.com/payhub/payhub/internal/payment"
)

// currentTenants returns the tenants with their latest bindings. Only a hub watches its configuration file, so another node reads it now.
func currentTenants(n *node) (*tenant.Directory, error) {
	if watched := n.tenants.Load(); watched != nil {
		return watched, nil
	}
	tenants, err := tenantsOf(n, n.Hub.Tenants)
	if err == nil && n.options.ConfigFile != "" {
		_, err = rebind(n, tenants, func(context.Context, *tenant.Directory) error { return nil }) // The hub checks them.
	}
	return tenants, err
}

// checkBoundModels rejects the deployment of a decision or a process that would fail as the hook or route which a tenant binds it to.
func checkBoundModels(n *node) func(name string, content []byte) error {
	return func(name string, content []byte) error {
		if len(n.Hub.Tenants) == 0 {
			return nil
		}
		check := checkHookProcesses
		if strings.EqualFold(path.Ext(name), ".dmn") {
			check = decisionlint.CheckDeployment
		}
		tenants, err := currentTenants(n.generations.node())
		if err != nil {
			n.log.Warn("a model is deployed unchecked, because the tenants' bindings cannot be read", "resource", name, "error", err)
			return nil
		}
		err = check(tenants, name, content)
		if err != nil && isStartupFlow(n, content) { // A rejection would stop the node, and with it the payments of every tenant.
			n.log.Error("a faulty model is deployed, and the payments that reach its fault may fail or go unscreened", "cause", err)
			return nil
		}
		return err
	}
}

func isStartupFlow(n *node, content []byte) bool {
	own, err := startupFlows(n)
	return err == nil && slices.ContainsFunc(own, func(r sdk.Resource) bool { return bytes.Equal(r.Content, content) })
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
