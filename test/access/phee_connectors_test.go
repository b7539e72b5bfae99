//go:build integration || slow

package access

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk"
	pb "github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/flows/contract"
	payhub "github.com/payhub/payhub/hub"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// siteCollection prompts a payer by a job of the site's own, and waits for the provider's callback.
const siteCollection = `<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:z="http://camunda.org/schema/zeebe/1.0"
targetNamespace="t"><message id="m" name="wallet-callback"><extensionElements>
<z:subscription correlationKey="=transactionId"/></extensionElements></message>
<process id="wallet_flow_roster-greenbank" isExecutable="true"><startEvent id="s"/><sequenceFlow id="a" sourceRef="s" targetRef="prompt"/>
<serviceTask id="prompt"><extensionElements><z:taskDefinition type="site-prompt"/></extensionElements></serviceTask>
<sequenceFlow id="b" sourceRef="prompt" targetRef="wait"/><receiveTask id="wait" messageRef="m"/></process></definitions>`

const siteFlow = "wallet_flow_roster-greenbank"

// startSite runs a hub whose tenants come from Payment Hub EE.
func startSite(t *testing.T, flags ...string) *hub {
	const tenants = `[{id: greenbank, flows: {collection: "{scheme}_flow_{ams}-{dfspid}"}}, bluebank,
		{id: redbank, flows: {collection: "{scheme}_flow_{ams}-{dfspid}", payment-transfer: pay, transaction-request: request}}]`
	h := startWith(t, newProvider(t), append([]string{"--hub.tenants", tenants}, flags...)...)
	h.deploy("collection.bpmn", siteCollection)
	return h
}

// attach runs a sidecar with a new key, and returns a client of it that has no credential.
func (h *hub) attach(name string, rights ...string) *sdk.Client {
	return h.runSidecar(h.apikey(append([]string{"create", name, "--role", "worker"}, rights...)...))
}

func (h *hub) runSidecar(key string) *sdk.Client {
	environ := []string{"PAYHUB_TOKEN=" + key}
	address := hubtest.FreeAddress(h.t)
	ctx, stop := context.WithCancel(context.Background())
	var log logBuffer
	ended := make(chan int, 1)
	go func() {
		ended <- payhub.Run(ctx, []string{"phee", "sidecar", "--listen", address, "--address", h.GRPC}, environ, &log, &log)
	}()
	h.t.Cleanup(func() {
		if stop(); <-ended != 0 {
			h.t.Errorf("the sidecar has failed: %s", log.String())
		}
	})
	testkit.Eventually(h.t, "the sidecar listens", func() bool { return strings.Contains(log.String(), "forwarding") })
	client, err := hubtest.Dial(address)
	h.must(err)
	h.t.Cleanup(func() { client.Close() })
	return client
}

// collection has the variables with which Payment Hub EE's channel connector starts one.
func collection(id, requestID string) map[string]any {
	return map[string]any{
		"transactionId": id, "clientCorrelationId": requestID, "tenantId": "greenbank", "amount": "250", "currency": "KES",
		"channelRequest": `{"amount":{"amount":"250","currency":"KES"},` +
			`"payer":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":"254700000001"}},` +
			`"payee":{"partyIdInfo":{"partyIdType":"ACCOUNTID","partyIdentifier":"42"}}}`,
	}
}

func activateOne(ctx context.Context, connector *sdk.Client, jobType string) (*pb.ActivatedJob, error) {
	stream, err := connector.Gateway().ActivateJobs(ctx, &pb.ActivateJobsRequest{
		Type: jobType, Worker: "site", Timeout: time.Minute.Milliseconds(), MaxJobsToActivate: 1,
	})
	if err != nil {
		return nil, err
	}
	batch, err := stream.Recv()
	if err != nil {
		return nil, err
	}
	return batch.Jobs[0], nil
}

