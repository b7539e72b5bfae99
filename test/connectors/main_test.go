package connectors

import (
	"os"
	"testing"

	"github.com/payhub/payhub/internal/testkit"
)

func TestMain(m *testing.M) {
	testkit.SlowPackage()
	os.Unsetenv("PAYHUB_BIN") // payhub would reject it as an unknown setting
	var err error
	if pythonProject.dir, err = os.MkdirTemp("", "payhub-connector"); err != nil {
		panic(err)
	}
	defer os.RemoveAll(pythonProject.dir)
	m.Run()
}
