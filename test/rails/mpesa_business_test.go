//go:build integration || slow

package rails

import (
	"fmt"
	"slices"
	"testing"

	"github.com/payhub/payhub/internal/testkit/hubtest"
)

func TestMPESAPaysTillsAndPaybills(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		provider, rail := mpesaRail(t, 1000, ", b2b: true")
		h := startKenya(t, 1000, rail, "")
		green, _ := v1Clients(h)
		pay := func(number, account, state string) {
			const order = `{"from":{"type":"MSISDN","id":%q},"to":{"type":"BUSINESS","id":%q,%s"institution":"mpesa"},` +
				`"amount":"100","currency":"KES"}`
			if account != "" {
				account = fmt.Sprintf(`"subId":%q,`, account)
			}
			h.await(green.payment(createPayment, fmt.Sprintf(order, employer, number, account)).ID, state)
		}
		pay("510002", "", "ABORTED") // For a payout to a phone, its code would hold back all others.
		pay("510000", "", "COMMITTED")
		pay("880006", "ACC#1/4", "COMMITTED") // Its callback is lost.
		pay("880004", "19008", "COMMITTED")   // Its response is lost.
		pay("880000", "a number that is too long", "ABORTED")

		statement := "Receipt No.,Details,Transaction Status,Paid In,Withdrawn\n"
		var sent []string
		for i, paid := range provider.Transactions() {
			sent = append(sent, paid.Kind+" "+paid.Phone)
			statement += fmt.Sprintf("%s,Business Pay Bill to %s,Completed,,-100.00\n", paid.Receipt, paid.Phone)
			if paid.Kind == "BusinessPayBill" {
				statement += fmt.Sprintf("%s,Business Pay Bill Charge,Completed,,-2.00\n", paid.Receipt)
			}
			if i == 1 && paid.Account != "ACC#1/4" {
				t.Errorf("the paybill got the account %q", paid.Account)
			}
		}
		if want := []string{"BusinessBuyGoods 510000", "BusinessPayBill 880006", "BusinessPayBill 880004"}; !slices.Equal(sent, want) {
			t.Errorf("M-PESA has paid %q, want %q", sent, want)
		}
		h.ExpectReconciled("greenbank", statement, "--currency", "KES")
	})
}
