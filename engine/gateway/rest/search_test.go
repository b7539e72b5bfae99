package rest

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/payhub/payhub/engine/gateway"
	"github.com/payhub/payhub/engine/internal/gatewaytest"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// readings answers queries and remembers the last search. Methods that are not written here are not called.
type readings struct {
	Queries
	asked Search
}

func (r *readings) ProcessInstances(_ context.Context, s Search) (Found[ProcessInstance], error) {
	r.asked = s
	return Found[ProcessInstance]{Items: []ProcessInstance{instance(7, 3)}, Page: FoundPage{TotalItems: 1, StartCursor: "a", EndCursor: "b"}}, nil
}

func (r *readings) Incidents(_ context.Context, s Search) (Found[Incident], error) {
	r.asked = s
	return Found[Incident]{}, nil
}

// ProcessInstance knows 9, which 7 called, which 3 called.
func (r *readings) ProcessInstance(_ context.Context, key int64) (ProcessInstance, error) {
	parent, ok := map[int64]int64{9: 7, 7: 3, 3: 0}[key]
	if !ok {
		return ProcessInstance{}, status.Error(codes.NotFound, "there is none")
	}
	return instance(key, parent), nil
}

func (r *readings) ProcessDefinitionXML(context.Context, int64) (string, error) { return "<x/>", nil }

func instance(key, parent int64) ProcessInstance {
	return ProcessInstance{
		Key: key, DefinitionID: "p", DefinitionName: "P", DefinitionVersion: 2, DefinitionKey: 11, ParentKey: parent,
		StartDate: 1000, State: "ACTIVE", Tenant: "<default>", Tags: []string{},
	}
}

// A search as the Java client writes it, with everything that its caller left out.
func TestSearch(t *testing.T) {
	queries := &readings{}
	handler := serve(t, &gatewaytest.Router{}, queries)
	w := send(handler, "POST /v2/process-instances/search", `{
		"filter":{"tags":[],"startDate":{"$gte":"1970-01-01T00:00:01.5Z","$in":[]},"state":"ACTIVE","processInstanceKey":{"$in":["7","8"],"$notIn":[]},
			"hasIncident":false,"processDefinitionId":{"$like":"p*","$eq":null},"$or":[{"businessId":"b"},{"endDate":{"$exists":true}}]},
		"sort":[{"field":"startDate","order":"DESC"},{"field":"state"}],"page":{"after":"eA==","limit":5}}`)
	want := Search{
		All: []Term{
			{"hasIncident", Equal, []any{false}},
			{"processDefinitionId", Like, []any{"p*"}},
			{"processInstanceKey", In, []any{int64(7), int64(8)}},
			{"startDate", GreaterOrEqual, []any{int64(1500)}},
			{"state", Equal, []any{"ACTIVE"}},
		},
		Any:  [][]Term{{{"businessId", Equal, []any{"b"}}}, {{"endDate", Exists, []any{true}}}},
		Sort: "startDate", Descending: true, Then: []Order{{"state", false}}, Page: Page{After: "x", Limit: 5},
	}
	if diff := cmp.Diff(want, queries.asked); diff != "" {
		t.Errorf("%s\n%s", w.Body, diff)
	}
	sameJSON(t, `{"items":[{"processInstanceKey":"7","processDefinitionId":"p","processDefinitionName":"P","processDefinitionVersion":2,"processDefinitionKey":"11",
		"processDefinitionVersionTag":null,"parentElementInstanceKey":null,"rootProcessInstanceKey":null,"businessId":null,
		"endDate":null,"suspendedDate":null,
		"parentProcessInstanceKey":"3","startDate":"1970-01-01T00:00:01.000Z","state":"ACTIVE","hasIncident":false,"tenantId":"<default>","tags":[]}],
		"page":{"totalItems":1,"hasMoreTotalItems":false,"startCursor":"YQ==","endCursor":"Yg=="}}`, w.Body.String())

	for _, everything := range []string{"", "null", "{}", `{"filter":{"$or":[]},"sort":[],"page":{}}`, `{"filter":null,"page":null}`} {
		if w := send(handler, "POST /v2/process-instances/search", everything); w.Code != 200 {
			t.Errorf("%s: %d %s", everything, w.Code, w.Body)
		}
		if diff := cmp.Diff(Search{Page: Page{Limit: standardLimit}}, queries.asked); diff != "" {
			t.Errorf("%s: %s", everything, diff)
		}
	}
}

func TestOtherQueries(t *testing.T) {
	queries := &readings{}
	handler := serve(t, &gatewaytest.Router{}, queries)
	sameJSON(t, `[{"processInstanceKey":"3","processDefinitionKey":"11","processDefinitionName":"P"},{"processInstanceKey":"7","processDefinitionKey":"11","processDefinitionName":"P"},
		{"processInstanceKey":"9","processDefinitionKey":"11","processDefinitionName":"P"}]`, send(handler, "GET /v2/process-instances/9/call-hierarchy", "").Body.String())
	expectProblem(t, "an unknown instance", send(handler, "GET /v2/process-instances/5", ""), 404, "NOT_FOUND", "there is none")
	sameJSON(t, `{"items":[],"page":{"totalItems":0,"hasMoreTotalItems":false,"startCursor":null,"endCursor":null}}`,
		send(handler, "POST /v2/process-instances/9/incidents/search", "").Body.String())
	if diff := cmp.Diff([]Term{{"processInstanceKey", Equal, []any{int64(9)}}}, queries.asked.All); diff != "" {
		t.Error(diff)
	}
	if w := send(handler, "GET /v2/process-definitions/9/xml", ""); w.Body.String() != "<x/>" || !strings.HasPrefix(w.Header().Get("Content-Type"), "text/xml") {
		t.Errorf("%v %s", w.Header(), w.Body)
	}
	expectProblem(t, "a filter of statistics", send(handler, "POST /v2/process-definitions/9/statistics/element-instances",
		`{"filter":{"state":"ACTIVE"}}`), 501, "UNIMPLEMENTED", "does not have this query")
}

