//go:build integration || slow

package upgrade

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/testkit/phee/retiredflows"
)

// withoutLegsArchive was written by d9c5d79a, the last release that has built-in flows without legs. So -release does not record it.
const withoutLegsArchive = "testdata/without-legs8.tar.gz"

var withoutLegsBy = flag.String("without-legs-by", "", "record "+withoutLegsArchive+" with this binary of d9c5d79a")

// releasedDefaults make d9c5d79a pay with its flows without legs.
var releasedDefaults = []string{"--hub.defaultFlows", "released"}

// withoutLegs names what each data folder of the archive has. The maps have transaction ids.
type withoutLegs struct {
	Mojaloop    mojaloopPayments
	Mobile      mobilePayments
	Phee        string
	ChangedCopy map[string]string
	StoredModel string
}

func TestHubsThatPaidWithoutLegs(t *testing.T) {
	if *withoutLegsBy != "" {
		h := &hub{t: t, binary: *withoutLegsBy, dir: t.TempDir()}
		c := withoutLegs{h.leaveMojaloop(), h.leaveMobile(), h.leavePhee(), h.leaveChangedCopy(), h.leaveStoredModel()}
		h.packWith(c, withoutLegsArchive)
	}
	t.Parallel()
	for name, test := range map[string]func(*hub, withoutLegs){
		"Mojaloop payments finish, and one is refunded": func(h *hub, c withoutLegs) { h.finishMojaloop(c.Mojaloop) },
		"mobile money payments finish":                  func(h *hub, c withoutLegs) { h.finishMobile(c.Mobile) },
		"a flow of Payment Hub EE's jobs finishes":      func(h *hub, c withoutLegs) { h.finishPhee(c.Phee) },
		"a changed copy of a flow must be bound":        func(h *hub, c withoutLegs) { h.bindChangedCopy(c.ChangedCopy) },
		"a stored model without legs needs a binding":   func(h *hub, c withoutLegs) { h.replaceStoredModel(c.StoredModel) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(unpack[withoutLegs](t, withoutLegsArchive))
		})
	}
}

// begin starts a payment of greenbank, or repeats the request, and returns its transaction id.
func (h *hub) begin(key, path, body string, headers ...string) string {
	h.t.Helper()
	return h.await(`"transactionId":"([^"]+)"`, func() string { return h.do("POST", path, body, append(headers, "X-CorrelationID", key)...) })
}

// awaitState waits until a payment's tenant, which is greenbank by default, reads a state.
func (h *hub) awaitState(id, state string, headers ...string) {
	h.t.Helper()
	h.await(`"transferState":"`+state+`"`, func() string { return h.send("GET", "/channel/transfer/"+id, "", headers...) })
}

// expectBooks waits for the balances of greenbank's payer and bluebank's payee, with nothing held.
func (h *hub) expectBooks(green, blue string) {
	h.t.Helper()
	h.awaitGet("/sim/ledgers/greenbank/accounts", `"green-1"[^}]*"balance":"`+green+`","held":"0.00"`)
	h.awaitGet("/sim/ledgers/bluebank/accounts", `"blue-1"[^}]*"balance":"`+blue+`","held":"0.00"`)
}

// expectNothingOpen waits until every payment has ended, and nothing waits for an operator.
func (h *hub) expectNothingOpen() {
	h.t.Helper()
	h.expectAllEnded()
	h.awaitGet("/api/v1/inbox?open=true", `"items":\[\]`)
}

// expectAllEnded waits until every payment has ended, without an incident.
func (h *hub) expectAllEnded() {
	h.t.Helper()
	for _, state := range []string{"RECEIVED", "RESERVED", "IN_DOUBT"} {
		h.awaitGet("/api/v1/transfers?state="+state, `"items":\[\]`)
	}
	h.awaitGet("/api/v1/incidents", `"items":\[\]`)
}

// expectRefusal sends a new payment once. The response must be 503, and name the fix.
func (h *hub) expectRefusal(path, body, fix string) {
	h.t.Helper()
	if got := h.send("POST", path, body, "X-CorrelationID", "refused"); !strings.HasPrefix(got, "503") || !strings.Contains(got, fix) {
		h.t.Errorf("a new payment gets %s, want 503 with %q", got, fix)
	}
}

func (h *hub) startWithPhee() {
	h.start("--data", "phee", "--hub.tenants", "[{id: greenbank, flows: {payment-transfer: approved-deposit}}, bluebank]")
}

// leavePhee leaves a payment of 10 whose flow has Payment Hub EE's job types. It holds the money, and waits for the job approve.
func (h *hub) leavePhee() string {
	h.startWithPhee()
	model, err := filepath.Abs("testdata/approved-deposit.bpmn")
	must(h.t, err)
	h.run("deploy", model)
	id := h.pay("deposit", "10.00")
	h.awaitGet("/api/v1/jobs", `"approve"`)
	h.awaitState(id, "RESERVED")
	h.kill()
	return id
}

func (h *hub) finishPhee(id string) {
	h.startWithPhee()
	h.awaitState(id, "RESERVED")
	h.awaitGet("/sim/ledgers/greenbank/accounts", `"balance":"1000.00","held":"10.00"`)
	h.complete("approve")
	h.awaitState(id, "COMMITTED")
	h.expectBooks("990.00", "10.00")

	next := h.pay("next", "1.00")
	h.complete("approve")
	h.awaitState(next, "COMMITTED")
	h.expectBooks("989.00", "11.00")
	h.expectNothingOpen()
}

