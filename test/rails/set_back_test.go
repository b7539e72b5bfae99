//go:build integration || slow

package rails

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/internal/testkit/ledgertest"
	"github.com/payhub/payhub/test/payments/dev"
)

// restartAfter ends the hub with a signal, lets a function change its data folder, and starts it again with some settings of greenbank.
func (h *hub) restartAfter(signal os.Signal, change func() error, tenant ...string) {
	h.t.Helper()
	h.End(signal)
	if err := change(); err != nil {
		h.t.Fatal(err)
	}
	tenants := fmt.Sprintf("[{id: greenbank, rails: [{id: acme, kind: http, url: %q}]%s}, bluebank]", h.adapter.url, strings.Join(tenant, ""))
	h.Process = dev.StartCommand(h.t, h.Data, "dev", "--data", h.Data, "--hub.tenants", tenants)
}

// copyLedger returns a function that puts the ledger of greenbank back as it is now, and removes some other files.
func (h *hub) copyLedger() (putBack func(remove ...string) func() error) {
	file := filepath.Join(h.Data, "ledger-greenbank.db")
	var earlier []byte
	h.restartAfter(syscall.SIGTERM, func() (err error) {
		earlier, err = os.ReadFile(file)
		return err
	})
	return func(remove ...string) func() error {
		return func() error {
			err := errors.Join(os.WriteFile(file, earlier, 0o600), os.RemoveAll(file+"-wal"), os.RemoveAll(file+"-shm"))
			for _, name := range remove {
				err = errors.Join(err, os.Remove(filepath.Join(h.Data, name)))
			}
			return err
		}
	}
}

func (h *hub) resumeLedger(wantState string, flags ...string) {
	h.t.Helper()
	h.approveAction(h.request(append([]string{"place", "resume-ledger", "greenbank"}, flags...)...), wantState)
}

func (h *hub) expectOpen(ids ...string) {
	h.t.Helper()
	for _, id := range ids {
		if got := h.Show(id); got.TransferState != "RECEIVED" && got.TransferState != "RESERVED" {
			h.t.Fatalf("the payment does not wait: %s %+v", got.TransferState, got.ErrorInformation)
		}
	}
}

func (h *hub) expectStopped(want int) {
	h.t.Helper()
	metric := fmt.Sprintf(`payhub_ledger_stopped{place="greenbank",tenant="greenbank"} %d`, want)
	testkit.Contains(h.t, metric, func() string { return h.Manage("/metrics").Body })
}

func TestALedgerThatLacksADebitPaysNothingUntilItIsRepaired(t *testing.T) {
	for name, c := range map[string]struct {
		signal os.Signal
		idle   time.Duration
		remove []string
	}{
		"after a crash, by the node's file":    {signal: syscall.SIGKILL},
		"after a crash, by the log":            {syscall.SIGKILL, time.Minute, []string{"mark-greenbank.json"}},
		"after a shutdown, by the log":         {syscall.SIGTERM, 0, []string{"mark-greenbank.json"}},
		"hours after the payment, by that too": {syscall.SIGTERM, 3 * time.Hour, []string{"mark-greenbank.json"}},
	} {
		if c.idle > time.Hour && !testkit.InSlowTier() { // Each hour costs a running hub seconds, and a stopped one would prove less.
			continue
		}
		hubtest.Run(t, name, func(t *testing.T) {
			h := start(t, setup{})
			putBack := h.copyLedger()
			h.await(h.payOut("900"), "COMMITTED")
			time.Sleep(c.idle)
			h.restartAfter(c.signal, putBack(c.remove...))

			tooMuch := h.payOut("1000")
			time.Sleep(time.Minute)
			h.expectSends(1)
			h.expectOpen(tooMuch)
			h.expectStopped(1)

			h.resumeLedger("DONE")
			if code := h.await(tooMuch, "ABORTED").ErrorInformation; !strings.Contains(strings.ToLower(code.ErrorDescription), "funds") {
				t.Errorf("the second payout fails with %+v", code)
			}
			h.await(h.payOut("40"), "COMMITTED")
			h.expectBooks("green-1 60.00")
			h.expectStopped(0)
			h.CheckBooks()
		})
	}
}

