//go:build integration || slow

package payments_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/ledger"
	cash "github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/ledgertest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestANodeStartsWhileOneLedgerIsDown(t *testing.T) {
	server := ledgertest.PostgresFor(t)
	if err := server.Kill(); err != nil {
		t.Fatal(err)
	}
	const tenants = "[{id: greenbank, defaultPayee: bluebank}, bluebank, {id: redbank, accountSystem: {url: %q}}]"
	hub := dev.Start(t, "", "--hub.tenants", fmt.Sprintf(tenants, server.URL("")))
	pay := func(id, payee string, header ...string) {
		body := strings.Replace(dev.TransferBody("1.00", "USD"), dev.Payee, payee, 1)
		if end, _ := hub.AwaitEnd(hub.Begin(id, body, header...)); end.TransferState != "COMMITTED" {
			t.Errorf("the payment %s is %+v", id, end)
		}
	}
	pay("to-another-tenant", dev.Payee)

	if err := server.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	testkit.Eventually(t, "the ledger is up", func() bool { return strings.Contains(hub.Log(), "a ledger is up") })
	books, err := ledger.Open(t.Context(), ledger.Options{Path: server.URL("")})
	if err != nil {
		t.Fatal(err)
	}
	defer books.Close()
	phone := ams.PartyID{Type: "MSISDN", Identifier: "27710000001"}
	spec := ledger.AccountSpec{Account: "red", Opening: cash.Amount{Currency: "USD"}, Aliases: []ams.PartyID{phone}}
	err = books.OpenAccount(t.Context(), spec)
	if err != nil {
		t.Fatal(err)
	}
	pay("after-the-outage", phone.Identifier, "X-PayeeDFSP-ID: redbank")
}
