package production

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/payhub/payhub/test/payments/dev"
)

// BenchmarkRestore times the replay of a restore, into an empty store and into a copy that lacks the same tail of payments.
func BenchmarkRestore(b *testing.B) {
	const tail = 100
	streams := b.TempDir()
	const exporter = "[{kind: file, dir: %q, fileMiB: 4, mask: false, filter: {include: [usual, job_batch, journal, message_memory]}}]"
	hub := dev.Start(b, "", "--exporters", fmt.Sprintf(exporter, streams))
	paid := 0
	payUpTo := func(count int) {
		for ; paid < count; paid++ {
			hub.Insist(fmt.Sprint("payment-", paid), dev.TransferBody("0.01", "USD"), "Prefer: wait=10")
		}
		time.Sleep(2 * time.Second) // the exporter catches up
	}
	replay := func(b *testing.B, store string) {
		if code, out, errs := hub.Command("operations", "rebuild", streams, "--data", hub.Data, "--store", store, "--resume"); code != 0 {
			b.Fatal(out, errs)
		}
	}
	const name = "operations.db"
	copied := b.TempDir()
	for _, history := range []int{400, 4000} {
		payUpTo(history - tail)
		replay(b, filepath.Join(copied, name))
		payUpTo(history)
		for _, from := range []struct{ name, dir string }{{"empty", b.TempDir()}, {"copy", copied}} {
			b.Run(fmt.Sprintf("payments=%d/from=%s", history, from.name), func(b *testing.B) {
				for b.Loop() {
					b.StopTimer()
					dir := b.TempDir()
					if err := os.CopyFS(dir, os.DirFS(from.dir)); err != nil {
						b.Fatal(err)
					}
					b.StartTimer()
					replay(b, filepath.Join(dir, name))
				}
			})
		}
	}
}
