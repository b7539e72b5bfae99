package access

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// writeHook writes a process that counts its payment, runs a further task, and ends.
func writeHook(t *testing.T, folder, id, next string) {
	const model = `<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:z="http://camunda.org/schema/zeebe/1.0" ` +
		`targetNamespace="t"><process id=%q isExecutable="true"><startEvent id="s"/><sequenceFlow id="f" sourceRef="s" targetRef="count"/>` +
		`<serviceTask id="count"><extensionElements><z:taskDefinition type="payhub.payment.tally"/><z:ioMapping>` +
		`<z:input source='={name: "zqtally", key: 1, window: "PT1H"}' target="request"/></z:ioMapping></extensionElements></serviceTask>` +
		`<sequenceFlow id="g" sourceRef="count" targetRef="next"/>%s</process></definitions>`
	if err := os.WriteFile(filepath.Join(folder, id+".bpmn"), fmt.Appendf(nil, model, id, next), 0o600); err != nil {
		t.Fatal(err)
	}
}

func TestOnlyItsTenantLearnsOfACommittedHook(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		flows := t.TempDir()
		writeHook(t, flows, "cap", `<scriptTask id="next"><extensionElements><z:script expression="=true" resultVariable="allowed"/>`+
			`</extensionElements></scriptTask>`)
		writeHook(t, flows, "zqhook", `<serviceTask id="next"><extensionElements><z:taskDefinition type="payhub.payment.start"/><z:ioMapping>`+
			`<z:input source='={name: "zqstart", grant: "zqgrant", amount: 1}' target="request"/></z:ioMapping></extensionElements>`+
			`</serviceTask><sequenceFlow id="h" sourceRef="next" targetRef="review"/>`+
			`<userTask id="review"><extensionElements><z:userTask/></extensionElements></userTask>`)
		const tenants = `[greenbank, {id: bluebank, hooks: {payee: {screening: {process: cap}, committed: {process: zqhook}}}, ` +
			`grants: [{name: zqgrant, process: zqhook, from: {account: absent}, to: payee, most: "1", ` +
			`limit: {period: day, amount: "9", currency: USD}}]}, redbank]`
		h := startWith(t, newProvider(t), "--flows", flows, "--hub.tenants", tenants)
		green, blue := h.keyOf("greenbank", "green"), h.keyOf("bluebank", "blue")
		id := h.want(http.StatusCreated, green("POST /v1/payments", orderToBlue("10"), "Idempotency-Key", "paid")).field("id")
		time.Sleep(10 * time.Second)

		byKey := func(call func(request, body string, headers ...string) response) string {
			return call("GET /v1/payments/"+id, "").body + call("GET /v1/payments", "").body + call("GET /v1/events", "").body
		}
		byStaff := func(user string) (all string) {
			for _, view := range []string{"", "/timeline", "/record", "/money"} {
				all += h.as(user, "GET /api/v1/transfers/"+id+view, "").body
			}
			for _, list := range []string{"process-instances", "user-tasks", "variables"} {
				all += h.as(user, "POST /v2/"+list+"/search", `{"page":{"limit":500}}`).body
			}
			return all
		}
		own, others := byKey(blue), byKey(green)+byStaff("green-operator")
		for _, hidden := range []string{"zqhook", "zqstart", "zqgrant", "zqtally", "payment.updated", "hooks started"} {
			if strings.Contains(others, hidden) {
				t.Errorf("the payer's tenant sees %s: %s", hidden, others)
			}
		}
		for _, shown := range []string{`"name":"zqhook"`, `"failedStarts":[{"name":"zqstart"`, "payment.updated"} {
			if !strings.Contains(own, shown) {
				t.Errorf("the hook's tenant lacks %s: %s", shown, own)
			}
		}
		task := h.as("blue-operator", "POST /v2/user-tasks/search", "{}").body
		if staff := byStaff("blue-operator"); !strings.Contains(task, "zqhook") || !strings.Contains(staff, `"products":[{"name":"zqhook"`) {
			t.Errorf("its staff lack the hook's task or its start: %s\n%s", task, staff)
		}
		h.want(http.StatusNotFound, blue("POST /v1/processes/zqhook/instances", "{}", "Idempotency-Key", "again"))
	})
}
