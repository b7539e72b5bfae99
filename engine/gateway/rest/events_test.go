package rest

import (
	"context"
	"testing"

	"github.com/payhub/payhub/engine/gateway"
	"github.com/payhub/payhub/engine/internal/gatewaytest"
	"github.com/payhub/payhub/engine/record"
)

func TestBroadcastSignal(t *testing.T) {
	router := &gatewaytest.Router{Answer: func(_ context.Context, partition int32, command record.Record) (record.Record, error) {
		return gatewaytest.Event(int64(partition), record.SignalBroadcasted, command.Value), nil
	}}
	handler := serve(t, router, nil)
	const request = "POST /v2/signals/broadcast"
	sameJSON(t, `{"signalKey":"1","tenantId":"<default>"}`, send(handler, request, `{"signalName":"go","variables":{"a":1}}`).Body.String())
	if v := router.Sent()[0].Value.(*record.Signal); v.SignalName != "go" || v.Variables.String() != `{"a":1}` {
		t.Errorf("sent %+v", v)
	}
	for _, body := range []string{`{}`, `{"signalName":"go","variables":[]}`, `{"signalName":"go","tenantId":"other"}`} {
		if w := send(handler, request, body); w.Code != 400 {
			t.Errorf("%s: %d %s", body, w.Code, w.Body)
		}
	}
}

func TestEvaluateConditional(t *testing.T) {
	router := &gatewaytest.Router{Answer: func(context.Context, int32, record.Record) (record.Record, error) {
		return gatewaytest.Event(9, record.ConditionalEvaluationEvaluated, &record.ConditionalEvaluation{
			StartedProcessInstances: []record.StartedProcessInstance{{ProcessDefinitionKey: 7, ProcessInstanceKey: 8}},
		}), nil
	}}
	handler := serve(t, router, nil)
	const request = "POST /v2/conditionals/evaluation"
	sameJSON(t, `{"conditionalEvaluationKey":"-1","tenantId":"<default>",
		"processInstances":[{"processDefinitionKey":"7","processInstanceKey":"8"}]}`,
		send(handler, request, `{"processDefinitionKey":"7","variables":{"a":1}}`).Body.String())
	if v := router.Sent()[0].Value.(*record.ConditionalEvaluation); v.ProcessDefinitionKey != 7 || v.Variables.String() != `{"a":1}` {
		t.Errorf("sent %+v", v)
	}
	if w := send(handler, request, `{"variables":[]}`); w.Code != 400 {
		t.Errorf("%d %s", w.Code, w.Body)
	}
}

func TestTheResultOfAnAdHocJobReachesTheEngine(t *testing.T) {
	router := &gatewaytest.Router{Answer: func(_ context.Context, _ int32, command record.Record) (record.Record, error) {
		return gatewaytest.Event(command.Key, record.JobCompleted, command.Value), nil
	}}
	handler := serve(t, router, nil)
	const request = "POST /v2/jobs/2251799813685249/completion"
	w := send(handler, request, `{"result":{"type":"adHocSubProcess","activateElements":[{"elementId":"a","variables":{"n":1}}],"isCancelRemainingInstances":true}}`)
	if w.Code != 204 {
		t.Fatalf("%d %s", w.Code, w.Body)
	}
	v := router.Sent()[0].Value.(*record.Job).Result.AdHoc
	if len(v.ActivateElements) != 1 || v.ActivateElements[0].Variables.String() != `{"n":1}` || !v.CancelRemainingInstances || v.CompletionConditionFulfilled {
		t.Errorf("sent %+v", v)
	}
	if w := send(handler, request, `{"result":{"activateElements":[{"elementId":"a","variables":[]}]}}`); w.Code != 400 {
		t.Errorf("%d %s", w.Code, w.Body)
	}
}

func TestActivateAdHocActivities(t *testing.T) {
	router := &gatewaytest.Router{Answer: func(_ context.Context, _ int32, command record.Record) (record.Record, error) {
		return gatewaytest.Event(command.Key, record.AdHocSubProcessInstructionActivated, command.Value), nil
	}}
	server, err := gateway.New(gateway.Config{Router: router})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { server.Stop(context.Background()) })
	handler := New(Config{AdHoc: server})
	const request = "POST /v2/element-instances/ad-hoc-activities/2251799813685249/activation"
	if w := send(handler, request, `{"elements":[{"elementId":"a"}]}`); w.Code != 204 {
		t.Fatalf("%d %s", w.Code, w.Body)
	}
	if v := router.Sent()[0].Value.(*record.AdHocSubProcessInstruction); v.AdHocSubProcessInstanceKey != 2251799813685249 || v.ActivateElements[0].ElementID != "a" {
		t.Errorf("sent %+v", v)
	}
	if w := send(handler, request, `{}`); w.Code != 400 {
		t.Errorf("%d %s", w.Code, w.Body)
	}
}
