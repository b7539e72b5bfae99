package cli

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/config/tenant"
)

func TestTheTenantOfInitHasTheRulesOfABareOne(t *testing.T) {
	loaded, err := config.Load(config.Sources{File: filepath.Join(initInto(t, initDatabase), "node-0/payhub.yaml")})
	if err != nil {
		t.Fatal(err)
	}
	written := loaded.Hub.Tenants[0]
	facts := tenant.Tenant{ID: "a", AccountSystem: tenant.AccountSystem{URL: written.AccountSystem.URL}}
	facts.Reconciliation.TimeZone = "UTC"
	if !reflect.DeepEqual(written, facts) {
		t.Errorf("init writes %+v, and its facts alone give %+v", written, facts)
	}
}

// The files are those of one node on SQLite, from the template of each release that had payhub init.
func TestTheFilesOfEachReleaseStartOnceTheyHaveTheLinesThatTheErrorNames(t *testing.T) {
	released, err := filepath.Glob("testdata/released-init/*.yaml")
	if err != nil || len(released) != 6 {
		t.Fatal(released, err)
	}
	dir := filepath.Join(t.TempDir(), "hub") // It has the keys and certificates that the files name.
	if r := payhub(nil, "init", dir, "--nodes", "1", "--waive-ledger-backup", "--tenants", "greenbank,bluebank"); r.code != 0 {
		t.Fatal(r.err)
	}
	edits := [][3]string{ // the part of an error, and a replacement
		{"accountSystem: {kind: ledger}", "      defaultPayee:", "      accountSystem: {kind: ledger}\n      defaultPayee:"},
		{"add tls: {}", "    kind: kafka\n", "    kind: kafka\n    tls: {}\n"},
		{"backup.archive is needed", "\nbackup:\n", "\nbackup:\n  archive: none\n"},
	}
	for _, name := range released {
		text := strings.ReplaceAll(readInitFile(t, ".", name), "/site/", dir+"/")
		show := func() result {
			file := filepath.Join(t.TempDir(), "payhub.yaml")
			if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
			return payhub(nil, "config", "show", "--config", file)
		}
		for _, edit := range edits {
			if strings.Contains(show().err, edit[0]) {
				text = strings.ReplaceAll(text, edit[1], edit[2])
			}
		}
		if r := show(); r.code != 0 || r.err != "" {
			t.Errorf("%s: %s", name, r.err)
		}
	}
}
