package tenant

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"reflect"
	"slices"
	"sync/atomic"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment/partyid"
)

// Directory holds the tenants of a hub. Only their bindings change, by Rebind. It is safe for concurrent use.
type Directory struct {
	tenants atomic.Pointer[[]Tenant]
	index   map[string]int
}

// New validates the tenants and returns their directory, in which Scheme and ConflictStatus have their defaults. The order is kept.
func New(tenants ...Tenant) (*Directory, error) {
	if err := validate(tenants); err != nil {
		return nil, err
	}
	d, all := &Directory{index: map[string]int{}}, slices.Clone(tenants)
	for i, t := range all {
		all[i].Scheme, all[i].ConflictStatus = cmp.Or(t.Scheme, SchemeLocal), cmp.Or(t.ConflictStatus, http.StatusConflict)
		d.index[t.ID] = i
	}
	d.tenants.Store(&all)
	return d, nil
}

// Local returns the directory of tenants that pay each other inside one hub with one flow.
func Local(flow, accountSystem string, ids ...string) (*Directory, error) {
	var tenants []Tenant
	for _, id := range ids {
		bound := map[string]string{PurposeTransfer: flow}
		tenants = append(tenants, Tenant{ID: id, Flows: bound, AccountSystem: AccountSystem{Kind: accountSystem}})
	}
	return New(tenants...)
}

// Rebind atomically replaces the flows, hooks, fees and checks of all tenants with those in next, and returns the ids of the tenants that
// changed. next must have the same tenants and schemes.
func (d *Directory) Rebind(next *Directory) (changed []string, err error) {
	all := slices.Clone(d.All())
	for i, t := range all {
		source, stays := next.Get(t.ID)
		if !stays || source.Scheme != t.Scheme || len(next.index) != len(all) {
			return nil, errors.New("adding or removing a tenant, or changing its scheme, needs a restart")
		}
		if source.UsesPheeFlows() != t.UsesPheeFlows() {
			return nil, fmt.Errorf("tenant %q: a change between the built-in flows and those of Payment Hub EE needs a restart", t.ID)
		}
		t.Flows, t.Hooks, t.Fees, t.Checks = source.Flows, source.Hooks, source.Fees, source.Checks
		if !reflect.DeepEqual(t, all[i]) {
			all[i], changed = t, append(changed, t.ID)
		}
	}
	d.tenants.Store(&all)
	return changed, nil
}

// Get returns the tenant with an id.
func (d *Directory) Get(id string) (Tenant, bool) {
	if i, known := d.index[id]; known {
		return d.All()[i], true
	}
	return Tenant{}, false
}

// IDs lists the ids of the tenants in the order they were given.
func (d *Directory) IDs() []string { return IDs(d.All()) }

// All lists the tenants in the order they were given. The caller must not modify the list.
func (d *Directory) All() []Tenant { return *d.tenants.Load() }

// IDs lists the ids of some tenants.
func IDs(tenants []Tenant) (ids []string) {
	ids = slices.Grow(ids, len(tenants))
	for i := range tenants {
		ids = append(ids, tenants[i].ID)
	}
	return ids
}

// Payee finds whose customer a party is: that of the institution which the caller has named, or else of the caller's default payee.
// The only tenant of a hub is its own default. That, and a default that is another tenant, apply only to global identifiers, because any
// other one may be a stranger's there.
func (d *Directory) Payee(caller Tenant, party contract.Party, fsp string) (Tenant, error) {
	if fsp == "" && (caller.DefaultPayee == caller.ID || partyid.IsGlobal(party)) {
		fsp = caller.DefaultPayee
	}
	switch {
	case caller.Scheme == SchemeMojaloop && (fsp != "" || party.Type != partyid.Account):
		return Tenant{ID: fsp, Scheme: SchemeMojaloop}, nil // The scheme knows its participants, and finds the party's if none is named.
	case fsp == "" && !partyid.IsGlobal(party):
		return Tenant{}, ErrLocalIdentifier
	case fsp == "" && len(d.index) == 1:
		return caller, nil
	case fsp == "":
		return Tenant{}, fmt.Errorf("tenant %q has no default payee institution: name one, or set the tenant's defaultPayee", caller.ID)
	}
	t, ok := d.Get(fsp)
	if !ok {
		return Tenant{}, fmt.Errorf("institution %q is not known here", fsp)
	}
	return t, nil
}

// ErrLocalIdentifier means that a party cannot be found without the name of its institution.
var ErrLocalIdentifier = errors.New("an identifier of this type may belong to another customer at each institution")
