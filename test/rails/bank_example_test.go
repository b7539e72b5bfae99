//go:build integration || slow

package rails

import (
	"fmt"
	"net/http"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// startBankExample runs the example's two programs and a hub, all on the real clock.
func startBankExample(t *testing.T) *hub {
	bin := t.TempDir()
	if out, err := exec.Command("go", "build", "-o", bin, "../../examples/bank-rail/...").CombinedOutput(); err != nil {
		t.Fatalf("build the example: %v\n%s", err, out)
	}
	run := func(name string, env []string, args ...string) {
		cmd := exec.CommandContext(t.Context(), filepath.Join(bin, name), args...)
		cmd.Env, cmd.Stderr = env, t.Output()
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = cmd.Wait() }) // the end of the test has killed it
	}
	provider, listener, webhook := hubtest.FreeAddress(t), hubtest.FreeAddress(t), hubtest.FreeAddress(t)
	run("fakebank", nil, "-listen", provider, "-webhook", "http://"+webhook)
	const tenants = `[{id: greenbank, rails: [{id: bank, kind: http, url: "http://%s", incomingKeys: [%q]}]}, bluebank]`
	h := startDev(t, "--hub.tenants", fmt.Sprintf(tenants, listener, incomingKey))
	run("bank-rail", []string{
		"LISTEN=" + listener, "WEBHOOK_LISTEN=" + webhook, "BANK_URL=http://" + provider, "BANK_SECRET=test-secret",
		"PAYHUB_RESULTS_URL=http://" + h.Addresses.HTTP + "/rails/results/greenbank/bank", "PAYHUB_INCOMING_KEY=" + incomingKey,
	})
	visitPage(t, "http://"+listener+"/capabilities")
	return h
}

func visitPage(t *testing.T, url string) {
	testkit.Succeeds(t, "GET "+url, func() error {
		resp, err := http.Get(url)
		if err != nil {
			return err
		}
		return resp.Body.Close()
	})
}

func TestADayOnTheExampleBankRail(t *testing.T) {
	h := startBankExample(t)
	today := func() string { return time.Now().UTC().Format(time.DateOnly) }
	day := today()

	// Of eight wages of 10.00, two fail, one comes back whole, and one comes back less 0.50.
	h.run("batch", "create", "../../examples/bank-rail/payroll.csv", "--tenant", "greenbank")
	h.expectAt("/api/v1/transfers?state=ABORTED", "the account is closed", "the bank has no such account")
	h.expectBooks("green-1 959.50")

	const byEmail = `{"payer":[{"key":"EMAIL","value":"ada@mail.example"},{"key":"ACCOUNTID","value":"green-shop"}],` +
		`"amount":{"amount":"25","currency":"USD"}}`
	id := h.accepted(h.Ask(http.MethodPost, "/channel/collection", byEmail, asJSON, asGreenbank,
		"X-CorrelationID: c", "X-Payment-Scheme: bank"))
	testkit.Contains(t, "nextAction", statusOf(h, id))
	var status struct{ NextAction struct{ URL string } }
	h.Ask(http.MethodGet, "/channel/transfer/"+id, "", asGreenbank).JSON(t, &status)
	visitPage(t, status.NextAction.URL)
	h.expectBooks("green-1 959.50, green-shop 25.00")
	h.expectAt("/api/v1/transfers?state=COMMITTED", id)

	report := h.run("reconcile", "--tenant", "greenbank", "--date", day, "--rail", "bank")
	complete := strings.Contains(report, "15 rows, 9 matched") || today() != day // midnight splits the statement
	if !strings.Contains(report, "CLEAN") || !complete {
		t.Errorf("the report is:\n%s", report)
	}
}