// applyTenants runs payhub config apply with further settings of greenbank, which begin with a comma.
func (h *hub) applyTenants(greenbank string) {
	h.applySettings("hub: {tenants: [{id: greenbank, partialRefunds: true" + greenbank + "}, bluebank]}")
}

func (h *hub) applySettings(document string) {
	file := filepath.Join(h.t.TempDir(), "payhub.yaml")
	must(h.t, os.WriteFile(file, []byte(document), 0o600))
	h.run("config", "apply", file, "--reason", "test", "--by", "ann", "--watch")
}

// screening is a gateway that ends a payment to greenbank's shop.
const screening = `<bpmn:exclusiveGateway id="screen" default="cleared" />
<bpmn:sequenceFlow id="cleared" sourceRef="screen" targetRef="quote_transfer" />
<bpmn:sequenceFlow id="listed" sourceRef="screen" targetRef="refused">
<bpmn:conditionExpression xsi:type="bpmn:tFormalExpression">=payeeLookup.account = "green-shop"</bpmn:conditionExpression>
</bpmn:sequenceFlow>`

func (h *hub) deployScreenedCopy() {
	model := strings.NewReplacer(`targetRef="quote_transfer"`, `targetRef="screen"`, "</bpmn:process>", screening+"</bpmn:process>").
		Replace(string(retiredflows.BPMN(retiredflows.LocalTransfer)))
	model = regexp.MustCompile(`<bpmn:(incoming|outgoing)>.*`).ReplaceAllString(model, "") // They are optional, and some are wrong now.
	h.deployModel([]byte(model))
}

// payListedPayee makes a payment that only the changed copy rejects, and checks that it does.
func (h *hub) payListedPayee(key string) string {
	const shop = `{"partyIdInfo":{"partyIdType":"ACCOUNT_ID","partyIdentifier":"green-shop","fspId":"greenbank"}}`
	id := h.begin(key, "/channel/transfer", strings.Replace(transfer("64.00"), payee, shop, 1))
	h.awaitState(id, "ABORTED")
	return id
}

const twoBanks = "[greenbank, bluebank]"

// leaveChangedCopy leaves a hub with applied settings that bind no flow. Its payments have run a copy of local-transfer with a screening.
func (h *hub) leaveChangedCopy() map[string]string {
	h.start("--data", "changed")
	h.deployScreenedCopy()
	h.applyTenants("")
	h.process.End(os.Interrupt)

	h.startServer("--engine.data", "changed", "--hub.tenants", twoBanks)
	ids := map[string]string{"paid": h.pay("paid", "1.00"), "listed": h.payListedPayee("listed")}
	h.awaitState(ids["paid"], "COMMITTED")
	h.kill()
	return ids
}

func (h *hub) bindChangedCopy(ids map[string]string) {
	const line = "payment-transfer: local-transfer"
	refusesOnlyNewPayments := func() {
		toBluebank := strings.Replace(payee, "}", `,"fspId":"bluebank"}`, 1)
		h.expectRefusal("/channel/transfer", strings.Replace(transfer("2.00"), payee, toBluebank, 1), line)
		if again := h.pay("paid", "1.00"); again != ids["paid"] {
			h.t.Errorf("repeating the payment %s started %s", ids["paid"], again)
		}
		if again := h.payListedPayee("listed"); again != ids["listed"] {
			h.t.Errorf("repeating the payment %s started %s", ids["listed"], again)
		}
	}
	h.startServer("--engine.data", "changed", "--hub.tenants", twoBanks)
	refusesOnlyNewPayments()
	h.process.End(os.Interrupt)

	h.start("--data", "changed") // In payhub dev an operator needs no credentials.
	refusesOnlyNewPayments()
	h.expectBooks("999.00", "1.00")

	h.applyTenants(", flows: {" + line + "}")
	h.awaitState(h.repeatRefused("2.00"), "COMMITTED")
	h.payListedPayee("listed again")
	h.expectBooks("997.00", "3.00")
	h.expectBalance("greenbank", "green-shop", "0.00")
	h.expectNothingOpen()
}

// repeatRefused repeats the payment of expectRefusal until the node has noticed the fix.
func (h *hub) repeatRefused(amount string) string {
	return h.await(`^200 .*"transactionId":"([^"]+)"`, func() string {
		return h.send("POST", "/channel/transfer", transfer(amount), "X-CorrelationID", "refused")
	})
}

// leaveStoredModel leaves a running payment on the unchanged local-transfer. Its node had no connectors, so the release has stored that
// greenbank pays without legs.
func (h *hub) leaveStoredModel() string {
	h.start("--data", "stored") // It opens the accounts.
	h.expectBooks("1000.00", "0.00")
	h.process.End(os.Interrupt)

	h.startServer("--engine.data", "stored", "--roles", "[engine, gateway, hub]",
		"--hub.tenants", fmt.Sprintf("[{id: greenbank, %s}, bluebank]", patient))
	id := h.pay("running", "1.00")
	h.kill()
	return id
}

func (h *hub) replaceStoredModel(running string) {
	h.start("--data", "stored")
	h.awaitState(running, "COMMITTED")
	h.expectRefusal("/channel/transfer", transfer("2.00"), "payment-transfer: local-transfer")
	h.expectBooks("999.00", "1.00")

	h.applyTenants(", flows: {payment-transfer: " + contract.PaymentBetweenAccounts + "}")
	h.awaitState(h.repeatRefused("2.00"), "COMMITTED")
	h.expectBooks("997.00", "3.00")
	h.expectNothingOpen()
}
