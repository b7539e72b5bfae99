//go:build integration || slow

package scenario_test

import (
	"encoding/xml"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/authoring/scenario"
	"github.com/payhub/payhub/hub/internal/cli/flowtest"
	"github.com/payhub/payhub/hub/internal/server"
	"github.com/payhub/payhub/internal/testkit/phee/retiredflows"
)

// withoutLegs stand for a site's own flows that move money themselves. Each has a scenario file.
var withoutLegs = []string{retiredflows.LocalTransfer, retiredflows.MojaloopTransfer, retiredflows.MojaloopIncomingTransfer}

// runFiles runs scenario files against the built-in flows, those without legs and the examples.
func runFiles(t testing.TB, sources ...string) *scenario.Report {
	t.Helper()
	var models []sdk.Resource
	for _, f := range flows.All() {
		models = append(models, sdk.Resource{Name: f.File, Content: f.BPMN()})
	}
	for _, id := range append([]string{retiredflows.MojaloopExchangeRate, retiredflows.MojaloopExchangeReserve}, withoutLegs...) {
		models = append(models, sdk.Resource{Name: id + ".bpmn", Content: retiredflows.BPMN(id)})
	}
	for _, kind := range []string{"bpmn", "dmn", "form"} {
		paths, _ := filepath.Glob("../../../../examples/*/*." + kind) // The pattern is valid.
		nested, _ := filepath.Glob("../../../../examples/loan-and-savings/flows/*." + kind)
		for _, path := range slices.Concat(paths, nested) {
			models = append(models, sdk.Resource{Name: filepath.Base(path), Content: read(t, path)})
		}
	}
	models = append(models, sdk.Resource{Name: "hook.bpmn", Content: []byte(`
<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:z="http://camunda.org/schema/zeebe/1.0" targetNamespace="t">
<process id="hook" isExecutable="true"><startEvent id="s"/><sequenceFlow id="f" sourceRef="s" targetRef="work"/>
<serviceTask id="work"><extensionElements><z:taskDefinition type="service"/></extensionElements></serviceTask></process></definitions>`)})
	for _, name := range []string{"legs.bpmn", "granted.bpmn"} {
		models = append(models, sdk.Resource{Name: name, Content: read(t, "testdata/"+name)})
	}
	models = append(models, productModels()...)
	var folder flowtest.Folder
	for _, source := range sources {
		if err := folder.Add("testdata/a.test.yaml", []byte(source)); err != nil {
			t.Fatal(err)
		}
	}
	covered := []string{retiredflows.LocalTransfer}
	for _, f := range flows.Payments() {
		// The record's task never runs. Only a rail's report starts a return, which test/rails covers.
		if f.ProcessID != flows.PaymentRecord && f.ProcessID != contract.PaymentRailReturn {
			covered = append(covered, f.ProcessID)
		}
	}
	report, err := scenario.Run(t.Context(), server.WireScenario, models, covered, folder.Files)
	if err != nil {
		t.Fatal(err)
	}
	return report
}

func read(t testing.TB, path string) []byte {
	t.Helper()
	content, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return content
}

func mustPass(t testing.TB, report *scenario.Report) {
	t.Helper()
	for _, c := range report.Cases {
		if len(c.Problems) > 0 {
			t.Errorf("%s: %q", c.Name, c.Problems)
		}
	}
}

func TestTheScenarioFilesOfTheProjectPass(t *testing.T) {
	_, page, _ := strings.Cut(string(read(t, "../../../../docs/reference/scenarios.md")), "```yaml\n")
	page, _, _ = strings.Cut(page, "```")
	sources := []string{page, string(read(t, "testdata/hooks.test.yaml")), string(read(t, "testdata/legs.test.yaml"))}
	for _, f := range flows.All() {
		if content := f.Scenarios(); content != nil {
			sources = append(sources, string(content))
		}
	}
	for _, id := range withoutLegs {
		content, err := fs.ReadFile(retiredflows.Files(), id+".test.yaml")
		must(t, err)
		sources = append(sources, string(content))
	}
	report := runFiles(t, sources...)
	mustPass(t, report)
	for _, c := range report.Coverage {
		if c.Paths == 0 || len(c.Missed) > 0 {
			t.Errorf("the coverage is %+v", c)
		}
	}
}

