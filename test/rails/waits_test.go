//go:build integration || slow

package rails

import (
	"fmt"
	"net/http"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/payment/public"
	"github.com/payhub/payhub/test/payments/dev"
)

func timerOf(duration string) string {
	return `<intermediateCatchEvent ID><timerEventDefinition><timeDuration>` + duration +
		`</timeDuration></timerEventDefinition></intermediateCatchEvent>`
}

// askUntil is a question with a boundary timer, after which a task runs and the flow ends.
func askUntil(request, duration, onTimeout string) string {
	return moneyTask("ask", request) + `<boundaryEvent id="late" attachedToRef="ASK">` +
		`<timerEventDefinition><timeDuration>` + duration + `</timeDuration></timerEventDefinition></boundaryEvent>` +
		strings.Replace(onTimeout, "ID", `id="timeout"`, 1) + `<sequenceFlow id="to_timeout" sourceRef="late" targetRef="timeout"/>`
}

// at names the position in its flow of a node from askUntil.
func at(position int, ask string) string {
	return strings.Replace(ask, "ASK", fmt.Sprint("n", position), 1)
}

const (
	escrowSettings = ", flows: {incoming-payment: deposit, payment-transfer: own}, escrowAccounts: [escrow], fees: {accounts: {USD: fees}}"
	sellerPhone    = "27710100002"
	sellerParty    = `{"type":"MSISDN","id":"` + sellerPhone + `","institution":"greenbank"}`
)

func fromEscrow(name, party, amount string) string {
	const request = `{name: %q, amount: %s, wait: true, payee: {partyIdType: "MSISDN", partyIdentifier: %q, fspId: "greenbank"}}`
	return moneyTask("start", fmt.Sprintf(request, name, amount, party))
}

// deployEscrow deploys a flow that puts the payments to the seller into escrow, and then runs some nodes. Any other payment, such as a
// release, runs the default flow.
func deployEscrow(h *hub, nodes ...string) {
	all := moneyTask("split", `{amount: number(amount.amount), account: "escrow"}`)
	deploy(h, flowOf(h.t, "escrow", append([]string{all, prepareTask, checksCall, transferTask}, nodes...)...))
	const choice = `=if payer.partyIdentifier != "escrow" and payee.partyIdentifier = "` + sellerPhone + `" then "escrow" else "plain"`
	deploy(h, flowOf(h.t, "plain", callOf("payment-between-accounts")))
	deploy(h, flowOf(h.t, "own", moneyTask("fee", "{amount: 0}"), strings.Replace(checksCall, `"payment-checks"`, "'"+choice+"'", 1)))
}

func withEscrow(t *testing.T, name string, s setup, test func(h *hub, green v1Client)) {
	s.tenant += escrowSettings
	withHub(t, name, s, func(h *hub) {
		openCustomer(h, "greenbank", "escrow", "27710100001")
		openCustomer(h, "greenbank", "seller", sellerPhone)
		green, _ := v1Clients(h)
		test(h, green)
	})
}

func respondTo(p public.Payment) (request, body string) {
	return "POST /payments/" + p.ID + "/confirm", fmt.Sprintf(`{"actionId":%q}`, p.NextAction.ID)
}

func (c v1Client) asked(id, name string) public.Payment {
	c.t.Helper()
	c.expectAt("/v1/payments/"+id, `"name":"`+name+`"`)
	return c.payment("GET /payments/"+id, "")
}

// pause kills the hub, and starts it again after a time. A hub that runs through a simulated day costs a minute.
func (h *hub) pause(d time.Duration) {
	h.End(syscall.SIGKILL)
	time.Sleep(d)
	h.Process = dev.Start(h.t, h.Data, h.args...)
}

// expectCleanDay reconciles today, on which no payment need have ended.
func (h *hub) expectCleanDay() {
	h.t.Helper()
	if r := h.Reconcile("greenbank", ""); r.State != "CLEAN" {
		h.t.Errorf("the day is %s: %+v", r.State, r.Breaks)
	}
}

func (h *hub) expectNoWork() {
	h.t.Helper()
	time.Sleep(2 * time.Minute) // The list is refreshed once a minute.
	if list := h.Ask(http.MethodGet, "/api/v1/work/items", "").Body; !strings.Contains(list, `"items":[]`) {
		h.t.Errorf("there is work: %s", list)
	}
}

