package operations

import (
	"errors"
	"net/http"

	"github.com/payhub/payhub/hub/internal/operators/backoffice"
)

// Permission is what a request needs to be allowed.
type Permission string

// The permissions.
const (
	Read       = Permission(backoffice.Read)
	Repair     = Permission(backoffice.Repair)
	Money      = Permission(backoffice.Money)
	Approve    = Permission(backoffice.Approve)
	Administer = Permission(backoffice.Administer)
)

// Gate says who sends a request, or why the sender may not do what the permission is for.
type Gate func(r *http.Request, needs Permission) (actor string, err error)

func (g Gate) served(r *http.Request, needs backoffice.Permission) (string, error) {
	return g(r, Permission(needs))
}

// Problem is the body of a response that is no success: what is wrong, and what to do.
type Problem struct {
	What string `json:"error"`
	Cure string `json:"cure"`

	status int
	cause  error
}

// Error says what is wrong.
func (p *Problem) Error() string { return p.What }

// Status is the HTTP status of the response.
func (p *Problem) Status() int { return p.status }

// Unwrap gives the cause.
func (p *Problem) Unwrap() error { return p.cause }

// releasedError turns the API's own problem into a [Problem], and returns any other error as it is.
func releasedError(err error) error {
	if p, ok := errors.AsType[*backoffice.Problem](err); ok {
		return &Problem{What: p.What, Cure: p.Cure, status: p.Status(), cause: err}
	}
	return err
}
