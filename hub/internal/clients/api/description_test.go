package api_test

import (
	"bytes"
	"encoding/json"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"
	"github.com/getkin/kin-openapi/openapi3filter"
)

// served reads the description as it is served.
func served(t testing.TB) *openapi3.T {
	t.Helper()
	w := httptest.NewRecorder()
	newHub(t).mux.ServeHTTP(w, httptest.NewRequest("GET", "/openapi.yaml", nil))
	text, _ := io.ReadAll(w.Result().Body)
	doc, err := openapi3.NewLoader().LoadFromData(text)
	if err != nil {
		t.Fatal(err)
	}
	if err := doc.Validate(t.Context()); err != nil { // the examples too
		t.Fatal(err)
	}
	return doc
}

// Both ways: what is served is described, and what is described is served.
func TestEveryRouteIsDescribedAndServed(t *testing.T) {
	source, err := os.ReadFile("api.go")
	if err != nil {
		t.Fatal(err)
	}
	var routes []string
	for _, m := range regexp.MustCompile(`\{"([A-Z]+)", "(/[^"]+)"`).FindAllStringSubmatch(string(source), -1) {
		routes = append(routes, m[1]+" "+m[2])
	}
	var paths []string
	for path, item := range served(t).Paths.Map() {
		for method := range item.Operations() {
			paths = append(paths, method+" "+path)
		}
	}
	slices.Sort(routes)
	slices.Sort(paths)
	if !slices.Equal(routes, paths) || len(routes) < 14 {
		t.Errorf("routes    %v\ndescribed %v", routes, paths)
	}
	h := newHub(t)
	for _, p := range paths {
		method, path, _ := strings.Cut(p, " ")
		path = regexp.MustCompile(`\{\w+\}`).ReplaceAllString(path, "7")
		if _, pattern := h.mux.Handler(httptest.NewRequest(method, path, nil)); pattern == "" {
			t.Errorf("%s is not served", p)
		}
	}
}

// Every example of a request is one that the API takes (or refuses for what is not configured, never for its form), and is
// valid against its schema; so is every example of an answer.
func TestExamplesAreTakenAsTheyStand(t *testing.T) {
	doc := served(t)
	for path, item := range doc.Paths.Map() {
		for method, op := range item.Operations() {
			for status, answer := range op.Responses.Map() {
				if answer.Value.Content == nil || status[0] != '2' {
					continue
				}
				media := answer.Value.Content["application/json"]
				if media.Example == nil {
					t.Errorf("%s %s has no example of its answer", method, path)
				} else if err := media.Schema.Value.VisitJSON(media.Example); err != nil {
					t.Errorf("%s %s: the example of %s: %v", method, path, status, err)
				}
			}
			if op.RequestBody == nil || slices.Contains(op.Tags, "operators") || strings.HasPrefix(op.OperationID, "consent") { // they need something to act on
				continue
			}
			if op.OperationID == "retryBatch" { // it needs a failed row
				continue
			}
			body, err := json.Marshal(op.RequestBody.Value.Content["application/json"].Example)
			if err != nil {
				t.Fatal(err)
			}
			h := newHub(t)
			concrete := strings.NewReplacer("{idName}", "msisdn", "{idVal}", "27713803912", "{transactionId}", "b0a19ee0-658a-50dc-a248-6862c6c20576").Replace(path)
			got := h.call(method, concrete, string(body))
			if got.status/100 != 2 {
				t.Errorf("%s %s: the example is answered with %d %s", method, path, got.status, got.text)
			}
			checkRequest(t, method, concrete, body)
		}
	}
}

// checkRequest holds a request against the description.
func checkRequest(t *testing.T, method, path string, body []byte) {
	t.Helper()
	router, err := described()
	if err != nil {
		t.Fatal(err)
	}
	r := httptest.NewRequest(method, path, bytes.NewReader(body))
	r.Header = http.Header{"Content-Type": {"application/json"}, "Platform-Tenantid": {"greenbank"}, "X-Correlationid": {"c-1"}}
	route, params, err := router.FindRoute(r)
	if err != nil {
		t.Fatal(err)
	}
	options := &openapi3filter.Options{AuthenticationFunc: openapi3filter.NoopAuthenticationFunc}
	if err := openapi3filter.ValidateRequest(t.Context(), &openapi3filter.RequestValidationInput{Request: r, PathParams: params, Route: route, Options: options}); err != nil {
		t.Errorf("%s %s: %v", method, path, err)
	}
}

// Every endpoint says which errors it may answer with, in one form.
func TestErrorsHaveOneForm(t *testing.T) {
	for path, item := range served(t).Paths.Map() {
		for method, op := range item.Operations() {
			for _, status := range slices.Sorted(maps.Keys(op.Responses.Map())) {
				if status[0] == '2' {
					continue
				}
				schema := op.Responses.Value(status).Value.Content["application/json"].Schema
				if schema.Ref != "#/components/schemas/Problem" {
					t.Errorf("%s %s: %s is %s", method, path, status, schema.Ref)
				}
			}
		}
	}
}
