package http_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/getkin/kin-openapi/openapi3"
	"github.com/getkin/kin-openapi/openapi3filter"
	"github.com/getkin/kin-openapi/routers/legacy"
	"golang.org/x/oauth2/clientcredentials"

	"github.com/payhub/payhub/connectors/rail"
	railhttp "github.com/payhub/payhub/connectors/rail/http"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/testkit"
)

var payout = rail.Operation{
	Reference: "p-1:payout", Kind: rail.Payout, Party: contract.Party{Type: "MSISDN", ID: "+254708374149"},
	Amount: money.Amount{Minor: 1050, Currency: "USD"}, Deadline: time.Unix(2e9, 0), ProviderReference: "R 1",
}

func serve(t *testing.T, handler http.HandlerFunc) *httptest.Server {
	return testkit.StoppableServer(t, handler)
}

func open(t *testing.T, o railhttp.Options) *railhttp.Rail {
	r, err := railhttp.New(o)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestOnlyAListedStateInA200Counts(t *testing.T) {
	for _, c := range []struct {
		status int
		body   string
		want   rail.Result
	}{
		{
			200, `{"state":"done","providerReference":12345678901234567890}`,
			rail.Result{State: rail.Done, ProviderReference: "12345678901234567890"},
		},
		{
			200, `{"state":"done","charge":{"amount":"0.2","currency":"USD"}}`,
			rail.Result{State: rail.Done, Charge: money.Amount{Minor: 20, Currency: "USD"}},
		},
		{
			200, `{"state":"rejected","code":2040,"reason":"no wallet","more":1}`,
			rail.Result{State: rail.Rejected, Code: "2040", Reason: "no wallet"},
		},
		{200, `{"state":"pending","code":null}`, rail.Result{State: rail.Pending}},
		{200, `{"state":"none"}`, rail.Result{State: rail.None}},
		{
			200, `{"state":"done","charge":{"amount":"-1","currency":"USD"}}`,
			rail.Result{State: rail.Done, Reason: `the charge "-1" is left out, because it is not zero or more whole minor units of "USD"`},
		},
		{200, `{"state":"notSent","halted":true}`, rail.Result{State: rail.NotSent, Halted: true}},
		{200, `{"state":"mismatch"}`, rail.Result{State: rail.Mismatch}},
		{200, `{"state":"DONE"}`, rail.Result{}},
		{200, `{}`, rail.Result{}},
		{200, `<html>Request rejected</html>`, rail.Result{}},
		{201, `{"state":"done"}`, rail.Result{}},
		{307, `{"state":"done"}`, rail.Result{}},
		{400, `{"state":"rejected"}`, rail.Result{}},
		{401, ``, rail.Result{Scope: rail.ScopePlace}},
		{404, `{"state":"none"}`, rail.Result{}},
		{429, ``, rail.Result{Busy: true}},
		{503, ``, rail.Result{Scope: rail.ScopePlace}},
	} {
		var requests atomic.Int32
		r := open(t, railhttp.Options{URL: serve(t, func(w http.ResponseWriter, _ *http.Request) {
			requests.Add(1)
			w.Header().Set("Location", "/elsewhere")
			w.WriteHeader(c.status)
			fmt.Fprint(w, c.body)
		}).URL})
		for _, got := range []rail.Result{r.Send(t.Context(), payout), r.Query(t.Context(), payout)} {
			if got.State == rail.Unknown && got.Reason != "" {
				got.Reason = ""
			} else if got.State == rail.Unknown {
				t.Errorf("%d %s is unknown without a reason", c.status, c.body)
			}
			if got != c.want || requests.Load() != 2 {
				t.Errorf("%d %s is %+v after %d requests, want %+v", c.status, c.body, got, requests.Load(), c.want)
			}
		}
	}
}

func TestOnlyARequestWithoutAConnectionIsNotSent(t *testing.T) {
	server := serve(t, func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) })
	r := open(t, railhttp.Options{URL: server.URL})
	if got := r.Send(t.Context(), payout); got.State != rail.Unknown {
		t.Errorf("a lost response is %+v", got)
	}
	server.Close()
	if got := r.Send(t.Context(), payout); got.State != rail.NotSent || strings.Contains(got.Reason, "127.0.0.1") {
		t.Errorf("a refused connection is %+v", got)
	}
	if got := r.Query(t.Context(), payout); got.State != rail.Unknown {
		t.Errorf("a query without a connection is %+v", got)
	}
}

func TestARevokedTokenIsRenewed(t *testing.T) {
	var issued atomic.Int32
	server := serve(t, func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		switch {
		case r.URL.Path == "/token":
			fmt.Fprintf(w, `{"access_token":"t%d","expires_in":3600}`, issued.Add(1))
		case r.Header.Get("Authorization") == "Bearer t2":
			fmt.Fprint(w, `{"state":"done"}`)
		default:
			w.WriteHeader(http.StatusUnauthorized)
		}
	})
	r := open(t, railhttp.Options{URL: server.URL, OAuth: &clientcredentials.Config{TokenURL: server.URL + "/token", ClientID: "payhub"}})
	if first, second := r.Send(t.Context(), payout), r.Query(t.Context(), payout); first.State != rail.Unknown || second.State != rail.Done {
		t.Errorf("the results are %+v and %+v", first, second)
	}
}

func TestRequestsFollowTheOpenAPIDocument(t *testing.T) {
	document, err := openapi3.NewLoader().LoadFromFile("openapi.yaml")
	if err != nil {
		t.Fatal(err)
	}
	router, err := legacy.NewRouter(document) // it validates the document and its examples
	if err != nil {
		t.Fatal(err)
	}
	responses := map[string]string{
		"capabilities": `{"operations":["payout"],"partyLookup":true}`, "findParty": `{"state":"done","name":"Wanjiku"}`,
		"send": `{"state":"pending"}`, "query": `{"state":"done"}`,
	}
	r := open(t, railhttp.Options{URL: serve(t, func(w http.ResponseWriter, r *http.Request) {
		route, parameters, err := router.FindRoute(r)
		if err == nil {
			err = openapi3filter.ValidateRequest(r.Context(), &openapi3filter.RequestValidationInput{
				Request: r, PathParams: parameters, Route: route,
			})
		}
		if err != nil {
			t.Errorf("%s %s: %v", r.Method, r.URL, err)
			return
		}
		fmt.Fprint(w, responses[route.Operation.OperationID])
	}).URL})
	name, found := r.FindParty(t.Context(), payout.Party)
	got := fmt.Sprint(name, " ", found.State, " ", r.Send(t.Context(), payout).State, " ", r.Query(t.Context(), payout).State)
	if got != "Wanjiku done pending done" {
		t.Errorf("the results are %s", got)
	}
}

func TestInvalidCapabilitiesAreNotCached(t *testing.T) {
	var reads atomic.Int32
	r := open(t, railhttp.Options{URL: serve(t, func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, []string{`{}`, `{"operations":["collect"]}`, `{"operations":[]}`}[reads.Add(1)-1])
	}).URL})
	if _, err := r.Capabilities(t.Context()); err == nil {
		t.Error("an empty object counts as capabilities")
	}
	for range 2 {
		if can, err := r.Capabilities(t.Context()); err != nil || !can.Supports(rail.Collect) || can.Idempotent {
			t.Errorf("the capabilities are %+v, %v", can, err)
		}
	}
}
