//go:build slow

package live

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// These tests replay what Payment Hub EE's connectors for M-PESA and Fineract exchange with a hub.

type variables = map[string]any

const (
	receipt       = "SIM0000001"
	loan          = "L-24450523"
	settlementJob = "transfer-settlement-fineract"
	collectionOf  = `{"payer":[{"key":"FINERACTACCOUNTID","value":"` + loan + `"},{"key":"msisdn","value":"` + customer + `"}],
		"amount":{"amount":"10","currency":"KES"},"customData":[{"key":"loanId","value":"7"}]}`
)

// siteFlows are a collection that prompts with a job type and polls, and a paybill.
func siteFlows(prompt string) []byte {
	task := func(id, jobType string) string {
		return `<serviceTask id="` + id + `"><extensionElements><z:taskDefinition type="` + jobType + `"/></extensionElements></serviceTask>`
	}
	wait := func(id, message string) string {
		return `<receiveTask id="` + id + `" messageRef="` + message + `"/><boundaryEvent id="` + id + `_late" attachedToRef="` + id + `">
			<timerEventDefinition><timeDuration>=timer</timeDuration></timerEventDefinition></boundaryEvent>`
	}
	path := func(ids ...string) (text string) {
		for i, to := range ids[1:] {
			text += fmt.Sprintf(`<sequenceFlow id="%[1]s_%[2]s" sourceRef="%[1]s" targetRef="%[2]s"/>`, ids[i], to)
		}
		return text
	}
	message := func(name string) string {
		return `<message id="` + name + `" name="` + name + `">
			<extensionElements><z:subscription correlationKey="=transactionId"/></extensionElements></message>`
	}
	return []byte(`<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:z="http://camunda.org/schema/zeebe/1.0"
		targetNamespace="t"><process id="mpesa_fineract" isExecutable="true"><startEvent id="start"/><endEvent id="end"/>` +
		task("prompt", prompt) + wait("result", "transaction-request") + task("poll", "get-transaction-status") + task("settle", settlementJob) +
		`<exclusiveGateway id="paid" default="paid_settle"/><sequenceFlow id="failed" sourceRef="paid" targetRef="end">
		<conditionExpression>=transactionFailed and isNotificationsFailureEnabled = false</conditionExpression></sequenceFlow>` +
		`<exclusiveGateway id="sent" default="sent_result"/><sequenceFlow id="unsent" sourceRef="sent" targetRef="end">
		<conditionExpression>=transactionFailed</conditionExpression></sequenceFlow>` +
		path("start", "prompt", "sent", "result", "paid", "settle", "end") + path("result_late", "poll", "result") +
		`</process><process id="inbound_fineract" isExecutable="true"><startEvent id="validated"/><endEvent id="over"/>` +
		wait("confirm", "pendingConfirmation") + task("deposit", settlementJob) + task("forget", "delete-workflow-instancekey") +
		path("validated", "confirm", "deposit", "over") + path("confirm_late", "forget", "over") +
		`</process>` + message("transaction-request") + message("pendingConfirmation") + `</definitions>`)
}

// site is a hub whose tenant keeps its connectors. The test takes their place.
type site struct {
	overdue
	gateway gatewaypb.GatewayClient
}

func startSite(t *testing.T, prompt, settings string, flags ...string) *site {
	s := &site{overdue: overdue{t: t}}
	const flows = `flows: {collection: "{scheme}_{ams}", gsma-transaction: "{subType}_{amsName}"}, ` +
		`collectionKeys: {FINERACTACCOUNTID: fineract}`
	const ownJobs = "[init-transfer, get-transaction-status, delete-workflow-instancekey]"
	s.run(flows+", "+settings, siteFlows(prompt), append(flags, "--connectors.disabled", ownJobs)...)
	s.gateway = gatewaypb.NewGatewayClient(s.Dial())
	return s
}

