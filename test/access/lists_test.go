//go:build slow

package access

import (
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"strings"

	"github.com/getkin/kin-openapi/openapi3"
)

// fieldNames matches the end of the error for an unknown sort, which is the only list of a route's fields.
var fieldNames = regexp.MustCompile(`(?:sorted by one of|, only) ((?:\w+, )+\w+)(?:, not by|")`)

func (s *sharedRows) fieldsOf(h *hub, request string) []string {
	got := s.get(h, "operator", request)
	names := fieldNames.FindStringSubmatch(got.body)
	if names == nil {
		s.t.Fatalf("%s names no fields: %d %s", request, got.status, got.body)
	}
	return strings.Split(names[1], ", ")
}

// listReads returns each order and each single filter of payments, instances, evaluations and tasks. No row matches a filter's value.
func (s *sharedRows) listReads(h *hub) (reads []string) {
	add := func(request string, callers ...string) {
		for _, caller := range callers {
			reads = append(reads, caller+": "+request)
		}
	}
	for _, path := range []string{"/api/v1/transfers", "/api/v1/instances"} {
		for _, field := range s.fieldsOf(h, path+"?sort=unknown") {
			add(path+"?order=asc&sort="+field, "operator")
			add(path+"?order=desc&sort="+field, "operator", "red-operator")
		}
	}
	for _, request := range s.filteredLists(h) {
		add(request, "operator")
	}
	for _, path := range []string{"/v2/process-instances/search ", "/v2/decision-instances/search ", "/v2/user-tasks/search "} {
		add(path+"{}", "operator", "red-operator")
		for _, field := range s.fieldsOf(h, path+`{"sort":[{"field":"unknown"}]}`) {
			ascending := path + `{"sort":[{"field":"` + field + `"}]}`
			if s.get(h, "operator", ascending).status == http.StatusBadRequest { // It has several values, such as the variables.
				continue
			}
			add(ascending, "operator")
			add(path+`{"sort":[{"field":"`+field+`","order":"DESC"}]}`, "operator")
			add(s.firstAccepted(h, path+`{"filter":{"`+field+`":%s}}`, `"7777"`, "7777", "true", `"2001-01-01T00:00:00Z"`), "operator")
		}
	}
	return reads
}

// filteredLists returns a request for each filter that the OpenAPI file has for payments and instances.
func (s *sharedRows) filteredLists(h *hub) (requests []string) {
	described, err := openapi3.NewLoader().LoadFromData([]byte(h.want(http.StatusOK, h.as("viewer", "GET /api/v1/openapi.yaml", "")).body))
	h.must(err)
	for path, request := range map[string]string{
		"/api/v1/transfers": "/api/v1/transfers?", "/api/v1/instances": "/api/v1/instances?",
		"/api/v1/transactionRequests": "/api/v1/transfers?page=0&", // Payment Hub EE's two lists have the same parameters.
	} {
		for _, parameter := range described.Paths.Value(path).Get.Parameters {
			p := parameter.Value
			if parameter.Ref == "" && p.Schema.Value.Type.Is("string") && !strings.HasPrefix(p.Name, "sorted") {
				values := []string{"7777", "2001-01-01", "TERMINATED", "IN_DOUBT", "UNKNOWN", "INCOMING"}
				requests = append(requests, s.firstAccepted(h, request+p.Name+"=%s", values...))
			}
		}
	}
	return requests
}

// firstAccepted fills a request with the first value that has the right type.
func (s *sharedRows) firstAccepted(h *hub, format string, values ...string) string {
	for _, value := range values {
		if request := fmt.Sprintf(format, value); s.get(h, "operator", request).status == http.StatusOK {
			return request
		}
	}
	s.t.Fatalf("%s accepts none of %v", format, values)
	return ""
}

// totalOf returns the total of a list that always has one. Counting reads a row for each, up to 10,000.
func totalOf(body string) int {
	var list struct {
		TotalElements int
		Page          struct{ TotalItems int }
	}
	_ = json.Unmarshal([]byte(body), &list) // Other responses have no total.
	return min(list.TotalElements+list.Page.TotalItems, 10_000)
}
