package testkit

import (
	"os"
	"path/filepath"
	"sync"
	"testing"
)

// Template is for a file that is costly to create. It calls create once. The returned function puts a copy of that file into a new
// temporary folder, and returns the copy's path.
func Template(name string, create func(file string) error) func(testing.TB) string {
	template := sync.OnceValues(func() ([]byte, error) {
		folder, err := os.MkdirTemp("", "payhub-template")
		if err != nil {
			return nil, err
		}
		defer os.RemoveAll(folder)
		file := filepath.Join(folder, name)
		if err := create(file); err != nil {
			return nil, err
		}
		return os.ReadFile(file)
	})
	return func(t testing.TB) string {
		t.Helper()
		file := filepath.Join(t.TempDir(), name)
		content, err := template()
		if err == nil {
			err = os.WriteFile(file, content, 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
		return file
	}
}
