//go:build integration || slow

package upgrade

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"
)

// mishaps names what the release of data format 6 has left at greenbank.
type mishaps struct {
	// Day is the date of the recording.
	Day string
	// Cases has each mishap by its name, which is also its customer's account and the receipt of that customer's deposit.
	Cases map[string]mishap
}

// mishap has the ids of one case. Its function in writeMishaps describes it.
type mishap struct {
	// Payment is the deposit or the payout. Sequel is its return, correction, assignment or started payment.
	Payment string
	Sequel  string `json:",omitempty"`
	// Correction has taken the money of the Sequel.
	Correction string `json:",omitempty"`
	Batch      string `json:",omitempty"`
	Break      string `json:",omitempty"`
	// Actions wait for their approver.
	Actions []string `json:",omitempty"`
}

func writeMishaps(t *testing.T, binary string) {
	h := &hub{t: t, binary: binary, dir: t.TempDir()}
	m := mishaps{Day: time.Now().UTC().Format(time.DateOnly), Cases: map[string]mishap{}}
	leave := func(name string, play func(name string) mishap) {
		h.openAccount(name)
		m.Cases[name] = play(name)
	}
	h.useRail("done")
	h.startWithMishaps("")
	h.openAccount("suspense")
	leave("understated", h.leaveUnderstatedDeposit) // It is first, so that its statement lacks no other payment.
	leave("corrected", h.leaveCorrection)
	leave("correction-waits", h.leaveWaitingCorrection)
	leave("return-waits", h.leaveWaitingReturn)
	leave("requested-twice", h.leaveTwoRequests)
	leave("debtor", h.leaveReceivable)
	leave("cancelled", h.leaveCancelledRecovery)
	leave("wrong-reversal", h.leaveWrongReversal)
	leave("wrong-return", h.leaveWrongReturn)
	leave("taken-back", h.leaveReturnTakenBack)
	leave("unknown", h.leaveSuspense)
	leave("part-assigned", h.leavePartAssigned)
	leave("part-suspended", h.leavePartSuspended)
	leave("two-rails", h.leavePayoutOfTwoRails)
	leave("late-success", h.leaveLateSuccess)
	h.process.End(os.Interrupt)

	h.startWithMishaps(", flows: {incoming-payment: own-deposit}")
	leave("split", h.leaveSplitInSuspense)
	leave("swept", h.leaveSweep)
	leave("flow-waits", h.leaveReversalBehindFlow)
	h.expectBalance("greenbank", "suspense", "255.00")
	h.stopArchived()
	h.packWith(m, mishapsArchive)
}

// startWithMishaps starts greenbank with two rails. Its further settings begin with a comma.
func (h *hub) startWithMishaps(more string) {
	const fallback = `, {id: fallback, kind: http, url: "http://` + fallbackHost + `", pollEvery: 2s, incomingKeys: ["` + railKey + `"]}]`
	const rest = `routes: [{prefix: "254", rails: [acme, fallback]}], suspenseAccounts: {USD: suspense}, partialRefunds: true`
	rails := strings.TrimSuffix(railSetting, "]") + fallback
	h.start("--data", "data", "--operations.fourEyes", "[refund]", "--operations.approvalTime", century,
		"--hub.tenants", fmt.Sprintf("[{id: greenbank, %s, %s%s}, bluebank]", rails, rest, more))
}

func (h *hub) openAccount(name string) {
	const fields = `,"account":%q,"displayName":"Holder","currency":"USD","aliases":[{"partyIdType":"ACCOUNT_ID","partyIdentifier":%[1]q}]`
	h.act("/api/v1/ledgers/greenbank/accounts", fmt.Sprintf(fields, name))
}

// requestAction has the operator ann request an action that waits for its approver. fields begin with a comma.
func (h *hub) requestAction(key, path, fields string) string {
	action := h.create(key, path, `{"reason":"test"`+fields+`}`, "id")
	h.awaitGet("/api/v1/actions/"+action, `"state":"WAITING"`)
	return action
}

const (
	acmeWallet   = `{"type":"MSISDN","id":"254708374149","institution":"acme"}`
	routedWallet = `{"type":"MSISDN","id":"254708374149"}`
)

func payoutOf100(account string) string {
	return fmt.Sprintf(`{"from":{"type":"ACCOUNT_ID","id":%q},"to":%s,"amount":"100.00","currency":"USD"}`, account, acmeWallet)
}

func (h *hub) deposit100(name string) string { return h.deposit("greenbank", name, name, "100.00") }

