package hubtest

import (
	"path/filepath"
	"testing"

	"github.com/payhub/payhub/internal/testkit/opstest"
)

// NewDataFolder returns a data folder with nothing but an empty operations store. That spares a new hub its migrations, which are a
// quarter of its start.
func NewDataFolder(t testing.TB) string {
	t.Helper()
	return filepath.Dir(opstest.NewFile(t))
}
