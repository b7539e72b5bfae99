package rest

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/payhub/payhub/engine/cluster"
	"github.com/payhub/payhub/engine/gateway"
	"github.com/payhub/payhub/engine/internal/gatewaytest"
	"github.com/payhub/payhub/engine/record"
)

// key2 is a key that partition 2 made.
const key2 = 2<<51 + 7

// serve gives the API over an engine that is played by the router.
func serve(t *testing.T, router *gatewaytest.Router, queries Queries) http.Handler {
	t.Helper()
	engine, err := gateway.New(gateway.Config{Router: router, LongPoll: 20 * time.Millisecond})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { engine.Stop(context.Background()) })
	return New(Config{Engine: engine, Queries: queries, NoQueries: "there is no store"})
}

// request is a method, a path and the body it comes with.
func send(handler http.Handler, request, body string) *httptest.ResponseRecorder {
	method, path, _ := strings.Cut(request, " ")
	r := httptest.NewRequest(method, path, strings.NewReader(body))
	r.Header.Set("Content-Type", "application/json")
	r.Header.Set("User-Agent", "camunda-api/8.9")
	w := httptest.NewRecorder()
	handler.ServeHTTP(w, r)
	return w
}

// sameJSON compares an answer with the JSON that is expected.
func sameJSON(t *testing.T, want, got string) {
	t.Helper()
	var a, b any
	if err := json.Unmarshal([]byte(want), &a); err != nil {
		t.Fatalf("%v in %s", err, want)
	}
	if err := json.Unmarshal([]byte(got), &b); err != nil {
		t.Fatalf("%v in %s", err, got)
	}
	if diff := cmp.Diff(a, b); diff != "" {
		t.Errorf("answer (-expected +got):\n%s", diff)
	}
}

