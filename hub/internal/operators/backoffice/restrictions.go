package backoffice

import (
	"maps"
	"slices"
	"strings"

	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/ops"
)

// Restriction is a route that the caller may not use, or only for some tenants.
type Restriction struct {
	// Route is a method and the pattern of a path.
	Route   string   `json:"route"`
	Tenants []string `json:"tenants"`
}

// listRestrictions serves GET /api/v1/restrictions. It lets a client leave out what its user cannot use, without a copy of the rules.
func (a *API) listRestrictions(r *request) (any, error) {
	list := ops.List[Restriction]{Items: []Restriction{}}
	for _, pattern := range slices.Sorted(maps.Keys(auth.HTTPRules)) {
		rule := auth.HTTPRules[pattern]
		if rule.Public() || rule.Action == auth.Identify || !strings.Contains(pattern, " ") {
			continue
		}
		if tenants, isLimited := a.tenantsFor(r, pattern, rule); isLimited {
			list.Items = append(list.Items, Restriction{Route: pattern, Tenants: append([]string{}, tenants...)})
		}
	}
	return list, r.plain()
}

// tenantsFor returns the tenants for which the sender of a request may use a route.
func (a *API) tenantsFor(r *request, pattern string, rule auth.Rule) (tenants []string, isLimited bool) {
	access, isAuthenticated := auth.FromContext(r.Context())
	if isAuthenticated {
		rule = rule.For(access.Subject)
		if !access.May(rule.Action, rule.Resource) {
			return nil, true
		}
		return access.Tenants(rule.Action)
	}
	needs, isOwnRoute := permissionOf(pattern)
	if !isOwnRoute || needs == r.granted || !strings.Contains(pattern, " /api/v1/") {
		return nil, false
	}
	_, err := a.gate(r.Request, needs)
	return nil, err != nil
}