func (h *hub) asGreenClient(request, body string, headers ...string) response {
	h.t.Helper()
	return h.as("green-client", request, body, append(headers, "Platform-TenantId", "greenbank")...)
}

func (h *hub) awaitListed(id, state string) (shown response) {
	h.t.Helper()
	testkit.Eventually(h.t, id+" is "+state, func() bool {
		shown = h.as("green-operator", "GET /api/v1/transfers/"+id, "")
		return shown.field("state") == state
	})
	return shown
}

func TestAChannelsOwnStartIsAPaymentLikeAnyOther(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h, ctx := startSite(t), t.Context()
		channel := h.attach("channel", "--job-type", "site-prompt", "--process", siteFlow+",undeployed_flow_roster-greenbank")
		if _, err := channel.Create(ctx, "undeployed_flow_roster-greenbank", collection("t-0", "order-1")); err == nil {
			t.Fatal("a flow that is not deployed has started")
		}
		first, err := channel.Create(ctx, siteFlow, collection("t-1", "order-1"))
		h.must(err)
		if again, err := channel.Create(ctx, siteFlow, collection("t-1", "order-1")); again != first || err != nil {
			t.Errorf("the same start again: %v, %v", again, err)
		}
		for _, id := range []string{"t-0", "t-2"} {
			if _, err := channel.Create(ctx, siteFlow, collection(id, "order-1")); status.Code(err) != codes.AlreadyExists {
				t.Errorf("the caller's repeat as %s: %v", id, err)
			}
		}
		if got := h.asGreenClient("GET /channel/txnState/order-1", ""); got.field("transactionId") != "t-1" {
			t.Errorf("by the caller's key: %s", got.body)
		}
		if got := h.want(http.StatusOK, h.asGreenClient("GET /v1/payments/t-1", "")); !strings.Contains(got.body, "key:channel") {
			t.Errorf("its creator is missing: %s", got.body)
		}

		job, err := activateOne(ctx, channel, "site-prompt")
		h.must(err)
		if !strings.Contains(job.Variables, `"amount":"250"`) {
			t.Errorf("the connector gets %s", job.Variables)
		}
		h.awaitListed("t-1", "RECEIVED")
		h.run("green-operator", "payment", "cancel", "t-1", "--reason", "the payer has called")
		if shown := h.awaitListed("t-1", "IN_DOUBT"); shown.field("amount") != "250" || shown.field("payer") != "MSISDN:254700000001" {
			t.Errorf("it is shown as %s", shown.body)
		}
		h.want(http.StatusNotFound, h.as("red-operator", "GET /api/v1/transfers/t-1", ""))
		h.run("green-operator", "payment", "decide", "t-1", "succeeded", "--reason", "it is on the statement")
		h.awaitListed("t-1", "COMMITTED")
		if got := h.asGreenClient("GET /channel/transfer/t-1", ""); got.field("transferState") != "COMMITTED" {
			t.Errorf("after the decision: %s", got.body)
		}
		if listed := h.as("viewer", "GET /api/v1/transfers", "").values("transactionId"); len(listed) != 1 {
			t.Errorf("the payments are %v", listed)
		}
	})
}

