package install

import (
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"

	hubtenant "github.com/payhub/payhub/hub/internal/config/tenant"
)

// AccountSystems are the HTTP adapters of further account systems.
type AccountSystems struct {
	// URLs are by TENANT/ID.
	URLs map[string]string
	// CreditOnly has some of those names.
	CreditOnly []string
}

// accountSystem is an entry of a tenant's accountSystems.
type accountSystem struct {
	ID, URL    string
	CreditOnly bool
}

func (a AccountSystems) validate(tenants []string) error {
	for _, name := range slices.Sorted(maps.Keys(a.URLs)) {
		tenant, id, _ := strings.Cut(name, "/")
		if !slices.Contains(tenants, tenant) || !hubtenant.IsSystemID(id) {
			return fmt.Errorf("--account-systems has the name %q: write one of --tenants, a slash, and an id such as loans", name)
		}
		u, err := url.Parse(a.URLs[name])
		if err != nil || u.Host == "" || u.User != nil || u.Scheme != "http" && u.Scheme != "https" {
			return fmt.Errorf("--account-systems needs an address for %s such as https://loans.bank.example, without a password", name)
		}
	}
	for _, name := range a.CreditOnly {
		if _, listed := a.URLs[name]; !listed {
			return fmt.Errorf("--credit-only has %q, which --account-systems lacks", name)
		}
	}
	return nil
}

func (a AccountSystems) of(tenant string) (systems []accountSystem) {
	for _, name := range slices.Sorted(maps.Keys(a.URLs)) {
		if id, isTenants := strings.CutPrefix(name, tenant+"/"); isTenants {
			systems = append(systems, accountSystem{ID: id, URL: a.URLs[name], CreditOnly: slices.Contains(a.CreditOnly, name)})
		}
	}
	return systems
}
