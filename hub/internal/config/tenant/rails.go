package tenant

import (
	"fmt"
	"slices"

	"github.com/payhub/payhub/flows/contract"
)

// railFlows are the flows of a tenant that binds none for these purposes.
var railFlows = map[string]string{
	PurposePayout:         contract.PaymentPayout,
	PurposeRailCollection: contract.PaymentCollection,
	PurposeIncoming:       contract.PaymentIncoming,
}

// HasRail reports whether the tenant has a rail with this id.
func (t Tenant) HasRail(id string) bool { return slices.Contains(t.Rails, id) }

// MayRouteTo reports whether a route can name a rail. A tenant's Mojaloop scheme is one, under the scheme's name.
func (t Tenant) MayRouteTo(id string) bool {
	return t.HasRail(id) || t.Scheme == SchemeMojaloop && id == SchemeMojaloop
}

// checkRails makes sure that an fspId names either a rail or a tenant.
func (t Tenant) checkRails(tenants map[string]Tenant) error {
	for i, id := range t.Rails {
		_, isTenant := tenants[id]
		switch {
		case !idForm.MatchString(id) || id == "." || id == "..":
			return fmt.Errorf("tenant %q: rail %q: an id has 1 to 31 letters, digits, '_', '.' or '-'", t.ID, id)
		case isTenant:
			return fmt.Errorf("tenant %q: rail %q has the id of a tenant (rename the rail)", t.ID, id)
		case id == SchemeMojaloop && t.Scheme == SchemeMojaloop:
			return fmt.Errorf("tenant %q: rail %q has the name of the tenant's scheme (rename the rail)", t.ID, id)
		case slices.Contains(t.Rails[:i], id):
			return fmt.Errorf("tenant %q: rail %q occurs twice (remove one)", t.ID, id)
		}
	}
	return t.checkRoutes()
}
