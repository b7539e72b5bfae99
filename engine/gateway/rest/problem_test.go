package rest

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/cluster"
	"github.com/payhub/payhub/engine/internal/gatewaytest"
	"github.com/payhub/payhub/engine/record"
)

// expectProblem checks an answer that is an error.
func expectProblem(t *testing.T, what string, w *httptest.ResponseRecorder, status int, title, says string) {
	t.Helper()
	var p problem
	if err := json.Unmarshal(w.Body.Bytes(), &p); err != nil || w.Header().Get("Content-Type") != "application/problem+json" {
		t.Errorf("%s: no problem document: %s", what, w.Body)
	}
	if w.Code != status || p.Status != status || p.Title != title || !strings.Contains(p.Detail, says) || p.Instance == "" {
		t.Errorf("%s: %d %+v, expected %d %s … %s", what, w.Code, p, status, title, says)
	}
}

// What the engine refuses, or cannot do now, has the status and the title that clients decide by.
func TestRefusalsOfTheEngine(t *testing.T) {
	refuse := func(kind record.RejectionType) func(context.Context, int32, record.Record) (record.Record, error) {
		return func(_ context.Context, _ int32, command record.Record) (record.Record, error) {
			return gatewaytest.Refusal(command, kind, "because"), nil
		}
	}
	fail := func(err error) func(context.Context, int32, record.Record) (record.Record, error) {
		return func(context.Context, int32, record.Record) (record.Record, error) {
			return record.Record{}, fmt.Errorf("partition 2: %w", err)
		}
	}
	for _, c := range []struct {
		answer func(context.Context, int32, record.Record) (record.Record, error)
		status int
		title  string
		says   string
	}{
		{refuse(record.InvalidArgument), 400, "INVALID_ARGUMENT", "Command 'COMPLETE' rejected with code 'INVALID_ARGUMENT': because"},
		{refuse(record.NotFound), 404, "NOT_FOUND", "because"},
		{refuse(record.AlreadyExists), 409, "ALREADY_EXISTS", "because"},
		{refuse(record.InvalidState), 409, "INVALID_STATE", "because"},
		{refuse(record.Forbidden), 403, "FORBIDDEN", "because"},
		{refuse(record.ProcessingError), 500, "INTERNAL", "because"},
		{fail(cluster.ErrOverloaded), 503, "RESOURCE_EXHAUSTED", "try again later"},
		{fail(cluster.ErrUnavailable), 503, "UNAVAILABLE", "was not executed"},
		{fail(cluster.ErrOutcomeUnknown), 502, "ABORTED", "is not known"},
		{fail(context.DeadlineExceeded), 504, "DEADLINE_EXCEEDED", "no response in time"},
	} {
		w := send(serve(t, &gatewaytest.Router{Answer: c.answer}, nil), "POST /v2/jobs/4503599627370503/completion", "{}")
		expectProblem(t, c.title, w, c.status, c.title, c.says)
	}
}

// What is wrong with a request is said before the engine hears of it.
func TestWrongRequests(t *testing.T) {
	router := &gatewaytest.Router{}
	handler := serve(t, router, nil)
	for _, c := range []struct{ request, body, says string }{
		{"POST /v2/jobs/x/completion", "", `"x" is not a key`},
		{"POST /v2/jobs/-5/completion", "", `"-5" is not a key`},
		{"POST /v2/jobs/5/completion", `{"variables":`, "ends too early"},
		{"POST /v2/jobs/5/completion", `{"variables":{}} x`, "more than one JSON value"},
		{"POST /v2/jobs/5/completion", `{"varaibles":{}}`, `unknown field "varaibles"`},
		{"POST /v2/jobs/5/completion", `{"variables":[1]}`, "Property 'variables' is invalid"},
		{"POST /v2/jobs/5/failure", `{"retries":"3"}`, "retries is a string"},
		{"POST /v2/jobs/5/error", `{}`, "errorCode is missing"},
		{"PATCH /v2/jobs/5", `{}`, "neither retries nor timeout"},
		{"PATCH /v2/jobs/5", `{"changeset":{"retries":0}}`, "expected 1 or more"},
		{"POST /v2/jobs/activation", `{"type":"w","timeout":1}`, "maxJobsToActivate is 0"},
		{"POST /v2/jobs/activation", `{"type":"w","maxJobsToActivate":1}`, "timeout to be greater than zero"},
		{"POST /v2/jobs/activation", `{"type":"w","tenantIds":["x"]}`, "the engine has no tenants"},
		{"POST /v2/process-instances", `{"processDefinitionKey":11}`, "a key is a string of digits"},
		{"POST /v2/messages/publication", `{}`, "name is missing"},
		{"POST /v2/messages/correlation", `{}`, "name is missing"},
	} {
		expectProblem(t, c.request+" "+c.body, send(handler, c.request, c.body), 400, "INVALID_ARGUMENT", c.says)
	}
	expectProblem(t, "runtime instructions", send(handler, "POST /v2/process-instances", `{"runtimeInstructions":[{"type":"X"}]}`), 400, "INVALID_ARGUMENT", "type is")
	expectProblem(t, "a long body", send(handler, "POST /v2/messages/publication", strings.Repeat(" ", maxBody+1)), 413, "INVALID_ARGUMENT", "4 MiB")
	expectProblem(t, "no operation", send(handler, "GET /v2/nothing", ""), 404, "NOT_FOUND", "docs/compatibility/zeebe.md")
	expectProblem(t, "no store", send(handler, "POST /v2/jobs/search", ""), 503, "UNAVAILABLE", "there is no store")

	r := httptest.NewRequest("POST", "/v2/messages/publication", strings.NewReader(`{"name":"m"}`))
	w := httptest.NewRecorder()
	handler.ServeHTTP(w, r)
	expectProblem(t, "no Content-Type", w, 400, "INVALID_ARGUMENT", "expected application/json")
	if sent := router.Sent(); len(sent) > 0 {
		t.Errorf("%d commands reached the engine", len(sent))
	}
}

// A page of another site cannot use the browser of somebody who may call the engine.
func TestOtherSitesAreRefused(t *testing.T) {
	router := &gatewaytest.Router{}
	r := httptest.NewRequest(http.MethodPost, "/v2/process-instances/4503599627370503/cancellation", nil)
	r.Header.Set("Origin", "https://elsewhere.example")
	r.Header.Set("Sec-Fetch-Site", "cross-site")
	w := httptest.NewRecorder()
	serve(t, router, nil).ServeHTTP(w, r)
	expectProblem(t, "another site", w, 403, "FORBIDDEN", "https://elsewhere.example")
	if len(router.Sent()) > 0 {
		t.Error("the command reached the engine")
	}
}

// What is not there says why, whatever the method below a path that is refused as a whole.
func TestRefusedOperations(t *testing.T) {
	handler := serve(t, &gatewaytest.Router{}, nil)
	for _, r := range refused {
		method := r.method
		if method == "" {
			method = http.MethodPut
		}
		expectProblem(t, r.path, send(handler, method+" /v2"+strings.NewReplacer("{", "", "}", "").Replace(r.path), ""), 501, "UNIMPLEMENTED", r.why)
	}
	expectProblem(t, "below", send(handler, "GET /v2/users/5", ""), 501, "UNIMPLEMENTED", noUsers)
}
