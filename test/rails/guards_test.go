//go:build integration || slow

package rails

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

const orderGrant = `, grants: [{name: order, process: customer-standing-order, from: holder, to: counterparty, most: "600", ` +
	`limit: {period: ever, count: 100, currency: USD}}]`

// openStandingOrder orders months that have all passed.
func openStandingOrder(h *hub, counterparty string, amount, months int) {
	h.t.Helper()
	deploy(h, "../../examples/customer-standing-order/customer-standing-order.bpmn")
	body := fmt.Sprintf(`{"holder":%s,"counterparty":%s,"variables":{"amount":%d,"firstDate":"1999-01-03","months":%d}}`,
		greenParty, counterparty, amount, months)
	got := h.Ask(http.MethodPost, "/v1/processes/customer-standing-order/instances", body, asJSON, asGreenbank, "Idempotency-Key: "+h.nextID())
	if got.Status != http.StatusCreated {
		h.t.Fatalf("the opening gets %d %s", got.Status, got.Body)
	}
	time.Sleep(30 * time.Second)
}

// serveJSON returns the URL of a service that always has the same response.
func serveJSON(t *testing.T, body string) string {
	return hubtest.NewServer(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprint(w, body)
	})).URL
}

func TestARowNeedsItsCodeUnlessBatchesAreExempt(t *testing.T) {
	for exempt, books := range map[string]string{"": "green-1 1000.00", ", exempt: {batches: true}": "green-1 100.00"} {
		hubtest.Run(t, books, func(t *testing.T) {
			secrets := t.TempDir()
			if err := os.WriteFile(filepath.Join(secrets, "SMS_CODE_URL"), []byte(serveJSON(t, `{"otp":"123456"}`)), 0o600); err != nil {
				t.Fatal(err)
			}
			h := start(t, setup{
				tenant: ", hooks: {payer: {screening: [{process: code-by-sms" + exempt + "}]}}",
				args:   []string{"--connectors.secrets", secrets, "--connectors.http.hosts", "[127.0.0.1]"},
			})
			deploy(h, "../../examples/code-by-sms/code-by-sms.bpmn")
			h.Ask(http.MethodPost, "/v1/batches", `{"payments":[`+v1Order(greenParty, blueParty, "900", "")+`]}`,
				asJSON, asGreenbank, "Idempotency-Key: wages")
			time.Sleep(30 * time.Second)
			h.expectBooks(books)
			if exempt == "" {
				h.expectAt("/v1/payments", `"name":"code"`)
			}
		})
	}
}

func TestAStandingOrderInThePastIsReviewed(t *testing.T) {
	withHub(t, "a new payee", setup{tenant: orderGrant + ", hooks: {payer: {screening: [{process: unusual-payments}]}}"}, func(h *hub) {
		deploy(h, "../../examples/unusual-payments")
		openStandingOrder(h, blueParty, 500, 8)
		h.expectBooks("green-1 1000.00")
		if tasks := h.Ask(http.MethodPost, "/v2/user-tasks/search", "{}", asJSON).Body; !strings.Contains(tasks, "unusual-payments") {
			h.t.Errorf("nothing is reviewed: %s", tasks)
		}
	})
}

func TestAStartThatIsRefusedSaysWhy(t *testing.T) {
	withHub(t, "by its grant", setup{tenant: orderGrant}, func(h *hub) {
		openStandingOrder(h, blueParty, 700, 1)
		h.expectAt("/v1/payments", `"state":"ABORTED"`, "LIMIT_EXCEEDED")
		h.expectAt("/v1/events", "payment.aborted")
		h.expectAt("/api/v1/work/items", "payment.start-failed", `"700.00"`)
		if list := h.Ask(http.MethodGet, "/v1/payments", "", asGreenbank).Body; strings.Count(list, `"account":"green-1"`) != 1 {
			h.t.Errorf("only the payer's leg has the payer's account: %s", list)
		}
		if _, isOffered := h.offers()["pay-again"]; isOffered {
			h.t.Error("staff can pay what the grant has refused")
		}
		h.expectBooks("green-1 1000.00")
	})
	withHub(t, "by the routes", setup{tenant: orderGrant + `, routes: [{prefix: "2547", rails: [acme], currency: EUR}]`}, func(h *hub) {
		openStandingOrder(h, `{"type":"MSISDN","id":"`+wallet+`"}`, 10, 1)
		h.expectAt("/v1/payments", `"state":"ABORTED"`, `"failure"`)
		h.expectAt("/v1/events", "payment.aborted")
		h.expectBooks("green-1 1000.00")
	})
}

