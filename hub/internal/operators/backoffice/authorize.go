package backoffice

import (
	"errors"
	"net/http"
	"regexp"
	"strings"
	"sync"

	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/auth"
)

// Permission is what a request needs to be allowed.
type Permission string

// The permissions.
const (
	Read    Permission = "read"    // see payments, instances and what was done about them
	Repair  Permission = "repair"  // retry, resolve, cancel, set variables, move a token
	Money   Permission = "money"   // refund a payment, decide about one in doubt or about a message of one, or move its token past money
	Approve Permission = "approve" // agree to, or refuse, what somebody else wants to do

	Administer Permission = "administer" // change the tenants' settings
)

// Gate says who sends a request, or why the sender may not do what the permission is for. In a node with authentication, the
// listener has checked the request before.
type Gate func(r *http.Request, needs Permission) (actor string, err error)

// wildcard matches one in a pattern. The access rules and the routes give some of them different names.
var wildcard = regexp.MustCompile(`\{\w+\}`)

// accessRules has [auth.HTTPRules] by their patterns without the names of wildcards.
var accessRules = sync.OnceValue(func() map[string]auth.Rule {
	rules := map[string]auth.Rule{}
	for pattern, rule := range auth.HTTPRules {
		rules[anonymous(pattern)] = rule
	}
	return rules
})

func anonymous(pattern string) string { return wildcard.ReplaceAllString(pattern, "{}") }

// routePermissions has what the [Gate] is asked for each route, by its pattern without the names of wildcards.
var routePermissions = sync.OnceValue(func() map[string]Permission {
	byAction := map[auth.Action]Permission{
		auth.Read: Read, auth.ReadPayments: Read, auth.ReadActions: Read, auth.Repair: Repair, auth.Money: Money,
		auth.Approve: Approve, auth.Refuse: Approve, auth.Administer: Administer,
	}
	all := map[string]Permission{}
	for pattern, rule := range accessRules() {
		if needs, known := byAction[rule.Action]; known {
			all[pattern] = needs
		}
	}
	return all
})

func permissionOf(pattern string) (needs Permission, hasRule bool) {
	needs, hasRule = routePermissions()[anonymous(pattern)]
	return needs, hasRule
}

// errNobody is why nobody may act where it is not configured who may.
var errNobody = errors.New("no operators are configured: set gateway.security.mode to mtls or oidc, " +
	"and assign the role operator in gateway.security.roles")

// ReadOnly lets everybody read who reaches the listener, and nobody act.
func ReadOnly(_ *http.Request, needs Permission) (string, error) {
	if needs != Read {
		return "", errNobody
	}
	return "", nil
}

// headerOperator names who acts, where nothing proves it.
const headerOperator = "X-Operator"

// Loopback lets everybody do everything: for payhub dev, which only this machine reaches. The actor is who the header
// X-Operator names, else dev.
func Loopback(r *http.Request, _ Permission) (string, error) {
	actor := strings.TrimSpace(r.Header.Get(headerOperator))
	switch {
	case actor == "":
		return "dev", nil
	case !action.Printable(actor, 128):
		return "", errors.New(headerOperator + " must be printable text of at most 128 bytes")
	}
	return actor, nil
}

// enter finds out who sends a request, and refuses who may not. A page from elsewhere in an operator's browser must not act
// for the operator.
func (a *API) enter(r *http.Request, needs Permission) (*request, error) {
	if err := http.NewCrossOriginProtection().Check(r); err != nil {
		return nil, refuse(http.StatusForbidden, "use the console or an API client", "cross-origin requests are not allowed")
	}
	actor, err := a.gate(r, needs)
	if err != nil {
		return nil, refuse(http.StatusForbidden, "contact your administrator", "this needs the permission %q: %v", needs, err)
	}
	if tenant := r.PathValue("tenant"); tenant != "" {
		if err := action.CheckTenant(r.Context(), tenant); err != nil {
			return nil, err
		}
	}
	return &request{Request: r.WithContext(Isolate(r.Context())), actor: actor, granted: needs}, nil
}
