//go:build integration || slow

package scenario_test

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/authoring/scenario"
	"github.com/payhub/payhub/hub/internal/cli/flowtest"
	"github.com/payhub/payhub/internal/testkit/phee/retiredflows"
)

// examples returns the scenario files of all examples.
func examples(t testing.TB) []string {
	t.Helper()
	direct, _ := filepath.Glob("../../../../examples/*/*.test.yaml") // The patterns are valid.
	nested, _ := filepath.Glob("../../../../examples/*/*/*.test.yaml")
	if len(direct) == 0 {
		t.Fatal("the examples have no scenario files")
	}
	return slices.Concat(direct, nested)
}

func runExample(t testing.TB, path string) *scenario.Report {
	t.Helper()
	folder, err := flowtest.Read(path)
	if err != nil {
		t.Fatal(err)
	}
	report, err := folder.Run(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	mustPass(t, report)
	return report
}

func TestEveryExamplePassesWithTheSettingsOfInit(t *testing.T) {
	var sources []string
	for _, path := range examples(t) {
		source := string(read(t, path))
		if !strings.HasPrefix(source, "settings: init\n") {
			t.Errorf("%s does not begin with settings: init", path)
		}
		sources = append(sources, source)
	}
	mustPass(t, runFiles(t, sources...))
}

// BenchmarkTheCasesOfTheExamples reports the slowest case, which must stay below a second.
func BenchmarkTheCasesOfTheExamples(b *testing.B) {
	var slowest, sum time.Duration
	cases := 0
	for b.Loop() {
		for _, path := range examples(b) {
			for _, c := range runExample(b, path).Cases {
				slowest, sum, cases = max(slowest, c.Duration), sum+c.Duration, cases+1
			}
		}
	}
	b.ReportMetric(sum.Seconds()/float64(cases), "s/case")
	b.ReportMetric(slowest.Seconds(), "s/slowest-case")
}

func TestFilesWithoutSettingsKeepTheirResultsAndWarnOfAssumedPayments(t *testing.T) {
	paths, _ := filepath.Glob("testdata/without-settings/*.test.yaml")
	var sources []string
	for _, path := range paths {
		sources = append(sources, string(read(t, path)))
	}
	report := runFiles(t, sources...)
	mustPass(t, report)
	warnings := map[string]string{}
	for _, c := range report.Cases {
		warnings[c.Name] = strings.Join(c.Warnings, "\n")
	}
	if got := warnings["the wallet is paid"]; !strings.Contains(got, "the started payment wallet was only assumed") {
		t.Errorf("a case with a start has the warnings %q", got)
	}
	if got := warnings["nothing moves after a decline"]; got != "" {
		t.Errorf("a case without a start has the warnings %q", got)
	}
}

func TestTheDefaultsBoundFeesAndChargeNoRefund(t *testing.T) {
	mustPass(t, runFiles(t, string(read(t, "testdata/fees.test.yaml"))))
}

// The file names secrets, key files and servers that do not exist.
func TestACaseGetsTheRulesOfItsSettingsAndOnlyMocks(t *testing.T) {
	mustPass(t, runFiles(t, string(read(t, "testdata/settings.test.yaml"))))
}

func TestAChangedCopyOfARetiredFlowRunsOnlyWhereItIsBound(t *testing.T) {
	changed := append(retiredflows.BPMN(retiredflows.LocalTransfer), "<!-- with a site's screening -->"...)
	folder := flowtest.Folder{Models: []sdk.Resource{{Name: "local-transfer.bpmn", Content: changed}}}
	must(t, folder.Add("a.test.yaml", []byte(`
settings: init
payment: {amount: 10 USD}
cases:
  - {name: unbound, expect: {state: COMMITTED, visited: [payment-between-accounts]}}
  - name: bound
    tenants: {greenbank: {flows: {payment-transfer: local-transfer}}}
    expect: {state: COMMITTED, visited: [local-transfer], balances: {green-1: 990, blue-1: 10}}
`)))
	report, err := folder.Run(t.Context())
	must(t, err)
	mustPass(t, report)
}

func TestAFailingCaseWithSettingsSaysWhy(t *testing.T) {
	const sweep = `tenants: {greenbank: {flows: {rail-collection: merchant-sweep}, accounts: {shop: {balance: 0 USD}}, ` +
		`rails: [{id: wallets, kind: http, url: "https://w.example"}], payerLimits: [{period: day, amount: "1", currency: USD}]}}, ` +
		`payment: {payerRail: wallets, payeeTenant: greenbank, payee: "ACCOUNT_ID:shop"}, `
	cases := [][2]string{
		{sweep + `expect: {started: [{state: COMMITTED}]}`, "note: the started payment sweep is ABORTED (LIMIT_EXCEEDED"},
		{`flow: payout-fallback, expect: {state: COMMITTED}`, "the settings run the flow payment-between-accounts, not payout-fallback"},
		{`payment: {payeeRail: acme}, expect: {balances: {green-1: 1000}}`, "the hub has rejected the order"},
		{`payment: {payerRail: acme}, expect: {state: COMMITTED}`, `the tenant bluebank has no rail "acme"`},
		{`payment: {tenant: redbank}, expect: {state: COMMITTED}`, `the settings have no tenant "redbank"`},
		{`steps: [confirm: {}], expect: {state: COMMITTED}`, "nothing to confirm"},
		{`expect: {asks: [release]}`, "the open questions are [], want [release]"},
		{`variables: {rate: 2}, expect: {state: COMMITTED}`, "without the variable rate"},
		{`steps: [pay: {amount: 5000 USD}], expect: {payments: [COMMITTED]}`, "the payments are [COMMITTED ABORTED], want [COMMITTED]"},
		{`tenants: {greenbank: {hooks: {payer: {fees: {decision: none}}}}}, expect: {state: COMMITTED}`, `the decision "none" is not deployed`},
	}
	source := "settings: init\npayment: {amount: 10 USD}\ncases:\n"
	for _, c := range cases {
		source += "  - {" + c[0] + "}\n"
	}
	report := runFiles(t, source)
	for i, c := range cases {
		if got := strings.Join(report.Cases[i].Problems, "\n"); !strings.Contains(got, c[1]) {
			t.Errorf("%s: got %q, want %q", c[0], got, c[1])
		}
	}
}

func TestInvalidSettingsAreRejectedWithTheirCause(t *testing.T) {
	for setup, want := range map[string]string{
		"settings: init, tenants: {greenbank: {payerLimits: [{period: year}]}}": "period must be",
		"settings: none.yaml":                              "none.yaml cannot be read",
		"settings: init, tenants: {redbank: {routes: []}}": `the settings have no tenant "redbank"`,
		"settings: init, tenants: {bluebank: {rutes: []}}": "rutes",
	} {
		source := "cases: [{" + setup + ", payment: {amount: 1 USD}, expect: {state: COMMITTED}}]"
		if err := new(flowtest.Folder).Add("a.test.yaml", []byte(source)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", setup, err, want)
		}
	}
}
