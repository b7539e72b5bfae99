//go:build slow

package backup_test

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/payhub/payhub/engine/backup"
)

// TestHowFastABackupIsRestored prints what a gigabyte costs.
func TestHowFastABackupIsRestored(t *testing.T) {
	const size = 160 << 20 // three parts
	s := backup.Folder(t.TempDir())
	began := time.Now()
	made(t, s, 7, 1, size)
	uploaded := time.Since(began)
	began = time.Now()
	data := filepath.Join(t.TempDir(), "data")
	if _, err := backup.Restore(t.Context(), s, 7, backup.Target{Data: data, Size: 1, Factor: 1}, 0); err != nil {
		t.Fatal(err)
	}
	perGiB := func(d time.Duration) float64 { return d.Seconds() / size * (1 << 30) }
	t.Logf("%d MiB: written in %v with its making, %.1f s/GiB; restored in %v, %.1f s/GiB", size>>20, uploaded, perGiB(uploaded), time.Since(began), perGiB(time.Since(began)))
	if err := os.Remove(filepath.Join(data, "partitions", "1", "state", "000001.sst")); err != nil {
		t.Error(err)
	}
}
