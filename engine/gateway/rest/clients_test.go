package rest

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/internal/gatewaytest"
	"github.com/payhub/payhub/engine/record"
)

func TestNewRequestFieldsAreIgnoredOnlyIfThatChangesNothing(t *testing.T) {
	const (
		job      = " /v2/jobs/4503599627370503"
		modify   = "POST /v2/process-instances/4503599627370503/modification"
		activate = `{"type":"work","timeout":60000,"maxJobsToActivate":1,"requestTimeout":-1,%s}`
	)
	for _, c := range []struct{ request, body, field, accepted, rejected string }{
		{"POST /v2/jobs/activation", activate, "tenantFilter", `"PROVIDED"`, `"ALL"`},
		{"POST /v2/jobs/activation", activate, "tenantFilter", `"ASSIGNED"`, `1`},
		{"POST /v2/jobs/activation", activate, "withLease", `false`, `true`},
		{"POST" + job + "/completion", `{%s}`, "jobLeaseToken", `null`, `"t"`},
		{"POST" + job + "/completion", `{%s}`, "businessId", `null`, `"0"`},
		{"POST" + job + "/failure", `{%s}`, "jobLeaseToken", `null`, `"t"`},
		{"POST" + job + "/error", `{"errorCode":"e",%s}`, "jobLeaseToken", `null`, `"t"`},
		{"PATCH" + job, `{"changeset":{"retries":1},%s}`, "jobLeaseToken", `null`, `"t"`},
		{"PATCH" + job, `{"changeset":{"retries":1,%s}}`, "priority", `0`, `5`},
		{"POST /v2/messages/publication", `{"name":"m",%s}`, "businessId", `null`, `"b"`},
		{"POST /v2/messages/correlation", `{"name":"m",%s}`, "businessId", `null`, `"b"`},
		{"POST /v2/process-instances", `{"processDefinitionId":"p",%s}`, "processDefinitionVersionTag", `null`, `"v1"`},
		{modify, `{"activateInstructions":[{"elementId":"a"}],%s}`, "moveInstructions", `[ ]`, `[{}]`},
		{modify, `{"terminateInstructions":[{"elementInstanceKey":"7",%s}]}`, "elementId", `null`, `"a"`},
		{"POST /v2/resources/2251799813685249/deletion", `{%s}`, "deleteHistory", `false`, `true`},
	} {
		router := &gatewaytest.Router{Answer: func(_ context.Context, _ int32, command record.Record) (record.Record, error) {
			return gatewaytest.Refusal(command, record.InvalidState, "the engine got it"), nil
		}}
		handler := serve(t, router, nil)
		with := func(value string) *httptest.ResponseRecorder {
			return send(handler, c.request, fmt.Sprintf(c.body, `"`+c.field+`":`+value))
		}
		expectProblem(t, c.request, with(c.rejected), 400, "INVALID_ARGUMENT", c.field+" is ")
		if len(router.Sent()) > 0 {
			t.Errorf("%s: %s %s reached the engine", c.request, c.field, c.rejected)
		}
		if w := with(c.accepted); w.Code != http.StatusOK && !strings.Contains(w.Body.String(), "the engine got it") {
			t.Errorf("%s: %s %s gets %s", c.request, c.field, c.accepted, w.Body)
		}
	}
}

func TestCamunda88ClientsKeepTheirResponses(t *testing.T) {
	router := &gatewaytest.Router{Answer: func(_ context.Context, _ int32, command record.Record) (record.Record, error) {
		return gatewaytest.Event(9, command.Intent, command.Value), nil
	}}
	handler := serve(t, router, &readings{})
	for agent, is88 := range map[string]bool{
		"camunda-client-java/8.8.14": true, "node": true, "Mozilla/5.0": true, "curl/8.5.0": true, "": true,
		"camunda-client-java/8.9.0": false, "python-httpx/0.29.0": false, "camunda-api/8.9": false,
	} {
		client := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			r.Header.Set("User-Agent", agent)
			handler.ServeHTTP(w, r)
		})
		instance := send(client, "GET /v2/process-instances/3", "")
		if instance.Code != http.StatusOK || strings.Contains(instance.Body.String(), "null") == is88 {
			t.Errorf("%q gets the instance %s", agent, instance.Body)
		}
		deletion := send(client, "POST /v2/resources/2251799813685249/deletion", "")
		if deletion.Code != http.StatusOK || (deletion.Body.Len() == 0) != is88 {
			t.Errorf("%q gets the deletion %d %s", agent, deletion.Code, deletion.Body)
		}
		evaluation := send(client, "POST /v2/decision-definitions/evaluation", `{"decisionDefinitionId":"fee"}`)
		if strings.Contains(evaluation.Body.String(), `"failedDecisionDefinitionId":""`) != is88 {
			t.Errorf("%q gets the evaluation %s", agent, evaluation.Body)
		}
	}
}