func (s *site) must(_ any, err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func text(value any) string {
	encoded, _ := json.Marshal(value)
	return string(encoded)
}

func (s *site) activate(jobType string) *gatewaypb.ActivatedJob {
	s.t.Helper()
	request := &gatewaypb.ActivateJobsRequest{Type: jobType, Timeout: 60_000, MaxJobsToActivate: 1, RequestTimeout: 300_000}
	stream, err := s.gateway.ActivateJobs(s.t.Context(), request)
	s.must(nil, err)
	got, err := stream.Recv()
	s.must(nil, err)
	return got.Jobs[0]
}

// work completes a job as those connectors do, with all that it was given and some flags. It returns what it was given.
func (s *site) work(jobType string, flags variables) (given variables) {
	s.t.Helper()
	job := s.activate(jobType)
	s.must(nil, json.Unmarshal([]byte(job.Variables), &given))
	returned := maps.Clone(given)
	maps.Copy(returned, flags)
	s.must(s.gateway.CompleteJob(s.t.Context(), &gatewaypb.CompleteJobRequest{JobKey: job.Key, Variables: text(returned)}))
	return given
}

// poll serves the nth query of a prompt. The connector publishes a result before it completes the job, and returns no variables. Without
// a result, it sets a longer timer on the task.
func (s *site) poll(n int, result variables) {
	s.t.Helper()
	job := s.activate("get-transaction-status")
	if result == nil {
		pending := variables{"mpesaTransactionStatusRetryCount": n, "getTransactionStatusHttpCode": 500, "timer": fmt.Sprintf("PT%dS", 32<<n)}
		set := &gatewaypb.SetVariablesRequest{ElementInstanceKey: job.ElementInstanceKey, Variables: text(pending)}
		s.must(s.gateway.SetVariables(s.t.Context(), set))
	} else {
		result["mpesaTransactionStatusRetryCount"] = n
		s.publish("transaction-request", result)
	}
	s.must(s.gateway.CompleteJob(s.t.Context(), &gatewaypb.CompleteJobRequest{JobKey: job.Key}))
}

func (s *site) publish(name string, v variables) {
	s.t.Helper()
	lifetime := map[string]int64{"transaction-request": 30_000, "pendingConfirmation": 300}[name]
	message := &gatewaypb.PublishMessageRequest{Name: name, CorrelationKey: s.id, TimeToLive: lifetime, Variables: text(v)}
	s.must(s.gateway.PublishMessage(s.t.Context(), message))
}

func (s *site) prompt() (given variables) {
	s.t.Helper()
	s.begin("/channel/collection", "collection", collectionOf, "transactionId")
	return s.work("init-transfer", variables{"transactionFailed": false, "transferCreateFailed": false, "mpesaTransactionId": "ws_CO_1"})
}

func (s *site) pay() {
	s.publish("transaction-request", variables{"transactionFailed": false, "transferCreateFailed": false, "externalId": receipt})
}

func (s *site) decide(decision string) {
	s.t.Helper()
	body := text(variables{"decision": decision, "reason": "checked at the provider"})
	a := s.Ask(http.MethodPost, "/api/v1/transfers/"+s.id+"/decide", body, "Content-Type: application/json", "X-Operator: grace")
	if a.Status/100 != 2 {
		s.t.Fatalf("%s: %d %s", decision, a.Status, a.Body)
	}
}

// shows waits until a response to Payment Hub EE's callers has some texts.
func (s *site) shows(path string, want ...string) {
	s.t.Helper()
	for _, part := range want {
		testkit.Contains(s.t, part, func() string { return s.Ask(http.MethodGet, path, "", "Platform-TenantId: greenbank").Body })
	}
}

func (s *site) expect(given, want variables) {
	s.t.Helper()
	for name, value := range want {
		if given[name] != value {
			s.t.Errorf("%s is %#v, want %#v", name, given[name], value)
		}
	}
}

const (
	keepsConnectors = "paymentHubEE: {enabled: true}"
	requestList     = "/api/v1/transactionRequests"
)

func TestAPaidCollectionOfASitesConnectors(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		export := t.TempDir()
		s := startSite(t, "init-transfer", keepsConnectors, dev.ExportTo(export)...)
		s.expect(s.prompt(), variables{
			"channelRequest": `{"amount":{"amount":"10","currency":"KES"},` +
				`"payee":{"partyIdInfo":{"partyIdType":"FINERACTACCOUNTID","partyIdentifier":"` + loan + `"}},` +
				`"payer":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":"` + customer + `"}}}`,
			"mpesaChannelRequest": `{"amount":{"amount":"10","currency":"KES"},"customData":[{"key":"loanId","value":"7"}],` +
				`"payer":[{"key":"MSISDN","value":"` + customer + `"},{"key":"FINERACTACCOUNTID","value":"` + loan + `"}]}`,
			"customData": `[{"key":"loanId","value":"7"}]`, "amount": "10", "ams": "fineract", "accountId": loan, "phoneNumber": customer,
			"timer": "PT45S", "isNotificationsSuccessEnabled": false,
		})
		atOnce := s.Ask(http.MethodPost, "/api/v1/transfers", `{"requestIds":["\"overdue\""]}`, "Platform-TenantId: greenbank",
			"Content-Type: application/json")
		if !strings.Contains(atOnce.Body, s.id) {
			t.Errorf("right after the start, a query by the quoted id gets %d %s", atOnce.Status, atOnce.Body)
		}
		s.shows(requestList, `"state":"RECEIVED"`)
		s.pay()
		s.shows(requestList, `"state":"IN_PROGRESS"`)
		s.work(settlementJob, variables{"transferSettlementFailed": false})
		s.ends(contract.Committed)
		s.shows(requestList+"?state=ACCEPTED&size=1&size=9&externalId="+receipt, s.id, `"externalId":"`+receipt+`"`, `"amount":10,`)
		if r := s.ExpectReconciled(dev.PayerBank, ""); r.Result.Payments != 1 {
			t.Errorf("%d payments were compared", r.Result.Payments)
		}
		var exported string
		testkit.Contains(t, "transferSettlementFailed", func() string {
			files, _ := filepath.Glob(filepath.Join(export, "*", "*"))
			for _, file := range files {
				content, _ := os.ReadFile(file) // a folder has none
				exported += string(content)
			}
			return exported
		})
		if !strings.Contains(exported, "mpesaChannelRequest") || strings.Contains(exported, customer) || strings.Contains(exported, loan) {
			t.Error("the export lacks the variables, or shows the phone number or the account")
		}
	})
}