func (h *hub) pushResult(rail, result string) {
	h.do("POST", "/rails/results/greenbank/"+rail, result, "Authorization", "Bearer "+railKey)
}

// leaveUnderstatedDeposit leaves a deposit of 10, and the break of a statement that has 100 for it.
func (h *hub) leaveUnderstatedDeposit(name string) (m mishap) {
	m.Payment = h.deposit("greenbank", name, name, "10.00")
	day := time.Now().UTC().Format(time.DateOnly)
	statement := encoded(fmt.Sprintf("Date,Reference,Description,Debit,Credit,Currency\n%s,%s,Deposit,,100.00,USD\n", day, name))
	const upload = `{"tenantId":"greenbank","date":%q,"statement":{"name":"acme.csv","rail":"acme","content":%q}}`
	run := h.create(name, "/api/v1/reconciliations", fmt.Sprintf(upload, day, statement), "id")
	h.awaitGet("/api/v1/reconciliations/"+run, `"state":"BREAKS"`)
	m.Break = h.await(".+", func() string { return h.breakOf(m.Payment) })
	return m
}

// leaveCorrection leaves a deposit of 100 that was corrected to the account NAME-owner.
func (h *hub) leaveCorrection(name string) mishap {
	m := h.leaveWaitingCorrection(name)
	h.approve(m.Actions[0])
	return mishap{Payment: m.Payment, Sequel: h.sequel("greenbank", m.Payment, "correction", "COMMITTED")}
}

// leaveWaitingCorrection leaves a deposit of 100, and the request to correct it to the account NAME-owner.
func (h *hub) leaveWaitingCorrection(name string) (m mishap) {
	h.openAccount(name + "-owner")
	m.Payment = h.deposit100(name)
	m.Actions = []string{h.requestAction(name, "/api/v1/transfers/"+m.Payment+"/correct", `,"account":"`+name+`-owner"`)}
	return m
}

// leaveWaitingReturn leaves a corrected deposit, and the request to return it.
func (h *hub) leaveWaitingReturn(name string) mishap {
	m := h.leaveCorrection(name)
	m.Actions = []string{h.requestAction("BACK-"+name, "/api/v1/transfers/"+m.Payment+"/return", `,"returnId":"BACK-`+name+`"`)}
	return m
}

// leaveTwoRequests leaves a deposit of 100, and two requests to correct the same 30 to the account NAME-owner.
func (h *hub) leaveTwoRequests(name string) (m mishap) {
	h.openAccount(name + "-owner")
	m.Payment = h.deposit100(name)
	h.do("POST", "/actuator/exporting/pause", "") // The store lags, as it does for two requests at once.
	body := `{"reason":"test","account":"` + name + `-owner","amount":"30.00"}`
	for _, operator := range []string{"ann", "cat"} {
		m.Actions = append(m.Actions, h.await(`"id":"([^"]+)"`, func() string {
			return h.do("POST", "/api/v1/transfers/"+m.Payment+"/correct", body, "X-Operator", operator, "Idempotency-Key", name+operator)
		}))
	}
	h.do("POST", "/actuator/exporting/resume", "")
	for _, action := range m.Actions {
		h.awaitGet("/api/v1/actions/"+action, `"state":"WAITING"`)
	}
	return m
}

// leaveReceivable leaves a customer who has withdrawn a deposit of 100, and owes its reversal.
func (h *hub) leaveReceivable(name string) (m mishap) {
	m.Payment = h.deposit100(name)
	h.payFrom("greenbank", name, acmeWallet, "100.00")
	h.reverse("greenbank", name)
	m.Sequel = h.sequel("greenbank", m.Payment, "return", "COMMITTED")
	h.awaitGet("/api/v1/receivables", m.Sequel)
	return m
}

// leaveCancelledRecovery leaves a debt of 100, and 10 in suspense that had paid a part of it. The 10 are reserved for a second recovery,
// which could not start and was cancelled.
func (h *hub) leaveCancelledRecovery(name string) mishap {
	m := h.leaveReceivable(name)
	unknown := h.deposit("greenbank", "again-"+name, "mistyped-"+name, "10.00")
	h.act("/api/v1/transfers/"+m.Sequel+"/recover", `,"from":"`+unknown+`"`)
	recovery := h.sequel("greenbank", m.Sequel, "recovery", "COMMITTED")
	h.undo(recovery)
	m.Correction = h.sequel("greenbank", recovery, "correction", "COMMITTED")

	stuck := h.requestAction(name, "/api/v1/transfers/"+m.Correction+"/recover", `,"from":"`+m.Correction+`"`)
	h.do("POST", "/api/v1/actions/"+stuck+"/approve", `{"reason":"checked"}`, "X-Operator", "bob")
	h.awaitGet("/api/v1/jobs", "the leg is no receivable")
	h.act("/api/v1/instances/"+h.awaitGet("/api/v1/actions/"+stuck, `"processInstanceKey":"(\d+)"`)+"/cancel", "")
	h.awaitGet("/api/v1/actions/"+stuck, `"state":"FAILED"`)
	return m
}

