//go:build integration || slow

package scenario_test

import (
	"fmt"
	"html"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/hub/internal/authoring/scenario"
	"github.com/payhub/payhub/hub/internal/cli/flowtest"
	"github.com/payhub/payhub/hub/internal/server"
)

// linear returns a process that runs some nodes in order, and ends at any BPMN error. Each node has ID in place of its id.
func linear(id string, nodes ...string) sdk.Resource {
	body := `<startEvent id="n0"/><subProcess id="on" triggeredByEvent="true"><startEvent id="rejected"><errorEventDefinition/>` +
		`</startEvent></subProcess>`
	for i, node := range nodes {
		body += strings.Replace(node, "ID", fmt.Sprintf(`id="n%d"`, i+1), 1)
		body += fmt.Sprintf(`<sequenceFlow id="f%d" sourceRef="n%[1]d" targetRef="n%d"/>`, i, i+1)
	}
	return sdk.Resource{Name: id + ".bpmn", Content: fmt.Appendf(nil, `<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" `+
		`targetNamespace="t" xmlns:z="http://camunda.org/schema/zeebe/1.0"><process id=%q isExecutable="true">%s</process></definitions>`,
		id, body)}
}

func serviceNode(jobType, request string) string {
	return fmt.Sprintf(`<serviceTask ID><extensionElements><z:taskDefinition type=%q/><z:ioMapping><z:input source="=%s" target="request"/>`+
		`</z:ioMapping></extensionElements></serviceTask>`, jobType, html.EscapeString(request))
}

func scriptNode(variable, expression string) string {
	return fmt.Sprintf(`<scriptTask ID><extensionElements><z:script expression="=%s" resultVariable=%q/></extensionElements></scriptTask>`,
		html.EscapeString(expression), variable)
}

func start(request string) string { return serviceNode("payhub.payment.start", request) }

// productModels are the hooks of testdata/products.test.yaml.
func productModels() []sdk.Resource {
	count := serviceNode("payhub.payment.tally", `{name: "all", key: 1, window: "PT1H"}`)
	const (
		month = `substring(string(date and time(now(), "Africa/Nairobi")), 1, 7)`
		nine  = `date and time(string(date(date and time(now(), "Africa/Nairobi")) + duration("P1D")) + "T09:00:00@Africa/Nairobi")`
		timer = `<intermediateCatchEvent ID><timerEventDefinition><timeDate>=` + nine + `</timeDate></timerEventDefinition>`
		gift  = `<serviceTask ID><extensionElements><z:taskDefinition type="payhub.payment.start"/><z:ioMapping>` +
			`<z:input source="a" target="request.name"/><z:input source="gift" target="request.grant"/>` +
			`<z:input source="=1" target="request.amount"/></z:ioMapping></extensionElements></serviceTask>`
		call   = `<callActivity ID><extensionElements><z:calledElement processId="gift"/></extensionElements></callActivity>`
		excise = `<definitions xmlns="https://www.omg.org/spec/DMN/20191111/MODEL/" id="d" name="d" namespace="n"><decision id="excise" ` +
			`name="d"><literalExpression><text>payment.fees.tariff * 0.2</text></literalExpression></decision></definitions>`
	)
	return []sdk.Resource{
		{Name: "excise.dmn", Content: []byte(excise)},
		linear("flat-fee", scriptNode("fee", "1")),
		linear("tax", scriptNode("fee", "payment.fees.tariff * 0.2")),
		linear("fee-by-count", count, scriptNode("fee", "tally.count / 100")),
		linear("fee-by-month", serviceNode("payhub.payment.tally", `{name: "month", key: [payment.payerAccount, `+month+`], window: "P31D"}`),
			scriptNode("fee", "tally.count - 1")),
		linear("at-most-two", count, scriptNode("allowed", "tally.count <= 2")),
		linear("gift", gift),
		linear("gift-by-count", count, serviceNode("pause", "1"), count, start(`{name: "a", grant: "gift", amount: tally.count / 100}`)),
		linear("gift-of-excise", start(`{name: "a", grant: "gift", amount: payment.fees.excise}`)),
		linear("gift-at-nine", timer+`</intermediateCatchEvent>`, gift),
		linear("calls-gift", call),
		linear("planned", serviceNode("plan", "1"), start("wanted")),
		linear("reads", serviceNode("plan", "1"), serviceNode("payhub.payment.balance", "wanted")),
	}
}

func TestTheRulesOfProducts(t *testing.T) {
	mustPass(t, runFiles(t, string(read(t, "testdata/products.test.yaml"))))
}

func TestTheExamplesRunTogether(t *testing.T) {
	mustPass(t, runFiles(t, string(read(t, "testdata/together.test.yaml"))))
}

func TestTheProbeOfADecisionIsNoNull(t *testing.T) {
	for _, c := range runExample(t, "../../../../examples/fees-and-limits").Cases {
		if len(c.Nulls) > 0 {
			t.Errorf("%s: %q", c.Name, c.Nulls)
		}
	}
}

