package http_test

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/getkin/kin-openapi/openapi3"
	"github.com/getkin/kin-openapi/openapi3filter"
	"github.com/getkin/kin-openapi/routers/legacy"

	"github.com/payhub/payhub/connectors/rail"
	railhttp "github.com/payhub/payhub/connectors/rail/http"
)

var sealed = rail.Submission{ID: "S1", SealedAt: time.Unix(2e9, 0), ExecutionDate: "2033-05-18", Members: []rail.Operation{payout}}

// withRules returns an adapter that declares rules for submissions, and passes on all other requests.
func withRules(t *testing.T, rules string, handler http.HandlerFunc) *railhttp.Rail {
	return open(t, railhttp.Options{URL: serve(t, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/capabilities" {
			fmt.Fprintf(w, `{"operations":["payout"],"submissions":{%s}}`, rules)
			return
		}
		handler(w, r)
	}).URL})
}

func respondingWith(t *testing.T, body string) *railhttp.Rail {
	return withRules(t, `"files":true`, func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, body) })
}

func TestOnlyDeclaredRoutesOfSubmissionsAreCalled(t *testing.T) {
	document, err := openapi3.NewLoader().LoadFromFile("openapi.yaml")
	if err != nil {
		t.Fatal(err)
	}
	router, err := legacy.NewRouter(document)
	if err != nil {
		t.Fatal(err)
	}
	for rules, want := range map[string][]string{
		``:                        {"submit", "querySubmission"},
		`"queryWithMembers":true`: {"submit", "querySubmissionWithMembers"},
		`"files":true`:            {"writeFile", "readFile", "submit", "querySubmission"},
		`"manual":true`:           nil, // It needs files.
	} {
		var called []string
		r := withRules(t, rules, func(w http.ResponseWriter, r *http.Request) {
			route, parameters, err := router.FindRoute(r)
			if err == nil {
				called = append(called, route.Operation.OperationID)
				input := &openapi3filter.RequestValidationInput{Request: r, PathParams: parameters, Route: route}
				err = openapi3filter.ValidateRequest(r.Context(), input)
			}
			if err != nil {
				t.Errorf("%s %s: %v", r.Method, r.URL, err)
			}
			fmt.Fprint(w, `{"name":"a.csv","content":"eA=="}`)
		})
		s := sealed
		if file, err := r.WriteFile(s); err == nil {
			s.File = &file
		}
		if _, err := r.ReadFile(rail.File{Name: "a.csv", Content: []byte("x")}); err == nil {
			t.Error("a response without results is read")
		}
		r.Submit(t.Context(), s)
		r.QuerySubmission(t.Context(), s)
		if !slices.Equal(called, want) {
			t.Errorf("an adapter with {%s} gets %q, want %q", rules, called, want)
		}
	}
}

func TestAnInvalidFileIsNotHandedOut(t *testing.T) {
	for _, body := range []string{
		`{}`, `{"name":"a.csv"}`, `{"name":"a.csv","content":"not base64"}`, `{"name":"../a.csv","content":"eA=="}`,
		`{"name":"a.csv","content":"eA==","mediaType":"text/csv\nX: y"}`,
	} {
		if file, err := respondingWith(t, body).WriteFile(sealed); err == nil {
			t.Errorf("%s gives %+v", body, file)
		}
	}
}

func TestAPartlyReadableResponseGivesNoOutcome(t *testing.T) {
	const paid = `{"submission":"S1","state":"done"}`
	withMovement := func(fields, amount string) string {
		return fmt.Sprintf(`{"results":[%s],"movements":[{%s,"amount":{"amount":%q,"currency":"USD"}}]}`, paid, fields, amount)
	}
	withResult := func(result string) string { return `{"results":[` + paid + `,` + result + `]}` }
	for body, want := range map[string]string{
		`{}`: "neither results nor movements",
		`{"unreadable":"row 2","results":[` + paid + `]}`:                       "row 2",
		withResult(`{"state":"rejected"}`):                                      "names no submission",
		withResult(`{"submission":"S1","state":"RJCT"}`):                        "does not list",
		withResult(`{"submission":"S1","state":"none"}`):                        "cannot give the state none",
		withResult(`{"members":[{"reference":"a"}]}`):                           "member 1: it has no state",
		withResult(`{"members":[{"state":"rejected"}]}`):                        "both missing",
		withResult(`{"members":"a"}`):                                           "not the contract's",
		withResult(`{"members":[` + strings.Repeat("{},", 100_000) + `{}]}`):    "more than 100000 items",
		withMovement(`"kind":"fee"`, "-1"):                                      `the kind "fee"`,
		withMovement(`"kind":"payment"`, "-1"):                                  "both missing",
		withMovement(`"kind":"payment","reference":"a"`, "-1.001"):              "movement 1",
		withMovement(`"kind":"payment","reference":"a","submission":"S"`, "-1"): "both submission and reference",
	} {
		responses, err := respondingWith(t, body).ReadFile(rail.File{})
		if responses != nil || err == nil || !strings.Contains(err.Error(), want) || errors.Is(err, rail.ErrReaderUnavailable) {
			t.Errorf("%.200s gives %+v and %v, want an error with %q", body, responses, err, want)
		}
	}
	if _, err := respondingWith(t, "<html>").ReadFile(rail.File{}); !errors.Is(err, rail.ErrReaderUnavailable) {
		t.Errorf("a proxy's page gives %v", err)
	}
}

func TestAStatementPaysOnlyByItsDebits(t *testing.T) {
	var movements []string
	for _, m := range [][2]string{
		{`"kind":"payment","reference":"paid","payee":"A1"`, "-1"},
		{`"kind":"payment","submission":"S1"`, "-2"},
		{`"kind":"payment","reference":"credited"`, "3"},
		{`"kind":"reversal","original":"returned","providerReference":"RT1"`, "4"},
		{`"kind":"charge","reference":"charged"`, "-5"},
		{`"kind":"reversal","original":"collected"`, "-6"},
	} {
		movements = append(movements, fmt.Sprintf(`{%s,"amount":{"amount":%q,"currency":"USD"}}`, m[0], m[1]))
	}
	responses, err := respondingWith(t, `{"movements":[`+strings.Join(movements, ",")+`]}`).ReadFile(rail.File{})
	if err != nil || len(responses) != 1 || !responses[0].Booked {
		t.Fatalf("the responses are %+v; error: %v", responses, err)
	}
	var got []string
	for _, p := range responses[0].Members {
		if back := p.Result.Return; back != nil {
			got = append(got, fmt.Sprint(p.Reference, " ", p.Result.State, " ", back.Amount.Minor, " ", back.ID))
		} else {
			got = append(got, fmt.Sprint(p.Reference, " ", p.Result.State, " ", p.Amount.Minor, " ", p.Payee))
		}
	}
	for _, m := range responses[0].Movements {
		got = append(got, fmt.Sprint(m.Submission+m.Reference, " ", m.Amount.Minor))
	}
	want := []string{"paid done 100 A1", "returned returned 400 RT1", "S1 -200", "credited 300", "returned 400"}
	if !slices.Equal(got, want) {
		t.Errorf("the statement gives %q, want %q", got, want)
	}
}