// recordReturn has an operator record the return BACK-NAME, which no rail has reported.
func (h *hub) recordReturn(name, original string) string {
	h.act("/api/v1/transfers/"+original+"/return", `,"returnId":"BACK-`+name+`"`)
	return h.sequel("greenbank", original, "return", "COMMITTED")
}

// leaveWrongReversal leaves a deposit of 100 that an operator has reversed in error.
func (h *hub) leaveWrongReversal(name string) (m mishap) {
	m.Payment = h.deposit100(name)
	m.Sequel = h.recordReturn(name, m.Payment)
	h.expectBalance("greenbank", name, "0.00")
	return m
}

// leaveWrongReturn leaves a batch with one paid wage of 100, whose return an operator has recorded in error.
func (h *hub) leaveWrongReturn(name string) (m mishap) {
	h.deposit100(name)
	m.Batch = h.create(name, "/v1/batches", `{"payments":[`+payoutOf100(name)+`]}`, "id")
	h.awaitGet("/batch/Summary/"+m.Batch, `"successful":1`)
	m.Payment = h.awaitGet("/v1/payments?state=COMMITTED&batch="+m.Batch, `"id":"([^"]+)"`)
	m.Sequel = h.recordReturn(name, m.Payment)
	h.expectBalance("greenbank", name, "100.00")
	return m
}

// leaveReturnTakenBack leaves a wrong return whose money an operator has corrected to the rail's position.
func (h *hub) leaveReturnTakenBack(name string) mishap {
	m := h.leaveWrongReturn(name)
	h.act("/api/v1/transfers/"+m.Sequel+"/correct", `,"to":"position"`)
	m.Correction = h.sequel("greenbank", m.Sequel, "correction", "COMMITTED")
	h.expectBalance("greenbank", name, "0.00")
	return m
}

// leaveSuspense leaves a deposit of 100 in suspense.
func (h *hub) leaveSuspense(name string) mishap {
	return mishap{Payment: h.deposit("greenbank", name, "mistyped-"+name, "100.00")}
}

// leavePartAssigned leaves 75 of a deposit in suspense, after the assignment of 25.
func (h *hub) leavePartAssigned(name string) mishap {
	m := h.leaveSuspense(name)
	h.act("/api/v1/transfers/"+m.Payment+"/assign", `,"account":"`+name+`","amount":"25.00"`)
	m.Sequel = h.sequel("greenbank", m.Payment, "assignment", "COMMITTED")
	return m
}

// leavePartSuspended leaves a deposit of 100, of which 40 were corrected to suspense.
func (h *hub) leavePartSuspended(name string) (m mishap) {
	m.Payment = h.deposit100(name)
	h.act("/api/v1/transfers/"+m.Payment+"/correct", `,"to":"suspense","amount":"40.00"`)
	m.Sequel = h.sequel("greenbank", m.Payment, "correction", "COMMITTED")
	return m
}

// succeedLate has acme report that it has paid a payout which it had rejected.
func (h *hub) succeedLate(payout string) {
	h.outside.acmeResponse.Store(nil)
	h.pushResult("acme", `{"reference":"`+payout+`:payout","state":"done"}`)
	h.awaitGet("/v1/payments/"+payout, `"state":"IN_DOUBT"`)
}

// leavePayoutOfTwoRails leaves a payout of 100 in doubt. The rail fallback has paid it, and then acme has paid it late.
func (h *hub) leavePayoutOfTwoRails(name string) (m mishap) {
	h.deposit100(name)
	h.outside.acmeResponse.Store(new(`{"state":"rejected","reason":"the wallet is closed"}`))
	m.Payment = h.payFrom("greenbank", name, routedWallet, "100.00")
	h.succeedLate(m.Payment)
	return m
}

