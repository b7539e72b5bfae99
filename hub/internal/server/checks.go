package server

import (
	"path"
	"strings"

	"github.com/payhub/payhub/hub/internal/authoring/decisionlint"
	"github.com/payhub/payhub/hub/internal/payments/hooks"
	"github.com/payhub/payhub/hub/tenant"
)

// currentTenants returns the tenants with their latest bindings. Only a hub watches its configuration file, so another node reads it now.
func currentTenants(n *node) (*tenant.Directory, error) {
	if watched := n.tenants.Load(); watched != nil {
		return watched, nil
	}
	tenants, err := tenantsOf(n, n.Hub.Tenants)
	if err == nil && n.options.ConfigFile != "" {
		_, err = rebind(n, tenants)
	}
	return tenants, err
}

// checkDecisions rejects the deployment of a decision that would fail as the hook or route which a tenant binds it to.
func checkDecisions(n *node) func(name string, content []byte) error {
	return func(name string, content []byte) error {
		if len(n.Hub.Tenants) == 0 || !strings.EqualFold(path.Ext(name), ".dmn") {
			return nil
		}
		tenants, err := currentTenants(n.generations.node())
		if err != nil {
			n.log.Warn("a decision is deployed unchecked, because the tenants' bindings cannot be read", "resource", name, "error", err)
			return nil
		}
		return decisionlint.CheckDeployment(tenants, name, content)
	}
}

func newScreener(h *Host) hooks.Screener {
	tenants := func() (*tenant.Directory, error) { return currentTenants(h.node) }
	return hooks.Screener{Engine: h.Client, Evaluate: hooks.EvaluateAt(h.Client), Tenants: tenants}
}