func TestStaffPayAFailedStartAgainOnce(t *testing.T) {
	withPromotions(t, "a gift from an empty account", "1", func(h *hub, green v1Client) {
		deposit := h.deposit("ann", "20")
		h.awaitOffer("pay-again")
		failed := green.payment("GET /payments/"+deposit, "").Links.Started[0]
		h.run("account", "fund", "promotions", "--tenant", "greenbank", "--amount", "20", "--currency", "USD",
			"--reference", "more", "--reason", "r", "--watch")
		h.takeOffer("pay-again")
		h.expectBooks("ann 25.00, green-1 1000.00, promotions 16.00")
		h.expectRejected(failed, "pay-again", "", "has repeated it already")
		h.expectRejected(deposit, "pay-again", "", "no flow, hook or agreement has started")
		h.expectNoWork()
	})
}

func TestAFlowStopsAtAFieldThatAServiceHasRenamed(t *testing.T) {
	const check = `<serviceTask ID><extensionElements><z:taskDefinition type="http.request"/><z:ioMapping>` +
		`<z:input source="GET" target="method"/><z:input source=%q target="url"/></z:ioMapping>` +
		`<z:taskHeaders><z:header key="resultVariable" value="response"/></z:taskHeaders></extensionElements></serviceTask>`
	const decide = `<scriptTask ID><extensionElements><z:script expression="=response.body.listed = true" resultVariable="stops"/>` +
		`</extensionElements></scriptTask>`
	s := setup{tenant: ", flows: {payment-transfer: own}", args: []string{"--connectors.http.hosts", "[127.0.0.1]"}}
	withHub(t, "listed", s, func(h *hub) {
		for _, body := range []string{`{"listed":false}`, `{"isListed":true}`} {
			deploy(h, flowOf(h.t, "own", fmt.Sprintf(check, serveJSON(h.t, body)), decide, transferTask))
			h.Begin(h.nextID(), dev.TransferBody("10", "USD"))
			time.Sleep(10 * time.Second)
			h.expectBooks("green-1 990.00")
		}
		h.expectAt("/api/v1/incidents", "listed")
	})
}

func TestAMalformedRequestWaitsForStaff(t *testing.T) {
	withHub(t, "a fee that is no number", setup{tenant: ", flows: {payment-transfer: own}"}, func(h *hub) {
		deploy(h, flowOf(h.t, "own", moneyTask("fee", `{amount: transactionId}`), transferTask))
		id := h.Begin(h.nextID(), dev.TransferBody("10", "USD"))
		h.takeOffer("fail")
		if got := outcome(h, id); got != "ABORTED INVALID_LEG" {
			h.t.Errorf("the payment is %s", got)
		}
		h.expectBooks("green-1 1000.00")
	})
}

func TestTheOlderStartNamesTheCreditedPartyByPhone(t *testing.T) {
	withHub(t, "or is reported", setup{tenant: ", flows: {incoming-payment: own}"}, func(h *hub) {
		openCustomer(h, "greenbank", "ann", "27710100002")
		byPhone := func(phone string) string { return strings.Replace(transferStart(phone), "ACCOUNT_ID", "MSISDN", 1) }
		const ann = `"payee":{"partyIdType":"MSISDN","partyIdentifier":"27710100002"}`
		deploy(h, flowOf(h.t, "own", callOf("payment-incoming"), byPhone("27710100002")))
		h.accepted(h.report("first", ann, "10"))
		h.expectBooks("ann 5.00, green-1 1000.00")
		h.expectNoWork()

		deploy(h, flowOf(h.t, "own", callOf("payment-incoming"), byPhone(dev.Payer)))
		h.accepted(h.report("second", ann, "10"))
		h.expectAt("/api/v1/work/items", "payment.start-failed")
		h.expectBooks("ann 15.00, green-1 1000.00")
	})
}

