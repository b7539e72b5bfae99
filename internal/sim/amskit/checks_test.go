//go:build integration || slow

package amskit

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/getkin/kin-openapi/openapi3"
	"github.com/getkin/kin-openapi/openapi3filter"
	"github.com/getkin/kin-openapi/routers/legacy"

	amshttp "github.com/payhub/payhub/adapters/ams/http"
	"github.com/payhub/payhub/internal/sim/amskit/bank"
)

func serve(t *testing.T, handler http.Handler) Target {
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	return Target{URL: server.URL, Transport: server.Client().Transport, Timeout: time.Hour}
}

// Every request and response of these checks is validated against openapi.yaml.
func TestReferenceServerAndClientFollowOpenAPI(t *testing.T) {
	document, err := openapi3.NewLoader().LoadFromData([]byte(amshttp.OpenAPI))
	if err != nil {
		t.Fatal(err)
	}
	router, err := legacy.NewRouter(document)
	if err != nil {
		t.Fatal(err)
	}
	var called sync.Map
	adapter := bank.Handler(bank.NewCore(), true)
	target := serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		route, parameters, err := router.FindRoute(r)
		if err != nil {
			t.Errorf("%s %s: %v", r.Method, r.URL, err)
			return
		}
		called.Store(route.Operation.OperationID, true)
		options := &openapi3filter.Options{AuthenticationFunc: openapi3filter.NoopAuthenticationFunc, IncludeResponseStatus: true}
		in := &openapi3filter.RequestValidationInput{Request: r, Route: route, PathParams: parameters, Options: options}
		if err := openapi3filter.ValidateRequest(r.Context(), in); err != nil {
			t.Error(err)
		}
		got := httptest.NewRecorder()
		adapter.ServeHTTP(got, r)
		out := &openapi3filter.ResponseValidationInput{RequestValidationInput: in, Status: got.Code, Header: got.Header(), Options: options}
		if err := openapi3filter.ValidateResponse(r.Context(), out.SetBodyBytes(got.Body.Bytes())); err != nil {
			t.Error(err)
		}
		w.WriteHeader(got.Code)
		w.Write(got.Body.Bytes())
	}))
	if err := target.Ready(t.Context(), true); err != nil {
		t.Fatal(err)
	}
	for _, target.DebitHolds = range []bool{false, true} {
		for i, check := range Checks() {
			if i < len(wireChecks) || strings.Contains(check.Name, "statement lists") || strings.Contains(check.Name, "alias") {
				if r := check.Run(target); r.State != Passed {
					t.Errorf("%+v", r)
				}
			}
		}
	}
	if r := ValidationCheck().Run(target); r.State != Passed {
		t.Errorf("%+v", r)
	}
	for _, path := range document.Paths.Map() {
		for _, operation := range path.Operations() {
			if _, ok := called.Load(operation.OperationID); !ok {
				t.Errorf("%s was never called", operation.OperationID)
			}
		}
	}
}

// The guard hides most of these faults from the rules of amstest.
func TestWireChecksFindFaultyAdapters(t *testing.T) {
	var unique atomic.Int64
	fresh := func(o object) { o["reference"] = fmt.Sprint(o["reference"], unique.Add(1)) }
	faults := map[string]func(r *http.Request, o object){
		"a repeated reference is executed once":     func(_ *http.Request, o object) { onlyFor(o, "credit", fresh) },
		"concurrent copies are executed once":       func(_ *http.Request, o object) { onlyFor(o, "credit", fresh) },
		"a reference with another body is rejected": func(_ *http.Request, o object) { o["amount"] = "1.00" },
		"a repeat may have another instruction or receipt": func(_ *http.Request, o object) {
			if o["instruction"] != nil {
				o["amount"] = "2.00"
			}
		},
		"similar references are different operations": func(_ *http.Request, o object) {
			o["reference"] = fmt.Sprintf("%.64s", o["reference"])
		},
		"an amount keeps its minor units":     func(_ *http.Request, o object) { o["amount"] = "1.12" },
		"a rejection is stored":               func(_ *http.Request, o object) { o["retryable"] = true },
		"a retryable rejection is not stored": func(_ *http.Request, o object) { delete(o, "retryable") },
		"only executed references are found":  func(r *http.Request, _ object) { r.URL.RawQuery = "" },
	}
	for _, check := range wireChecks {
		adapter := bank.Handler(bank.NewCore(), true)
		target := serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			o := object{}
			_ = json.NewDecoder(r.Body).Decode(&o) // a GET has no body
			faults[check.name](r, o)
			body, _ := json.Marshal(o)
			r.Body = io.NopCloser(bytes.NewReader(body))
			adapter.ServeHTTP(w, r)
		}))
		target.SendInstruction = true
		if r := check.run(target); r.State != Failed || !strings.Contains(r.Found, "expected") || r.Hint == "" {
			t.Errorf("%+v", r)
		}
	}
}

func onlyFor(o object, operation string, change func(object)) {
	if o["operation"] == operation {
		change(o)
	}
}

func TestAdapterWithoutSandboxIsNotReady(t *testing.T) {
	err := serve(t, bank.Handler(bank.NewCore(), false)).Ready(t.Context(), true)
	if err == nil || !strings.Contains(err.Error(), "SANDBOX=1") {
		t.Errorf("got %v", err)
	}
}
