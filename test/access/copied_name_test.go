//go:build integration || slow

package access

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// gossipingHook passes the payee's name through a decision, a signal, a user task, a message, a job and a FEEL error. It then rejects
// the payment, with the name as the code and in the reason.
const gossipingHook = `<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:zeebe="http://camunda.org/schema/zeebe/1.0"
id="d" targetNamespace="t"><signal id="seen" name="seen"/>
<message id="m" name="cleared"><extensionElements><zeebe:subscription correlationKey="=payment.payeeName"/></extensionElements></message>
<process id="gossip" isExecutable="true"><startEvent id="s"/><parallelGateway id="fork"/>
<businessRuleTask id="decide"><extensionElements><zeebe:calledDecision decisionId="echo" resultVariable="customer"/></extensionElements>
</businessRuleTask>
<intermediateThrowEvent id="signal"><extensionElements><zeebe:ioMapping><zeebe:input source="=customer" target="about"/></zeebe:ioMapping>
</extensionElements><signalEventDefinition signalRef="seen"/></intermediateThrowEvent>
<intermediateCatchEvent id="wait"><messageEventDefinition messageRef="m"/></intermediateCatchEvent>
<userTask id="review"><extensionElements><zeebe:userTask/><zeebe:ioMapping>
<zeebe:input source='={status: customer, reference: customer, action: customer}' target="card"/>
<zeebe:output source="=false" target="allowed"/><zeebe:output source="=customer" target="errorCode"/>
<zeebe:output source='=customer + " is on the list"' target="errorMessage"/></zeebe:ioMapping></extensionElements></userTask>
<endEvent id="end"><terminateEventDefinition/></endEvent>
<serviceTask id="check"><extensionElements><zeebe:taskDefinition type="check"/>
<zeebe:taskHeaders><zeebe:header key="watch" value="Zqann Zqlee"/></zeebe:taskHeaders></extensionElements></serviceTask>
<boundaryEvent id="caught" attachedToRef="check"><errorEventDefinition/></boundaryEvent>
<scriptTask id="broken"><extensionElements><zeebe:script expression="=assert(1, false, payment.payeeName)" resultVariable="x"/>
</extensionElements></scriptTask>
<sequenceFlow id="a" sourceRef="s" targetRef="fork"/><sequenceFlow id="b" sourceRef="fork" targetRef="decide"/>
<sequenceFlow id="c" sourceRef="decide" targetRef="signal"/><sequenceFlow id="e" sourceRef="signal" targetRef="wait"/>
<sequenceFlow id="f" sourceRef="wait" targetRef="review"/><sequenceFlow id="g" sourceRef="review" targetRef="end"/>
<sequenceFlow id="h" sourceRef="fork" targetRef="check"/><sequenceFlow id="i" sourceRef="fork" targetRef="broken"/>
</process></definitions>`

const echoDecision = `<definitions xmlns="https://www.omg.org/spec/DMN/20191111/MODEL/" id="g" name="G" namespace="n">
<decision id="echo" name="Echo"><decisionTable><input id="i"><inputExpression><text>payment.payeeName</text></inputExpression></input>
<output id="o"/><rule id="r"><inputEntry><text>-</text></inputEntry><outputEntry><text>payment.payeeName</text></outputEntry></rule>
</decisionTable></decision></definitions>`

const copiedName = "Zqann Zqlee"

// gossip makes a payment that gossipingHook rejects.
func (h *hub) gossip() (transaction string) {
	_, err := h.dial(sdk.WithToken(h.idp.Token("hub"))).Deploy(h.t.Context(),
		sdk.Resource{Name: "gossip.bpmn", Content: []byte(gossipingHook)}, sdk.Resource{Name: "echo.dmn", Content: []byte(echoDecision)})
	h.must(err)
	h.want(http.StatusOK, h.as("operator", "POST /api/v1/ledgers/bluebank/accounts", `{"reason":"test","account":"4471902",
		"displayName":"`+copiedName+`","currency":"USD","aliases":[{"partyIdType":"MSISDN","partyIdentifier":"27719990001"}]}`))
	body := strings.Replace(transferBody, bluePhone, "27719990001", 1)
	transaction = h.want(http.StatusOK, h.as("green-client", "POST /channel/transfer", body,
		"Platform-TenantId", "greenbank", "X-CorrelationID", "first", "X-PayeeDFSP-ID", "bluebank")).field("transactionId")
	time.Sleep(2 * time.Second)
	work := func(status int, path, body string) response {
		return h.want(status, h.as("worker", "POST /v2/"+path, strings.ReplaceAll(body, "NAME", copiedName)))
	}
	for _, outcome := range []struct{ path, body string }{
		{"failure", `{"retries":1,"errorMessage":"no record of NAME"}`}, {"error", `{"errorCode":"NAME","errorMessage":"NAME is listed"}`},
	} {
		job := work(http.StatusOK, "jobs/activation", `{"type":"check","timeout":60000,"maxJobsToActivate":1}`).values("jobKey")[0]
		work(http.StatusNoContent, "jobs/"+job+"/"+outcome.path, outcome.body)
	}
	work(http.StatusOK, "messages/publication", `{"name":"cleared","correlationKey":"NAME","messageId":"NAME","variables":{"of":"NAME"}}`)
	task, _ := h.openTask("")
	h.want(http.StatusNoContent, h.complete("approver", task, `{"remark":"called `+copiedName+`"}`))
	h.awaitState(transaction, "ABORTED")
	time.Sleep(20 * time.Second) // until the exporters have flushed
	return transaction
}

func TestANameThatAHookCopiesStaysInside(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		masked, unmasked := t.TempDir(), t.TempDir()
		const all = "payments: true, filter: {records: [event, command, rejection], include: [usual, job_batch, process_event, journal]}"
		h := start(t, newProvider(t), "--log.level", "debug",
			"--hub.tenants", "[{id: greenbank, hooks: {payer: {screening: {process: gossip}}}}, bluebank, redbank]", "--exporters",
			fmt.Sprintf("[{kind: file, dir: %s, %[3]s}, {kind: file, id: plain, dir: %[2]s, mask: false, %[3]s}]", masked, unmasked, all))
		transaction := h.gossip()
		plain := h.exported(unmasked)
		for _, way := range []string{
			"VARIABLE", "DECISION_EVALUATION", "SIGNAL", "MESSAGE", "MESSAGE_SUBSCRIPTION", "USER_TASK", "JOB", "INCIDENT", "JOURNAL",
			"payhub.payment.aborted",
		} {
			if !hasLineWith(plain, `:"`+way+`"`, copiedName) {
				t.Errorf("the name did not reach %s", way)
			}
		}
		outside := map[string]string{"the masked stream": h.exported(masked), "the log": h.log.String()}
		for where, text := range outside {
			if !strings.Contains(text, transaction) {
				t.Errorf("%s lacks the payment", where)
			}
		}
		requests := append(reads(transaction), "GET /api/v1/transfers/"+transaction+"/record")
		for _, key := range h.as("operator", "GET /api/v1/instances?limit=100", "").values("processInstanceKey") {
			requests = append(requests, reads(key)...)
		}
		for _, request := range requests {
			outside["a viewer's "+request] = h.read("viewer", request).body
		}
		for where, text := range outside {
			for _, leak := range planted.FindAllString(withoutRandomText(text), 3) {
				t.Errorf("%s: %s", where, leak)
			}
		}
	})
}

func hasLineWith(text, one, other string) bool {
	for line := range strings.Lines(text) {
		if strings.Contains(line, one) && strings.Contains(line, other) {
			return true
		}
	}
	return false
}