func TestTheFlagsOfAChannelsOwnStartGiveItsStatus(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		const tenants = `[{id: greenbank, flows: {collection: "{scheme}_flow_{ams}-{dfspid}"}, paymentHubEE: {enabled: true},
			jobs: [{type: site-prompt, step: collect, byMessage: true, done: [walletPaid=true], rejected: [walletDeclined=true]}]},
			bluebank, redbank]`
		const deposit = "transfer-settlement-fineract"
		h, ctx := startWith(t, newProvider(t), "--hub.tenants", tenants), t.Context()
		h.deploy("collection.bpmn", strings.Replace(siteCollection, "</process>", `<sequenceFlow id="c" sourceRef="wait" targetRef="paid"/>
			<exclusiveGateway id="paid" default="e"/><sequenceFlow id="e" sourceRef="paid" targetRef="end"/><endEvent id="end"/>
			<sequenceFlow id="d" sourceRef="paid" targetRef="deposit"><conditionExpression>=walletPaid = true</conditionExpression></sequenceFlow>
			<serviceTask id="deposit"><extensionElements><z:taskDefinition type="`+deposit+`"/></extensionElements></serviceTask></process>`, 1))
		channel := h.attach("channel", "--job-type", "site-prompt,"+deposit, "--process", siteFlow, "--message", "wallet-callback")
		work := func(jobType, flags string) {
			job, err := activateOne(ctx, channel, jobType)
			h.must(err)
			h.must(failure(channel.Gateway().CompleteJob(ctx, &pb.CompleteJobRequest{JobKey: job.Key, Variables: flags})))
		}
		for _, c := range []struct{ id, callback, deposited, want string }{
			{"paid", `{"walletPaid":true}`, `{"transferSettlementFailed":false}`, "COMMITTED"},
			{"not-credited", `{"walletPaid":true}`, `{"transferSettlementFailed":true}`, "IN_DOUBT"},
			{"declined", `{"walletDeclined":true}`, "", "ABORTED"},
			{"unproved", `{"walletPaid":false}`, "", "IN_DOUBT"},
		} {
			h.must(failure(channel.Create(ctx, siteFlow, collection(c.id, "order-"+c.id))))
			work("site-prompt", "{}")
			callback := &pb.PublishMessageRequest{Name: "wallet-callback", CorrelationKey: c.id, TimeToLive: 30_000, Variables: c.callback}
			h.must(failure(channel.Gateway().PublishMessage(ctx, callback)))
			if c.deposited != "" {
				work(deposit, c.deposited)
			}
			h.awaitListed(c.id, c.want)
		}
	})
}

// polledCollection credits the payer's account unless its poll has reported a failure.
const polledCollection = `<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:z="http://camunda.org/schema/zeebe/1.0"
targetNamespace="t"><process id="` + siteFlow + `" isExecutable="true"><startEvent id="s"/>
<sequenceFlow id="a" sourceRef="s" targetRef="poll"/>
<serviceTask id="poll"><extensionElements><z:taskDefinition type="site-poll"/></extensionElements></serviceTask>
<sequenceFlow id="b" sourceRef="poll" targetRef="paid"/><exclusiveGateway id="paid" default="d"/><endEvent id="end"/>
<sequenceFlow id="c" sourceRef="paid" targetRef="end"><conditionExpression>=transactionFailed = true</conditionExpression></sequenceFlow>
<sequenceFlow id="d" sourceRef="paid" targetRef="credit"/>
<serviceTask id="credit"><extensionElements><z:taskDefinition type="site-credit"/></extensionElements></serviceTask>
</process></definitions>`

func TestVariablesThatASidecarHasAcknowledgedAreStored(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		const tenants = `[{id: greenbank, flows: {collection: "{scheme}_flow_{ams}-{dfspid}"}, paymentHubEE: {enabled: true}}, bluebank, redbank]`
		h, ctx := startWith(t, newProvider(t), "--hub.tenants", tenants), t.Context()
		h.deploy("collection.bpmn", polledCollection)
		key := h.apikey("create", "wallet", "--role", "worker", "--job-type", "site-poll", "--process", siteFlow)
		first := h.runSidecar(key)
		for id, afterwards := range map[string]func() *sdk.Client{
			"restart":   func() *sdk.Client { return h.runSidecar(key) },
			"lease-end": func() *sdk.Client { time.Sleep(2 * time.Minute); return first },
		} {
			started, err := first.Create(ctx, siteFlow, collection(id, ""))
			h.must(err)
			job, err := activateOne(ctx, first, "site-poll")
			h.must(err)
			declined := &pb.SetVariablesRequest{ElementInstanceKey: job.ElementInstanceKey, Variables: `{"transactionFailed":true}`}
			h.must(failure(first.Gateway().SetVariables(ctx, declined)))
			h.must(failure(afterwards().Gateway().CompleteJob(ctx, &pb.CompleteJobRequest{JobKey: job.Key})))
			if view, err := h.dial(sdk.WithToken(h.idp.Token("hub"))).LookupInstance(ctx, started.Key); !view.Completed {
				t.Errorf("%s: the declined collection waits for its credit: %s, %v", id, view.Variables, err)
			}
		}
	})
}

