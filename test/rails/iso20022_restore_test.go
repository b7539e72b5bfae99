//go:build integration || slow

package rails

import (
	"fmt"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestAfterARestoreTheAcceptanceOfACarriedFilePaysNoRow(t *testing.T) {
	backups := t.TempDir()
	withISOPayroll(t, "portal", func(p isoPayroll) {
		backUp(p.hub)
		p.deliver(p.statusReport("PART", isoRejection("", "AC04")))
		restoreWith(p.hub, backups, fmt.Sprintf(isoRail, bankAccount, "portal: true", "sunday"))
		recoverAll(p.hub)
		p.awaitSubmission("IN_DOUBT")
		p.deliver(p.statusReport("ACSC"))
		p.expectBooks("green-1 1000.00 (held 600.00)")
		p.expectAt("/api/v1/actions", "a restore may have lost")

		p.deliver(p.statusReport("PART", isoRejection(p.reference(0), "AC04")))
		p.operate("decide", p.id, "done")
		p.expectBooks("green-1 500.00")
	}, "--backup.store", backups)
}

func TestASecondRestoreKeepsTheIDThatTheBankKnows(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		backups := t.TempDir()
		b := startFileBank(t, "", "", "--backup.store", backups)
		b.bank.respond(bankHasIt, lost)
		b.pay()
		backUp(b.hub)
		sent := b.sealNow()
		b.awaitSubmission("RECEIVED")
		restoreWith(b.hub, backups, b.tenants, "--backup.store", backups)
		recoverAll(b.hub)
		b.awaitSubmission("GATHERING")

		b.run("backup", "create", "--backup", "8", "--management-address", b.Addresses.Management)
		time.Sleep(5 * time.Second) // The operations store catches up.
		b.End(syscall.SIGTERM)
		data := t.TempDir()
		b.run("backup", "restore", "--from", backups, "--backup", "8", "--data", data, "--old-data", b.Data)
		dev.KeepPreviousStore(t, b.Data, data)
		b.Process = dev.Start(t, data, "--hub.tenants", b.tenants)
		recoverAll(b.hub)
		b.expectAt("/api/v1/submissions/greenbank/acme/"+b.awaitSubmission("IN_DOUBT"), `"formerId":"`+sent)
	})
}