func documentOf(t *testing.T, text string) record.Document {
	t.Helper()
	d, err := record.ParseDocument([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return d
}

// referring is a command with the caller's own number.
func referring(command record.Record, number uint64) record.Record {
	command.OperationReference = number
	return command
}

// Each command becomes the engine's, with everything that the caller wrote, and its answer the caller's.
func TestCommands(t *testing.T) {
	vars := documentOf(t, `{"a":1.10}`)
	message := &record.Message{Name: "m", CorrelationKey: "k", Deadline: -1, Variables: vars, TenantID: "<default>"}
	kept, asked := *message, *message
	kept.TimeToLive, kept.MessageID = 1000, "id"
	asked.WithOutcome = true
	creation := &record.ProcessInstanceCreation{
		BpmnProcessID: "p", Version: 3, ProcessDefinitionKey: -1, ProcessInstanceKey: -1, Variables: vars, TenantID: "<default>", Tags: []string{"t"}, BusinessID: "b",
	}
	waiting := &record.ProcessInstanceCreation{BpmnProcessID: "", Version: -1, ProcessDefinitionKey: 11, ProcessInstanceKey: -1, TenantID: "<default>", FetchVariables: []string{"a"}}
	for _, c := range []struct {
		request, body string
		command       record.Record
		answer        record.Record
		status        int
		want          string
	}{
		{
			"POST /v2/jobs/4503599627370503/completion", `{"variables":{"a":1.10},"result":null}`,
			record.NewCommand(key2, record.JobComplete, &record.Job{Variables: vars, TenantID: "<default>"}),
			gatewaytest.Event(key2, record.JobCompleted, &record.Job{}), 204, "",
		},
		{
			"POST /v2/jobs/4503599627370503/completion", ``,
			record.NewCommand(key2, record.JobComplete, &record.Job{TenantID: "<default>"}),
			gatewaytest.Event(key2, record.JobCompleted, &record.Job{}), 204, "",
		},
		{
			"POST /v2/jobs/4503599627370503/failure", `{"retries":2,"errorMessage":"e","retryBackOff":"500","variables":{"a":1.10}}`,
			record.NewCommand(key2, record.JobFail, &record.Job{Retries: 2, RetryBackoff: 500, ErrorMessage: "e", Variables: vars, TenantID: "<default>"}),
			gatewaytest.Event(key2, record.JobFailed, &record.Job{}), 204, "",
		},
		{
			"POST /v2/jobs/4503599627370503/error", `{"errorCode":"c","errorMessage":null,"variables":null}`,
			record.NewCommand(key2, record.JobThrowError, &record.Job{ErrorCode: "c", TenantID: "<default>"}),
			gatewaytest.Event(key2, record.JobErrorThrown, &record.Job{}), 204, "",
		},
		{
			"PATCH /v2/jobs/4503599627370503", `{"changeset":{"retries":3}}`,
			record.NewCommand(key2, record.JobUpdateRetries, &record.Job{Retries: 3, TenantID: "<default>"}),
			gatewaytest.Event(key2, record.JobRetriesUpdated, &record.Job{}), 204, "",
		},
		{
			"PATCH /v2/jobs/4503599627370503", `{"changeset":{"timeout":3000,"retries":null}}`,
			record.NewCommand(key2, record.JobUpdateTimeout, &record.Job{Timeout: 3000, TenantID: "<default>"}),
			gatewaytest.Event(key2, record.JobTimeoutUpdated, &record.Job{}), 204, "",
		},
		{
			"POST /v2/process-instances/4503599627370503/cancellation", `null`,
			record.NewCommand(key2, record.ProcessInstanceCancel, &record.ProcessInstance{ProcessInstanceKey: key2, TenantID: "<default>"}),
			gatewaytest.Event(key2, record.ElementTerminating, &record.ProcessInstance{}), 204, "",
		},
		{
			"POST /v2/process-instances/4503599627370503/modification",
			`{"activateInstructions":[{"elementId":"b","ancestorElementInstanceKey":"-1","variableInstructions":[{"variables":{"a":1.10},"scopeId":"b"}]}],"terminateInstructions":[{"elementInstanceKey":"17"}]}`,
			record.NewCommand(key2, record.ProcessInstanceModificationModify, &record.ProcessInstanceModification{
				ProcessInstanceKey: key2, TenantID: "<default>",
				ActivateInstructions: []record.ActivateInstruction{{
					ElementID: "b", AncestorScopeKey: -1, VariableInstructions: []record.VariableInstruction{{ElementID: "b", Variables: vars}},
				}},
				TerminateInstructions: []record.TerminateInstruction{{ElementInstanceKey: 17}},
			}),
			gatewaytest.Event(key2, record.ProcessInstanceModificationModified, &record.ProcessInstanceModification{}), 204, "",
		},
		{
			"POST /v2/incidents/4503599627370503/resolution", ``,
			record.NewCommand(key2, record.IncidentResolve, &record.Incident{TenantID: "<default>"}),
			gatewaytest.Event(key2, record.IncidentResolved, &record.Incident{}), 204, "",
		},
		{
			"PUT /v2/element-instances/4503599627370503/variables", `{"variables":{"a":1.10},"local":true,"operationReference":"3"}`,
			referring(record.NewCommand(key2, record.VariableDocumentUpdate, &record.VariableDocument{ScopeKey: key2, Local: true, Variables: vars, TenantID: "<default>"}), 3),
			gatewaytest.Event(5, record.VariableDocumentUpdated, &record.VariableDocument{}), 204, "",
		},
		{
			"POST /v2/process-instances", `{"processDefinitionId":"p","processDefinitionVersion":3,"variables":{"a":1.10},"tags":["t"],"businessId":"b","tenantId":"<default>"}`,
			record.NewCommand(-1, record.ProcessInstanceCreationCreate, creation),
			gatewaytest.Event(5, record.ProcessInstanceCreationCreated, &record.ProcessInstanceCreation{BpmnProcessID: "p", Version: 3, ProcessDefinitionKey: 11, ProcessInstanceKey: key2, Tags: []string{"t"}, BusinessID: "b"}),
			200, `{"processDefinitionId":"p","processDefinitionVersion":3,"processDefinitionKey":"11","processInstanceKey":"4503599627370503","tenantId":"<default>","variables":{},"tags":["t"],"businessId":"b"}`,
		},
		{
			"POST /v2/process-instances", `{"processDefinitionKey":"11","awaitCompletion":true,"fetchVariables":["a"],"requestTimeout":1000}`,
			record.NewCommand(-1, record.ProcessInstanceCreationCreateWithAwaitingResult, waiting),
			gatewaytest.Event(5, record.ProcessInstanceResultCompleted, &record.ProcessInstanceResult{BpmnProcessID: "p", Version: 3, ProcessDefinitionKey: 11, ProcessInstanceKey: key2, Variables: vars}),
			200, `{"processDefinitionId":"p","processDefinitionVersion":3,"processDefinitionKey":"11","processInstanceKey":"4503599627370503",
			"tenantId":"<default>","variables":{"a":1.10},"tags":[],"businessId":null}`,
		},
		{
			"POST /v2/messages/publication", `{"name":"m","correlationKey":"k","timeToLive":1000,"messageId":"id","variables":{"a":1.10}}`,
			record.NewCommand(-1, record.MessagePublish, &kept), gatewaytest.Event(55, record.MessagePublished, &record.Message{}),
			200, `{"messageKey":"55","tenantId":"<default>"}`,
		},
		{
			"POST /v2/messages/correlation", `{"name":"m","correlationKey":"k","variables":{"a":1.10}}`,
			record.NewCommand(-1, record.MessagePublish, &asked),
			gatewaytest.Event(55, record.MessageOutcomeCorrelated, &record.MessageOutcome{ProcessInstanceKeys: []int64{key2}}),
			200, `{"messageKey":"55","processInstanceKey":"4503599627370503","tenantId":"<default>"}`,
		},
		{
			"POST /v2/messages/correlation", `{"name":"m","correlationKey":"k","variables":{"a":1.10}}`,
			record.NewCommand(-1, record.MessagePublish, &asked), gatewaytest.Event(55, record.MessageOutcomeNotCorrelated, &record.MessageOutcome{}),
			404, `{"type":"about:blank","title":"NOT_FOUND","status":404,"instance":"/v2/messages/correlation","detail":"no subscription matches message \"m\" with correlation key \"k\", and it is not buffered"}`,
		},
	} {
		t.Run(c.request, func(t *testing.T) {
			router := &gatewaytest.Router{Answer: func(context.Context, int32, record.Record) (record.Record, error) { return c.answer, nil }}
			w := send(serve(t, router, nil), c.request, c.body)
			if w.Code != c.status {
				t.Fatalf("%d %s, expected %d", w.Code, w.Body, c.status)
			}
			sent := router.Sent()
			if len(sent) != 1 {
				t.Fatalf("%d commands, expected one", len(sent))
			}
			if diff := cmp.Diff(c.command, sent[0].Record); diff != "" {
				t.Errorf("command (-expected +got):\n%s", diff)
			}
			if c.want != "" {
				sameJSON(t, c.want, w.Body.String())
			} else if w.Body.Len() > 0 {
				t.Errorf("204 with a body: %s", w.Body)
			}
		})
	}
}

// A form's files are deployed together, under the names they have, folders and all.
func TestDeployment(t *testing.T) {
	router := &gatewaytest.Router{Answer: func(context.Context, int32, record.Record) (record.Record, error) {
		return gatewaytest.Event(99, record.DeploymentCreated, &record.Deployment{ProcessesMetadata: []record.ProcessMetadata{
			{BpmnProcessID: "p", Version: 2, ProcessDefinitionKey: 11, ResourceName: "flows/p.bpmn"},
		}}), nil
	}}
	handler := serve(t, router, nil)
	form := func(parts ...string) *httptest.ResponseRecorder {
		r := httptest.NewRequest("POST", "/v2/deployments", strings.NewReader("--b\r\n"+strings.Join(parts, "\r\n--b\r\n")+"\r\n--b--\r\n"))
		r.Header.Set("Content-Type", "multipart/form-data; boundary=b")
		r.Header.Set("User-Agent", "camunda-api/8.9")
		w := httptest.NewRecorder()
		handler.ServeHTTP(w, r)
		return w
	}
	w := form("Content-Disposition: form-data; name=\"resources\"; filename=\"flows/p.bpmn\"\r\n\r\n<x/>", "Content-Disposition: form-data; name=\"tenantId\"\r\n\r\n<default>")
	if w.Code != 200 {
		t.Fatalf("%d %s", w.Code, w.Body)
	}
	sameJSON(t, `{"deploymentKey":"99","tenantId":"<default>","deployments":[{
		"decisionDefinition":null,"decisionRequirements":null,"form":null,"resource":null,"processDefinition":
		{"processDefinitionId":"p","processDefinitionVersion":2,"processDefinitionKey":"11","resourceName":"flows/p.bpmn","tenantId":"<default>"}}]}`, w.Body.String())
	want := []record.DeploymentResource{{ResourceName: "flows/p.bpmn", Resource: []byte("<x/>")}}
	if diff := cmp.Diff(want, router.Sent()[0].Value.(*record.Deployment).Resources); diff != "" {
		t.Error(diff)
	}
	for name, w := range map[string]*httptest.ResponseRecorder{
		"no files":       form("Content-Disposition: form-data; name=\"tenantId\"\r\n\r\n"),
		"another tenant": form("Content-Disposition: form-data; name=\"tenantId\"\r\n\r\nx"),
		"another field":  form("Content-Disposition: form-data; name=\"file\"\r\n\r\nx"),
		"no form":        send(handler, "POST /v2/deployments", "{}"),
	} {
		if w.Code != 400 || !strings.Contains(w.Body.String(), "expected resources") && name == "another field" {
			t.Errorf("%s: %d %s", name, w.Code, w.Body)
		}
	}
	if n := len(router.Sent()); n != 1 {
		t.Errorf("%d commands, expected only the good one's", n)
	}
}

// Jobs come in one answer; without any the call waits, and then gives none.
func TestActivation(t *testing.T) {
	router := &gatewaytest.Router{Available: []int64{key2, key2 + 1}}
	handler := serve(t, router, nil)
	const body = `{"type":"work","worker":"w","timeout":1000,"maxJobsToActivate":5}`
	w := send(handler, "POST /v2/jobs/activation", body)
	var got activated
	if err := json.Unmarshal(w.Body.Bytes(), &got); err != nil || len(got.Jobs) != 2 || got.Jobs[0].Key != key2 || got.Jobs[0].Kind != "BPMN_ELEMENT" || got.Jobs[0].ListenerEvent != "UNSPECIFIED" {
		t.Errorf("%v: %d %s", err, w.Code, w.Body)
	}
	sameJSON(t, `{"jobs":[]}`, send(handler, "POST /v2/jobs/activation", body).Body.String())
}

// A worker may wait longer than the listener lets a request take to arrive.
func TestALongPollOutlivesTheReadTimeout(t *testing.T) {
	router := &gatewaytest.Router{}
	server := httptest.NewUnstartedServer(serve(t, router, nil))
	server.Config.ReadTimeout = 100 * time.Millisecond
	server.Start()
	defer server.Close()
	go func() {
		time.Sleep(400 * time.Millisecond)
		router.AddJob(key2)
	}()
	response, err := http.Post(server.URL+"/v2/jobs/activation", "application/json", strings.NewReader(`{"type":"work","timeout":1000,"maxJobsToActivate":1,"requestTimeout":60000}`))
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil || !strings.Contains(string(text), `"jobKey":"4503599627370503"`) {
		t.Errorf("%d %s %v", response.StatusCode, text, err)
	}
}

// When the process ends, workers are told that there is no job, and not cut off.
func TestWaitingEndsWithTheListener(t *testing.T) {
	engine, err := gateway.New(gateway.Config{Router: &gatewaytest.Router{}})
	if err != nil {
		t.Fatal(err)
	}
	defer engine.Stop(t.Context())
	ending, end := context.WithCancel(t.Context())
	time.AfterFunc(50*time.Millisecond, end)
	w := send(New(Config{Engine: engine, Ending: ending}), "POST /v2/jobs/activation", `{"type":"work","timeout":1000,"maxJobsToActivate":1,"requestTimeout":600000}`)
	if w.Code != 200 || strings.TrimSpace(w.Body.String()) != `{"jobs":[]}` {
		t.Errorf("%d %s", w.Code, w.Body)
	}
}

func TestClusterAnswers(t *testing.T) {
	router := &gatewaytest.Router{}
	handler := serve(t, router, nil)
	if w := send(handler, "GET /v2/status", ""); w.Code != 503 {
		t.Errorf("without a leader: %d %s", w.Code, w.Body)
	}
	router.Cluster = cluster.Topology{ClusterID: "c", ClusterSize: 1, PartitionsCount: 1, ReplicationFactor: 1, Brokers: []cluster.Broker{
		{Host: "h", Port: 26501, Version: "8.8.0", Partitions: []cluster.BrokerPartition{{ID: 1, Role: cluster.Leader, Healthy: true}}},
	}}
	if w := send(handler, "GET /v2/status", ""); w.Code != 204 {
		t.Errorf("with a leader: %d %s", w.Code, w.Body)
	}
	sameJSON(t, `{"brokers":[{"nodeId":0,"brokerId":"0","host":"h","port":26501,"version":"8.8.0",
		"partitions":[{"partitionId":1,"role":"leader","health":"healthy","state":"unknown"}]}],"clusterId":"c",
		"clusterSize":1,"partitionsCount":1,"replicationFactor":1,"gatewayVersion":"8.9.0","lastCompletedChangeId":""}`, send(handler, "GET /v2/topology", "").Body.String())
	sameJSON(t, `{"validLicense":true,"licenseType":"Apache-2.0","isCommercial":false,"expiresAt":null}`, send(handler, "GET /v2/license", "").Body.String())
}