func TestWrongSearches(t *testing.T) {
	handler := serve(t, &gatewaytest.Router{}, &readings{})
	for body, says := range map[string]string{
		`{"filter":{"sate":"ACTIVE"}}`:                                    `there is no field "sate", only batchOperationId, businessId`,
		`{"filter":{"variables":[{"name":"a"}]}}`:                         "each item needs a name and a value",
		`{"filter":{"variables":[{"name":"a","value":1}]}}`:               "variables: a: ",
		`{"filter":{"variables":{"a":"1"}}}`:                              "does not fit",
		`{"filter":{"tags":[1]}}`:                                         "tags: ",
		`{"filter":{"state":5}}`:                                          "state: ",
		`{"filter":{"processInstanceKey":5}}`:                             "a key is a string of digits",
		`{"filter":{"processInstanceKey":{"$gt":"5"}}}`:                   "there is no operator $gt for it",
		`{"filter":{"startDate":"yesterday"}}`:                            "write it as 2026-01-31T12:00:00Z",
		`{"filter":{"$or":[{"x":1}]}}`:                                    `there is no field "x"`,
		`{"filter":{"$or":"x"}}`:                                          "does not fit",
		`{"sort":[{"field":"x"}]}`:                                        `there is no field "x"`,
		`{"sort":[{"field":"state","order":"UP"}]}`:                       "expected ASC or DESC",
		`{"page":{"from":1,"after":"x"}}`:                                 "more than one of from, after and before",
		`{"page":{"limit":1001}}`:                                         "expected 1 to 1000",
		`{"page":{"from":-1}}`:                                            "page.from is -1",
		`{"page":{"after":"?"}}`:                                          "is not a page cursor",
		`{"page":{"size":1}}`:                                             `unknown field "size"`,
		`{"filter":{"processDefinitionVersion":{"$eq":1e99}}}`:            "processDefinitionVersion: ",
		`{"filter":{"processDefinitionId":{"$eq":"a","$regex":"(a+)+"}}}`: "there is no operator $regex",
	} {
		expectProblem(t, body, send(handler, "POST /v2/process-instances/search", body), 400, "INVALID_ARGUMENT", says)
	}
}

// Whatever is written into a filter is refused in words, or becomes terms whose values are of the field's kind.
func FuzzFilter(f *testing.F) {
	for _, seed := range []string{
		`{"state":"ACTIVE"}`, `{"startDate":{"$gte":"2026-01-31T00:00:00Z","$in":[]}}`, `{"processInstanceKey":{"$in":["1","2"]}}`,
		`{"$or":[{"businessId":{"$like":"a*"}}]}`, `{"hasIncident":true,"tags":[]}`, `[]`, `{"state":{"$eq":{}}}`, `{"endDate":{"$exists":false}}`,
	} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, filter string) {
		r := httptest.NewRequest("POST", "/", nil)
		r.Header.Set("Content-Type", "application/json")
		s, err := readSearch(&call{Request: r, body: []byte(`{"filter":` + filter + `}`)}, processInstanceFields)
		if err != nil {
			if p := problemOf(err); p.Status != 400 || p.Detail == "" {
				t.Fatalf("%s: %+v", filter, p)
			}
			return
		}
		if !json.Valid([]byte(filter)) {
			return // it went on with another part of the body
		}
		for _, group := range append(s.Any, s.All) {
			for _, term := range group {
				checkTerm(t, term)
			}
		}
	})
}

func checkTerm(t *testing.T, term Term) {
	t.Helper()
	field, _, _ := strings.Cut(term.Field, ".")
	if _, ok := processInstanceFields[field]; !ok || len(term.Values) == 0 {
		t.Fatalf("%+v", term)
	}
	wanted := map[string]string{"hasIncident": "bool", "processInstanceKey": "int64", "startDate": "int64", "endDate": "int64", "state": "string", "businessId": "string"}[term.Field]
	if term.Operator == Exists {
		wanted = "bool"
	}
	for _, value := range term.Values {
		is := map[bool]string{true: "other"}[value == nil]
		switch value.(type) {
		case bool:
			is = "bool"
		case int64:
			is = "int64"
		case string:
			is = "string"
		}
		if is == "" || wanted != "" && is != wanted {
			t.Fatalf("%+v: %T", term, value)
		}
	}
}

// Every query asks whether its sender may read, before it looks at anything else; commands do not.
func TestWhoMayNotRead(t *testing.T) {
	engine, err := gateway.New(gateway.Config{Router: &gatewaytest.Router{}})
	if err != nil {
		t.Fatal(err)
	}
	defer engine.Stop(t.Context())
	handler := New(Config{Engine: engine, MayRead: func(*http.Request) error { return errors.New("shop is none of them") }})
	for _, query := range (&api{}).queries() {
		path := regexp.MustCompile(`\{\w+\}`).ReplaceAllString(query.path, "7")
		if w := send(handler, query.method+" /v2"+path, "{}"); w.Code != http.StatusForbidden || !strings.Contains(w.Body.String(), "shop is none of them") {
			t.Errorf("%s %s: %d %s", query.method, query.path, w.Code, w.Body)
		}
	}
	if w := send(handler, "GET /v2/license", ""); w.Code != http.StatusOK {
		t.Errorf("what is no query: %d %s", w.Code, w.Body)
	}
}
