package api

import (
	"net/http"
	"slices"
	"strings"

	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/platform/rejection"
)

// Headers of the channel API. Where Payment Hub EE has several spellings, all are taken; problems name the first one.
var (
	headersTenant      = []string{"Platform-TenantId", "X-Platform-TenantId"}
	headersCorrelation = []string{"X-CorrelationID", "X-Correlation-ID", "X-Client-Correlation-ID"}
	headersCallback    = []string{"X-CallbackURL", "X-Callback-URL"}
)

const (
	headerTenant      = "Platform-TenantId"
	headerCorrelation = "X-CorrelationID"
	headerCallback    = "X-CallbackURL"
	headerPayee       = "X-PayeeDFSP-ID"
	headerBatch       = "X-BatchID"
	headerInstitution = "X-Registering-Institution-ID"
	headerProgram     = "X-Program-ID"
	headerFile        = "filename"
	headerPurpose     = "Purpose"
	headerType        = "Type"
	headerScheme      = "X-Payment-Scheme"
	headerRequestType = "requestType"
	headerAMS         = "amsName"
	headerHolder      = "accountHoldingInstitutionId"
	headerAMSURL      = "amsUrl"

	headerReplayed = "X-Idempotency-Replayed" // ours: the answer is the one of the first request
	headerWarning  = "Warning"
)

// maxHeader bounds the values that become part of keys and variables.
const maxHeader = 128

// one reads a header that may be there at most once, in any of its spellings.
func one(r *http.Request, v *violations, names ...string) string {
	return oneUpTo(maxHeader, r, v, names...)
}

// oneUpTo is one for a value of at most limit bytes.
func oneUpTo(limit int, r *http.Request, v *violations, names ...string) string {
	var found []string
	for _, name := range names {
		for _, value := range r.Header.Values(name) {
			if value = strings.TrimSpace(value); value != "" {
				found = append(found, value)
			}
		}
	}
	if len(found) == 0 {
		return ""
	}
	for _, other := range found[1:] {
		if other != found[0] {
			v.add(codeFormat, names[0], "occurs more than once, with different values")
			return ""
		}
	}
	if !printable(found[0], limit) {
		v.add(codeFormat, names[0], "must be printable text of at most %d bytes", limit)
		return ""
	}
	return found[0]
}

// caller is the tenant whom the caller speaks for, by the first of the headers that is there.
func (a *API) caller(r *http.Request, names ...string) (tenant.Tenant, *Problem) {
	var v violations
	id := one(r, &v, append(slices.Clone(headersTenant), names...)...)
	if id == "" && len(v) == 0 {
		v.add(codeMissing, headerTenant, "is missing: it names the tenant")
	}
	if p := v.problem(); p != nil {
		return tenant.Tenant{}, p
	}
	t, known := a.tenants.Get(id)
	if !known {
		return tenant.Tenant{}, problem(http.StatusBadRequest, codePayerFSP, headerTenant+" names no tenant of this hub").at(headerTenant)
	}
	if err := auth.CheckTenant(r.Context(), t.ID); err != nil {
		return tenant.Tenant{}, problem(http.StatusForbidden, codeForbidden, err.Error()).at(headerTenant)
	}
	rejection.Note(r.Context()).Tenant = t.ID
	return t, nil
}

// correlation is the caller's own id of a request.
func correlation(r *http.Request, v *violations) string {
	before := len(*v)
	id := one(r, v, headersCorrelation...)
	if id == "" && len(*v) == before {
		v.add(codeMissing, headerCorrelation, "is missing: it is the idempotency key of the request")
	}
	return id
}

func printable(text string, n int) bool { return intake.Printable(text, n) }
