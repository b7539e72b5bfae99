//go:build integration || slow

package payments_test

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/internal/testkit/ledgertest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestARestoredHubWaitsUntilItsRecoveryIsSkipped(t *testing.T) {
	for _, store := range []string{"sqlite", "none"} {
		hubtest.Run(t, store, func(t *testing.T) {
			d := &disaster{t: t, backups: t.TempDir()}
			p := dev.Start(t, "", "--backup.store", d.backups, "--operations.store", store)
			d.backUp(p)
			p = d.restore(p, "--operations.store", store)
			if got := p.Post("new", dev.TransferBody("1.00", "USD")); got.Status != http.StatusServiceUnavailable {
				t.Errorf("a payment before the recovery gets %+v", got)
			}
			(&archived{Process: p, t: t}).awaitWorker("waits for payhub backup recover")
			p.Command("backup", "recover", "--nothing", "--reason", "the old store is lost")
			(&archived{Process: p, t: t}).awaitWorker(io.EOF.Error())
			p.AwaitEnd(p.Begin("new", dev.TransferBody("1.00", "USD")))
			expectMoney(t, p, money(100))
		})
	}
}

func TestARestoredEngineWithoutTenantsServesItsWorkers(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		d := &disaster{t: t, backups: t.TempDir()}
		p := dev.Start(t, "", "--backup.store", d.backups, "--hub.tenants", "[]")
		d.backUp(p)
		p = d.restore(p, "--hub.tenants", "[]")
		(&archived{Process: p, t: t}).awaitWorker(io.EOF.Error())
		if _, findings, _ := p.Command("doctor"); strings.Contains(findings, "payhub backup recover") {
			t.Errorf("doctor: %s", findings)
		}
	})
}

func TestAStoredTenantIsNotRestoredWithEmptyBooks(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		d := &disaster{t: t, backups: t.TempDir()}
		p := dev.Start(t, "", "--backup.store", d.backups)
		file := filepath.Join(t.TempDir(), "tenants.yaml")
		const tenants = "hub: {tenants: [{id: greenbank, defaultPayee: bluebank}, {id: bluebank, defaultPayee: greenbank}, redbank]}"
		if err := os.WriteFile(file, []byte(tenants), 0o600); err != nil {
			t.Fatal(err)
		}
		if code, _, stderr := p.Command("config", "apply", file); code != 0 {
			t.Fatal(stderr)
		}
		time.Sleep(10 * time.Second)
		d.backUp(p)
		p.End(syscall.SIGTERM)

		data := t.TempDir()
		if r := dev.Run(t, nil, "backup", "restore", "--from", d.backups, "--backup", "7", "--data", data, "--old-data", p.Data); r.Code != 0 {
			t.Fatalf("%+v", r)
		}
		books, kept := filepath.Join(data, "ledger-redbank.db"), filepath.Join(data, "kept.db")
		if err := os.Rename(books, kept); err != nil {
			t.Fatal(err)
		}
		node := filepath.Join(t.TempDir(), "payhub.yaml") // It lacks the tenant, which only the stored settings have.
		text := fmt.Sprintf("engine: {data: %q}\noperations: {store: sqlite}\nhub: {tenants: [greenbank]}", p.Data)
		if err := errors.Join(os.WriteFile(node, []byte(text), 0o600), os.Remove(filepath.Join(p.Data, "ledger-redbank.db"))); err != nil {
			t.Fatal(err)
		}
		r := dev.Run(t, nil, "backup", "restore", "--from", d.backups, "--backup", "7", "--config", node, "--replace", "--dry-run")
		if r.Code == 0 || !strings.Contains(r.Err, "ledger-redbank.db (put back") {
			t.Errorf("the check before a restore: %+v", r)
		}
		p = dev.Start(t, data)
		testkit.Contains(t, "ledger-redbank.db (put back", p.Log)
		if _, err := os.Stat(books); err == nil {
			t.Fatal("the tenant has new, empty books")
		}
		if err := os.Rename(kept, books); err != nil {
			t.Fatal(err)
		}
		time.Sleep(10 * time.Second)
		testkit.Contains(t, "settings applied", p.Log)
	})
}

func TestARestoreRejectsALedgerDatabaseThatIsEmpty(t *testing.T) {
	server := ledgertest.PostgresFor(t)
	if err := server.Exec(t.Context(), `CREATE SCHEMA kept; CREATE SCHEMA lost`); err != nil {
		t.Fatal(err)
	}
	tenants := func(schema string) string {
		return fmt.Sprintf("[{id: greenbank, accountSystem: {url: %q}}]", server.URL(schema))
	}
	d := &disaster{t: t, backups: t.TempDir()}
	d.backUp(dev.Start(t, "", "--backup.store", d.backups, "--hub.tenants", tenants("kept")))
	for schema, isRejected := range map[string]bool{"kept": false, "lost": true} {
		file := filepath.Join(t.TempDir(), "payhub.yaml")
		if err := os.WriteFile(file, []byte("hub: {tenants: "+tenants(schema)+"}"), 0o600); err != nil {
			t.Fatal(err)
		}
		r := dev.Run(t, nil, "backup", "restore", "--from", d.backups, "--backup", "7", "--data", t.TempDir(), "--config", file, "--dry-run")
		if strings.Contains(r.Err, "lacks the tables of greenbank") != isRejected || (r.Code != 0) != isRejected {
			t.Errorf("the schema %s: %+v", schema, r)
		}
	}
}
