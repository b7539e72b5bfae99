//go:build slow

package production

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/test/payments/dev"
)

// BenchmarkRestore times both ways to bring the store to a backup, after histories of two lengths and the same tail of payments.
func BenchmarkRestore(b *testing.B) {
	const tail = 100
	streams, backups := b.TempDir(), b.TempDir()
	const exporter = "[{kind: file, dir: %q, compact: true, fileMiB: 2, mask: false, " +
		"filter: {include: [usual, job_batch, journal, message_memory]}}]"
	hub := dev.Start(b, "", "--exporters", fmt.Sprintf(exporter, streams), "--backup.store", backups)
	paid := 0
	payUpTo := func(count int) {
		for ; paid < count; paid++ {
			hub.Insist(fmt.Sprint("payment-", paid), dev.TransferBody("0.01", "USD"), "Prefer: wait=10")
		}
		awaitExporters(b, hub)
	}
	run := func(b *testing.B, args ...string) {
		if code, out, errs := hub.Command(args...); code != 0 {
			b.Fatal(out, errs)
		}
	}
	newFile := func() string { return filepath.Join(b.TempDir(), "operations.db") }
	for _, history := range []int{500, 5000} {
		backup := fmt.Sprint("--backup=", history)
		payUpTo(history)
		run(b, "backup", "create", backup, "--management-address", hub.Addresses.Management)
		payUpTo(history + tail)
		b.Run(fmt.Sprintf("payments=%d/rewind", history), func(b *testing.B) {
			for b.Loop() {
				b.StopTimer()
				store := newFile()
				copyStore(b, filepath.Join(hub.Data, "operations.db"), store)
				b.StartTimer()
				run(b, "operations", "rewind", streams, "--data", hub.Data, "--from", backups, backup, "--store", store, "--tail", newFile())
			}
		})
		b.Run(fmt.Sprintf("payments=%d/rebuild", history), func(b *testing.B) {
			for b.Loop() {
				run(b, "operations", "rebuild", streams, "--data", hub.Data, "--from", backups, backup, "--store", newFile())
			}
		})
	}
}

// BenchmarkReplay times both commands of an exact restore, at ten times the history, the payments after the backup, and both.
func BenchmarkReplay(b *testing.B) {
	run := func(b *testing.B, args ...string) string {
		got := dev.Run(b, nil, args...)
		if got.Code != 0 {
			b.Fatalf("%v: %+v", args, got)
		}
		return got.Out
	}
	backups := b.TempDir()
	hub := dev.Start(b, "", "--backup.store", backups, "--backup.archive", "log")
	publicKey := run(b, "audit", "key", "--data", hub.Data)
	paid := 0
	for _, c := range []struct{ history, tail int }{{500, 100}, {500, 1000}, {5000, 100}, {5000, 1000}} {
		payUpTo := func(count int) {
			for ; paid < count; paid++ {
				hub.Insist(fmt.Sprint("payment-", paid), dev.TransferBody("0.01", "USD"), "Prefer: wait=10")
			}
			awaitExporters(b, hub)
		}
		if paid < c.history {
			payUpTo(c.history)
			run(b, "backup", "create", "--management-address", hub.Addresses.Management)
		}
		payUpTo(c.history + c.tail)
		b.Run(fmt.Sprintf("before=%d/after=%d", c.history, c.tail), func(b *testing.B) {
			for b.Loop() {
				b.StopTimer()
				dir, drill := b.TempDir(), b.TempDir()
				store := filepath.Join(dir, "operations.db")
				copyStore(b, filepath.Join(hub.Data, "operations.db"), store)
				b.StartTimer()
				run(b, "backup", "replay", "--from", backups, "--to", drill, "--public-key", publicKey,
					"--store", store, "--tail", filepath.Join(dir, "tail.db"))
				run(b, "backup", "restore", "--from", drill, "--data", filepath.Join(dir, "data"))
			}
			b.ReportMetric(float64(sizeOf(b, filepath.Join(backups, "archive")))/float64(paid), "archived-B/payment")
		})
	}
}

var exporterLag = regexp.MustCompile(`(?m)^payhub_exporter_lag_seconds\{.*\} (.*)$`)

// awaitExporters waits until the operations store, the streams and the archive have every record.
func awaitExporters(b *testing.B, hub *dev.Process) {
	testkit.Succeeds(b, "the exporters catch up", func() error {
		lags := exporterLag.FindAllStringSubmatch(hub.Manage("/metrics").Body, -1)
		if len(lags) == 0 {
			return errors.New("no exporter reports its lag")
		}
		for _, lag := range lags {
			if lag[1] != "0" {
				return errors.New(lag[0])
			}
		}
		return nil
	})
}

func sizeOf(b *testing.B, folder string) (bytes int64) {
	err := filepath.Walk(folder, func(_ string, file fs.FileInfo, err error) error {
		if err == nil && !file.IsDir() {
			bytes += file.Size()
		}
		return err
	})
	if err != nil {
		b.Fatal(err)
	}
	return bytes
}

func copyStore(b *testing.B, from, to string) {
	db := testkit.OpenDatabase(b, "sqlite", from)
	defer db.Close()
	if _, err := db.ExecContext(b.Context(), "VACUUM INTO ?", to); err != nil {
		b.Fatal(err)
	}
}
