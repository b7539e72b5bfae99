//go:build integration || slow

package actions

import (
	"encoding/base64"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

const (
	// today is the first day of the fake clock.
	today  = "2000-01-01"
	wallet = "254708374149"
	// unansweredWallet keeps the simulated bank from responding to a submission.
	unansweredWallet = "254708990005"
)

// personalData has the accounts, aliases and holders that the cases use. Those that a case makes up begin with "zq".
var personalData = []string{
	"zq", "green-1", "green-shop", "blue-1", "Grace Green", "Green Shop", dev.Payer, dev.Payee, wallet, unansweredWallet,
}

func base64Of(text string) string { return base64.StdEncoding.EncodeToString([]byte(text)) }

func approval(id string) request { return withReason("/api/v1/actions/" + id + "/approve") }

func refusal(id string) request { return withReason("/api/v1/actions/" + id + "/refuse") }

// act carries out an action that a case builds on, with an approval if it needs one.
func (s *scene) act(r request) response {
	s.Helper()
	got := s.do(staff, r)
	id := got.field("action.id")
	if got.field("state") == "WAITING" {
		s.do(checker, approval(id))
	}
	if got = s.awaitResult(id); got.field("state") != "DONE" {
		s.Fatalf("%s ends as %v", r.route, got)
	}
	catchUp()
	return got
}

func (s *scene) awaitResult(id string) response {
	s.Helper()
	return s.await("/api/v1/actions/"+id, `"actionResult"`)
}

// Instances.

const twoTasks = `<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:z="http://camunda.org/schema/zeebe/1.0"
targetNamespace="t"><process id="%[1]s" isExecutable="true"><startEvent id="s"/><sequenceFlow id="f" sourceRef="s" targetRef="first"/>
<serviceTask id="first"><extensionElements><z:taskDefinition type="%[1]s"/></extensionElements></serviceTask>
<sequenceFlow id="g" sourceRef="first" targetRef="second"/>
<serviceTask id="second"><extensionElements><z:taskDefinition type="%[1]s"/></extensionElements></serviceTask></process></definitions>`

// deploy deploys a flow of two tasks that no worker serves, and returns its key.
func (s *scene) deploy(id string) string {
	engine := s.dial()
	defer engine.Close()
	_, err := engine.Deploy(s.Context(), sdk.Resource{Name: id + ".bpmn", Content: fmt.Appendf(nil, twoTasks, id)})
	s.must(err)
	catchUp()
	search := post("/v2/process-definitions/search", fmt.Sprintf(`{"filter":{"processDefinitionId":%q}}`, id))
	return s.do(staff, search).field("items.0.processDefinitionKey")
}

func (s *scene) creation() request {
	s.deploy(s.name)
	return post("/v2/process-instances", fmt.Sprintf(`{"processDefinitionId":%q,"variables":{"note":"n"}}`, s.name))
}

// instance returns the key of an instance that waits at the task "first". It is no payment, so it has no tenant.
func (s *scene) instance() string {
	key := s.do(member("hub"), s.creation()).field("processInstanceKey")
	s.await("/api/v1/instances/"+key, `"first"`)
	return key
}

type incident struct{ instance, job, key string }

func (s *scene) incident() incident {
	instance := s.instance()
	activation := post("/v2/jobs/activation", fmt.Sprintf(`{"type":%q,"timeout":60000,"maxJobsToActivate":1}`, s.name))
	job := s.do(member("hub"), activation).field("jobs.0.jobKey")
	s.do(member("hub"), post("/v2/jobs/"+job+"/failure", `{"retries":0,"errorMessage":"it has failed"}`))
	catchUp()
	search := post("/v2/process-instances/"+instance+"/incidents/search", "{}")
	return incident{instance, job, s.do(staff, search).field("items.0.incidentKey")}
}

func batchOperation(operation, instance string, members ...string) request {
	filter := fmt.Sprintf(`"filter":{"processInstanceKey":%q}`, instance)
	return post("/v2/process-instances/"+operation, "{"+strings.Join(append([]string{filter}, members...), ",")+"}")
}

// Payments.

func orderToShop(amount string) string {
	return `{"from":{"type":"MSISDN","id":"` + dev.Payer + `"},` +
		`"to":{"type":"ACCOUNT_ID","id":"green-shop","institution":"greenbank"},"amount":"` + amount + `","currency":"USD"}`
}

// payShop makes a payment within greenbank, so that its refund is greenbank's too.
func (s *scene) payShop() string {
	return s.awaitPayment(s.do(client, post("/v1/payments", orderToShop("10"))).field("id"), "COMMITTED")
}

// pay sends 10 USD from greenbank, and waits until the payment is in a state.
func (s *scene) pay(institution, payee, state string) string {
	body := strings.Replace(dev.TransferBody("10", "USD"), `"`+dev.Payee+`"`, fmt.Sprintf(`%q,"fspId":%q`, payee, institution), 1)
	return s.awaitPayment(s.do(client, post("/channel/transfer", body)).field("transactionId"), state)
}

func (s *scene) awaitPayment(id, state string) string {
	s.Helper()
	s.awaitState("/api/v1/transfers/"+id, state)
	catchUp()
	return id
}

func (s *scene) payOut(state string) string { return s.pay(s.name, wallet, state) }

// openPayment returns the key of the instance of a payout that has not ended.
func (s *scene) openPayment() string {
	return s.do(staff, get("/api/v1/transfers/"+s.payOut("RESERVED"))).field("processInstanceKey")
}

// receive reports 10 USD for an account on the case's rail.
func (s *scene) receive(account string) string {
	r := post("/rails/incoming/greenbank/"+s.name, fmt.Sprintf(`{"providerReference":"IN-%s","account":%q,`+
		`"payer":{"partyIdType":"MSISDN","partyIdentifier":%q},"amount":{"amount":"10","currency":"USD"}}`, s.name, account, wallet))
	return s.awaitPayment(s.succeeded(r, s.send(incomingKey, s.newKey(), r)).field("transactionId"), "COMMITTED")
}

// receivable returns the reversal of a deposit to an account that has been blocked since.
func (s *scene) receivable() string {
	account := s.account()
	deposit := s.receive("zq-" + s.name)
	s.act(withReason(account + "/block"))
	s.act(onPayment(deposit, "return", `"returnId":"BACK-`+s.name+`"`))
	return s.awaitPayment(s.await("/api/v1/transfers/"+deposit+"/money", "zq-").field("linked.0.transactionId"), "COMMITTED")
}

// creditInDoubt returns a payment whose credit bluebank never confirms.
func (s *scene) creditInDoubt() string {
	faults := []dev.Fault{
		{Kind: "answer-lost-after-commit", Target: "bluebank/credit", Count: 1},
		{Kind: "error-5xx", Target: "bluebank/status", Share: 1},
	}
	s.do(staff, request{"PUT /sim/faults", encode(map[string]any{"faults": faults})})
	return s.pay("bluebank", dev.Payee, "IN_DOUBT")
}

func onPayment(id, verb string, members ...string) request {
	return withReason("/api/v1/transfers/"+id+"/"+verb, members...)
}

// unconfirmedRefund returns a payment, and a refund of it that only an operator has declared rejected.
func (s *scene) unconfirmedRefund() (payment, refund string) {
	payment = s.receive("green-shop")
	refund = s.act(onPayment(payment, "refund")).field("actionResult.items.0.refundId")
	transfer := s.await("/api/v1/transfers/"+refund, `"transferId"`).field("details.transferId")
	s.act(onPayment(s.awaitPayment(transfer, "IN_DOUBT"), "decide", `"decision":"rejected"`))
	s.awaitPayment(transfer, "ABORTED")
	return payment, refund
}

// payAgain is the name of a case, and of its agreement and grant.
const payAgain = "pay-again"

// grantsFor returns the grants of greenbank.
func grantsFor(cases []actionCase) string {
	if !slices.ContainsFunc(cases, func(c actionCase) bool { return c.name == payAgain }) {
		return "grants: []"
	}
	return `grants: [{name: pay-again, process: pay-again, from: holder, to: counterparty, most: "20", ` +
		`limit: {period: ever, count: 5, currency: USD}}]`
}

const oneStart = `<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:z="http://camunda.org/schema/zeebe/1.0"
targetNamespace="t"><process id="pay-again" isExecutable="true"><startEvent id="s"/><sequenceFlow id="f" sourceRef="s" targetRef="pay"/>
<serviceTask id="pay"><extensionElements><z:taskDefinition type="payhub.payment.start"/><z:ioMapping>
<z:input source='={name: "first", grant: "pay-again", amount: 13, maxFees: 1}' target="request"/></z:ioMapping></extensionElements>
</serviceTask></process></definitions>`

// failedStart returns the payment of an agreement whose holder has got its funds too late.
func (s *scene) failedStart() string {
	account, engine := s.account(), s.dial()
	defer engine.Close()
	_, err := engine.Deploy(s.Context(), sdk.Resource{Name: "pay-again.bpmn", Content: []byte(oneStart)})
	s.must(err)
	catchUp()
	s.do(client, post("/v1/processes/pay-again/instances", `{"holder":{"type":"ALIAS","id":"zq-alias-pay-again"},`+
		`"counterparty":{"type":"ACCOUNT_ID","id":"green-shop","institution":"greenbank"}}`))
	failed := s.await("/api/v1/transfers?state=ABORTED&amount=13", `"ABORTED"`).field("items.0.transactionId")
	s.act(withReason(account+"/fund", `"amount":{"amount":"50","currency":"USD"}`, `"reference":"TOO-LATE"`))
	return failed
}

// draft returns a batch of one row that is held for an approval. Each case uses another amount, so that none is a duplicate.
func (s *scene) draft(amount string) string {
	file := "request_id,payer_identifier_type,payer_identifier,payee_identifier_type,payee_identifier,payee_dfsp_id,amount,currency\n" +
		fmt.Sprintf("%s,MSISDN,%s,MSISDN,%s,bluebank,%s,USD\n", s.name, dev.Payer, dev.Payee, amount)
	upload := post("/api/v1/batches", `{"tenantId":"greenbank","fileName":"wages.csv","content":"`+base64Of(file)+`"}`)
	id := s.do(staff, upload).field("batchId")
	catchUp()
	return id
}

// duplicateBatch returns a batch that is held because it repeats another. Unlike a draft, it needs no approval of itself.
func (s *scene) duplicateBatch(amount string) string {
	batch := post("/v1/batches", `{"payments":[`+orderToShop(amount)+`]}`)
	s.do(client, batch)
	catchUp()
	id := s.do(client, batch).field("id")
	catchUp()
	return id
}

// unmatchedMessage returns the key of a message in the exception queue.
func (s *scene) unmatchedMessage() string {
	message := fmt.Sprintf(`{"tenant":"greenbank","name":%q,"key":"k","id":%[1]q,"source":"x","channel":"x"}`, s.name)
	s.do(member("connector"), post("/inbox/v1/messages", message))
	return field(s.awaitItem("/api/v1/inbox?open=true&withoutBreaks=true", "name"), "key")
}

// Accounts, rails and clients.

const accounts = "/api/v1/ledgers/greenbank/accounts"

func (s *scene) opening() request {
	return withReason(accounts, `"account":"zq-`+s.name+`"`, `"displayName":"zq Holder"`, `"currency":"USD"`,
		`"aliases":[{"partyIdType":"ALIAS","partyIdentifier":"zq-alias-`+s.name+`"}]`)
}

// account opens an account, and returns its path.
func (s *scene) account() string {
	s.act(s.opening())
	return accounts + "/zq-" + s.name
}

func (s *scene) onRail(verb string, members ...string) request {
	return withReason("/api/v1/rails/greenbank/"+s.name+"/"+verb, members...)
}

// gathering returns the path of a submission with one payout.
func (s *scene) gathering() string {
	if s.hub.site != nil {
		s.awaitPayment(s.do(client, post("/v1/payments", fmt.Sprintf(portalOrder, s.name))).field("id"), "RESERVED")
	} else {
		s.pay(s.name, unansweredWallet, "RESERVED")
	}
	return "/api/v1/submissions/greenbank/" + s.name + "/" + field(s.awaitItem("/api/v1/submissions", "rail"), "id")
}

// submitted returns the path of a submission that has been sealed, once it is in a state.
func (s *scene) submitted(state string) string {
	path := s.gathering()
	s.act(withReason(path + "/seal"))
	if s.hub.site != nil { // A portal reports nothing, so the file only gets as far as the operator.
		s.do(staff, post(path+"/download", "{}"))
	} else {
		s.awaitState(path, state)
	}
	return path
}

// bankResponse returns a file by which the bank confirms the payout of a submission.
func (s *scene) bankResponse() string {
	if s.hub.site != nil {
		return fmt.Sprintf(portalResponse, filepath.Base(s.submitted("SENT")))
	}
	file, err := base64.StdEncoding.DecodeString(s.do(staff, post(s.submitted("SENT")+"/download", "{}")).field("content"))
	s.must(err)
	reference, _, _ := strings.Cut(string(file), ",")
	return reference + ",done\n"
}

func (s *scene) webhook(token string) string {
	receiver := hubtest.NewServer(s, http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	r := post("/v1/webhooks", `{"url":"`+receiver.URL+`/zq-secret","types":["payment.in_doubt"]}`)
	return s.succeeded(r, s.send(token, s.newKey(), r)).field("id")
}

// apiKey returns a key that has the name of the case.
func (s *scene) apiKey() string {
	key := s.command("apikey", "create", s.name, "--file", s.hub.keyFile, "--tenant", "greenbank")
	time.Sleep(time.Second) // The hub reads the file again.
	return key
}

// settingsInKenya returns the hub's tenants, of which greenbank has got a country.
func (s *scene) settingsInKenya() string {
	if s.hub.site != nil {
		return s.settingsWith("country: KE")
	}
	return "hub.tenants: [{id: greenbank, country: KE}, bluebank]"
}

// Reconciliation.

// reconcile runs a reconciliation of today, and returns it when it has ended or is held.
func (s *scene) reconcile(members ...string) response {
	members = append(members, `"tenantId":"greenbank"`, `"date":"`+today+`"`)
	path := "/api/v1/reconciliations/" + s.do(staff, post("/api/v1/reconciliations", "{"+strings.Join(members, ",")+"}")).field("id")
	return s.await(path, `"endedAt"`)
}

// upload reconciles a statement of the case's rail with one row. It returns the path of the run, and whether that is held.
func (s *scene) upload(amount string) (run string, held bool) {
	direction := "CR"
	if out, isDebit := strings.CutPrefix(amount, "-"); isDebit {
		amount, direction = out, "DR"
	}
	const header = "Date,Reference,Details,Amount,Direction,Currency\n"
	file := header + fmt.Sprintf("%s,%s-ROW1,Unknown row,%s,%s,USD\n", today, s.name, amount, direction)
	got := s.reconcile(fmt.Sprintf(`"statement":{"name":"statement.csv","rail":%q,"content":%q}`, s.name, base64Of(file)))
	return "/api/v1/reconciliations/" + got.field("id"), got.field("held") != ""
}

// statement is upload for a statement that counts, and returns the path of the run that has it.
func (s *scene) statement(amount string) string {
	run, held := s.upload(amount)
	if !held {
		return run
	}
	s.act(withReason(run + "/accept"))
	return "/api/v1/reconciliations/" + s.do(staff, get(run)).field("held.acceptedAs")
}

// breakOfRow returns the id of the break of a row that belongs to no payment.
func (s *scene) breakOfRow(amount string) string {
	s.statement(amount)
	return s.await("/api/v1/breaks?kind=missing-in-hub&place=rail:"+s.name, "Unknown row").field("items.0.id")
}

func onBreak(id, verb string, members ...string) request {
	return withReason("/api/v1/breaks/"+verb, append([]string{`"ids":["` + id + `"]`}, members...)...)
}

// booked returns a break that is booked as a charge.
func (s *scene) booked(members ...string) string {
	id := s.breakOfRow("-0.25")
	s.act(onBreak(id, "book", append(members, `"as":"charge"`)...))
	s.await("/api/v1/breaks/"+id, `"booked":true`)
	return id
}
