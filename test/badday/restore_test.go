//go:build integration || slow

package badday

import (
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// The backup is half a minute old when the hub is lost, and callers go on throughout.
func TestARestoreUnderLoad(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		const exporters = "[{kind: file, dir: %q, mask: false, filter: {include: [usual, job_batch, journal, message_memory]}}]"
		backups, stream := t.TempDir(), t.TempDir()
		d, h := begin(t, testkit.Seed(t), "--backup.store", backups, "--exporters", fmt.Sprintf(exporters, stream))
		d.Traffic(130, 2*minute)
		time.Sleep(30 * second)
		var lost period
		d.Outage("a restore", []string{Amber, Cobalt, Jade}, func() {
			lost.from = time.Now()
			h.command("backup", "create", "--backup", "1")
			time.Sleep(30 * second)
			h.restart(func() {
				old := h.data
				lost.to, h.data = time.Now(), t.TempDir()
				h.command("backup", "restore", "--from", backups, "--backup", "1", "--data", h.data, "--old-data", old)
				h.command("operations", "rebuild", stream, "--data", old, "--from", backups, "--backup", "1",
					"--store", filepath.Join(h.data, "operations.db"))
				dev.KeepPreviousStore(t, old, h.data)
			})
			time.Sleep(10 * second)
			must(t, d.act("/recovery", ""))
			time.Sleep(minute)
		})
		d.running.Wait()
		for _, p := range d.payments {
			if lost.overlaps(period{p.accepted, p.accepted}) && !p.arrived() {
				p.rejection = "the backup lacks its flow, which may have had a review, so the recovery only completes or unwinds it"
			}
		}
		d.End().Expect(t)
	})
}
