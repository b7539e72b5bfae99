package hubtest

import (
	"context"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"github.com/payhub/payhub/internal/ops"
)

const storeFile = "operations.db"

// emptyStore is the file of an operations store after all migrations.
var emptyStore = sync.OnceValues(func() ([]byte, error) {
	folder, err := os.MkdirTemp("", "payhub-store")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(folder)
	file := filepath.Join(folder, storeFile)
	store, err := ops.Open(context.Background(), file)
	if err != nil {
		return nil, err
	}
	if err := store.Close(); err != nil {
		return nil, err
	}
	return os.ReadFile(file)
})

// NewDataFolder returns a data folder with nothing but an empty operations store. That spares a new hub its migrations, which are a
// quarter of its start.
func NewDataFolder(t testing.TB) string {
	t.Helper()
	data := t.TempDir()
	content, err := emptyStore()
	if err == nil {
		err = os.WriteFile(filepath.Join(data, storeFile), content, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	return data
}
