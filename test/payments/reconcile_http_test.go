//go:build integration || slow

package payments_test

import (
	"fmt"
	"net/http"
	"syscall"
	"testing"

	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/sim/amskit/bank"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestReconciliationOfAnHTTPAdapter(t *testing.T) {
	for _, holds := range []string{"native", "debit"} {
		books := func(t *testing.T, account, phone string, cents int64) (http.Handler, func(string) string) {
			core := bank.NewCore()
			if _, err := core.Open(account, bank.Account{Name: "holder", MSISDN: phone, Currency: "USD", Balance: fmt.Sprint(cents / 100)}); err != nil {
				t.Fatal(err)
			}
			return bank.Handler(core, false), func(url string) string { return fmt.Sprintf("{kind: http, url: %q, holds: %s}", url, holds) }
		}
		hubtest.Run(t, holds, func(t *testing.T) { testBreaksAtAnAdapter(t, startReconciled(t, books)) })
	}
}

func testBreaksAtAnAdapter(t *testing.T, h *reconciled) {
	lost := h.pay("lost", "1.00", "COMMITTED")
	h.expectBreaks(h.Reconcile(dev.PayeeBank, ""))
	h.End(syscall.SIGTERM)
	h.loseBooks()
	h.Process = dev.Start(t, h.Data, h.flags...)

	twice := h.pay("twice", "2.00", "COMMITTED")
	h.pay("declined", "5000.00", "ABORTED")
	h.restartWithoutLegs()
	undone := h.pay("undone", "4.00", "COMMITTED")
	clean := h.Reconcile(dev.PayerBank, "")
	if h.expectBreaks(clean); len(clean.Result.Totals) != 1 || clean.Result.Totals[0].BooksDebits != (ops.Sum{Count: 3, Amount: "7.00"}) {
		t.Errorf("the result is %+v", clean.Result)
	}
	h.credit(twice+":credit:2", "2.00")
	h.credit("stray:credit", "7.00")
	h.reverse(dev.PayerBank, undone, "book")
	h.expectBreaks(h.Reconcile(dev.PayeeBank, ""), lost+" missing-in-books books credit", twice+" duplicate books credit 4.00", "stray missing-in-hub books credit 7.00")
	h.expectBreaks(h.Reconcile(dev.PayerBank, ""), undone+" different-state books debit")
}
