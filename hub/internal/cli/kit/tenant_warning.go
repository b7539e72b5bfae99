package kit

import (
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
	var tenants, payments ops.List[struct{ ID string }]
	read := func(path string, into any) bool {
		return a.CallHTTP(c.Context(), CommandName(c), HTTPCall{Method: http.MethodGet, Path: path}, into) == nil
	}
	if !read("/api/v1/tenants", &tenants) {
		return nil, false
	}
	for _, t := range tenants.Items {
		known = append(known, t.ID)
	}
	if len(known) == 0 || slices.Contains(known, name) {
		return known, false
	}
	hasPayments := read("/api/v1/transfers?limit=1&anyTenant="+url.QueryEscape(name), &payments) && len(payments.Items) > 0
	return known, !hasPayments
}
