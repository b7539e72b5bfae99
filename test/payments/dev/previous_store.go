package dev

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
)

// KeepPreviousStore moves the operations store of a stopped hub to where the recovery of the restored one reads it.
func KeepPreviousStore(t testing.TB, oldData, data string) {
	t.Helper()
	for _, suffix := range []string{"", "-wal"} {
		err := os.Rename(filepath.Join(oldData, "operations.db"+suffix), filepath.Join(data, "previous.db"+suffix))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			t.Fatal(err)
		}
	}
}
