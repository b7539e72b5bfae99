//go:build integration || slow

package rails

import (
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/testkit/hubtest"
)

func TestDeployRejectsARuleThatIsProvenWrong(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startDev(t, "--hub.tenants", "[greenbank, bluebank]")
		expect := func(path, want string) {
			t.Helper()
			if code, _, errs := tryDeploy(h, path); code == 0 || !strings.Contains(errs, want) {
				t.Errorf("the deployment ended with %d, want %q: %s", code, want, errs)
			}
		}
		prepare, transfer := moneyTask("prepare", ""), moneyTask("transfer", "")
		expect(flowOf(t, "own", prepare, script(`prepared.payee.acount = "1"`, "blocked"), transfer), "prepared.payee.acount is always null")

		flow := flowOf(t, "own", prepare, transfer)
		const scenario = "flow: own\npayment: {amount: 300 USD}\ncases: [{name: too much, expect: {state: %s}}]"
		cases := writeFile(t, filepath.Join(filepath.Dir(flow), "own.test.yaml"), fmt.Sprintf(scenario, "ABORTED"))
		expect(flow, "own.test.yaml: too much")
		expect(filepath.Dir(flow), "own.test.yaml: too much")
		if code, out, _ := h.Command("flow", "versions", "own"); code == 0 {
			t.Errorf("a rejected flow is deployed: %s", out)
		}
		writeFile(t, cases, fmt.Sprintf(scenario, "COMMITTED"))
		deploy(h, flow)
	})
}

func TestConfigApplyRejectsAGrantThatNamesSomethingUnknown(t *testing.T) {
	const grant = `grants: [{name: gift, process: %s, from: {account: %s}, to: payer, most: "1", ` +
		`limit: {period: day, amount: "5", currency: %s}}]`
	t.Setenv("PAYHUB_SECRET_CORE", "swordfish")
	hubtest.Test(t, func(t *testing.T) {
		h := startDev(t, "--hub.tenants", "[greenbank, bluebank]")
		deploy(h, flowOf(t, "own", moneyTask("prepare", ""), moneyTask("transfer", "")))
		away := hubtest.NewServer(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusBadGateway) }))
		further := fmt.Sprintf("accountSystems: [{id: loans, kind: fineract, url: %q, tenant: default, user: u, "+
			`password: "{{secrets.CORE}}"}], `, away.URL)
		for _, c := range []struct{ settings, want string }{
			{fmt.Sprintf(grant, "onw", "green-1", "USD"), `the process "onw" is not deployed`},
			{fmt.Sprintf(grant, "own", "green-0", "USD"), "ACCOUNT_NOT_FOUND"},
			{fmt.Sprintf(grant, "own", "green-1", "EUR"), "CURRENCY_MISMATCH"},
			{fmt.Sprintf(grant, "own", "green-1", "UDS"), "limit.currency"},
			{further + fmt.Sprintf(grant, "own", `"loans:1"`, "USD"), "it is not known whether the account"},
		} {
			code, out, errs := h.Command("config", "apply", settingsFile(t, tenantsWith(c.settings)))
			if code == 0 || !strings.Contains(out+errs, c.want) {
				t.Errorf("%s: exit code %d, want %q:\n%s%s", c.settings, code, c.want, out, errs)
			}
		}
		h.run("config", "apply", settingsFile(t, tenantsWith(fmt.Sprintf(grant, "own", "green-1", "USD"))))
	})
}

func TestADecisionReadsOnlyListedAttributes(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		const tenants = "[{id: greenbank, accountAttributes: [tier], hooks: {payer: {screening: {decision: screen}}}}, bluebank]"
		h := startDev(t, "--hub.tenants", tenants)
		unlisted := table(t, "screen", "payment.accountAttributes.teir", "null", "false", "true")
		if code, _, errs := tryDeploy(h, unlisted); code == 0 || !strings.Contains(errs, "teir") {
			t.Errorf("the deployment ended with %d: %s", code, errs)
		}
		settings := settingsFile(t, tenantsWith("accountAttributes: [tier]"))
		flow := flowOf(t, "own", moneyTask("prepare", ""), script(`get value(prepared.payer.accountAttributes, "teir")`, "tier"),
			script("prepared.payer.accountAttributes.tier", "tier"), moneyTask("transfer", ""))
		if out := h.run("lint", unlisted, flow, "--settings", settings); strings.Count(out, "never has teir") != 2 ||
			strings.Contains(out, "never has tier") {
			t.Errorf("lint prints %s", out)
		}
		deploy(h, table(t, "screen", "payment.accountAttributes.tier", "null", "false", "true"))
		if got := payTen(h); got != "ABORTED SCREENING_REJECTED" {
			t.Errorf("the payment of an account without the attribute is %s", got)
		}
	})
}