func TestAFlatFeeMayExceedASmallAmountsShare(t *testing.T) {
	withHub(t, "0.50 on 1.00", setup{tenant: ", hooks: {payer: {fees: {decision: tariff}}}"}, func(h *hub) {
		deploy(h, table(h.t, "tariff", "number(payment.amount.amount)", "1", "0.5", "50"))
		if got := outcome(h, h.Begin(h.nextID(), dev.TransferBody("1", "USD"))); got != "COMMITTED" {
			h.t.Errorf("the payment is %s", got)
		}
		green, _ := v1Clients(h)
		p := green.payment(createPayment, v1Order(greenParty, blueParty, "2", ""), `"state":"ABORTED"`)
		if strings.Contains(p.Failure.Message, "fees.") {
			h.t.Errorf("the customer is shown the tenant's settings: %s", p.Failure.Message)
		}
	})
}

func TestARailsReasonStaysOutOfTheLog(t *testing.T) {
	withHub(t, "a name", setup{}, func(h *hub) {
		for _, state := range []string{"rejected", "unavailable", "unknown"} {
			h.adapter.respond(fmt.Sprintf(`{"state":%q,"code":"PAYEE_REJECTED","reason":"Wanjiru Kamau is not active"}`, state), none)
			h.payOut("1")
			time.Sleep(2 * time.Minute)
		}
		h.expectAt("/v1/payments", "Wanjiru")
		if _, rest, isLogged := strings.Cut(h.Log(), "Wanjiru"); isLogged {
			h.t.Errorf("the log has the name: %.300s", rest)
		}
	})
}

func TestAStandingOrderOutlastsAnOutage(t *testing.T) {
	withHub(t, "of a minute", setup{tenant: orderGrant}, func(h *hub) {
		deploy(h, flowOf(h.t, "customer-standing-order", pause("PT10S"), moneyTask("start", `{name: "1", grant: "order", amount: 10}`)))
		h.Ask(http.MethodPost, "/v1/processes/customer-standing-order/instances", rentTo(blueParty), asJSON, asGreenbank, "Idempotency-Key: k")
		h.Ask(http.MethodPut, "/sim/faults", `{"faults":[{"kind":"error-5xx","target":"greenbank/*","share":1}]}`, asJSON)
		time.Sleep(70 * time.Second)
		h.expectBooks("green-1 1000.00")
		h.Ask(http.MethodPut, "/sim/faults", `{"faults":[]}`, asJSON)
		h.expectBooks("green-1 990.00")
		h.expectNoWork()
	})
}

func TestAValidationRunsThePayeesDecision(t *testing.T) {
	withHub(t, "a sender and a limit", setup{tenant: ", hooks: {payee: {screening: {decision: check}}}"}, func(h *hub) {
		deploy(h, table(h.t, "check", `payment.payerName = "Listed" or number(payment.amount.amount) > 50`, "true", "false", "true"))
		for _, c := range []struct {
			sender, amount string
			isValid        bool
		}{{"Ann", "50", true}, {"Listed", "50", false}, {"Ann", "51", false}} {
			body := incomingBody("R1", fmt.Sprintf(`"account":"green-shop","payerName":%q`, c.sender), c.amount)
			got := h.Ask(http.MethodPost, "/rails/validations/greenbank/acme", body, asJSON, "Authorization: Bearer "+incomingKey)
			if !strings.Contains(got.Body, fmt.Sprintf(`"valid":%t`, c.isValid)) {
				h.t.Errorf("%+v gets %d %s", c, got.Status, got.Body)
			}
		}
	})
}
