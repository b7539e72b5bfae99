//go:build integration || slow

package payments_test

import (
	"fmt"
	"testing"

	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/internal/testkit/phee/retiredflows"
)

// deployOneTask replaces local-transfer by a custom task, followed by the given elements.
func (h customHub) deployOneTask(then string) (definitionKey int64) {
	h.t.Helper()
	model := fmt.Sprintf(`<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:zeebe="http://camunda.org/schema/zeebe/1.0" targetNamespace="test">
<process id=%q isExecutable="true"><startEvent id="start"/><sequenceFlow id="a" sourceRef="start" targetRef="custom"/>
<serviceTask id="custom"><extensionElements><zeebe:taskDefinition type=%q/></extensionElements></serviceTask>
<sequenceFlow id="b" sourceRef="custom" targetRef="next"/>%s</process></definitions>`, retiredflows.LocalTransfer, customJob, then)
	deployed, err := h.gateway.DeployResource(h.t.Context(), &gatewaypb.DeployResourceRequest{Resources: []*gatewaypb.Resource{{Name: "own.bpmn", Content: []byte(model)}}})
	h.must(err)
	return deployed.Deployments[0].GetProcess().ProcessDefinitionKey
}

func TestCancellingAtAnUndeclaredTask(t *testing.T) {
	cancelAtCustomTask(t, "IN_DOUBT")
}

func TestCancellingAtAHarmlessTask(t *testing.T) {
	cancelAtCustomTask(t, "ABORTED", harmlessCustomJob...)
}

func cancelAtCustomTask(t *testing.T, state string, flags ...string) {
	const (
		end      = `<endEvent id="next"/>`
		hold     = `<serviceTask id="next"><extensionElements><zeebe:taskDefinition type="ams.hold"/></extensionElements></serviceTask>`
		transfer = `<callActivity id="next"><extensionElements><zeebe:calledElement processId="` + retiredflows.MojaloopTransfer +
			`"/></extensionElements></callActivity>`
	)
	hubtest.Test(t, func(t *testing.T) {
		h := startCustom(t, "hold_money", flags...)
		for _, c := range []struct{ name, then, migrateTo string }{
			{"the only task", end, ""},
			{"the only task, migrated", end, hold},
			{"screening before a hold", hold, ""},
			{"screening before a called payment flow", transfer, ""},
		} {
			h.deployOneTask(c.then)
			id, job := h.pay(c.name)
			if c.migrateTo != "" {
				_, err := h.gateway.MigrateProcessInstance(t.Context(), &gatewaypb.MigrateProcessInstanceRequest{
					ProcessInstanceKey: job.ProcessInstanceKey,
					MigrationPlan: &gatewaypb.MigrateProcessInstanceRequest_MigrationPlan{
						TargetProcessDefinitionKey: h.deployOneTask(c.migrateTo),
						MappingInstructions:        []*gatewaypb.MigrateProcessInstanceRequest_MappingInstruction{{SourceElementId: "custom", TargetElementId: "custom"}},
					},
				})
				h.must(err)
			}
			h.cancel(job)
			expectListed(t, h.Process, id, state)
			if state == "IN_DOUBT" {
				act(t, h.Process, "transfers/"+id+"/decide", `{"decision":"done","reason":"seen in the books"}`, "grace")
				expectListed(t, h.Process, id, "COMMITTED")
			}
		}
	})
}
