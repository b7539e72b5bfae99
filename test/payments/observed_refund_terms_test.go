//go:build integration || slow

package payments_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/payhub/payhub/adapters/ams"
	cash "github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/sim/fineractdouble"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/internal/testkit/phee/retiredflows"
	"github.com/payhub/payhub/test/payments/dev"
)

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

		h.deploy(strings.Replace(string(retiredflows.BPMN(retiredflows.LocalTransfer)), `type="ams.credit"`, `type="`+customJob+`"`, 1))
		id, job := h.pay("payout")
		h.complete(job, `{"result":{"outcome":"done"}}`)
		expectListed(t, h.Process, id, "COMMITTED")

		h.deploy(string(retiredflows.BPMN(retiredflows.LocalTransfer)))
		if state := refund(t, h.Process, id, "back", "10.00"); state != "ABORTED" {
			t.Errorf("the refund is %s: %s", state, h.Money())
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
