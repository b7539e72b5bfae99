package rest

import (
	"cmp"
	"errors"
	"io"
	"maps"
	"mime"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/payment/public"
	"github.com/payhub/payhub/internal/platform/rejection"
	"github.com/payhub/payhub/internal/platform/signature"
)

const (
	headerTenant = "Platform-TenantId"
	headerKey    = "Idempotency-Key"
	// headerSignedKey repeats the idempotency key in a signed request, because the signature schemes cover only this name.
	headerSignedKey = "X-CorrelationID"
)

// Request is a request whose caller is known.
type Request struct {
	*http.Request
	Tenant tenant.Tenant
	// Viewer has the accounts that the caller's key is limited to. Every handler must keep to them.
	Viewer public.Viewer
	// Content is the body.
	Content []byte
}

func (s *Server) read(route Route, r *http.Request) (*Request, error) {
	t, err := s.tenantOf(r)
	if err != nil {
		return nil, err
	}
	rejection.Note(r.Context()).Tenant = t.ID
	if !isText(r.URL.Path) {
		return nil, Errorf(NotFound, "no id has such characters")
	}
	if err := checkQuery(r.URL.RawQuery, route.Query); err != nil {
		return nil, err
	}
	viewer := public.Viewer{Tenant: t.ID, Accounts: auth.Accounts(r.Context()), Caller: auth.Origin(r.Context())}
	request := &Request{Request: r, Tenant: t, Viewer: viewer}
	if r.Method == http.MethodGet || r.Method == http.MethodHead {
		return request, nil
	}
	if request.Content, err = readBody(r, route); err != nil {
		return nil, err
	}
	return request, s.verify(request)
}

// tenantOf returns the tenant that the request names, or else the only one that its caller has.
func (s *Server) tenantOf(r *http.Request) (tenant.Tenant, error) {
	ids := r.Header.Values(headerTenant)
	if len(ids) == 0 {
		ids = slices.DeleteFunc(s.Tenants.IDs(), func(id string) bool { return auth.CheckTenant(r.Context(), id) != nil })
	}
	if len(ids) != 1 {
		return tenant.Tenant{}, Invalid(headerTenant, "must name one tenant, unless the credential has only one")
	}
	if err := auth.CheckTenant(r.Context(), ids[0]); err != nil {
		return tenant.Tenant{}, Errorf(Forbidden, "%v", err)
	}
	t, known := s.Tenants.Get(ids[0])
	if !known {
		return t, Invalid(headerTenant, "names no tenant of this hub")
	}
	return t, nil
}

func isText(s string) bool { return utf8.ValidString(s) && !strings.ContainsFunc(s, unicode.IsControl) }

func checkQuery(raw string, known []string) error {
	query, err := url.ParseQuery(raw)
	if err != nil {
		return Errorf(InvalidRequest, "the query is malformed: %v", err)
	}
	for _, name := range slices.Sorted(maps.Keys(query)) {
		switch values := query[name]; {
		case !slices.Contains(known, name):
			return Invalid(name, "is not a query parameter of this route")
		case len(values) > 1:
			return Invalid(name, "occurs more than once")
		case !isText(values[0]):
			return Invalid(name, "must be printable text")
		}
	}
	return nil
}

func readBody(r *http.Request, route Route) ([]byte, error) {
	limit, accepted := cmp.Or(route.MaxBody, defaultMaxBody), route.MediaTypes
	if accepted == nil {
		accepted = []string{"application/json"}
	}
	body, err := io.ReadAll(io.LimitReader(r.Body, limit+1))
	mediaType, _, _ := mime.ParseMediaType(r.Header.Get("Content-Type"))
	switch {
	case err != nil:
		return nil, Errorf(InvalidRequest, "the body could not be read to its end")
	case int64(len(body)) > limit:
		return nil, Errorf(TooLarge, "the body is larger than %d bytes", limit)
	case len(body) > 0 && !slices.Contains(accepted, mediaType):
		return nil, Errorf(UnsupportedMediaType, "Content-Type must be %s", strings.Join(accepted, " or "))
	}
	return body, nil
}

func (s *Server) verify(r *Request) error {
	verifier := s.Verifiers[r.Tenant.ID]
	if verifier == nil {
		if mode := signature.Scheme(r.Tenant.Signature.Mode); mode != "" && mode != signature.Off {
			return errors.New("the tenant's signature keys are not loaded")
		}
		return nil
	}
	if key := r.Header.Get(headerKey); key != "" && key != r.Header.Get(headerSignedKey) {
		return Errorf(InvalidSignature, "a signed request must repeat %s in %s, which the signature covers", headerKey, headerSignedKey)
	}
	message := signature.Message{Method: r.Method, Path: r.URL.RequestURI(), Header: r.Header, Body: r.Content}
	if err := verifier.Verify(message, s.Now()); err != nil {
		return Errorf(InvalidSignature, "%v", err)
	}
	return nil
}

var keyForm = regexp.MustCompile(`^[!-~]{1,128}$`)

// IdempotencyKey returns the request's key. That of a caller with limited accounts is in a namespace of its own.
func (r *Request) IdempotencyKey() (string, error) {
	keys := r.Header.Values(headerKey)
	if len(keys) != 1 || !keyForm.MatchString(keys[0]) {
		return "", Invalid(headerKey, "is required: 1 to 128 ASCII characters without spaces, such as a UUID")
	}
	if len(r.Viewer.Accounts) > 0 {
		return auth.Origin(r.Context()) + " " + keys[0], nil
	}
	return keys[0], nil
}

// CheckQuery validates the query parameters that are present. schemas has the name of a schema for each parameter.
func (r *Request) CheckQuery(schemas map[string]string) error {
	query := r.URL.Query()
	for _, name := range slices.Sorted(maps.Keys(schemas)) {
		if !query.Has(name) {
			continue
		}
		if err := Check(name, schemas[name], query.Get(name)); err != nil {
			return err
		}
	}
	return nil
}

// Limit returns the query parameter limit.
func (r *Request) Limit(standard, most int) (int, error) {
	query := r.URL.Query()
	if !query.Has("limit") {
		return standard, nil
	}
	limit, err := strconv.Atoi(query.Get("limit"))
	if err != nil || limit < 1 || limit > most {
		return 0, Invalid("limit", "must be a number from 1 to %d", most)
	}
	return limit, nil
}

// Time returns a query parameter that is a time; zero if it is absent.
func (r *Request) Time(name string) (time.Time, error) {
	query := r.URL.Query()
	if !query.Has(name) {
		return time.Time{}, nil
	}
	t, err := time.Parse(time.RFC3339, query.Get(name))
	if err != nil {
		return t, Invalid(name, "must be a time such as 2026-01-31T08:00:00Z")
	}
	return t, nil
}