func TestAPollFindsTheCollectionWhoseCallbackIsLost(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := startSite(t, "init-transfer", keepsConnectors)
		s.prompt()
		s.poll(1, variables{"transactionFailed": false, "transferCreateFailed": false, "externalId": receipt})
		s.expect(s.work(settlementJob, variables{"transferSettlementFailed": false}), variables{"externalId": receipt})
		s.ends(contract.Committed)
	})
}

func TestAPollOfOpenMFsConnectorHasNoReceipt(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := startSite(t, "init-transfer", keepsConnectors)
		s.prompt()
		s.poll(1, nil)
		s.poll(2, variables{
			"transactionFailed": false, "transferCreateFailed": false, "mpesaTransactionId": "ws_CO_1", "getTransactionStatusHttpCode": 200,
			"transferResponse-CREATE": `{"completedTimestamp":"2030-01-31T10:00:00"}`,
		})
		s.work(settlementJob, variables{"transferSettlementFailed": false})
		s.ends(contract.Committed)
	})
}

func TestFailedCollectionsOfASitesConnectors(t *testing.T) {
	hubtest.Run(t, "declined", func(t *testing.T) {
		s := startSite(t, "init-transfer", keepsConnectors)
		s.prompt()
		s.shows("/api/v1/errorcode/filter?by=errorCode&value=1032", "[]") // The connector then stops polling.
		s.publish("transaction-request", variables{"transactionFailed": true, "transferCreateFailed": true, "errorCode": "1032"})
		s.ends(contract.Aborted)
		s.shows(requestList, `"state":"FAILED"`)
		s.shows("/api/v1/transfers?page=0", `"errorInformation":"{\"errorCode\":\"GenericPayerError\"`)
	})
	hubtest.Run(t, "without a response", func(t *testing.T) {
		s := startSite(t, "init-transfer", keepsConnectors)
		s.prompt()
		s.poll(1, nil)
		s.poll(2, nil)
		s.poll(3, variables{"transactionFailed": true, "transferCreateFailed": true})
		s.ends(contract.InDoubt)
		s.shows(requestList+"?state=UNKNOWN", s.id)
	})
	for code, want := range map[string]contract.State{"400.002.02": contract.Aborted, "500.003.02": contract.InDoubt} {
		hubtest.Run(t, "the prompt gets "+code, func(t *testing.T) {
			s := startSite(t, "init-transfer", keepsConnectors)
			s.begin("/channel/collection", "collection", collectionOf, "transactionId")
			s.work("init-transfer", variables{"transactionFailed": true, "transferCreateFailed": true, "errorCode": code})
			s.ends(want)
		})
	}
	hubtest.Run(t, "paid and not credited", func(t *testing.T) {
		s := startSite(t, "init-transfer", keepsConnectors)
		s.prompt()
		s.pay()
		s.work(settlementJob, variables{"transferSettlementFailed": true, "errorCode": 500})
		s.ends(contract.InDoubt)
		s.shows(requestList, `"state":"UNKNOWN"`, receipt)
		s.decide("done")
		s.ends(contract.Committed)
	})
}

