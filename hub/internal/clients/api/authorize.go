package api

import (
	"errors"
	"net/http"
)

// RoleOperator may decide about payments, incidents and instances in the place of the flow.
const RoleOperator = "operator"

// Authorize sets who may do what needs a role: f says why a request may not. This is the one place where it is asked;
// without the option nobody may.
func Authorize(f func(r *http.Request, role string) error) Option {
	return func(a *API) { a.authorize = f }
}

// Decides says who sends an operator's request, which names somebody itself, or nobody; without it that is believed.
func Decides(who func(r *http.Request, named string) string) Option {
	return func(a *API) { a.decides = who }
}

// nobody is who has a role until security says otherwise.
func nobody(*http.Request, string) error {
	return errors.New("this role is not configured here")
}

// operators makes an endpoint of one that needs the role of an operator, and the calls to the engine for it.
func (a *API) operators(endpoint func(*http.Request) reply) func(*http.Request) reply {
	return func(r *http.Request) reply {
		// A page from elsewhere in an operator's browser must not act for the operator.
		if err := http.NewCrossOriginProtection().Check(r); err != nil {
			return refuse(problem(http.StatusForbidden, codeForbidden, "a page of another origin may not send this"))
		}
		if err := a.authorize(r, RoleOperator); err != nil {
			return refuse(problem(http.StatusForbidden, codeForbidden, "this needs the role "+RoleOperator+": "+err.Error()))
		}
		if a.operator == nil {
			return refuse(problem(http.StatusNotImplemented, codeNotThere, "operators cannot act through this hub"))
		}
		return endpoint(r)
	}
}
