package production

import (
	"database/sql"
	"fmt"
	"path/filepath"
	"testing"
	"time"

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
		time.Sleep(2 * time.Second) // the exporter catches up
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

func copyStore(b *testing.B, from, to string) {
	db, err := sql.Open("sqlite", from)
	if err != nil {
		b.Fatal(err)
	}
	defer db.Close()
	if _, err := db.ExecContext(b.Context(), "VACUUM INTO ?", to); err != nil {
		b.Fatal(err)
	}
}
