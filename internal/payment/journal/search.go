package journal

import (
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// Scope is a set of namespaces.
type Scope int

// The scopes, which can be combined.
const (
	ScopeOrdered        Scope = 1 << iota // the payments that a tenant's callers can order
	ScopeReceived                         // the payments that can bring a tenant money
	ScopeRequests                         // refunds and requests to pay
	ScopeSchemeRequests                   // the requests to pay that a Mojaloop scheme has brought
)

// namespaces lists where the engine may have a payment. Each miss costs a read, so the frequent ones come first.
var namespaces = []struct {
	api   string
	scope Scope
	// ofOthers selects the keys of the other tenants, whose payments may have the tenant as their other side.
	ofOthers bool
}{
	{api: APITransfer, scope: ScopeOrdered | ScopeReceived},
	{api: APICollection, scope: ScopeOrdered | ScopeReceived},
	{api: APIRequest, scope: ScopeRequests},
	{api: APIRefund, scope: ScopeRequests},
	{api: contract.APISchemeTransfers, scope: ScopeReceived},
	{api: APITransfer, scope: ScopeReceived, ofOthers: true},
	{api: APIRequest, scope: ScopeRequests, ofOthers: true},
	{api: APIRefund, scope: ScopeRequests, ofOthers: true},
	{api: contract.APISchemeTransactionRequests, scope: ScopeSchemeRequests},
	{api: APIGSMATransfer, scope: ScopeOrdered},
	{api: APIGSMADeposit, scope: ScopeOrdered | ScopeReceived},
	{api: APIGSMATransaction, scope: ScopeOrdered},
}

// Search describes the search for one payment of a tenant by its id. The engine has a payment under an idempotency key, whose tenant and
// namespace the id does not show.
type Search struct {
	Tenant, ID string
	Scope      Scope
	// Payers are the tenants whose transfers are read first. The default is Tenant alone.
	Payers []string
	// Others returns the other tenants that may have the id in a namespace. If it is nil, their keys are not read.
	Others func(api string) ([]string, error)
}

// Find calls read with each key that the payment may have, until its error is not sdk.ErrNotFound. read also returns that error for a
// payment that its caller may not see, which differs by API.
func Find[T any](q Search, read func(sdk.OnceKey) (T, error)) (none T, _ error) {
	for _, namespace := range namespaces {
		if namespace.scope&q.Scope == 0 {
			continue
		}
		owners, err := q.owners(namespace.api, namespace.ofOthers)
		if err != nil {
			return none, err
		}
		for _, owner := range owners {
			if owner == "" { // That side of the payment is outside the hub.
				continue
			}
			if found, err := read(sdk.OnceKey{Tenant: owner, API: namespace.api, Key: q.ID}); !errors.Is(err, sdk.ErrNotFound) {
				return found, err
			}
		}
	}
	return none, sdk.ErrNotFound
}

func (q Search) owners(api string, ofOthers bool) ([]string, error) {
	switch {
	case ofOthers && q.Others == nil:
		return nil, nil
	case ofOthers:
		return q.Others(api)
	case api == APITransfer && q.Payers != nil:
		return q.Payers, nil
	}
	return []string{q.Tenant}, nil
}
