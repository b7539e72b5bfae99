//go:build integration || slow

package connectors

import (
	"os"
	"testing"
)

func TestMain(m *testing.M) {
	os.Unsetenv("PAYHUB_BIN") // payhub would reject it as an unknown setting
	var err error
	if pythonProject.dir, err = os.MkdirTemp("", "payhub-connector"); err != nil {
		panic(err)
	}
	defer os.RemoveAll(pythonProject.dir)
	m.Run()
}
