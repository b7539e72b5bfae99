//go:build integration || slow

package rails

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	sample "github.com/payhub/payhub/internal/sim/amskit/bank"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// saver is a hub whose incoming payments run the flow own, and whose tenant has the further account system savings.
type saver struct {
	*hub
	savings *sample.Core
}

func withSaver(t *testing.T, settings string, test func(s saver)) {
	hubtest.Test(t, func(t *testing.T) {
		core := sample.NewCore()
		for _, id := range []string{"7", "blocked"} {
			if _, err := core.Open(id, sample.Account{Name: "Saver", MSISDN: "27755500" + id, Currency: "USD", Balance: "0.00"}); err != nil {
				t.Fatal(err)
			}
		}
		const tenant = `, flows: {incoming-payment: own}, suspenseAccounts: {USD: held}, ` +
			`accountSystems: [{id: savings, kind: http, url: %q, match: "277555.*"}]%s`
		h := start(t, setup{tenant: fmt.Sprintf(tenant, hubtest.NewServer(t, sample.Handler(core, false)).URL, settings)})
		h.adapter.respond(`{"state":"done"}`, none)
		openCustomer(h, "greenbank", "held", "27799900001")
		test(saver{h, core})
	})
}

const incomingCall = `<callActivity ID><extensionElements><z:calledElement processId="payment-incoming"/>` +
	`</extensionElements></callActivity>`

func (s saver) splitting(requests ...string) {
	nodes := []string{prepareTask}
	for _, request := range requests {
		nodes = append(nodes, moneyTask("split", request))
	}
	deploy(s.hub, flowOf(s.t, "own", append(nodes, incomingCall)...))
}

func (s saver) expectSavings(want, atDefault string) {
	s.t.Helper()
	testkit.Succeeds(s.t, "the savings", func() error {
		account, err := s.savings.Account("7")
		if account.Balance != want+"00" { // It keeps four decimal places.
			return fmt.Errorf("they are %s, want %s", account.Balance, want)
		}
		return err
	})
	s.expectBooks("green-1 1000.00" + atDefault)
}

func (s saver) refundPart(id, amount string) {
	s.t.Helper()
	response := s.Ask(http.MethodPost, "/v1/payments/"+id+"/refunds", `{"amount":"`+amount+`"}`, asJSON, asGreenbank,
		"Idempotency-Key: "+s.nextID(), "Prefer: wait=8")
	expectText(s.t, response.Body, "COMMITTED")
}

// expectDay reconciles both systems, and checks what the day's journal has credited to their customers in all.
func (s saver) expectDay(credited int) {
	s.t.Helper()
	time.Sleep(5 * time.Second)
	report := s.Reconcile("greenbank", "")
	totals := report.Result.Totals[0]
	if len(report.Breaks) > 0 || totals.HubDebits != totals.BooksDebits || totals.HubCredits != totals.BooksCredits {
		s.t.Errorf("the reconciliation has %+v and %+v", report.Result, report.Breaks)
	}
	s.expectJournalBalances(map[string]int{"customers": -credited, "rail:acme": credited})
}

func TestASplitIsUndoneAtItsOwnSystem(t *testing.T) {
	withSaver(t, "", func(s saver) {
		s.splitting(`{amount: 40, party: {partyIdType: "MSISDN", partyIdentifier: "277555007"}}`)
		refunded, reversed, corrected := s.deposit("green-shop", "100"), s.deposit("green-shop", "100"), s.deposit("green-shop", "100")
		s.expectAt("/v1/payments/"+refunded, `"system":"savings"`, `"account":"savings:7"`)
		s.expectSavings("120.00", ", green-shop 180.00")
		s.refundPart(refunded, "50")
		s.expectSavings("100.00", ", green-shop 150.00")
		s.reverseDeposit(reversed, "REV-1", "100")
		s.expectSavings("60.00", ", green-shop 90.00")
		s.approved(corrected, "correct", `,"leg":"split","account":"green-shop"`)
		s.expectSavings("20.00", ", green-shop 130.00")
		s.expectDay(150)
	})
}

func TestASplitOfEverythingReplacesThePayee(t *testing.T) {
	withSaver(t, "", func(s saver) {
		const everything = `{amount: 100, account: "savings:7", id: "all"}`
		s.splitting(everything, everything)
		refunded, reversed, corrected := s.deposit("green-shop", "100"), s.deposit("green-shop", "100"), s.deposit("green-shop", "100")
		s.expectAt("/v1/payments/"+refunded, `"id":"green-shop"`, `"system":"savings"`, `"account":"savings:7"`)
		s.expectSavings("300.00", "")
		s.refundPart(refunded, "50")
		s.reverseDeposit(reversed, "REV-1", "100")
		s.approved(corrected, "correct", `,"account":"green-shop"`)
		s.expectSavings("50.00", ", green-shop 100.00")
		s.expectDay(150)

		for reason, requests := range map[string][]string{
			"must stay at the account systems": {`{amount: 1, account: "blue-1", tenant: "bluebank"}`},
			"has already taken everything":     {`{amount: 1, account: "savings:7"}`, `{amount: 1, account: "green-shop", id: "back"}`},
		} {
			s.splitting(requests...)
			s.expectAt("/api/v1/transfers/"+s.deposit("green-shop", "1")+"/record", reason)
		}
		s.expectSavings("50.00", ", green-shop 100.00, held 2.00")
	})
}

func TestASplitOfEverythingIsScreened(t *testing.T) {
	withSaver(t, ", hooks: {payee: {screening: {decision: screen}}}", func(s saver) {
		deploy(s.hub, table(s.t, "screen", `payment.payee.partyIdentifier = "savings:blocked"`, "true", "false", "true"))
		for _, account := range []string{"blocked", "7"} {
			split := moneyTask("split", `{amount: 10, account: "savings:`+account+`"}`)
			for _, nodes := range [][]string{{split, incomingCall}, {prepareTask, checksCall, split, incomingCall}} {
				deploy(s.hub, flowOf(s.t, "own", nodes...))
				s.deposit("green-shop", "10")
			}
		}
		s.expectSavings("20.00", ", held 20.00")
	})
}
