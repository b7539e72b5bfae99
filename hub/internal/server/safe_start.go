package server

import (
	"context"
	"errors"
	"slices"

	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/durability/exporters"
)

// checkSafeStart returns the lines that a node outside payhub dev must add, because no default can stand in for them.
func checkSafeStart(ctx context.Context, c *config.Loaded) error {
	missing := []error{c.CheckBackupChoices()}
	s, hasTenants := c.Gateway.Security, len(c.Hub.Tenants) > 0
	if hasTenants && !c.StatesLogin() && (c.HasRole("gateway") || c.HasRole("hub")) {
		missing = append(missing, errors.New("gateway.security.mode is not set, so any program on this machine could move money: "+
			"set it to mtls or oidc, as payhub init does. If they are all trusted, add gateway: {security: {mode: none}}"))
	}
	hasClients := func(t tenant.Tenant) bool { return len(t.Clients) > 0 }
	assignments := len(s.Roles) + len(s.Engine) + len(c.Operations.Operators) + len(c.Connectors.Clients)
	if s.Mode == "mtls" && assignments == 0 && s.APIKeys == "" && !slices.ContainsFunc(c.Hub.Tenants, hasClients) {
		missing = append(missing, errors.New("gateway.security.roles is empty, and a certificate without a role may do nothing: "+
			"add roles such as [{role: operator, certificates: [ada]}]"))
	}
	if hasTenants && c.HasRole("engine") && !c.Audit.Waived {
		configured, err := Exporters.Read(ctx, c) // The start reports an invalid one.
		if err == nil && !slices.ContainsFunc(configured, exporters.Configured.Audits) {
			missing = append(missing, errors.New("no exporter writes the audit stream: add exporters: [{kind: file, dir: FOLDER, payments: true}]. "+
				"If the site needs no record of who did what, add audit: {waived: true}"))
		}
	}
	return errors.Join(missing...)
}
