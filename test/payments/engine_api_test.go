//go:build integration || slow

package payments_test

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// v2 drives the engine's REST API of a hub.
type v2 struct {
	*testing.T
	hub  *dev.Process
	keys map[string]string // of what was deployed, by id
}

// startV2 starts a hub and deploys models of the engine's tests.
func startV2(t *testing.T, models string, args ...string) v2 {
	v := v2{t, dev.Start(t, "", args...), map[string]string{}}
	request := &gatewaypb.DeployResourceRequest{}
	for name := range strings.FieldsSeq(models) {
		content, err := os.ReadFile(filepath.Join("..", "..", "engine", "testdata", "models", name))
		if err != nil {
			t.Fatal(err)
		}
		request.Resources = append(request.Resources, &gatewaypb.Resource{Name: name, Content: content})
	}
	deployed, err := gatewaypb.NewGatewayClient(v.hub.Dial()).DeployResource(t.Context(), request)
	if err != nil {
		t.Fatal(err)
	}
	for _, d := range deployed.GetDeployments() {
		id := d.GetProcess().GetBpmnProcessId() + d.GetDecision().GetDmnDecisionId() + d.GetDecisionRequirements().GetDmnDecisionRequirementsId()
		key := d.GetProcess().GetProcessDefinitionKey() + d.GetDecision().GetDecisionKey() + d.GetDecisionRequirements().GetDecisionRequirementsKey()
		v.keys[id] = strconv.FormatInt(key, 10)
	}
	return v
}

func (v v2) ask(request, body string, header ...string) dev.Answer {
	method, path, _ := strings.Cut(request, " ")
	return v.hub.Ask(method, path, body, append(header, "Content-Type: application/json")...)
}

// must sends a request, expects a status, and returns the response's fields.
func (v v2) must(status int, request, body string, header ...string) (fields map[string]any) {
	v.Helper()
	answer := v.ask(request, body, header...)
	if answer.Status != status {
		v.Fatalf("%s: %d %s, want %d", request, answer.Status, answer.Body, status)
	}
	if len(answer.Body) > 0 {
		answer.JSON(v, &fields)
	}
	return fields
}

// shows waits until the response to a query contains all parts.
func (v v2) shows(request, body string, parts ...string) {
	v.Helper()
	for _, part := range parts {
		testkit.Eventually(v, request+" shows "+part, func() bool { return strings.Contains(v.ask(request, body).Body, part) })
	}
}

// create starts an instance and waits until queries show it.
func (v v2) create(process, more string) string {
	v.Helper()
	key := v.must(http.StatusOK, "POST /v2/process-instances", `{"processDefinitionId":"`+process+`"`+more+`}`)["processInstanceKey"].(string)
	v.shows("POST /v2/element-instances/search", ofInstance(key), `"state":"ACTIVE"`)
	return key
}

func ofInstance(key string) string { return `{"filter":{"processInstanceKey":"` + key + `"}}` }

func TestMigrationAndDeletionOverREST(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		v := startV2(t, "migration_boundary.bpmn", "--engine.partitions", "2")
		instances := []string{v.create("old", `,"variables":{"key":"k"}`), v.create("old", `,"variables":{"key":"k"},"startInstructions":[{"elementId":"a"}]`)}
		deletion := "POST /v2/resources/" + v.keys["old"] + "/deletion"
		v.must(http.StatusConflict, deletion, "")
		v.must(http.StatusConflict, "POST /v2/process-instances/"+instances[0]+"/migration", `{"targetProcessDefinitionKey":"`+v.keys["new"]+`"}`)
		v.must(http.StatusNoContent, "POST /v2/process-instances/"+instances[0]+"/migration", `{"targetProcessDefinitionKey":"`+v.keys["new"]+
			`","mappingInstructions":[{"sourceElementId":"a","targetElementId":"b"},{"sourceElementId":"a_stop","targetElementId":"b_halt"}]}`)
		v.must(http.StatusConflict, deletion, "")
		if r := dev.Run(t, nil, "instance", "migrate", instances[1], "--to", v.keys["new"], "--map", "a=b", "--address", v.hub.Addresses.GRPC); r.Code != 0 {
			t.Fatalf("%+v", r)
		}
		for _, key := range instances {
			v.shows("GET /v2/process-instances/"+key, "", `"processDefinitionId":"new"`)
			v.shows("POST /v2/element-instances/search", ofInstance(key), `"elementId":"b"`)
			v.shows("POST /v2/jobs/search", ofInstance(key), `"elementId":"b"`, v.keys["new"])
			v.shows("POST /v2/message-subscriptions/search", ofInstance(key), `"elementId":"b_halt"`)
			v.shows("POST /v2/variables/search", ofInstance(key), `"value":"\"k\""`)
		}
		v.shows("GET /v2/resources/"+v.keys["old"], "", `"resourceId":"old"`)
		v.must(http.StatusOK, deletion, "")
		v.must(http.StatusNotFound, deletion, "")
		v.shows("GET /v2/process-definitions/"+v.keys["old"], "", "NOT_FOUND")
		v.shows("GET /v2/process-definitions/"+v.keys["old"]+"/xml", "", "<bpmn:process")
	})
}

