package payments_test

import (
	"context"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/hub"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// The payments are in neither the archive nor the store, so only the books know that they were made with a fee.
func TestALostPaymentWithAFeeIsRepeatedWithoutAnOperator(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		a := launchArchived(t, "--hub.tenants", "[{id: greenbank, "+feeHook+"}, {id: bluebank}]")
		h := hookHub{}
		h.t, h.Process = t, a.Process
		h.run(strings.Fields("account open fees --tenant greenbank --holder Fees --currency USD --alias ACCOUNT_ID:fees --reason test")...)
		h.run("deploy", filepath.Join(dev.Root(), "examples", "fees-and-limits"))
		a.backUp()
		time.Sleep(5 * time.Second)
		segments := filepath.Join(a.backups, "archive/[1-3]/*/*/*")
		kept, _ := filepath.Glob(segments)
		payWithLegs(t, a.Process, "paid", "50.00")
		setFaults(t, a.Process, dev.Fault{Kind: "error-5xx", Target: "bluebank/credit", Share: 1})
		a.Begin("held", dev.TransferBody("50.00", "USD"))
		a.stop()

		lost, _ := filepath.Glob(segments)
		stores, _ := filepath.Glob(filepath.Join(a.Data, "operations.db*"))
		for _, file := range append(lost, stores...) {
			if slices.Contains(kept, file) {
				continue
			}
			if err := os.Remove(file); err != nil {
				t.Fatal(err)
			}
		}
		a.run(a.replay("--accept-loss")...)
		a.restoreAndRecover("payments: 0 recreated, 0 updated")
		for _, key := range []string{"paid", "held"} {
			end, states := a.AwaitEnd(a.Begin(key, dev.TransferBody("50.00", "USD")))
			if end.TransferState != "COMMITTED" || slices.Contains(states, "IN_DOUBT") {
				t.Errorf("the repeat of %q went through %v: %+v", key, states, end)
			}
		}
		h.Process = a.Process
		h.expectBalances("898.50", "100.00", "1.50")
	})
}

// interrupter cancels a command once it has printed a text.
type interrupter struct {
	at     string
	cancel func()
}

func (i interrupter) Write(line []byte) (int, error) {
	if strings.Contains(string(line), i.at) {
		i.cancel()
	}
	return len(line), nil
}

func TestAReplayShowsItsProgressAndIsRepeatedAfterAnInterruption(t *testing.T) {
	testkit.Integration(t)
	hubtest.Test(t, func(t *testing.T) {
		a := startArchived(t)
		paid := payWithLegs(t, a.Process, "after the backup", "10.00")
		a.stop()
		for _, progress := range []string{
			"to see that the old cluster has stopped",
			"verifying backup 7",
			"applying the archive, and writing the result",
			"adding the archive's records that the operations store lacks",
			"rewinding the operations store to backup 7",
			"applying the archive to the operations store",
		} {
			ctx, cancel := context.WithCancel(t.Context())
			code := hub.Run(ctx, a.replay(), nil, io.Discard, interrupter{progress, cancel})
			if ctx.Err() == nil || code == 0 {
				t.Fatalf("the replay has ended with %d, and was to be interrupted at %q", code, progress)
			}
			cancel()
			a.expectFailure("not the result of a replay", "backup", "restore", "--from", a.backups, "--data", t.TempDir())
		}
		a.run(a.replay()...)
		a.restoreAndRecover("payments: 0 recreated, 0 updated")
		testkit.Contains(t, paid, func() string { return a.Ask(http.MethodGet, "/api/v1/transfers?state=COMMITTED", "").Body })
		testkit.Contains(t, "green 989.00 (held 0.00), blue 11.00", a.Money)
	})
}
