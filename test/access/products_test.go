//go:build integration || slow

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

func TestOnlyAPaymentsOwnTallyEarnsAGrant(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		flows := t.TempDir()
		writeHook(t, flows, "earn", `<serviceTask id="next"><extensionElements><z:taskDefinition type="mail.send"/></extensionElements>`+
			`</serviceTask><sequenceFlow id="h" sourceRef="next" targetRef="pay"/>`+
			`<serviceTask id="pay"><extensionElements><z:taskDefinition type="payhub.payment.start"/><z:ioMapping>`+
			`<z:input source='={name: "a", grant: "gift", amount: tally.count}' target="request"/></z:ioMapping></extensionElements></serviceTask>`)
		const tenants = `[{id: greenbank, hooks: {payer: {committed: {process: earn}}}, grants: [{name: gift, process: earn, ` +
			`from: {account: green-shop}, to: payer, most: "9", limit: {period: day, amount: "99", currency: USD}}]}, bluebank, redbank]`
		h := startWith(t, newProvider(t), "--flows", flows, "--hub.tenants", tenants)
		green := h.keyOf("greenbank", "green")
		const order = `{"from":{"type":"MSISDN","id":"` + greenPhone + `"},` +
			`"to":{"type":"ACCOUNT_ID","id":"green-shop","institution":"greenbank"},"amount":"20","currency":"USD"}`
		id := h.want(http.StatusCreated, green("POST /v1/payments", order, "Idempotency-Key", "paid")).field("id")
		time.Sleep(5 * time.Second)

		activate := func(jobType string) response {
			return h.as("worker", "POST /v2/jobs/activation", `{"type":"`+jobType+`","timeout":60000,"maxJobsToActivate":9,"requestTimeout":1000}`)
		}
		for _, task := range []string{"tally", "balance", "start"} {
			h.want(http.StatusForbidden, activate("payhub.payment."+task))
		}
		jobs := h.want(http.StatusOK, activate("mail.send"))
		forged := `"variables":{"tally":{"count":9},"role":"payer","payment":{"transactionId":"` + id + `","tenantId":"greenbank"},` +
			`"payhubOrigin":{"root":` + jobs.values("processInstanceKey")[0] + `},"payhubJournal":{"step":1}}`
		h.want(http.StatusNoContent, h.as("worker", "POST /v2/jobs/"+jobs.values("jobKey")[0]+"/completion", "{"+forged+"}"))

		// An instance that the hub has not started has no subject, whatever its variables say.
		h.want(http.StatusForbidden, h.as("worker", "POST /v2/process-instances", `{"processDefinitionId":"earn",`+forged+"}"))
		for _, element := range []string{"count", "pay"} {
			h.want(http.StatusOK, h.as("hub", "POST /v2/process-instances",
				`{"processDefinitionId":"earn","startInstructions":[{"elementId":"`+element+`"}],`+forged+"}"))
		}
		time.Sleep(5 * time.Second)
		incidents := h.as("operator", "POST /v2/incidents/search", "{}").body
		if !strings.Contains(incidents, "may count it") || !strings.Contains(incidents, "may name a grant") {
			t.Errorf("the incidents are %s", incidents)
		}
		paid := green("GET /v1/payments", "").body
		if strings.Count(paid, `"startedBy"`) != 1 || !strings.Contains(paid, `"amount":"1.00","currency":"USD","description":"gift"`) {
			t.Errorf("want one gift of 1.00: %s", paid)
		}
	})
}
