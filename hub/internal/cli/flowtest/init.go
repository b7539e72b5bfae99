package flowtest

import (
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/payhub/payhub/hub/internal/cli/install"
	"github.com/payhub/payhub/hub/internal/config"
)

// Init is the name of the settings that `payhub init --tenants greenbank,bluebank` writes.
const Init = "init"

var initSettings = sync.OnceValues(func() (*config.Loaded, error) {
	made, err := install.Plan(install.Options{
		Target: install.Local, Dir: "/payhub", Nodes: 1, Tenants: []string{"greenbank", "bluebank"},
		Users: install.Users{Operators: []string{"operator"}, Approvers: []string{"approver"}, Administrators: []string{"admin"}},
		Now:   time.Now(), WaiveLedgerBackup: true,
	})
	if err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp("", "payhub-flow-test-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	file := filepath.Join(dir, "payhub.yaml")
	if err := os.WriteFile(file, made.Files["node-0/payhub.yaml"], 0o600); err != nil {
		return nil, err
	}
	return LoadSettings(file)
})