// leaveLateSuccess leaves a rejected payout of 100 in doubt. It has succeeded after its payer has spent 1 of 100.
func (h *hub) leaveLateSuccess(name string) (m mishap) {
	h.deposit100(name)
	h.outside.acmeResponse.Store(new(`{"state":"rejected","reason":"the wallet is closed"}`))
	m.Payment = h.create(name, "/v1/payments", payoutOf100(name), "id")
	h.awaitGet("/v1/payments/"+m.Payment, `"state":"ABORTED"`)
	h.payFrom("greenbank", name, `{"type":"ACCOUNT_ID","id":"green-shop","institution":"greenbank"}`, "1.00")
	h.succeedLate(m.Payment)
	h.awaitGet("/api/v1/transfers/"+m.Payment+"/record", "INSUFFICIENT")
	h.expectBalance("greenbank", name, "99.00")
	return m
}

const creditDeposit = `<callActivity ID><extensionElements><z:calledElement processId="payment-incoming"/>` +
	`</extensionElements></callActivity>`

func serviceTask(jobType, request string) string {
	return fmt.Sprintf(`<serviceTask ID><extensionElements><z:taskDefinition type=%q/>`+
		`<z:ioMapping><z:input source='=%s' target="request"/></z:ioMapping></extensionElements></serviceTask>`, jobType, request)
}

// deployDepositFlow deploys a version of own-deposit that runs some nodes in order.
func (h *hub) deployDepositFlow(nodes ...string) { h.deploySequence("own-deposit", nodes...) }

// deploySequence deploys a process that runs some nodes in order.
func (h *hub) deploySequence(id string, nodes ...string) {
	model := `<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:z="http://camunda.org/schema/zeebe/1.0"
		targetNamespace="upgrade"><process id="` + id + `" isExecutable="true"><startEvent id="n0"/>`
	for i, node := range nodes {
		model += strings.Replace(node, " ID>", fmt.Sprintf(` id="n%d">`, i+1), 1)
		model += fmt.Sprintf(`<sequenceFlow id="f%d" sourceRef="n%[1]d" targetRef="n%d"/>`, i, i+1)
	}
	h.deployModel([]byte(model + "</process></definitions>"))
}

// leaveSplitInSuspense leaves a deposit of 100 whose leg split has 30 in suspense, because its account was blocked after the lookup.
func (h *hub) leaveSplitInSuspense(name string) (m mishap) {
	h.openAccount("blocked")
	split := serviceTask("payhub.payment.split", `{amount: 30, account: "blocked"}`)
	h.deployDepositFlow(split, serviceTask("payhub.payment.prepare", "{}"), serviceTask("prepared", "{}"), creditDeposit)
	m.Payment = h.reportDeposit("greenbank", name, name, "100.00")
	job := h.activate("prepared")
	h.act("/api/v1/ledgers/greenbank/accounts/blocked/block", "")
	h.do("POST", "/v2/jobs/"+job+"/completion", "{}")
	h.awaitGet("/api/v1/transfers/"+m.Payment, `"state":"COMMITTED"`)
	h.expectBalance("greenbank", name, "70.00")
	return m
}

// leaveSweep leaves a deposit of 100 whose flow has started a payout of 40, and waits for the job repeat-sweep.
func (h *hub) leaveSweep(name string) (m mishap) {
	const request = `{name: "sweep", amount: 40, wait: true, payee: {partyIdType: "MSISDN", partyIdentifier: "254708374149", fspId: "acme"}}`
	sweep := serviceTask("payhub.payment.start", request)
	h.deployDepositFlow(creditDeposit, sweep, serviceTask("repeat-sweep", "{}"), sweep, serviceTask("swept", "{}"))
	m.Payment = h.deposit100(name)
	m.Sequel = h.awaitGet("/v1/payments/"+m.Payment, `"started":\["([^"]+)"`)
	h.awaitGet("/api/v1/jobs", "repeat-sweep")
	return m
}

// leaveReversalBehindFlow leaves a deposit of 100 whose flow waits for the job sms. The rail's reversal is not booked yet.
func (h *hub) leaveReversalBehindFlow(name string) (m mishap) {
	h.deployDepositFlow(creditDeposit, serviceTask("sms", "{}"))
	m.Payment = h.deposit100(name)
	h.awaitGet("/api/v1/jobs", `"sms"`)
	h.reverse("greenbank", name)
	h.awaitGet("/api/v1/transfers/"+m.Payment+"/record", "BACK-"+name)
	h.expectBalance("greenbank", name, "100.00")
	return m
}
