//go:build integration || slow

package payments_test

import (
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
	"github.com/payhub/payhub/test/payments/dev"
)

// rewinder restores one backup again and again, and keeps the operations store.
type rewinder struct {
	disaster
	*dev.Process
	stream, store string
	flags         []string
}

func startRewinder(t *testing.T) *rewinder {
	const exporters = "[{kind: file, dir: %q, mask: false, filter: {include: [usual, job_batch, journal, message_memory]}}]"
	r := &rewinder{disaster: disaster{t: t, backups: t.TempDir()}, stream: t.TempDir()}
	r.flags = []string{"--backup.store", r.backups, "--exporters", fmt.Sprintf(exporters, r.stream)}
	r.Process = dev.Start(t, "", r.flags...)
	return r
}

func (r *rewinder) run(args ...string) {
	r.t.Helper()
	if got := dev.Run(r.t, nil, args...); got.Code != 0 {
		r.t.Fatalf("%v: %+v", args, got)
	}
}

// fail stops the hub, restores its engine, and returns the command that rewinds its store.
func (r *rewinder) fail(tail string) []string {
	time.Sleep(2 * time.Second) // the exporters catch up
	r.End(syscall.SIGTERM)
	data := r.t.TempDir()
	r.run("backup", "restore", "--from", r.backups, "--backup", "7", "--data", data, "--old-data", r.Data)
	r.store = filepath.Join(data, "operations.db")
	if err := os.Rename(filepath.Join(r.Data, "operations.db"), r.store); err != nil {
		r.t.Fatal(err)
	}
	return []string{
		"operations", "rewind", r.stream, "--data", r.Data, "--from", r.backups, "--backup", "7", "--store", r.store, "--tail", tail,
	}
}

// start starts the restored hub, whose previous store is a link to a tail.
func (r *rewinder) start(tail string) {
	data := filepath.Dir(r.store)
	if err := os.Symlink(tail, filepath.Join(data, "previous.db")); err != nil {
		r.t.Fatal(err)
	}
	r.Process = dev.Start(r.t, data, r.flags...)
}

func (r *rewinder) get(path string) func() string {
	return func() string { return r.Ask(http.MethodGet, path, "").Body }
}

func TestRepeatedRestoresOfALaggingStoreForgetNothing(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		r, tails := startRewinder(t), t.TempDir()
		payWithLegs(t, r.Process, "before the backup", "1.00")
		r.backUp(r.Process)
		act(t, r.Process, "rails/greenbank/simrail/pause", `{"reason":"fraud"}`, "ada")
		time.Sleep(time.Second)
		r.run("exporter", "pause", "operations-store", "--management-address", r.Addresses.Management)
		unseen := r.Begin("while the store lags", dev.TransferBody("2.00", "USD"))
		expectRecovery := func() {
			r.Ask(http.MethodPost, "/api/v1/recovery", `{"reason":"restored"}`, "Content-Type: application/json", "X-Operator: ada")
			testkit.Contains(t, `"state":"DONE"`, r.get("/api/v1/actions?kind=recover"))
			testkit.Contains(t, `"state":"COMMITTED"`, r.get("/api/v1/transfers/"+unseen))
			testkit.Contains(t, "fraud", r.get("/api/v1/rails"))
		}
		r.run(r.fail(tails + "/first.db")...)
		r.start(tails + "/first.db")
		r.run("message", "publish", "any-record", "--address", r.Addresses.GRPC)

		tooEarly := r.fail(tails + "/second.db")
		if got := dev.Run(t, nil, tooEarly...); !strings.Contains(fmt.Sprint(got), "--again") {
			t.Fatalf("a rewind before the recovery gives %+v", got)
		}
		r.run(append(tooEarly, "--again")...)
		r.start(tails + "/first.db")
		expectRecovery()

		r.run(r.fail(tails + "/third.db")...)
		r.start(tails + "/third.db")
		expectRecovery()
		expectMoney(t, r.Process, money(300))
	})
}
