package access

import (
	"errors"
	"net/http"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/operators/backoffice"
	"github.com/payhub/payhub/internal/auth"
)

// anonymousOperators reports whether operators need no identity, as in payhub dev, which only this machine reaches.
func (a *Control) anonymousOperators() bool { return a.Dev && a.Guard == nil }

// Gate names the operator behind a request. With a guard, the route's rule has been checked before.
func (a *Control) Gate() backoffice.Gate {
	switch {
	case a.anonymousOperators():
		return backoffice.Loopback
	case a.Guard == nil:
		return backoffice.ReadOnly
	}
	return func(r *http.Request, needs backoffice.Permission) (string, error) {
		access, ok := auth.FromContext(r.Context())
		switch {
		case !ok:
			return "", errors.New("the request was not authenticated")
		case needs == backoffice.Repair || needs == backoffice.Money || needs == backoffice.Administer: // a handler may need more than its route
			return access.Name, access.Check(auth.Action(needs), auth.Resource{AnyTenant: true})
		}
		return access.Name, nil
	}
}

// Actor returns the authenticated operator of a request. Where operators are anonymous, it trusts the name that the request gives.
func (a *Control) Actor(r *http.Request, named string) string {
	if a.anonymousOperators() && named != "" {
		return named
	}
	actor, _ := a.Gate()(r, backoffice.Money) // MayOperate has rejected other callers
	return actor
}

// MayOperate authorizes the payment API's endpoints for operators.
func (a *Control) MayOperate(r *http.Request, _ string) error {
	gate := a.Gate()
	_, repair := gate(r, backoffice.Repair)
	_, money := gate(r, backoffice.Money)
	return errors.Join(repair, money)
}

// FourEyes returns the actions that need an approval.
func (a *Control) FourEyes() (kinds []contract.ActionKind) {
	for _, name := range a.config.Operations.FourEyes {
		kinds = append(kinds, contract.ActionKind(name))
	}
	return kinds
}
