package api

import (
	"cmp"
	"errors"
	"net/http"
	"strings"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/v1/rest"
)

// v1Hints rewrites the advice in a description.
var v1Hints = strings.NewReplacer(headerCorrelation, "Idempotency-Key")

var v1Codes = map[int]rest.Code{
	http.StatusNotFound:              rest.NotFound,
	http.StatusConflict:              rest.InvalidState,
	http.StatusRequestEntityTooLarge: rest.TooLarge,
	http.StatusTooManyRequests:       rest.TooManyRequests,
	http.StatusInternalServerError:   rest.Internal,
	http.StatusNotImplemented:        rest.NotSupported,
}

// v1Problem translates the problem of a batch or a one-time password, which may be nil.
func v1Problem(p *Problem) error {
	switch {
	case p == nil:
		return nil
	case errors.Is(p, sdk.ErrKeyReused):
		return rest.Errorf(rest.KeyReused, "the Idempotency-Key was used before for another request")
	case p.status == http.StatusBadRequest:
		return rest.InvalidFields(v1FieldErrors(p))
	}
	translated := rest.Errorf(cmp.Or(v1Codes[p.status], rest.Unavailable), "%s", v1Hints.Replace(p.Description))
	translated.RetryAfter, translated.Cause = p.retryAfter, p.cause
	return translated
}

func v1FieldErrors(p *Problem) (all []rest.FieldError) {
	violations := p.Errors
	if len(violations) == 0 {
		violations = []Violation{{Description: p.Description}}
	}
	for n, v := range violations {
		field := p.field(n)
		name := strings.Replace(field, ", ", ".", 1) // a row's field follows a comma
		if predicate, named := strings.CutPrefix(v.Description, field); named {
			v.Description = name + predicate
		}
		all = append(all, rest.FieldError{Field: name, Detail: v1Hints.Replace(v.Description)})
	}
	return all
}

// field names the field of the problem's nth error.
func (p *Problem) field(n int) string {
	if n >= len(p.Parameters) {
		return "body"
	}
	return p.Parameters[n].Value
}