func TestACaseWithoutAFlowTestsTheFlowThatANewHubPaysWith(t *testing.T) {
	mustPass(t, runFiles(t, `
payment: {amount: 10 USD}
cases:
  - name: with the settings of a new hub
    settings: init
    expect: &betweenAccounts {state: COMMITTED, visited: [payment-between-accounts], legs: {payer: {state: done}, payee: {account: blue-1}}}
  - name: without settings
    expect: *betweenAccounts
  - name: over the tenant's scheme
    tenants: {greenbank: {scheme: mojaloop}}
    expect: {state: COMMITTED, visited: [payment-payout], legs: {payer: {state: done}, payee: {rail: mojaloop}}}
  - name: to a rail
    payment: {payeeRail: acme}
    expect: {state: COMMITTED, visited: [payment-payout]}
  - name: from a rail
    payment: {payerRail: acme}
    expect: {state: COMMITTED, visited: [payment-collection]}
  - name: money that has arrived
    payment: {payerRail: acme, incoming: true}
    expect: {state: COMMITTED, visited: [payment-incoming]}
`))
}

func TestTheTimerOfAnotherFlowStartsNothing(t *testing.T) {
	const source = `cases: [{name: a, flow: hook, steps: [advance: 744h], expect: {started: [], notVisited: [standing-order]}}]`
	if problems := runFiles(t, source).Cases[0].Problems; len(problems) > 0 {
		t.Errorf("the case has the problems %q", problems)
	}
}

func TestAFailingCaseSaysWhy(t *testing.T) {
	const sweep = `flow: merchant-sweep, tenants: {greenbank: {accounts: {shop: {balance: 0 USD}}}}, ` +
		`payment: {payerRail: wallets, payeeTenant: greenbank, payee: "ACCOUNT_ID:shop"}, `
	const legs, noLegs = "flow: payment-between-accounts, ", "flow: local-transfer, "
	cases := [][2]string{
		{`expect: {state: ABORTED}`, "the state is COMMITTED, want ABORTED"},
		{`expect: {code: TIMEOUT}`, `the code is "", want "TIMEOUT"`},
		{`expect: {fee: 1}`, "the fee is 0, want 1"},
		{`expect: {balances: {blue-1: 10.01}}`, "the balance of blue-1 is 10.00 USD, want 10.01"},
		{`expect: {balances: {blue-1: 10 EUR}}`, "want 10 EUR"},
		{`expect: {balances: {blue-9: 10}}`, `0 tenants have an account "blue-9"`},
		{noLegs + `expect: {variables: {amount: {amount: 10.00}}}`, `want {"amount":10.00}`},
		{noLegs + `expect: {visited: [release_hold]}`, "release_hold was not visited"},
		{`expect: {notVisited: [hold_mony]}`, `no flow has an element "hold_mony"`},
		{`expect: {incident: boom}`, `no incident contains "boom"`},
		{noLegs + `mocks: {ams.book: {fault: timeout}}, expect: {balances: {green-1: 1000}}`, "10.00 USD is held on green-1, want 0"},
		{noLegs + `mocks: {ams.book: {fail: boom}}, expect: {state: IN_DOUBT}`, "incident at book_hold: boom"},
		{noLegs + `mocks: {ams.bok: {fault: timeout}}, expect: {state: COMMITTED}`, "mock ams.bok has 1 responses, but was called 0 times"},
		{`flow: hook, expect: {state: COMMITTED}`, "note: work is waiting (service)"},
		{`flow: hook, mocks: {work: {reject: X}}, expect: {state: COMMITTED}`, "ams.* jobs only"},
		{`flow: none, expect: {state: COMMITTED}`, `the flow "none" is neither built in nor in the folder`},
		{`steps: [advance: 2d], expect: {state: COMMITTED}`, `step 1: advance "2d" must be a duration`},
		{`payment: {amount: 10}, expect: {state: COMMITTED}`, "must be a number and a currency"},
		{legs + `expect: {legs: {payer: {amount: 11}, payee: {}}}`, "the amount of leg payer is 10.00 USD, want 11"},
		{legs + `expect: {legs: {payer: {}, payee: {account: b}}}`, `the account of leg payee is "blue-1", want "b"`},
		{legs + `expect: {legs: {payer: {state: held}, payee: {}}}`, "the leg payer is done, want held"},
		{legs + `expect: {legs: {payer: {}}}`, "the leg payee, a credit of 10.00 USD, is not expected"},
		{legs + `expect: {legs: {fee: {}}}`, "the payment has no leg fee"},
		{legs + `mocks: {deliver: {complete: {}}}, expect: {state: COMMITTED}`, "the money task deliver cannot have a mock"},
		{legs + `mocks: {payee.credit: {fault: pending}}, expect: {state: COMMITTED}`, "only a rail can be pending"},
		{legs + `mocks: {payee.credit: {fault: timeout}}, expect: {state: COMMITTED}`, "note: payee.credit is waiting"},
		{legs + `mocks: {payee.credt: {fault: timeout}}, expect: {state: COMMITTED}`, "mock payee.credt has 1 responses"},
		{legs + `steps: [decide: done], expect: {state: COMMITTED}`, "nothing to decide"},
		{legs + `variables: {rate: 2}, expect: {state: COMMITTED}`, "without the variable rate"},
		{sweep + `expect: {started: []}`, "the started payment sweep of 10.00 USD is not expected"},
		{sweep + `expect: {started: [{amount: 9}]}`, `the amount of started payment 1 is "10.00 USD", want "9"`},
		{sweep + `expect: {started: [{}, {name: other}]}`, "the payment other was not started"},
		{sweep + `mocks: {sweep: {complete: {}}}, expect: {started: []}`, "by the mock started.NAME"},
		{sweep + `mocks: {started.sweep: {fault: timeout}}, expect: {started: []}`, "must be reject, or the fault"},
		{noLegs + `payment: {payeeRail: acme}, expect: {state: COMMITTED}`, "has no money tasks"},
		{`payment: {incoming: true}, expect: {state: COMMITTED}`, "an incoming payment with legs needs payerRail"},
		{
			`flow: marketplace, mocks: {rates: {complete: {body: {}}}}, expect: {state: COMMITTED}`,
			"complete bypasses the result mapping of rates",
		},
	}
	source := "payment: {amount: 10 USD}\ncases:\n"
	for _, c := range cases {
		source += "  - {" + c[0] + "}\n"
	}
	report := runFiles(t, source)
	for i, c := range cases {
		if got := strings.Join(report.Cases[i].Problems, "\n"); !strings.Contains(got, c[1]) {
			t.Errorf("%s: got %q, want %q", c[0], got, c[1])
		}
	}
	if !slices.Contains(report.Coverage[0].Missed, "credited -> release_hold") {
		t.Errorf("the coverage is %+v", report.Coverage)
	}
	var junit struct {
		Suite struct {
			Failures int `xml:"failures,attr"`
			Cases    []struct {
				Failure struct {
					Message string `xml:"message,attr"`
				} `xml:"failure"`
			} `xml:"testcase"`
		} `xml:"testsuite"`
	}
	if err := xml.Unmarshal(report.JUnit(), &junit); err != nil || junit.Suite.Failures != len(cases) || junit.Suite.Cases[0].Failure.Message != cases[0][1] {
		t.Errorf("%v\n%s", err, report.JUnit())
	}
}

