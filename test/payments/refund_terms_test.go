package payments_test

import (
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/fineractdouble"
	"github.com/payhub/payhub/flows"
	cash "github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func postRefund(p *dev.Process, original, callerID, body string) dev.Answer {
	return p.Ask(http.MethodPost, "/channel/transfer/"+original+"/refund", body,
		"Platform-TenantId: "+dev.PayeeBank, "X-CorrelationID: "+callerID, "Content-Type: application/json")
}

// paid makes a payment of 10.00 and waits for its end.
func paid(p *dev.Process, callerID string) string {
	id := p.Begin(callerID, dev.TransferBody("10.00", "USD"))
	p.AwaitEnd(id)
	return id
}

func TestARefundUsesTheRecordedAccounts(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		core, flags := startFineract(t, 0)
		p := dev.StartWithoutLegs(t, "", flags...)
		id := paid(p, "original")
		for tenant, number := range map[string]string{dev.PayerBank: dev.Payer, dev.PayeeBank: dev.Payee} {
			err := core.OpenAccount(fineractdouble.Account{
				Tenant: tenant, ExternalID: "stranger", Holder: "Eve", Opening: cash.Amount{Minor: 100_000, Currency: "USD"},
				Aliases: []ams.PartyID{{Type: "MSISDN", Identifier: number}},
			})
			if err != nil {
				t.Fatal(err)
			}
		}
		if state := refund(t, p, id, "back", "4.00"); state != "COMMITTED" {
			t.Fatalf("the refund is %s", state)
		}
		var list struct {
			Items []struct {
				State   string
				Details struct{ Payer, Payee struct{ Account string } }
			}
		}
		testkit.Eventually(t, "the refund is listed", func() bool {
			p.Ask(http.MethodGet, "/api/v1/transfers?state=COMMITTED", "").JSON(t, &list)
			return len(list.Items) == 2
		})
		one, other := list.Items[0].Details, list.Items[1].Details
		if one.Payer.Account == "" || one.Payer != other.Payee || one.Payee != other.Payer {
			t.Errorf("the accounts of the payment and its refund are %+v and %+v", one, other)
		}
	})
}

func TestAPayoutWithoutARecordedAccountIsNotRefunded(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startCustom(t, "credit_payee")
		funding, job := h.pay("so that the payee could afford a refund")
		h.complete(job, "")
		h.AwaitEnd(funding)

		builtIn, _ := flows.Find(flows.LocalTransfer)
		h.deploy(strings.Replace(string(builtIn.BPMN()), `type="ams.credit"`, `type="`+customJob+`"`, 1))
		id, job := h.pay("payout")
		h.complete(job, `{"result":{"outcome":"done"}}`)
		expectListed(t, h.Process, id, "COMMITTED")

		h.deploy(string(builtIn.BPMN()))
		if state := refund(t, h.Process, id, "back", "10.00"); state != "ABORTED" {
			t.Errorf("the refund is %s: %s", state, h.Money())
		}
	})
}

func TestAMisnamedAmountRefundsNothing(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := dev.Start(t, "")
		id := paid(p, "original")
		if a := postRefund(p, id, "back", `{"refundAmount":1.00}`); a.Status != http.StatusBadRequest ||
			!strings.Contains(a.Body, "refundAmount") {
			t.Errorf("%d %s", a.Status, a.Body)
		}
		misspelt := `{"amount":{"amount":"1.00","currency":"USD"},"returnFee":true}`
		if a := postRefund(p, id, "back", misspelt); a.Status != http.StatusBadRequest {
			t.Errorf("a misspelt returnFees: %d %s", a.Status, a.Body)
		}
		if a := postRefund(p, id, "back", `{"amount":{"amount":"1.00","currency":"USD"},"ticket":7}`); a.Status != http.StatusOK {
			t.Errorf("an unknown field beside an amount: %d %s", a.Status, a.Body)
		}
	})
}

func TestOneCorrelationIDNamesOneRefund(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := dev.Start(t, "")
		ids := []string{paid(p, "a"), paid(p, "b"), paid(p, "c"), paid(p, "d")}
		statuses := make([]int, len(ids))
		var concurrent sync.WaitGroup
		for i, id := range ids[:3] {
			concurrent.Go(func() { statuses[i] = postRefund(p, id, "back", `{}`).Status })
		}
		concurrent.Wait()
		statuses[3] = postRefund(p, ids[3], "back", `{}`).Status
		if all := fmt.Sprint(statuses); strings.Count(all, "200") != 1 || strings.Count(all, "409") != 3 {
			t.Errorf("four refunds under one id: %s", all)
		}
		time.Sleep(5 * time.Second)
		expectMoney(t, p, money(3000))
		for _, query := range []string{"", "?requestType=refunds"} {
			a := p.Ask(http.MethodGet, "/channel/txnState/back"+query, "", "Platform-TenantId: "+dev.PayeeBank)
			if !strings.Contains(a.Body, `"transferState":"COMMITTED"`) {
				t.Errorf("txnState%s: %d %s", query, a.Status, a.Body)
			}
		}
	})
}

func TestAPaidRefundIsNotCountedAsInDoubt(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := dev.StartWithoutLegs(t, "")
		if state := refund(t, p, paid(p, "original"), "back", "4.00"); state != "COMMITTED" {
			t.Fatalf("the refund is %s", state)
		}
		metrics := p.Manage("/metrics").Body
		if !strings.Contains(metrics, `payhub_payment_duration_seconds_count{state="COMMITTED",tenant="bluebank"} 1`) {
			t.Error("the refund's payment is not counted")
		}
		if strings.Contains(metrics, `payhub_payment_duration_seconds_count{state="IN_DOUBT"`) ||
			strings.Contains(p.Log(), "without being committed") {
			t.Error("the refund is counted or logged as IN_DOUBT")
		}
	})
}