func TestARepairBringsBackAccountsHoldsAndBlocks(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{})
		account := func(line string) { h.run(strings.Fields("account " + line + " --tenant greenbank --reason test")...) }
		toAda := strings.Replace(dev.TransferBody("5", "USD"), `"`+dev.Payee+`"`, `"27710100001","fspId":"greenbank"`, 1)
		putBack := h.copyLedger()
		account("open ada --holder Ada --currency USD --alias MSISDN:27710100001")
		account("fund ada --currency USD --amount 70 --reference cash-1")
		h.await(h.Begin("inside", toAda), "COMMITTED")
		h.await(h.Begin("to-bluebank", dev.TransferBody("10", "USD")), "COMMITTED")
		h.await(h.payOut("5000"), "ABORTED")
		account("open bob --holder Bob --currency USD --alias MSISDN:27710100002")
		account("block bob")
		h.onRail("pause", "acme")
		unsent := h.payOut("100")
		h.expectBooks("ada 75.00, green-1 985.00 (held 100.00)")
		before := h.run("account", "list", "--tenant", "greenbank")
		h.restartAfter(syscall.SIGTERM, putBack())

		h.onRail("resume", "acme")
		toLostAccount := h.Begin("later", toAda)
		time.Sleep(20 * time.Minute)
		h.expectSends(0)
		h.expectOpen(unsent, toLostAccount)
		h.expectAt("/api/v1/places", `"tenantId":"greenbank","kind":"ledger","state":"down"`, "payhub place resume-ledger")
		if _, out, errs := h.Command("doctor"); !strings.Contains(out+errs, "The ledger of greenbank is stopped") {
			t.Errorf("the doctor says %s%s", out, errs)
		}
		if status := h.Manage("/health/ready").Status; status != http.StatusOK {
			t.Errorf("one stopped ledger makes the node's readiness %d", status)
		}

		action := h.request("place", "resume-ledger", "greenbank")
		h.expectAt("/api/v1/actions/"+action, unsent+":hold", `"amount":"75.00"`, `"amount":"15.00"`)
		h.approveAction(action, "DONE")
		h.await(unsent, "COMMITTED")
		h.await(toLostAccount, "COMMITTED")
		h.expectBooks("ada 80.00, green-1 880.00")
		if after := h.run("account", "list", "--tenant", "greenbank"); !strings.Contains(after, "FROZEN") {
			t.Errorf("the accounts were\n%sand are\n%s", before, after)
		}

		h.resumeLedger("DONE")
		h.expectBooks("ada 80.00, green-1 880.00")
		h.expectSends(1)
		h.CheckBooks()
	})
}

func TestAnAcceptedLossIsNotFoundAgainButANewOneIs(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{})
		h.expectFailure("has not been set back", "place", "resume-ledger", "greenbank", "--reason", "test")
		putBack := h.copyLedger()
		h.await(h.payOut("900"), "COMMITTED")
		h.restartAfter(syscall.SIGTERM, putBack())
		stale := h.request("place", "resume-ledger", "greenbank", "--accept-loss")
		h.resumeLedger("DONE", "--accept-loss")

		h.restartAfter(syscall.SIGTERM, func() error { return nil })
		h.await(h.payOut("1"), "COMMITTED")
		h.expectBooks("green-1 999.00")

		h.restartAfter(syscall.SIGTERM, putBack())
		h.approveAction(stale, "FAILED")
		h.expectStopped(1)
	})
}

func TestPostgreSQLThatIsRestoredToAnEarlierTimePaysNothingTwice(t *testing.T) {
	server := ledgertest.PostgresFor(t)
	h := start(t, setup{tenant: fmt.Sprintf(", accountSystem: {url: %q}", server.URL(""))})
	restore := server.BackUp(t)
	h.await(h.payOut("900"), "COMMITTED")
	restore()
	h.expectStopAndRepair()
}

// With its earlier mark, the hub stands for a second node that has not seen the payout.
func TestALossIsFoundAlthoughItsOnlyWitnessHasFailedToo(t *testing.T) {
	server := ledgertest.PostgresFor(t)
	onServer := fmt.Sprintf(", accountSystem: {url: %q}", server.URL(""))
	h := start(t, setup{tenant: onServer})
	h.await(h.payOut("5000"), "ABORTED")
	file := filepath.Join(h.Data, "mark-greenbank.json")
	var earlier []byte
	h.restartAfter(syscall.SIGTERM, func() (err error) {
		earlier, err = os.ReadFile(file)
		return err
	}, onServer)
	restore := server.BackUp(t)
	h.await(h.payOut("900"), "COMMITTED")
	h.restartAfter(syscall.SIGKILL, func() error {
		restore()
		return os.WriteFile(file, earlier, 0o600)
	}, onServer)
	h.expectStopAndRepair()
}

// expectStopAndRepair follows the loss of a payout of 900.
func (h *hub) expectStopAndRepair() {
	tooMuch := h.payOut("1000")
	testkit.Eventually(h.t, "the ledger is stopped, or the payout is sent", func() bool {
		orders, _ := h.adapter.seen()
		return len(orders) > 1 || strings.Contains(h.Log(), "a ledger was set back")
	})
	h.expectSends(1)
	h.expectOpen(tooMuch)
	h.expectStopped(1)
	h.resumeLedger("DONE")
	h.await(tooMuch, "ABORTED")
	h.expectBooks("green-1 100.00")
	h.expectSends(1)
	h.CheckBooks()
}
