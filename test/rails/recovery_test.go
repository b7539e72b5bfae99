//go:build integration || slow

package rails

import (
	"fmt"
	"net/http"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func backUp(h *hub) {
	h.run("backup", "create", "--backup", "7", "--management-address", h.Addresses.Management)
}

// restore replaces the hub with its backup, beside the same ledgers and rails.
func restore(h *hub, backups, rails string) {
	restoreWith(h, backups, fmt.Sprintf("[{id: greenbank, suspenseAccounts: {KES: suspense}, rails: [%s]}, bluebank]", rails))
}

func restoreWith(h *hub, backups, tenants string, args ...string) {
	time.Sleep(5 * time.Second) // the operations store catches up
	h.End(syscall.SIGTERM)
	old, data := h.Data, h.t.TempDir()
	h.run("backup", "restore", "--from", backups, "--backup", "7", "--data", data, "--old-data", old)
	dev.KeepPreviousStore(h.t, old, data)
	h.Process = dev.Start(h.t, data, append(args, "--hub.tenants", tenants)...)
}

func recoverAll(h *hub) { h.run("backup", "recover", "--reason", "a fire", "--watch") }

func TestARecoveryKeepsWaitingPayoutsCancelledAndARailPaused(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		provider, first := mpesaRail(t, 1000, "")
		_, second := mtnRail(t, 1000, "")
		backups := t.TempDir()
		h := startKenya(t, 1000, first+", "+second, "", "--backup.store", backups)
		h.onRail("pause", "mpesa")
		mistake := sendWages(h, 100)
		time.Sleep(10 * time.Second)
		backUp(h)
		cancelBatch(h, mistake)
		h.onRail("pause", "mtn")

		restore(h, backups, first+", "+second)
		h.onRail("resume", "mpesa")
		time.Sleep(3 * time.Minute)
		recoverAll(h)
		h.waitFor(3, "/batch/Summary/"+mistake, `"failed":3,`)
		if paid := provider.Transactions(); len(paid) != 0 {
			t.Errorf("M-PESA has paid %+v", paid)
		}
		_, rails, _ := strings.Cut(h.run("rail", "list"), "\n")
		for line := range strings.Lines(strings.ToLower(rails)) {
			if strings.Contains(line, "paused") != strings.Contains(line, "mtn") {
				t.Errorf("only mtn is paused, and the list has %q", line)
			}
		}
	})
}

func TestPullsAfterARestoreCreditNoReceiptAgain(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		provider, rail := mpesaRail(t, 0, loanRule)
		backups := t.TempDir()
		h := startKenya(t, 0, rail, "", "--backup.store", backups)
		h.onRail("register", "mpesa")
		backUp(h)
		h.await(h.collectLoan("mpesa", "254700000000", 100), "COMMITTED")
		provider.PayBill("254700000000", "L7", 20, false)

		restore(h, backups, rail)
		time.Sleep(6 * time.Minute)
		recoverAll(h)
		provider.PayBill("254700000006", "L7", 3, false) // only a pull finds it
		time.Sleep(11 * time.Minute)
		h.expectBooks("green-1 1000.00, loan-7 123.00")
	})
}

func TestARecoveryBringsAReturnBack(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		backups := t.TempDir()
		h := start(t, setup{args: []string{"--backup.store", backups}})
		id := h.payOut("10")
		h.await(id, "COMMITTED")
		backUp(h)
		h.reportReturn(returned("A", "6"))

		restore(h, backups, fmt.Sprintf("{id: acme, kind: http, url: %q}", h.adapter.url))
		recoverAll(h)
		h.expectReturns(id, "[{booked}]")
		h.expectBooks("green-1 996.00")
	})
}

func TestARecoveryBringsBackTheControlsOfAfterTheBackup(t *testing.T) {
	const tenants = `[{id: greenbank, hooks: {payer: {screening: {decision: screen}}}, ` + ownFlow +
		`, payerLimits: [{period: day, amount: "100", currency: USD}]}, bluebank]`
	blocking := func(amount string) string {
		return table(t, "screen", "number(payment.amount.amount)", amount, "false", "true")
	}
	reviewed := flowOf(t, "own", prepareTask, checksCall, reviewTask, transferTask)
	hubtest.Test(t, func(t *testing.T) {
		backups := t.TempDir()
		h := startDev(t, "--hub.tenants", tenants, "--backup.store", backups)
		pay := func(amount string) string { return h.Begin("pay "+amount, dev.TransferBody(amount, "USD")) }
		deploy(h, blocking("1"))
		deploy(h, flowOf(t, "own", prepareTask, checksCall, transferTask))
		h.await(pay("5"), "COMMITTED")
		backUp(h)
		h.await(pay("60"), "COMMITTED")
		deploy(h, blocking("2"))
		deploy(h, reviewed)
		cancelPayment(h, pay("7"))

		restoreWith(h, backups, tenants)
		pay("5") // The backup has its key.
		if repeated := h.Post("pay 7", dev.TransferBody("7", "USD")); repeated.Status != http.StatusServiceUnavailable {
			t.Errorf("the repeat of a cancelled payment gets %d %s", repeated.Status, repeated.Body)
		}
		_, result, _ := h.Command("backup", "recover", "--reason", "a fire", "--watch")
		if !strings.Contains(result, "own.bpmn (version 2) was not recovered") || !strings.Contains(result, "still waits") {
			t.Errorf("the recovery without the review step: %s", result)
		}
		deploy(h, reviewed)
		recoverAll(h)
		time.Sleep(5 * time.Second)
		for _, c := range []struct{ amount, want string }{
			{"7", "ABORTED CANCELLED"},
			{"2", "ABORTED SCREENING_REJECTED"},
			{"36", "ABORTED ServiceDenied"},
		} {
			if got := outcome(h, pay(c.amount)); got != c.want {
				t.Errorf("the payment of %s is %s, want %s", c.amount, got, c.want)
			}
		}
		rest := pay("35")
		review(h, "{}")
		h.await(rest, "COMMITTED")
	})
}

func TestAfterARestoreACancellationAndAnExpiryStopWhatIsUnsent(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		backups := t.TempDir()
		h := start(t, setup{args: []string{"--backup.store", backups}})
		backUp(h)
		h.adapter.mu.Lock()
		capabilities := h.adapter.capabilities
		h.adapter.capabilities = lost
		h.adapter.mu.Unlock()
		restore(h, backups, fmt.Sprintf("{id: acme, kind: http, url: %q}", h.adapter.url))
		recoverAll(h)

		payout, prompt := h.payOut("10"), h.collect("acme", "green-1", "5")
		time.Sleep(time.Second)
		cancelled := h.Ask(http.MethodPost, "/v1/payments/"+payout+"/cancel", "{}", asJSON, asGreenbank)
		if cancelled.Status != http.StatusOK || !strings.Contains(cancelled.Body, `"code":"CANCELLED"`) {
			t.Errorf("the cancellation gets %+v", cancelled)
		}
		time.Sleep(5 * time.Minute)
		h.adapter.mu.Lock()
		h.adapter.capabilities = capabilities
		h.adapter.mu.Unlock()
		time.Sleep(2 * time.Minute)
		if code := h.await(prompt, "ABORTED").Code(); code != "TimeOut" {
			t.Errorf("the prompt has ended with %s", code)
		}
		h.await(payout, "ABORTED")
		h.expectSends(0)
		h.expectBooks("green-1 1000.00")
	})
}