func TestDecisionQueriesOverREST(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		v := startV2(t, "fees.dmn decision_task.bpmn")
		instance := v.create("decision_task", `,"variables":{"which":"fee","amount":500}`)
		v.shows("POST /v2/decision-instances/search", ofInstance(instance), `"totalItems":2`, `"result":"20"`)
		evaluate := func(amount string) any {
			body := `{"decisionDefinitionId":"rate","variables":{"amount":` + amount + `}}`
			return v.must(http.StatusOK, "POST /v2/decision-definitions/evaluation", body)["decisionEvaluationKey"]
		}
		v.shows(fmt.Sprintf("GET /v2/decision-instances/%s-1", evaluate("5")), "", `"inputValue":"5"`, `"ruleId":"small"`, `"outputValue":"1"`)
		v.shows(fmt.Sprintf("GET /v2/decision-instances/%s-1", evaluate("100")), "", `"state":"FAILED"`, `"evaluationFailure":"`)
		v.shows("POST /v2/decision-instances/search", `{"filter":{"state":"FAILED"}}`, `"totalItems":1`)
		v.shows("POST /v2/decision-definitions/search", `{"filter":{"decisionDefinitionId":"fee","isLatestVersion":true}}`, v.keys["fee"], `"totalItems":1`)
		v.shows("GET /v2/decision-requirements/"+v.keys["fees"], "", `"resourceName":"fees.dmn"`)
		for _, path := range []string{"decision-definitions/" + v.keys["fee"] + "/xml", "decision-requirements/" + v.keys["fees"] + "/xml", "resources/" + v.keys["fees"] + "/content"} {
			v.shows("GET /v2/"+path, "", "<decisionTable")
		}
		if r := dev.Run(t, nil, "resource", "delete", v.keys["fees"], "--address", v.hub.Addresses.GRPC); r.Code != 0 {
			t.Fatalf("%+v", r)
		}
		v.shows("GET /v2/decision-definitions/"+v.keys["fee"], "", "NOT_FOUND")
		v.shows("POST /v2/decision-requirements/search", "", `"totalItems":0`)
	})
}

func TestBatchOperations(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		v := startV2(t, "migration_incidents.bpmn migration_tasks.bpmn", "--operations.fourEyes", "[move]")
		batch := func(path, process, more string) string {
			return v.must(http.StatusOK, "POST /v2/process-instances/"+path, `{"filter":{"processDefinitionId":"`+process+`"}`+more+`}`)["batchOperationKey"].(string)
		}
		approved := func(key string) {
			v.shows("GET /v2/batch-operations/"+key, "", `"state":"CREATED"`)
			v.must(http.StatusConflict, "POST /api/v1/actions/"+key+"/approve", `{"reason":"my own"}`)
			v.must(http.StatusOK, "POST /api/v1/actions/"+key+"/approve", `{"reason":"checked"}`, "X-Operator: second")
			v.shows("GET /v2/batch-operations/"+key, "", `"state":"COMPLETED"`, `"operationsCompletedCount":2`)
		}
		instance := v.create("input", "")
		v.create("input", "")
		approved(batch("migration", "input", `,"migrationPlan":{"targetProcessDefinitionKey":"`+v.keys["new"]+
			`","mappingInstructions":[{"sourceElementId":"a","targetElementId":"b"}]}`))
		v.shows("POST /v2/incidents/search", `{"filter":{"processDefinitionId":"new","elementId":"b"}}`, `"totalItems":2`)
		v.shows("GET /v2/batch-operations/"+batch("incident-resolution", "new", ""), "", `"operationsCompletedCount":2`)
		v.shows("POST /v2/jobs/search", `{"filter":{"type":"other"}}`, `"totalItems":2`)
		approved(batch("modification", "new", `,"moveInstructions":[{"sourceElementId":"b","targetElementId":"c"}]`))
		v.shows("POST /v2/jobs/search", ofInstance(instance), `"elementId":"c"`)
		canceled := batch("cancellation", "new", "")
		v.shows("POST /v2/batch-operation-items/search", `{"filter":{"batchOperationKey":"`+canceled+`","state":"COMPLETED"}}`, `"totalItems":2`, instance)
		v.shows("GET /v2/process-instances/"+instance, "", `"state":"TERMINATED"`)
		v.shows("GET /v2/batch-operations/"+batch("cancellation", "none", ""), "", `"state":"COMPLETED"`, `"operationsTotalCount":0`)
		v.shows("POST /v2/batch-operations/search", `{"filter":{"operationType":"CANCEL_PROCESS_INSTANCE"}}`, `"totalItems":2`)
		v.must(http.StatusBadRequest, "POST /v2/process-instances/cancellation", `{}`)
	})
}

