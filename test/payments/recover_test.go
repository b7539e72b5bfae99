//go:build integration || slow

package payments_test

import (
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// disaster is a hub that is backed up, lost, and restored beside the same ledgers.
type disaster struct {
	t       *testing.T
	backups string
	taken   time.Time
}

func (d *disaster) backUp(p *dev.Process) {
	d.taken = time.Now()
	if r := dev.Run(d.t, nil, "backup", "create", "--backup", "7", "--management-address", p.Addresses.Management); r.Code != 0 {
		d.t.Fatalf("%+v", r)
	}
}

func (d *disaster) restore(p *dev.Process, flags ...string) *dev.Process {
	time.Sleep(time.Second) // the operations store catches up
	p.End(syscall.SIGTERM)
	data := d.t.TempDir()
	if r := dev.Run(d.t, nil, "backup", "restore", "--from", d.backups, "--backup", "7", "--data", data, "--old-data", p.Data); r.Code != 0 {
		d.t.Fatalf("%+v", r)
	}
	dev.KeepPreviousStore(d.t, p.Data, data)
	return dev.Start(d.t, data, flags...)
}

// recoveryReport is the JSON output of backup recover.
type recoveryReport struct {
	Recreated, Updated, Unchanged, Reservations int
	Released, Failed                            []struct {
		TransactionID, Amount, Currency, State, Error string
		Tenant                                        string `json:"tenantId"`
		CorrelationID                                 string `json:"clientCorrelationId"`
	}
}

func (d *disaster) recover(p *dev.Process, code int) (report recoveryReport) {
	d.t.Helper()
	r := dev.Run(d.t, nil, "backup", "recover", "--store", filepath.Join(p.Data, "previous.db"), "--since", d.taken.Format(time.RFC3339),
		"--address", p.Addresses.GRPC, "-o", "json")
	if err := json.Unmarshal([]byte(r.Out), &report); err != nil || r.Code != code {
		d.t.Fatalf("%v: %+v", err, r)
	}
	return report
}

func TestARestoreDuringAPayrollLosesNoRowAndNoRefund(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		d := &disaster{t: t, backups: t.TempDir()}
		p := dev.Start(t, "", "--backup.store", d.backups)
		payWithLegs(t, p, "so that the payee could afford more", "200.00")
		early := payWithLegs(t, p, "before the backup", "100.00")
		setFaults(t, p, dev.Fault{Kind: "stall", Target: "bluebank/credit", Share: 1, Delay: "5s"})
		file, _ := wages(20)
		batch := sendBatch(t, p, "wages", file)
		time.Sleep(time.Second)
		d.backUp(p)
		if s := awaitBatch(t, p, batch, func(batchSummary) bool { return true }); s.Successful > 0 {
			t.Fatalf("the backup is not from the middle of the payroll: %+v", s)
		}
		setFaults(t, p)
		awaitBatch(t, p, batch, func(s batchSummary) bool { return s.Status == "COMPLETED" })
		late := payWithLegs(t, p, "after the backup", "100.00")
		expectRefund(t, p, early, "first of early", "70.00", "COMMITTED")
		expectRefund(t, p, late, "first of late", "70.00", "COMMITTED")
		before := p.Money()

		time.Sleep(time.Minute) // every deadline in the backup is overdue
		p = d.restore(p)
		if r := d.recover(p, 0); r.Recreated < 3 || r.Reservations != 2 {
			t.Errorf("the recovery: %+v", r)
		}
		if r := d.recover(p, 0); r.Recreated+r.Updated+r.Reservations != 0 {
			t.Errorf("the repeated recovery: %+v", r)
		}
		if s := awaitBatch(t, p, batch, func(s batchSummary) bool { return s.Status == "COMPLETED" }); s.Successful != 20 || s.Failed != 0 {
			t.Errorf("the payroll: %+v", s)
		}
		if end, states := p.AwaitEnd(late); end.TransferState != "COMMITTED" {
			t.Errorf("the recovered payment went through %v", states)
		}
		if a := p.Post("after the backup", dev.TransferBody("100.00", "USD")); a.Header.Get("X-Idempotency-Replayed") != "true" ||
			!strings.Contains(a.Body, late) {
			t.Errorf("the caller's retry: %d %s", a.Status, a.Body)
		}
		if a := p.Post("after the backup", dev.TransferBody("1.00", "USD")); a.Status != http.StatusConflict {
			t.Errorf("the key with another body: %d %s", a.Status, a.Body)
		}
		expectByKey(t, p, dev.PayeeBank, "first%20of%20late", "", "COMMITTED")
		for name, id := range map[string]string{"early": early, "late": late} {
			expectRefund(t, p, id, "second of "+name, "70.00", "ABORTED")
			expectRefund(t, p, id, "first of "+name, "70.00", "COMMITTED") // a retry
			expectRefunds(t, p, id, "70.00 COMMITTED")
		}
		expectMoney(t, p, before)
	})
}

func TestARecoveredPaymentKeepsItsFeeAndReleasedFlowsAreListed(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		d := &disaster{t: t, backups: t.TempDir()}
		h := startHooks(t, feeHook, bindsLocalTransfer, "--backup.store", d.backups)
		h.DeployRetiredFlows()
		payWithLegs(t, h.Process, "before the backup", "5.00")
		d.backUp(h.Process)
		back := strings.NewReplacer(dev.Payer, dev.Payee, dev.Payee, dev.Payer).Replace(dev.TransferBody("1.00", "USD"))
		released := awaitAtPayee(t, h.Process, h.Ask(http.MethodPost, "/channel/transfer", back,
			"Platform-TenantId: "+dev.PayeeBank, "X-CorrelationID: released", "Content-Type: application/json"))
		// The payee is paid, and the fee is not, when the cluster is lost.
		setFaults(t, h.Process, dev.Fault{Kind: "error-5xx", Target: "greenbank/credit", Share: 1})
		id := h.Begin("in flight", dev.TransferBody("50.00", "USD"))
		time.Sleep(time.Second)
		h.expectBalances("945.25", "54.00", "0.00")

		h.Process = d.restore(h.Process, "--config", h.config)
		r := d.recover(h.Process, 1)
		if r.Recreated != 1 || len(r.Failed) != 0 || len(r.Released) != 1 || r.Released[0].TransactionID != released.TransactionID {
			t.Errorf("the recovery: %+v", r)
		}
		h.expectEnd(id, "COMMITTED")
		h.expectBalances("945.25", "54.00", "0.75")
	})
}

func TestRecoverRejectsAStoreThatDoesNotExist(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		missing := filepath.Join(t.TempDir(), "operations.db")
		r := dev.Run(t, nil, "backup", "recover", "--store", missing, "--since", "1999-01-01T00:00:00Z", "--address", hubtest.FreeAddress(t))
		if _, err := os.Stat(missing); r.Code != 1 || !strings.Contains(r.Err, "no such file") || err == nil {
			t.Errorf("%+v", r)
		}
	})
}
