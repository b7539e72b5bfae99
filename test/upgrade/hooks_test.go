//go:build integration || slow

package upgrade

import (
	"os"
	"path/filepath"
	"strings"
)

// runHooks shows that processes work as hooks on a release's data. So do decisions, which data format 1 could not store.
func (h *hub) runHooks(c contents, format int) {
	const notification = "notification: {process: notify}"
	h.bindHooks("screening: {process: screen}, fees: {process: tariff}, " + notification)
	h.start("--data", "data", "--config", "payhub.yaml")
	for _, id := range []string{"screen", "tariff", "notify"} {
		must(h.t, os.WriteFile(filepath.Join(h.dir, id+".bpmn"), []byte(strings.ReplaceAll(workerHook, "ID", id)), 0o600))
		h.run("deploy", id+".bpmn")
	}
	h.run(strings.Fields("account open fees --tenant greenbank --holder Fees --currency USD --alias ACCOUNT_ID:fees --reason test")...)
	returns := func(hook, variables string) {
		h.do("POST", "/v2/jobs/"+h.activate(hook)+"/completion", `{"variables":`+variables+`}`)
	}
	ends := func(id, state, status string) {
		h.awaitGet("/channel/transfer/"+id, `"(?:transferState|errorCode)":"`+state+`"`)
		h.awaitGet("/channel/transfer/"+id, status)
		h.awaitGet("/api/v1/transfers/"+id, `"state":"`+state+`"`)
		job := h.await(`(?s)^(.*"jobKey".*)$`, func() string {
			return h.do("POST", "/v2/jobs/activation", `{"type":"notify","timeout":600000,"maxJobsToActivate":9,"requestTimeout":500}`)
		})
		if strings.Count(job, `"jobKey"`) != 1 || !strings.Contains(job, id) || !strings.Contains(job, `"state":"`+state+`"`) {
			h.t.Errorf("want one notification that %s is %s, got %s", id, state, job)
		}
	}

	charged := h.pay("charged", "0.20")
	returns("screen", `{"allowed":true}`)
	returns("tariff", `{"fee":0.03}`)
	ends(charged, "COMMITTED", `"bearer":"PAYER","amount":{"amount":"0.03"`)
	rejected := h.pay("rejected", "0.40")
	returns("screen", `{"allowed":false}`)
	ends(rejected, "ABORTED", "SCREENING_REJECTED")
	for _, id := range []string{"in-doubt", "running"} { // these began without hooks
		h.awaitGet("/channel/transfer/"+c.Payments[id], `"transferState":"COMMITTED"`)
	}
	h.awaitGet("/sim/ledgers/greenbank/accounts", `"balance":"888.77","held":"0.00"`)
	h.awaitGet("/sim/ledgers/greenbank/accounts", `"balance":"0.03"`)
	h.awaitGet("/sim/ledgers/bluebank/accounts", `"balance":"111.20"`)

	if format > 1 {
		return
	}
	h.bindHooks("fees: {decision: fees-and-limits}, " + notification)
	h.await(`decision .fees-and-limits. is not deployed`, func() string { out, _ := h.try("health"); return out })
	h.expectRefusal("/channel/transfer", transfer("50.00"), "fees-and-limits")
	tariff, err := filepath.Abs("../../examples/fees-and-limits")
	must(h.t, err)
	h.run("deploy", tariff)
	ends(h.repeatRefused("50.00"), "COMMITTED", `"bearer":"PAYER","amount":{"amount":"0.75"`)
}

func (h *hub) bindHooks(hooks string) {
	text := "hub: {tenants: [{id: greenbank, hooks: {payer: {feeAccount: fees, " + hooks + "}}}, bluebank]}"
	must(h.t, os.WriteFile(filepath.Join(h.dir, "next.yaml"), []byte(text), 0o600))
	must(h.t, os.Rename(filepath.Join(h.dir, "next.yaml"), filepath.Join(h.dir, "payhub.yaml")))
}

// workerHook is a process with one job, whose type is the process id.
const workerHook = `<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:z="http://camunda.org/schema/zeebe/1.0" targetNamespace="t">
<process id="ID" isExecutable="true"><startEvent id="s"/><sequenceFlow id="f" sourceRef="s" targetRef="work"/>
<serviceTask id="work"><extensionElements><z:taskDefinition type="ID"/></extensionElements></serviceTask></process></definitions>`