func TestBatchOperationsAreSuspendedResumedAndCancelled(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		v := startV2(t, "migration_incidents.bpmn", "--operations.fourEyes", "[cancel]")
		instance := v.create("input", "")
		start := func() string {
			return v.must(http.StatusOK, "POST /v2/process-instances/cancellation", `{"filter":{"processDefinitionId":"input"}}`)["batchOperationKey"].(string)
		}
		control := func(status int, key, change string) {
			t.Helper()
			v.must(status, "POST /v2/batch-operations/"+key+"/"+change, "")
		}
		suspended := func() string { // the approval holds the operation back until the suspension is in place
			key := start()
			control(http.StatusConflict, key, "resumption")
			control(http.StatusNoContent, key, "suspension")
			control(http.StatusConflict, key, "suspension")
			v.must(http.StatusAccepted, "POST /api/v1/actions/"+key+"/approve", `{"reason":"checked"}`, "X-Operator: second")
			v.shows("GET /v2/batch-operations/"+key, "", `"state":"SUSPENDED"`, `"operationsCompletedCount":0`)
			return key
		}
		for _, begin := range []func() string{start, suspended} {
			key := begin()
			control(http.StatusNoContent, key, "cancellation")
			v.shows("GET /v2/batch-operations/"+key, "", `"state":"CANCELED"`)
			v.shows("POST /v2/batch-operation-items/search", `{"filter":{"batchOperationKey":"`+key+`"}}`, `"state":"CANCELED"`)
			control(http.StatusConflict, key, "resumption")
			v.must(http.StatusConflict, "POST /api/v1/actions/"+key+"/approve", `{"reason":"checked"}`, "X-Operator: second")
		}
		key := suspended()
		v.shows("GET /v2/process-instances/"+instance, "", `"state":"ACTIVE"`)
		control(http.StatusNoContent, key, "resumption")
		v.shows("GET /v2/batch-operations/"+key, "", `"state":"COMPLETED"`, `"operationsCompletedCount":1`)
		v.shows("GET /v2/process-instances/"+instance, "", `"state":"TERMINATED"`)
		control(http.StatusConflict, key, "cancellation")
		control(http.StatusNotFound, "unknown", "cancellation")
	})
}

func TestLinkedResourcesOverREST(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		v := startV2(t, "linked.bpmn robot.rpa", "--engine.partitions", "2")
		v.create("linked", "")
		jobs := v.ask("POST /v2/jobs/activation", `{"type":"work","timeout":1000,"maxJobsToActivate":1}`).Body
		resource := " /v2/resources/" + regexp.MustCompile(`resourceKey\D+(\d+)`).FindStringSubmatch(jobs)[1]
		v.shows("GET"+resource, "", `"resourceId":"robot","resourceName":"robot.rpa","version":1,"versionTag":"v1"`)
		v.shows("GET"+resource+"/content", "", `{"id":"robot","versionTag":"v1","script":"log"}`)
		v.must(http.StatusOK, "POST"+resource+"/deletion", "")
		v.must(http.StatusNotFound, "POST"+resource+"/deletion", "")
		v.shows("GET"+resource+"/content", "", "NOT_FOUND")
	})
}

func TestDevClockFiresTimers(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		v := startV2(t, "migration_boundary.bpmn")
		instance := v.create("old", `,"variables":{"key":"k"}`)
		pinned := time.Now().Add(2 * time.Hour).Truncate(time.Second).UTC()
		v.must(http.StatusNoContent, "PUT /v2/clock", fmt.Sprintf(`{"timestamp":%d}`, pinned.UnixMilli()))
		v.shows("GET /v2/process-instances/"+instance, "", `"state":"COMPLETED"`, `"endDate":"`+pinned.Format("2006-01-02T15:04:05"))
		v.must(http.StatusBadRequest, "PUT /v2/clock", fmt.Sprintf(`{"timestamp":%d}`, time.Now().UnixMilli()))
		v.must(http.StatusNoContent, "POST /v2/clock/reset", "")
	})
}
