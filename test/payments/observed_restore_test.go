//go:build integration || slow

package payments_test

import (
	"net/http"
	"path"
	"slices"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

const tenSeconds = `<intermediateCatchEvent id="pause"><timerEventDefinition><timeDuration>PT10S</timeDuration></timerEventDefinition>` +
	`</intermediateCatchEvent>`

// startPausing starts a hub whose flow has no legs, and waits for ten seconds before the job with an index.
func startPausing(t *testing.T, before int) (*disaster, hookHub) {
	d := &disaster{t: t, backups: t.TempDir()}
	h := startHooks(t, "flows: {payment-transfer: own}", "", "--backup.store", d.backups)
	jobs := []string{
		job("hold", "hold", `{tenant: tenantId, key: transactionId + ":hold", account: "green-1", amount: amount}`),
		job("credit", "credit", creditOf(`transactionId + ":credit"`, "amount")),
		job("book", "book", `{tenant: tenantId, key: transactionId + ":book", holdKey: transactionId + ":hold", amount: amount}`),
	}
	h.deployModels(process("own", "", slices.Insert(jobs, before, tenSeconds)...))
	return d, h
}

func TestAFlowWithoutLegsWaitsForTheRecovery(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		d, h := startPausing(t, 0)
		cancelled, wanted := h.Begin("cancelled", dev.TransferBody("300.00", "USD")), h.Begin("wanted", dev.TransferBody("1.00", "USD"))
		d.backUp(h.Process)
		cancelAt(t, h.Process, "transfers/"+cancelled)

		p := d.restore(h.Process, "--config", h.config)
		time.Sleep(time.Minute)
		expectMoneyNow(t, p, money(0))
		d.recover(p, 1) // It lists the payments without legs.
		p.AwaitEnd(wanted)
		expectMoney(t, p, money(100))
	})
}

func TestALostPaymentWithoutLegsStaysCancelled(t *testing.T) {
	for _, c := range []struct {
		name        string
		pauseBefore int
		state       string
		exitCode    int
	}{
		{"before its hold", 0, "ABORTED", 0},
		{"with its hold open", 1, "IN_DOUBT", 1},
	} {
		hubtest.Run(t, c.name, func(t *testing.T) {
			d, h := startPausing(t, c.pauseBefore)
			d.backUp(h.Process)
			setFaults(t, h.Process, dev.Fault{Kind: "error-5xx", Target: "greenbank/release", Share: 1})
			body := dev.TransferBody("300.00", "USD")
			id := h.Begin("cancelled", body)
			cancelAt(t, h.Process, "transfers/"+id)
			before := h.Money()

			p := d.restore(h.Process, "--config", h.config)
			d.recover(p, c.exitCode)
			if again := d.recover(p, c.exitCode); again.Recreated != 0 {
				t.Errorf("the repeated recovery: %+v", again)
			}
			if got := p.Post("cancelled", body); got.Status != http.StatusConflict {
				t.Errorf("the repeated request gets %+v", got)
			}
			time.Sleep(15 * time.Second)
			expectMoneyNow(t, p, before)
			var listed struct{ State string }
			p.Ask(http.MethodGet, "/api/v1/transfers/"+id, "").JSON(t, &listed)
			if listed.State != c.state {
				t.Errorf("the payment is listed as %s, want %s", listed.State, c.state)
			}
			if shown := p.Show(id); (shown.TransferState == "ABORTED") != (c.state == "ABORTED") {
				t.Errorf("its caller sees %+v", shown)
			}
		})
	}
}

func TestARecoveredBatchSkipsACancelledRowWithoutLegs(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		d, h := startPausing(t, 0)
		d.backUp(h.Process)
		wages := sendBatch(t, h.Process, "wages", payroll(300, 1))
		cancelAt(t, h.Process, "transfers/"+dev.RowPaymentID(dev.PayerBank, path.Base(wages), 1))

		p := d.restore(h.Process, "--config", h.config)
		d.recover(p, 1) // It lists the other row.
		if s := awaitBatch(t, p, wages, func(s batchSummary) bool { return s.Status == "COMPLETED" }); s.Successful != 1 || s.Failed != 1 {
			t.Errorf("the batch: %+v", s)
		}
	})
}