func TestACollectionThatIsCancelledAtASitesOwnJob(t *testing.T) {
	for jobs, want := range map[string]contract.State{
		"[]": contract.InDoubt,
		"[{type: init-wallet-transfer, step: collect, byMessage: true, done: [walletPaid=true]}]": contract.InDoubt,
		"[{type: init-wallet-transfer, step: none}]":                                              contract.Aborted,
	} {
		hubtest.Run(t, jobs, func(t *testing.T) {
			s := startSite(t, "init-wallet-transfer", "jobs: "+jobs)
			s.begin("/channel/collection", "collection", collectionOf, "transactionId")
			s.work("init-wallet-transfer", nil)
			s.shows(requestList, s.id)
			s.order(fmt.Sprintf("/instances/%d/cancel", s.instance))
			s.ends(want)
		})
	}
}

const (
	hashedPhone = "9a1f0c5e7b2d4a6c8e0f1b3d5a7c9e2f4b6d8a0c1e3f5b7d9a2c4e6f8b0d1a3c"
	validation  = `{"customData":[{"key":"transactionId","value":"` + receipt + `"},{"key":"amount","value":"11.00"}],` +
		`"primaryIdentifier":{"key":"FINERACTACCOUNTID","value":"` + loan + `"}}`
	// paybillStart has the phone where the account belongs, and an amount without cents, as the connector sends it.
	paybillStart = `{"type":"transfer","subType":"inbound","amount":"11","currency":"KES",
		"payer":[{"partyIdType":"MSISDN","partyIdIdentifier":"` + hashedPhone + `"}],
		"payee":[{"partyIdType":"accountId","partyIdIdentifier":"` + hashedPhone + `"}],
		"customData":[{"key":"confirmationReceived","value":false},{"key":"tenantId","value":"greenbank"},
		{"key":"partyLookupFailed","value":false},{"key":"ams","value":"fineract"},{"key":"currency","value":"KES"},
		{"key":"clientCorrelationId","value":"` + receipt + `"},{"key":"paymentScheme","value":"mpesa"},
		{"key":"initiatorFspId","value":"87654321"},{"key":"mpesaTxnId","value":"` + receipt + `"}]}`
)

func (s *site) asConnector(path, body string, header ...string) dev.Answer {
	s.t.Helper()
	return s.Ask(http.MethodPost, path, body, append(header, "Content-Type: application/json", "accountHoldingInstitutionId: greenbank")...)
}

func (s *site) startPaybill(body string) dev.Answer {
	s.t.Helper()
	a := s.asConnector("/channel/gsma/transaction", body, "amsName: fineract", "Platform-TenantId: greenbank", "X-CorrelationID: "+receipt)
	var created struct{ TransactionID string }
	a.JSON(s.t, &created)
	view, _ := s.client.Lookup(s.t.Context(), sdk.OnceKey{Tenant: dev.PayerBank, API: "gsma.transaction", Key: created.TransactionID})
	s.id, s.instance = created.TransactionID, view.Key
	return a
}

