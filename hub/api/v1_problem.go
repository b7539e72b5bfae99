package api

import (
	"cmp"
	"net/http"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/hub/internal/v1/rest"
)

// v1Fields has the names in /v1 of the fields that routing can reject.
var v1Fields = map[string]string{
	"payee": "to", "payee.name": "to.name", "payee.bankCode": "to.bankCode", "payee.partyIdInfo.fspId": "to.institution",
	"payerDetails.name": "from.name", "payerDetails.bankCode": "from.bankCode", "note": "description",
}

// v1Hints rewrites the advice in a description.
var v1Hints = strings.NewReplacer(
	headerCorrelation, "Idempotency-Key", "payee.fspId or "+headerPayee, "to.institution", "payee.partyIdInfo.fspId", "to.institution",
)

var v1Codes = map[int]rest.Code{
	http.StatusNotFound:              rest.NotFound,
	http.StatusConflict:              rest.InvalidState,
	http.StatusRequestEntityTooLarge: rest.TooLarge,
	http.StatusTooManyRequests:       rest.TooManyRequests,
	http.StatusInternalServerError:   rest.Internal,
	http.StatusNotImplemented:        rest.NotSupported,
}

// v1Problem translates a problem, which may be nil.
func v1Problem(p *Problem) error {
	switch {
	case p == nil:
		return nil
	case p.Code == codeExists && len(p.Errors) == 0 && p.field(0) == headerCorrelation:
		return rest.Errorf(rest.KeyReused, "the Idempotency-Key was used before for another request")
	case p.Code == codeExists && len(p.Errors) == 0:
		return rest.Errorf(rest.NotRefundable, "%s", p.Description)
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
		name := cmp.Or(v1Fields[field], strings.Replace(field, ", ", ".", 1)) // a row's field follows a comma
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

// finalIfUndeployed makes the lack of a flow or a hook a final error, because repeating the request does not help.
func finalIfUndeployed(p *Problem) *Problem {
	if p == nil || status.Code(p.cause) != codes.NotFound {
		return p
	}
	return problem(http.StatusNotImplemented, codeNotThere, p.Description)
}
