//go:build integration || slow

package payments_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/testkit/ledgertest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestTenantsBehindPgBouncerShareALedgerOnlyOnPurpose(t *testing.T) {
	server := ledgertest.PostgresFor(t)
	pooled := server.PgBouncerFor(t)
	if err := server.Exec(t.Context(), `CREATE SCHEMA green; CREATE SCHEMA blue; CREATE SCHEMA lists`); err != nil {
		t.Fatal(err)
	}
	tenants := func(schema, more string) string {
		return fmt.Sprintf("[{id: greenbank, defaultPayee: bluebank, accountSystem: {url: %q, connections: 200}}, "+
			"{id: bluebank, defaultPayee: greenbank, accountSystem: {url: %q%s}}]",
			pooled(server.URL("green")), pooled(server.URL(schema)), more)
	}
	hub := dev.Start(t, "", "--hub.tenants", tenants("blue", ""), "--operations.store", pooled(server.URL("lists")))
	if end, _ := hub.AwaitEnd(hub.Begin("1", dev.TransferBody("1.00", "USD"))); end.TransferState != "COMMITTED" {
		t.Errorf("the payment is %+v", end)
	}
	if err := server.Exec(t.Context(), `SELECT FROM green.entries, blue.entries, lists.positions`); err != nil {
		t.Error(err)
	}
	if _, out, _ := hub.Command("doctor"); !strings.Contains(out, "up to 212 connections") || strings.Contains(out, "uses the ledger") {
		t.Errorf("doctor prints:\n%s", out)
	}

	file := filepath.Join(t.TempDir(), "tenants.yaml")
	if err := os.WriteFile(file, []byte("hub: {tenants: "+tenants("green", "")+"}"), 0o600); err != nil {
		t.Fatal(err)
	}
	code, out, errs := hub.Command("config", "apply", file, "--allow-move", "--reason", "test")
	if code == 0 || !strings.Contains(out+errs, `belongs to another tenant, "greenbank"`) {
		t.Errorf("one ledger for two tenants: exit code %d\n%s%s", code, out, errs)
	}

	data := t.TempDir()
	sharing := dev.StartCommand(t, data, "server", "--engine.data", data, "--hub.tenants", tenants("green", ", ledgerOwner: greenbank"))
	_, out, _ = sharing.Command("doctor")
	if !strings.Contains(out, "up to 205 connections") || strings.Contains(out, "uses the ledger") || strings.Contains(out, "one id") {
		t.Errorf("for a ledger that is shared on purpose, doctor prints:\n%s", out)
	}
}