func TestOnlyAGrantStartsATenantsFlow(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startSite(t)
		start := func(user, tenant, more string) response {
			variables := collection("t-1", "")
			variables["tenantId"] = tenant
			text, _ := json.Marshal(variables) // strings only
			return h.as(user, "POST /v2/process-instances", `{"processDefinitionId":"`+siteFlow+`","variables":`+string(text)+more+`}`)
		}
		h.want(http.StatusForbidden, start("worker", "greenbank", ""))
		h.want(http.StatusBadRequest, start("channel", "redbank", ""))
		h.want(http.StatusBadRequest, start("channel", "greenbank", `,"awaitCompletion":true`))
		h.want(http.StatusBadRequest, start("channel", "greenbank", `,"startInstructions":[{"elementId":"wait"}]`))
		h.want(http.StatusOK, start("channel", "greenbank", ""))
		h.want(http.StatusOK, h.asGreenClient("GET /channel/transfer/t-1", ""))
	})
}

func TestAChannelStartsTransfersAndRequestsToPay(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startSite(t)
		channel := h.dial(sdk.WithToken(h.idp.Token("channel")))
		for _, flow := range []string{"pay", "request"} {
			h.deploy(flow+".bpmn", strings.Replace(siteCollection, siteFlow, flow, 1))
		}
		for _, c := range []struct{ id, flow, payer, payee, path string }{
			{"to-tenant", "pay", "redbank", "bluebank", "/api/v1/transfers?payeeTenant=bluebank"},
			{"to-outside", "pay", "redbank", "elsewhere", "/api/v1/transfers?tenant=redbank"},
			{"request", "request", "bluebank", "redbank", "/api/v1/transfers?requests=true"},
		} {
			party := func(fsp string) string {
				return `{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":"` + bluePhone + `","fspId":"` + fsp + `"}}`
			}
			request := `{"payer":` + party(c.payer) + `,"payee":` + party(c.payee) + `,"amount":{"amount":"10.50","currency":"USD"}}`
			_, err := channel.Create(t.Context(), c.flow, map[string]any{"transactionId": c.id, "channelRequest": request})
			h.must(err)
			h.want(http.StatusOK, h.as("red-client", "GET /channel/transfer/"+c.id, "", "Platform-TenantId", "redbank"))
			testkit.Eventually(t, c.id+" is listed", func() bool {
				return slices.Contains(h.as("red-operator", "GET "+c.path, "").values("transactionId"), c.id)
			})
		}
	})
}

func failure[T any](_ T, err error) error { return err }

