//go:build integration || slow

package rails

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

const dailyLimit = `payerLimits: [{period: day, amount: "5.00", currency: USD}]`

func writeFile(t *testing.T, path, content string) string {
	t.Helper()
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// toBluebank names the payee's institution, which only payhub dev has a default for.
var toBluebank = strings.Replace(dev.TransferBody("10.00", "USD"), dev.Payee+`"`, dev.Payee+`","fspId":"bluebank"`, 1)

func tenantsWith(greenbank string) string {
	return "hub: {tenants: [{id: greenbank, " + greenbank + "}, bluebank]}\n"
}

func numbers(count int) (all []string) {
	for i := range count {
		all = append(all, fmt.Sprint(i))
	}
	return all
}

func settingsFile(t *testing.T, content string) string {
	return writeFile(t, filepath.Join(t.TempDir(), "payhub.yaml"), content)
}

func acmeAt(url string) string { return fmt.Sprintf("rails: [{id: acme, kind: http, url: %q}]", url) }

// expectTransfer pays 10.00 USD to bluebank through one node.
func expectTransfer(h *hub, node *dev.Process, want string) {
	h.t.Helper()
	if end, _ := node.AwaitEnd(node.Begin(h.nextID(), toBluebank)); end.TransferState != want {
		h.t.Errorf("the payment is %+v, want %s", end, want)
	}
}

func TestAnEditThatIsNotInForceIsAFinding(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		file := settingsFile(t, tenantsWith("scheme: local"))
		h := startDev(t, "--config", file)
		for _, step := range []struct{ content, want string }{
			{tenantsWith(dailyLimit), "not in force (greenbank.payerLimits[0].amount"},
			{tenantsWith("scheme: local") + "log: {level: warn}", "not in force (log.level)"},
			{"hub: [", "The configuration file is invalid"},
		} {
			writeFile(t, file, step.content)
			time.Sleep(time.Second)
			h.expectAt("/api/v1/doctor", step.want)
		}
		writeFile(t, file, tenantsWith(dailyLimit))
		time.Sleep(time.Second)
		h.run("config", "apply", file)
		testkit.Contains(t, "payhub_settings_problems 0", func() string { return h.Manage("/metrics").Body })
		writeFile(t, file, tenantsWith("country: KE"))
		time.Sleep(time.Second)
		h.expectAt("/api/v1/doctor", "is not in force: version 1 is")
	})
}

func TestSettingsAreApprovedKeptAndRolledBack(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startDev(t, makerChecker...)
		h.approveAction(h.request("config", "apply", settingsFile(t, "hub: {tenants: [greenbank, bluebank]}")), "DONE")
		limit := h.request("config", "apply", settingsFile(t, tenantsWith(dailyLimit)))
		rival := h.request("config", "apply", settingsFile(t, tenantsWith("country: KE")))
		if shown := h.run("action", "show", limit); !strings.Contains(shown, `+ greenbank.payerLimits[0].amount is "5.00"`) {
			t.Errorf("the approver sees %s", shown)
		}
		expectTransfer(h, h.Process, "COMMITTED")
		h.approveAction(limit, "DONE")
		h.approveAction(rival, "FAILED")
		expectTransfer(h, h.Process, "ABORTED")

		h.End(syscall.SIGTERM)
		h.Process = dev.Start(t, h.Data)
		expectTransfer(h, h.Process, "ABORTED")
		h.run("config", "rollback", "1", "--reason", "the limit is too low")
		expectTransfer(h, h.Process, "COMMITTED")
		if history := h.run("config", "history"); strings.Count(history, "\n") != 4 || !strings.Contains(history, limit) {
			t.Errorf("the history is %s", history)
		}
	})
}

