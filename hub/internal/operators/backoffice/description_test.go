package backoffice_test

import (
	"encoding/json"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"

	"github.com/payhub/payhub/internal/auth"
)

// described reads the description as it is served.
func described(t testing.TB, d *desk) *openapi3.T {
	t.Helper()
	doc, err := openapi3.NewLoader().LoadFromData([]byte(d.call("GET", "/api/v1/openapi.yaml", "").text))
	if err != nil {
		t.Fatal(err)
	}
	if err := doc.Validate(t.Context()); err != nil { // the examples too
		t.Fatal(err)
	}
	return doc
}

var places = regexp.MustCompile(`\{\w+\}`)

// concrete puts something that is there into the places of a path.
func concrete(path string) string {
	switch {
	case strings.HasPrefix(path, "/api/v1/transfers/"), strings.HasPrefix(path, "/api/v1/variables/"):
		return places.ReplaceAllString(path, paid)
	case strings.HasPrefix(path, "/api/v1/definitions/"):
		return places.ReplaceAllString(path, "7")
	case strings.HasSuffix(path, "/{action}"):
		return strings.ReplaceAll(strings.ReplaceAll(path, "{key}", "m-1"), "{action}", "dismiss")
	case strings.HasPrefix(path, "/api/v1/errorcode/"):
		return places.ReplaceAllString(path, "1")
	}
	return places.ReplaceAllString(path, "200")
}

// Both ways: what is served is described, and what is described is served.
func TestEveryRouteIsDescribedAndServed(t *testing.T) {
	var routes, paths []string
	for pattern, rule := range auth.HTTPRules { // A route without a rule is never served.
		if strings.Contains(pattern, " /api/v1/") && !rule.Public() {
			routes = append(routes, places.ReplaceAllString(pattern, "{}"))
		}
	}
	d := newDesk(t)
	for path, item := range described(t, d).Paths.Map() {
		for method := range item.Operations() {
			paths = append(paths, method+" "+places.ReplaceAllString(path, "{}"))
			if _, pattern := d.mux.Handler(httptest.NewRequest(method, concrete(path), nil)); pattern != method+" "+path {
				t.Errorf("%s %s is served by %q", method, path, pattern)
			}
		}
	}
	slices.Sort(routes)
	slices.Sort(paths)
	if !slices.Equal(routes, paths) {
		t.Errorf("routes    %v\ndescribed %v", routes, paths)
	}
}

// Every parameter that is described is taken, and every answer is what its schema says, without a field that is not described.
func TestAnswersAreAsDescribed(t *testing.T) {
	d := newDesk(t)
	d.acts(200, "/api/v1/instances/300/variables", `{"reason":"r","variables":{"a":1}}`)
	for path, item := range described(t, d).Paths.Map() {
		if item.Get == nil || strings.HasSuffix(path, "/events") {
			continue
		}
		op := item.Get
		for _, p := range op.Parameters {
			if p.Value.In != "query" {
				continue
			}
			if got := d.call("GET", concrete(path)+"?"+p.Value.Name+"=", "", "Platform-TenantId: greenbank"); strings.Contains(got.text, "unknown parameter") {
				t.Errorf("%s: %s is described, and %s", path, p.Value.Name, got.text)
			}
		}
		target := concrete(path)
		for _, needed := range [][2]string{{"/search", "?q=ledger"}, {"/variables", "?businessKey=" + paid}, {"/tasks", "?businessKey=" + paid}, {"/batch", "?batchId=none"}, {"/batch/detail", "?batchId=none"}, {"/batch/transactions", "?batchId=none"}} {
			if strings.HasSuffix(path, needed[0]) {
				target += needed[1]
			}
		}
		answer := op.Responses.Value("200")
		got := d.call("GET", target, "", "Platform-TenantId: greenbank")
		if answer == nil || got.status != 200 {
			if got.status != 501 && got.status != 404 {
				t.Errorf("%s: %d %s", target, got.status, got.text)
			}
			continue
		}
		media := answer.Value.Content["application/json"]
		if media == nil {
			continue
		}
		var body any
		if err := json.Unmarshal([]byte(got.text), &body); err != nil {
			t.Fatal(target, err)
		}
		if err := media.Schema.Value.VisitJSON(body); err != nil {
			t.Errorf("%s answers %s, which is not as described: %v", target, got.text, err)
		}
	}
}

// Every example of a request is one that the API takes.
func TestExamplesAreTaken(t *testing.T) {
	d := newDesk(t)
	for path, item := range described(t, d).Paths.Map() {
		if item.Post == nil || item.Post.RequestBody == nil {
			continue
		}
		body, err := json.Marshal(item.Post.RequestBody.Value.Content["application/json"].Example)
		if err != nil {
			t.Fatal(err)
		}
		if got := d.call("POST", concrete(path)+"?dryRun=true", string(body), "Platform-TenantId: greenbank"); got.status == 400 && !strings.Contains(got.text, "dryRun") {
			t.Errorf("%s %s: %d %s", path, body, got.status, got.text)
		}
	}
}