func (s *site) confirm(amount string) variables {
	s.t.Helper()
	const request = `{"payee":{"partyIdInfo":{"partyIdType":"FINERACTACCOUNTID","partyIdentifier":"` + loan + `"}}}`
	confirmation := variables{
		"confirmationReceived": true, "channelRequest": request, "amount": amount, "accountId": loan, "phoneNumber": hashedPhone,
		"transactionId": receipt, "externalId": receipt, "mpesaTransactionId": receipt, "correlationId": s.id, "transferCreateFailed": false,
	}
	s.publish("pendingConfirmation", confirmation)
	return confirmation
}

func TestAPaybillOfASitesConnectors(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		const verdict = `{"reconciled":true,"transactionId":"` + receipt + `"}`
		validator := hubtest.NewServer(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if body, _ := io.ReadAll(r.Body); r.URL.Path == "/api/v1/paybill/validate/fineract" && string(body) == validation {
				_, _ = io.WriteString(w, verdict)
			}
		}))
		t.Cleanup(validator.Close)
		named := hubtest.NewServer(t, http.HandlerFunc(func(http.ResponseWriter, *http.Request) { t.Error("amsUrl was called") }))
		t.Cleanup(named.Close)
		s := startSite(t, "init-transfer", fmt.Sprintf("paymentHubEE: {enabled: true, validators: [{ams: fineract, url: %q}]}", validator.URL))
		for _, c := range []struct{ ams, body, want string }{
			{"fineract", validation, verdict}, {"roster", validation, "paymentHubEE.validators"}, {"fineract", "{}", "CommunicationError"},
		} {
			a := s.asConnector("/accounts/validate/MSISDN/"+hashedPhone, c.body, "amsName: "+c.ams, "amsUrl: "+named.URL)
			if !strings.Contains(a.Body, c.want) {
				t.Errorf("the validation at %s gets %d %s", c.ams, a.Status, a.Body)
			}
		}
		for _, forged := range [][2]string{{"false", "true"}, {"mpesaTxnId", "Credit"}, {"mpesaTxnId", "batchRow"}} {
			a := s.startPaybill(strings.Replace(paybillStart, forged[0], forged[1], 1))
			if a.Status != http.StatusBadRequest || strings.Contains(a.Body, "errorParameters") {
				t.Errorf("a start with %s gets %d %s", forged[1], a.Status, a.Body)
			}
		}
		s.startPaybill(paybillStart)
		s.shows("/api/v1/transfers?page=0", `"statusDetail":"RECEIVED"`)
		confirmation := s.confirm("11.00")
		given := s.work(settlementJob, variables{"transferSettlementFailed": false})
		s.expect(given, confirmation)
		s.expect(given, variables{"mpesaTxnId": receipt, "initiatorFspId": "87654321"})
		s.ends(contract.Committed)
		s.shows("/api/v1/transfers?page=0&transactionId="+s.id, `"status":"COMPLETED"`, `"payeePartyId":"`+loan+`"`, `"amount":11,`)
	})
}

func TestAPaybillWithoutAConfirmationIsInDoubt(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := startSite(t, "init-transfer", "paymentHubEE: {enabled: true, timer: 2s}")
		s.startPaybill(paybillStart)
		s.work("delete-workflow-instancekey", nil)
		s.ends(contract.InDoubt)
		s.decide("rejected")
		s.ends(contract.Aborted)
	})
}

func TestAConfirmedPaybillThatIsInDoubt(t *testing.T) {
	for _, c := range []struct {
		name, amount string
		isUncredited bool
		reason       string
	}{
		{"not credited", "11.00", true, "the step deposit"},
		{"another amount", "12.00", false, "the provider has confirmed 12.00"},
	} {
		hubtest.Run(t, c.name, func(t *testing.T) {
			s := startSite(t, "init-transfer", keepsConnectors)
			s.startPaybill(paybillStart)
			s.confirm(c.amount)
			s.work(settlementJob, variables{"transferSettlementFailed": c.isUncredited})
			s.ends(contract.InDoubt)
			s.shows("/v1/payments/"+s.id, c.reason)
		})
	}
}