func TestHarmfulSettingsAreRejected(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		secrets := t.TempDir()
		writeFile(t, filepath.Join(secrets, "WORD"), "swordfish")
		h := start(t, setup{args: []string{"--connectors.secrets", secrets}})
		h.onRail("pause", "acme")
		open := h.payOut("10")
		time.Sleep(2 * time.Second)
		acme, moved := acmeAt(h.adapter.url), tenantsWith(acmeAt(h.adapter.url+"/v2"))
		for _, c := range []struct{ content, want string }{
			{"", "has no tenant"},
			{tenantsWith(acme + "}, {id: bank" + strings.Join(numbers(999), "}, {id: bank")), "has 1001 tenants, and a hub serves at most 1000"},
			{tenantsWith(acme + "}, {id: " + strings.Repeat("b", 64<<10)), "at most 65536 can be applied"},
			{tenantsWith(acme + ", payerLimit: []"), "payerLimit"},
			{tenantsWith(acme + ", payerLimits: [{period: year, count: 1}]"), "period must be"},
			{tenantsWith(acme + ", routes: [{rails: [nowhere]}]"), "nowhere"},
			{tenantsWith(acme + ", hooks: {payer: {fees: {decision: tariff}}}"), "not deployed"},
			{tenantsWith(acme + ", gsma: {apiKey: swordfish}"), "greenbank.gsma.apiKey holds a secret"},
			{tenantsWith(acme + `, gsma: {apiKey: "swordfish{{secrets.WORD}}"}`), "greenbank.gsma.apiKey holds a secret"},
			{tenantsWith(acme + `, gsma: {url: "http://127.0.0.1:27001?code=swordfish"}`), "greenbank.gsma.url may hold a secret"},
			{tenantsWith(acme + `, gsma: {apiKey: "{{secrets.MISSING}}"}`), "MISSING"},
			{tenantsWith(acme + `, scheme: "{{secrets.WORD}}"`), "greenbank.scheme is not a secret"},
			{tenantsWith("rails: []"), "the rail greenbank/acme has open payments, and would be removed"},
			{moved, "would get another address"},
			{"hub: {tenants: [bluebank]}", "the account system of greenbank has open payments"},
		} {
			code, out, errs := h.Command("config", "apply", settingsFile(t, c.content))
			if code == 0 || !strings.Contains(errs, c.want) || strings.Contains(errs, "swordfish") {
				t.Errorf("%s: exit code %d, want %q:\n%s%s", c.content, code, c.want, out, errs)
			}
		}
		if diff := h.run("config", "apply", settingsFile(t, moved), "--allow-move", "--dry-run"); strings.Contains(diff, incomingKey) {
			t.Errorf("the diff has a secret of the file: %s", diff)
		}
		h.onRail("resume", "acme")
		h.await(open, "COMMITTED")
		time.Sleep(2 * time.Second)
		h.run("config", "apply", settingsFile(t, tenantsWith("rails: []")))
	})
}

func TestANodeThatCannotUseTheSettingsAcceptsNoPayments(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		secrets := t.TempDir()
		secret := writeFile(t, filepath.Join(secrets, "KEY"), "swordfish")
		h := startDev(t, "--connectors.secrets", secrets)
		h.run("config", "apply", settingsFile(t, tenantsWith(dailyLimit+`, gsma: {apiKey: "{{secrets.KEY}}"}`)))
		if err := os.Remove(secret); err != nil {
			t.Fatal(err)
		}
		h.End(syscall.SIGTERM)
		h.Process = dev.StartWithoutLegs(t, h.Data, "--connectors.secrets", secrets)
		if got := h.Post(h.nextID(), toBluebank); got.Status != http.StatusServiceUnavailable {
			t.Errorf("a payment without legs gets %+v", got)
		}
		h.End(syscall.SIGTERM)
		h.Process = dev.Start(t, h.Data, "--connectors.secrets", secrets)
		h.expectAt("/api/v1/doctor", "version 1 cannot be used")
		if got := h.Post(h.nextID(), toBluebank); got.Status != http.StatusServiceUnavailable {
			t.Errorf("a payment gets %+v", got)
		}
		h.run("config", "apply", settingsFile(t, tenantsWith(dailyLimit)))
		time.Sleep(5 * time.Second)
		expectTransfer(h, h.Process, "ABORTED")
	})
}

func TestASeparateHubFollowsTheSettings(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h, data := startDev(t), t.TempDir()
		other := dev.StartCommand(t, data, "server", "--roles", "hub", "--engine.data", data, "--hub.gateway", h.Addresses.GRPC,
			"--hub.tenants", "[greenbank, bluebank]", "--operations.store", "none")
		expectTransfer(h, other, "COMMITTED")
		h.run("config", "apply", settingsFile(t, tenantsWith(dailyLimit)))
		expectTransfer(h, other, "ABORTED")
	})
}

func TestARecoveryBringsTheSettingsBack(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		backups := t.TempDir()
		h := startDev(t, "--backup.store", backups)
		backUp(h)
		h.run("config", "apply", settingsFile(t, tenantsWith(dailyLimit)))
		restore(h, backups, "")
		recoverAll(h)
		expectTransfer(h, h.Process, "ABORTED")
	})
}
