//go:build integration || slow

package payments_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

func TestAnArchiveOutlivesItsPeriodicJobsAndTheLossOfItsHeads(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		a := startArchived(t, "--backup.interval", "1h", "--backup.retention", "168h", "--backup.archiveRetention", "87600h")
		time.Sleep(3 * time.Minute)
		payWithLegs(t, a.Process, "after the jobs", "10.00")
		a.stop()
		a.run(a.replay("--dry-run")...)

		if err := os.RemoveAll(filepath.Join(a.backups, "archive", "heads")); err != nil {
			t.Fatal(err)
		}
		a.expectFailure("--without-heads", a.replay("--accept-loss")...)
		a.run(a.replay("--without-heads")...)
		a.restoreAndRecover("payments: 0 recreated, 0 updated")
		payWithLegs(t, a.Process, "after the jobs", "10.00")
		testkit.Contains(t, "green 989.00 (held 0.00), blue 11.00", a.Money)
	})
}

func TestAnOutageOfTheBackupStoreIsReportedByTheDoctorAndTheReplay(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		a := startArchived(t, "--backup.interval", "1h")
		time.Sleep(5 * time.Second)
		away := filepath.Join(t.TempDir(), "away")
		if err := errors.Join(os.Rename(a.backups, away), os.WriteFile(a.backups, nil, 0o600)); err != nil {
			t.Fatal(err)
		}
		time.Sleep(35 * time.Second)
		payWithLegs(t, a.Process, "in the outage", "10.00")
		time.Sleep(11 * time.Minute)
		if _, out, _ := a.Command("doctor"); !strings.Contains(out, "The job scheduled-backup is overdue") {
			t.Errorf("doctor prints:\n%s", out)
		}
		a.stop()
		if err := errors.Join(os.Remove(a.backups), os.Rename(away, a.backups)); err != nil {
			t.Fatal(err)
		}

		a.expectFailure("the operations store has later records", a.replay("--dry-run")...)
		a.expectFailure("--accept-loss", a.replay()...)
		a.run(a.replay("--accept-loss")...)
		a.restoreAndRecover("payments: 1 recreated")
		payWithLegs(t, a.Process, "in the outage", "10.00")
		testkit.Contains(t, "green 989.00 (held 0.00), blue 11.00", a.Money)
	})
}
