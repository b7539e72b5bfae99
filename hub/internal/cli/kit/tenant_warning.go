package kit

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/internal/ops"
)

// MayBeOfUnknownTenant reports whether an error is a 404 of the operations API. The other APIs reject an unknown tenant.
func MayBeOfUnknownTenant(err error) bool {
	response, isResponse := errors.AsType[responseError](err)
	return isResponse && HasStatus(err, http.StatusNotFound) && strings.HasPrefix(response.path, "/api/v1/")
}

// WarnOfUnknownTenant explains an empty result by a mistyped tenant. The hub lists only the tenants that the user may read.
func (a *App) WarnOfUnknownTenant(c *cobra.Command) {
	if a.hasCheckedTenant {
		return
	}
	a.hasCheckedTenant = true
	for _, flag := range []string{"tenant", "any-tenant"} {
		name, _ := c.Flags().GetString(flag) // It is empty if the command has no such flag.
		if name == "" || !c.Flags().Changed(flag) {
			continue
		}
		if known, isUnknown := a.unknownTenant(c, name); isUnknown {
			a.Warn(fmt.Sprintf("--%s %q is none of your tenants, which are %s", flag, name, strings.Join(known, ", ")))
		}
	}
}

// unknownTenant reports false if it cannot tell, and for a tenant that was removed from the settings but still has payments.
func (a *App) unknownTenant(c *cobra.Command, name string) (known []string, isUnknown bool) {
	known = a.Tenants(c.Context(), CommandName(c))
	if len(known) == 0 || slices.Contains(known, name) {
		return known, false
	}
	var payments ops.List[struct{}]
	call := HTTPCall{Method: http.MethodGet, Path: "/api/v1/transfers?limit=1&anyTenant=" + url.QueryEscape(name)}
	hasPayments := a.CallHTTP(c.Context(), CommandName(c), call, &payments) == nil && len(payments.Items) > 0
	return known, !hasPayments
}

// Tenants returns the tenants that the user may read, or none if the hub does not list them.
func (a *App) Tenants(ctx context.Context, command string) (ids []string) {
	var tenants ops.List[struct{ ID string }]
	if a.CallHTTP(ctx, command, HTTPCall{Method: http.MethodGet, Path: "/api/v1/tenants"}, &tenants) != nil {
		return nil
	}
	for _, t := range tenants.Items {
		ids = append(ids, t.ID)
	}
	return ids
}