func TestEscrowIsReleasedByItsBuyerOrGivenBack(t *testing.T) {
	const settings = `, payerLimits: [{period: day, amount: "100", currency: USD}], hooks: {payer: {fees: {process: tariff}}}`
	withEscrow(t, "with a tariff and a limit", setup{tenant: settings}, func(h *hub, green v1Client) {
		openCustomer(h, "greenbank", "fees", "27710100003")
		deploy(h, flowOf(h.t, "tariff", `<scriptTask ID><extensionElements><z:script expression="=1" resultVariable="fee"/>`+
			`</extensionElements></scriptTask>`))
		ask := askUntil(`{name: "release"}`, "PT26H", fromEscrow("back", dev.Payer, "60"))
		deployEscrow(h, at(5, ask), fromEscrow("release", sellerPhone, "60"))
		order := v1Order(greenParty, sellerParty, "60", "")
		released := green.payment("POST /payments", order, `"state":"COMMITTED"`, `{"id":"tariff","bearer":"PAYER"`)
		released = green.asked(released.ID, "release")
		h.expectCleanDay()
		h.pause(25 * time.Hour)
		h.expectNoWork()
		h.expectCleanDay()
		forgotten := green.asked(green.payment("POST /payments", order).ID, "release")
		h.expectBooks("escrow 120.00, fees 2.00, green-1 878.00")
		escrowParty := `{"type":"MSISDN","id":"27710100001"}`
		green.payment("POST /payments", v1Order(escrowParty, blueParty, "1", ""), `"state":"ABORTED"`, "escrow account")

		green.problem("POST /payments/"+released.ID+"/confirm", "{}", "actionId")
		request, body := respondTo(released)
		green.payment(request, body)
		green.payment(request, body)
		h.expectBooks("escrow 60.00, fees 2.00, green-1 878.00, seller 60.00")
		h.ExpectReconciled("greenbank", "")

		h.pause(27 * time.Hour)
		h.expectBooks("fees 2.00, green-1 938.00, seller 60.00")
		request, body = respondTo(forgotten)
		green.problem(request, body, "no longer waits")
		h.expectCleanDay()
		h.expectNoWork()
	})
}

func TestAResponseAndItsTimerNeverBothCount(t *testing.T) {
	withEscrow(t, "at the same moment", setup{}, func(h *hub, green v1Client) {
		deployEscrow(h, at(5, askUntil(`{name: "release"}`, "PT1M", fromEscrow("back", dev.Payer, "1"))), fromEscrow("release", sellerPhone, "1"))
		var responding sync.WaitGroup
		statuses := make([]int, 12)
		for i := range statuses {
			p := green.asked(green.payment("POST /payments", v1Order(greenParty, sellerParty, "1", "")).ID, "release")
			request, body := respondTo(p)
			responding.Go(func() {
				time.Sleep(time.Until(p.CreatedAt.Add(time.Minute + time.Duration(i-len(statuses)/2)*40*time.Millisecond)))
				statuses[i] = h.Ask(http.MethodPost, "/v1"+strings.TrimPrefix(request, "POST "), body, asJSON, asGreenbank).Status
			})
		}
		responding.Wait()
		accepted := strings.Count(fmt.Sprint(statuses), "200")
		if accepted == 0 || accepted == len(statuses) || accepted+strings.Count(fmt.Sprint(statuses), "409") != len(statuses) {
			h.t.Fatalf("the responses got %v, want some 200 and some 409", statuses)
		}
		h.expectBooks(fmt.Sprintf("green-1 %d.00, seller %d.00", 1000-accepted, accepted))
	})
}

func TestMoneyThatAFlowLeavesInEscrowIsAnOpenItem(t *testing.T) {
	withEscrow(t, "after a failed release", setup{}, func(h *hub, green v1Client) {
		deployEscrow(h, fromEscrow("release", "27710109999", "10"))
		p := green.payment("POST /payments", v1Order(greenParty, sellerParty, "10", ""))
		h.expectAt("/v1/payments/"+p.ID, `"failedStarts":[{"name":"release"`, "PARTY_NOT_FOUND")
		h.expectAt("/api/v1/work/items", `"cause":"ESCROW"`)
		h.approved(p.ID, "correct", `,"account":"seller"`)
		h.expectBooks("green-1 990.00, seller 10.00")
		h.expectNoWork()

		deployEscrow(h, moneyTask("ask", `{name: "release"}`))
		green.payment("POST /payments", v1Order(greenParty, sellerParty, "10", ""))
		h.pause(61 * time.Minute)
		h.expectAt("/api/v1/work/items", `"kind":"waits"`, `"cause":"RESPONSE"`)
		h.Ask(http.MethodPost, h.awaitOffer("cancel").Path, `{"reason":"a test"}`, asJSON)
		h.expectAt("/api/v1/work/items", `"cause":"ESCROW"`)
		h.Ask(http.MethodPost, h.awaitOffer("refund").Path, `{"reason":"a test"}`, asJSON)
		h.expectBooks("green-1 990.00, seller 10.00")
		h.expectNoWork()
	})
}

func TestAReversalTakesOnlyItsOwnMoneyFromEscrow(t *testing.T) {
	withEscrow(t, "after a partial release", setup{}, func(h *hub, _ v1Client) {
		deploy(h, flowOf(h.t, "own", callOf("payment-between-accounts")))
		deploy(h, flowOf(h.t, "deposit", callOf("payment-incoming"), fromEscrow("part", sellerPhone, "4"), timerOf("P3D")))
		reversed, other := h.deposit("escrow", "10"), h.deposit("escrow", "50")
		h.expectBooks("escrow 52.00, green-1 1000.00, seller 8.00")
		h.reverseDeposit(reversed, "BACK-1", "10")
		time.Sleep(2 * time.Minute)
		h.expectMoney(reversed, "owes 4.00")
		h.expectMoney(other, "escrow has 46.00")
		h.expectBooks("escrow 46.00, green-1 1000.00, seller 8.00")
	})
}