func TestASidecarOpensOnlyWhatItsKeyLists(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h, ctx := startSite(t), t.Context()
		h.deploy("letter.bpmn", strings.Replace(model, "=kind", "mail.send", 1))
		own := h.dial(sdk.WithToken(h.idp.Token("hub")))
		letter, err := own.Create(ctx, "letter", nil)
		h.must(err)
		foreign, err := activateOne(ctx, own, "mail.send")
		h.must(err)
		connector := h.attach("wallet", "--job-type", "site-prompt", "--process", siteFlow+",letter",
			"--message", "wallet-callback,"+contract.MessageManualRecovery)
		paid, err := connector.Create(ctx, siteFlow, collection("t-1", ""))
		h.must(err)
		g := connector.Gateway()
		publish := func(name string) error {
			return failure(g.PublishMessage(ctx, &pb.PublishMessageRequest{Name: name, CorrelationKey: "t-1"}))
		}
		set := func(element int64) error {
			return failure(g.SetVariables(ctx, &pb.SetVariablesRequest{ElementInstanceKey: element, Variables: `{"polls":1,"timer":"PT1M"}`}))
		}
		byKey := &pb.CreateProcessInstanceRequest{BpmnProcessId: siteFlow, ProcessDefinitionKey: letter.DefinitionKey}
		for want, calls := range map[codes.Code]map[string]error{
			codes.PermissionDenied: {
				"another job type":        failure(activateOne(ctx, connector, "mail.send")),
				"another message":         publish("other"),
				"an operator's decision":  publish(contract.MessageManualRecovery),
				"another tenant's flow":   failure(connector.Create(ctx, "wallet_flow_roster-redbank", collection("t-2", ""))),
				"a flow of no tenant":     failure(connector.Create(ctx, "letter", nil)),
				"a definition's key":      failure(g.CreateProcessInstance(ctx, byKey)),
				"an instance's variables": set(paid.Key),
				"another job's variables": set(foreign.ElementInstanceKey),
			},
			codes.NotFound: {"another worker's job": failure(g.CompleteJob(ctx, &pb.CompleteJobRequest{JobKey: foreign.Key}))},
			codes.Unimplemented: {
				"a cancellation": failure(g.CancelProcessInstance(ctx, &pb.CancelProcessInstanceRequest{ProcessInstanceKey: paid.Key})),
				"a deployment":   failure(g.DeployResource(ctx, &pb.DeployResourceRequest{})),
				"an incident":    failure(g.ResolveIncident(ctx, &pb.ResolveIncidentRequest{IncidentKey: paid.Key})),
			},
		} {
			for name, err := range calls {
				if status.Code(err) != want {
					t.Errorf("%s: %v, want %s", name, err, want)
				}
			}
		}

		job, err := activateOne(ctx, connector, "site-prompt")
		h.must(err)
		h.must(set(job.ElementInstanceKey))
		h.must(failure(g.CompleteJob(ctx, &pb.CompleteJobRequest{JobKey: job.Key, Variables: `{"timer":"PT2M"}`})))
		if err := set(job.ElementInstanceKey); status.Code(err) != codes.PermissionDenied {
			t.Errorf("the variables of a completed job: %v", err)
		}
		time.Sleep(time.Second)
		h.must(publish("wallet-callback"))
		time.Sleep(time.Second)
		view, err := own.LookupInstance(ctx, paid.Key)
		if got := string(view.Variables); !view.Completed || !strings.Contains(got, `"polls":1`) || !strings.Contains(got, `"timer":"PT2M"`) {
			t.Errorf("the instance is %+v with %s, %v", view.Instance, got, err)
		}
	})
}

func TestASidecarRejectsAWideKeyAndAnOpenAddress(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, newProvider(t))
		run := func(token, address, want string) {
			if out, code := h.command([]string{"PAYHUB_TOKEN=" + token}, "phee", "sidecar", "--listen", address); !strings.Contains(out, want) {
				t.Errorf("%s: exit code %d, %s", address, code, out)
			}
		}
		for _, token := range []string{
			h.idp.Token("hub"), h.idp.Token("worker"), h.idp.Token("channel"), h.idp.Token("both", "mail-worker", "deployer"),
			h.apikey("create", "all", "--role", "worker", "--job-type", "*"),
		} {
			run(token, "127.0.0.1:0", "too wide for a sidecar")
		}
		for _, address := range []string{":0", "0.0.0.0:0", "localhost:0"} {
			run(h.idp.Token("mail-worker"), address, "not a loopback address")
		}
		out, _ := h.command(nil, "apikey", "create", "m", "--role", "worker", "--message", "m", "--file", h.keyFile())
		if !strings.Contains(out, "only a worker with job types") {
			t.Errorf("a key with messages alone: %s", out)
		}
	})
}