func TestAnInvalidFileIsRejectedWithItsCause(t *testing.T) {
	aliases := "variables:\n  a: &a [1]\n"
	for name := 'b'; name < 'k'; name++ {
		aliases += "  " + string(name) + ": &" + string(name) + " [" + strings.Repeat("*"+string(name-1)+",", 10) + "1]\n"
	}
	for source, want := range map[string]string{
		aliases:                                 "the aliases expand to more than 8 MiB",
		"":                                      "it has no cases",
		"cases:\n  - nam: a":                    `[2:5] unknown field "nam"`,
		"cases:\n  - name:\u00a0a\n    flow: b": "no-break spaces",
		"cases: [{name: a}]":                    `case "a": it starts nothing`,
		"cases: [{steps: [pay: {}]}]":           "need settings",
		"cases: [{tenants: {a: {routes: []}}}]": `unknown field "routes"; most of a tenant's keys need settings`,
		"cases: [{tenants: {a: {accounts: {b: {balanse: 1}}}}}]": `unknown field "balanse"`,
		"cases: [{flow: a}]":                                             "it has no expect",
		"cases: [{flow: a, expect: {}}]":                                 "expect is empty",
		"cases: [{variables: [1]}]":                                      "line 1: variables must be a mapping",
		"cases: [{mocks: {a: {fal: b}}}]":                                `unknown field "fal"`,
		"cases: [{flow: a, expect: {state: A}, mocks: {a: {fault: b}}}]": `fault "b" must be one of`,
		"cases: [{flow: a, steps: [{advance: 1s, expect: {state: A}}]}]": "step 1: it must have exactly one of",
	} {
		if _, err := scenario.Parse("a.test.yaml", []byte(source)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", source, err, want)
		}
	}
}