func TestALateSuccessTakesNoOtherPaymentsMoneyFromEscrow(t *testing.T) {
	withEscrow(t, "after it was paid another way", setup{}, func(h *hub, _ v1Client) {
		deploy(h, flowOf(h.t, "own", callOf("payment-between-accounts")))
		deploy(h, flowOf(h.t, "deposit", callOf("payment-incoming"), timerOf("P3D")))
		h.deposit("escrow", "50")
		h.adapter.respond(rejected, rejected)
		deploy(h, flowOf(h.t, "deposit", callOf("payment-incoming"), toWallet("a", "10", ", wait: true"), fromEscrow("b", sellerPhone, "4")))
		id := h.deposit("escrow", "10")
		h.expectBooks("escrow 56.00, green-1 1000.00, seller 4.00")
		h.adapter.respond(done, done)
		h.callBack(h.awaitOrder().CallbackURL)
		h.expectBooks("escrow 50.00, green-1 1000.00, seller 4.00")
		h.expectMoney(id, "")
		h.expectAt("/api/v1/work/items", `"kind":"receivables"`, `"amount":"4.00"`)
	})
}

func TestAPlannedWaitIsNoStall(t *testing.T) {
	withHub(t, "with a hold", setup{tenant: ", " + ownFlow}, func(h *hub) {
		green, _ := v1Clients(h)
		pay := func(wait, more string) string {
			deploy(h, flowOf(h.t, "own", prepareTask, moneyTask("reserve", ""), wait, transferTask))
			return green.payment("POST /payments", v1Order(greenParty, blueParty, "10", more)).ID
		}
		timed := pay(timerOf("PT26H"), "")
		scheduled := pay(timerOf("PT1S"), fmt.Sprintf(`,"executeAt":%q`, time.Now().Add(26*time.Hour).Format(time.RFC3339)))
		h.pause(25 * time.Hour)
		h.expectNoWork()
		h.expectCleanDay()
		green.payment("GET /payments/"+timed, "", `"state":"RESERVED"`)

		stalled := pay(`<serviceTask ID><extensionElements><z:taskDefinition type="unserved"/></extensionElements></serviceTask>`, "")
		h.pause(61 * time.Minute)
		time.Sleep(2 * time.Minute)
		green.payment("GET /payments/"+timed, "", `"state":"COMMITTED"`)
		green.payment("GET /payments/"+scheduled, "", `"state":"COMMITTED"`)
		green.payment("GET /payments/"+stalled, "", `"state":"IN_DOUBT"`)
	})
}

func TestAFailedStartIsReportedUnlessALaterOneHasPaid(t *testing.T) {
	withHub(t, "of a sweep", setup{tenant: ", flows: {incoming-payment: own}"}, func(h *hub) {
		toNobody := fromEscrow("first", "27710109999", "10")
		deploy(h, flowOf(h.t, "own", callOf("payment-incoming"), toNobody, toWallet("second", "10", "")))
		h.expectAt("/v1/payments/"+h.deposit("green-shop", "10"), `"failedStarts":[{"name":"first"`)
		h.expectNoWork()

		h.adapter.respond(rejected, rejected)
		deploy(h, flowOf(h.t, "own", callOf("payment-incoming"), toWallet("sweep", "10", "")))
		id := h.deposit("green-shop", "10")
		h.expectAt("/v1/payments/"+id, `"failedStarts":[{"name":"sweep"`, "the wallet is full")
		h.expectAt("/api/v1/work/items", "payment.start-failed", id)
	})
}

func TestEscrowSurvivesARestore(t *testing.T) {
	backups := t.TempDir()
	withEscrow(t, "that has lost a release and a payment", setup{args: []string{"--backup.store", backups}}, func(h *hub, green v1Client) {
		ask := askUntil(`{name: "release"}`, "PT3M", fromEscrow("back", dev.Payer, "10"))
		deployEscrow(h, at(5, ask), fromEscrow("release", sellerPhone, "10"))
		buy := func() public.Payment {
			return green.asked(green.payment("POST /payments", v1Order(greenParty, sellerParty, "10", "")).ID, "release")
		}
		waiting, released := buy(), buy()
		backUp(h)
		green.payment(respondTo(released))
		lost := buy()
		h.expectBooks("escrow 20.00, green-1 970.00, seller 10.00")

		restoreWith(h, backups, "[{id: greenbank"+escrowSettings+"}, bluebank]")
		recoverAll(h)
		green.payment(respondTo(waiting))
		time.Sleep(5 * time.Minute) // The timer of the released one finds nothing left to give back.
		h.expectBooks("escrow 10.00, green-1 970.00, seller 20.00")
		items := h.Ask(http.MethodGet, "/api/v1/work/items", "").Body
		if strings.Count(items, `"cause"`) != 1 || !strings.Contains(items, `"cause":"ESCROW"`) || !strings.Contains(items, lost.ID) {
			h.t.Errorf("the list of work should have only the lost payment: %s", items)
		}
	})
}