func TestBadHooksHaveClearErrors(t *testing.T) {
	const ever = `grants: [{name: a, process: gift, from: {account: p}, to: %s, most: "1", limit: {period: ever, count: %d, currency: USD}}]`
	for settings, want := range map[string]string{
		"hooks: {payer: {fees: [{process: a}, {decision: b}]}}":                           `two fees have the id "tariff"`,
		"hooks: {payer: {fees: {process: a, id: x}}, payee: {fees: {process: b, id: x}}}": `two fees have the id "x"`,
		"hooks: {payer: {fees: [{decision: excise, id: tax}, {process: flat-fee}]}}":      "there is no field 'tariff'",
		"hooks: {payer: {fees: [{process: tax, id: tax}, {process: flat-fee}]}}":          "no fees hook runs before this one",
		"hooks: {payer: {fees: [{process: flat-fee, id: a}, {process: tax, id: tax}]}}":   "payment.fees has only a",
		"hooks: {payer: {fees: {process: a, id: payee}}}":                                 "gives that id to another leg",
		"hooks: {payer: {fees: {process: a, id: Excise-Duty}}}":                           "lower-case letters",
		"hooks: {payer: {fees: {process: a, accounts: {usd: tax}}}}":                      `the accounts of "tariff"`,
		"hooks: {payee: {fees: [{process: a}, {process: b, id: b}]}}":                     "hooks.payee.fees has several entries",
		"hooks: {payer: {screening: [" + strings.Repeat("{process: a}, ", 17) + "]}}":     "has 17 entries, and takes at most 16",
		"hooks: {payer: {screening: [{process: a}, {}]}}":                                 "entry 2 names no process",
		"hooks: {payee: {committed: [{process: a}, {process: a}]}}":                       `hooks.payee.committed names "a" twice`,
		"hooks: {payer: {committed: {decision: a}}}":                                      "must name a process",
		"hooks: {payer: {screening: {process: gift}}}":                                    "only a committed hook may",
		"hooks: {payer: {committed: {process: gift-of-excise}}}":                          "payment.fees has only payeetariff, tariff",
		"hooks: {payer: {committed: {process: gift}}}, " + fmt.Sprintf(ever, "payee", 1):  "in hooks.payee.committed",
		fmt.Sprintf(ever, "payer", 0):                                                     "limit.count of 1 to 1000",
		fmt.Sprintf(ever, "payer", 1001):                                                  "limit.count of 1 to 1000",
	} {
		file := "settings: init\ntenants: {greenbank: {" + settings + "}}\ncases: [{payment: {amount: 1 USD}, expect: {state: COMMITTED}}]"
		if got := problemsOf(t, file); !strings.Contains(got, want) {
			t.Errorf("%s: got %q, want %q", settings, got, want)
		}
	}
}

// problemsOf returns why a file's settings are rejected, or else why its first case fails.
func problemsOf(t *testing.T, source string) string {
	if err := new(flowtest.Folder).Add("testdata/a.test.yaml", []byte(source)); err != nil {
		return err.Error()
	}
	return strings.Join(runProducts(t, source).Cases[0].Problems, "")
}

// runProducts runs a file with the built-in flows, productModels and some further models.
func runProducts(t testing.TB, source string, further ...sdk.Resource) *scenario.Report {
	t.Helper()
	var folder flowtest.Folder
	if err := folder.Add("testdata/a.test.yaml", []byte(source)); err != nil {
		t.Fatal(err)
	}
	models := append(productModels(), further...)
	for _, f := range flows.All() {
		models = append(models, sdk.Resource{Name: f.File, Content: f.BPMN()})
	}
	report, err := scenario.Run(t.Context(), server.WireScenario, models, []string{"gift", "gift-of-excise", "tax"}, folder.Files)
	if err != nil {
		t.Fatal(err)
	}
	return report
}

// BenchmarkTenHooksAgainstOne reports the CPU time of payments with ten hooks of a kind, as a multiple of that with one. Each hook
// counts its payment, and a committed one also starts a payment. Run it with -benchtime 1x.
func BenchmarkTenHooksAgainstOne(b *testing.B) {
	cost := func(hook, last string, hooks int) time.Duration {
		var entries, grants []string
		var models []sdk.Resource
		for i := range hooks {
			id := fmt.Sprint("hook", i)
			models = append(models, linear(id, serviceNode("payhub.payment.tally", `{name: "`+id+`", key: 1, window: "PT1H"}`), last))
			entries = append(entries, "{process: "+id+map[string]string{"fees": ", id: " + id}[hook]+"}")
			grants = append(grants, "{name: gift, process: "+id+`, from: {account: own}, to: payer, most: "1", `+
				`limit: {period: day, amount: "1000", currency: USD}}`)
		}
		const file = "settings: init\ntenants: {greenbank: {accounts: {own: {balance: 1000 USD}}, fees: {accounts: {USD: own}}, " +
			"hooks: {payer: {%s: [%s]}}, grants: [%s]}}\ncases: [{steps: [%s], expect: {state: COMMITTED}}]"
		leastOfThree := func(further int) time.Duration {
			steps := strings.Repeat("pay: {amount: 10 USD}, ", further)
			source, times := fmt.Sprintf(file, hook, strings.Join(entries, ","), strings.Join(grants, ","), steps), make([]time.Duration, 3)
			for i := range times {
				runtime.GC()
				began := scenario.CPUTime(b)
				mustPass(b, runProducts(b, source, models...))
				times[i] = scenario.CPUTime(b) - began
			}
			return slices.Min(times)
		}
		return leastOfThree(31) - leastOfThree(1) // The difference leaves out the set-up.
	}
	for b.Loop() {
		for hook, last := range map[string]string{
			"screening": scriptNode("allowed", "true"), "fees": scriptNode("fee", "0.01"),
			"committed": start(`{name: "a", grant: "gift", amount: 0.01}`),
		} {
			b.ReportMetric(cost(hook, last, 10).Seconds()/cost(hook, last, 1).Seconds(), hook+"-ten/one")
		}
	}
}
