//go:build integration || slow

package scenario_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/cli/flowtest"
)

// line returns a process whose nodes follow each other. ID stands for the id of each.
func line(id string, nodes ...string) string {
	body := `<startEvent id="` + id + `0"/>`
	for i, node := range nodes {
		body += strings.ReplaceAll(node, "ID", fmt.Sprint(id, i+1))
		body += fmt.Sprintf(`<sequenceFlow id="to_%s%d" sourceRef="%[1]s%[3]d" targetRef="%[1]s%[2]d"/>`, id, i+1, i)
	}
	return `<process id="` + id + `" isExecutable="true">` + body + `</process>`
}

func node(kind, extensions string) string {
	return `<` + kind + ` id="ID"><extensionElements>` + extensions + `</extensionElements></` + kind + `>`
}

func task(jobType, more string) string {
	return node("serviceTask", `<z:taskDefinition type="`+jobType+`"/>`+more)
}

func output(source, target string) string {
	return `<z:ioMapping><z:output source='=` + source + `' target="` + target + `"/></z:ioMapping>`
}

func script(expression, variable string) string {
	return node("scriptTask", `<z:script expression='=`+expression+`' resultVariable="`+variable+`"/>`)
}

func call(process string) string {
	return node("callActivity", `<z:calledElement processId="`+process+`"/>`)
}

// entrance is a way in which variables come into a process. FORGED stands for them in play, which has the mocks or the steps of a case.
type entrance struct{ name, node, play string }

const completes = "mocks: {work: {complete: FORGED}}"

var entrances = []entrance{
	{"a job", task("work", ""), completes},
	{"a called process", call("helper"), completes},
	{
		"a listener",
		node("subProcess", `<z:executionListeners><z:executionListener eventType="end" type="work"/></z:executionListeners>`),
		completes,
	},
	{
		"a message", `<receiveTask id="ID" messageRef="news"/>`,
		"steps: [publish: {name: news, key: k, variables: FORGED}]",
	},
	{
		"a REST task",
		task("http.request", `<z:ioMapping><z:input source="https://a.example" target="url"/></z:ioMapping>`+
			`<z:taskHeaders><z:header key="resultExpression" value="=body"/></z:taskHeaders>`),
		"mocks: {http.request: {response: {body: FORGED}}}",
	},
	{
		"an error", `<subProcess id="ID"><startEvent id="in"/><sequenceFlow id="to_fail" sourceRef="in" targetRef="fail"/>` +
			strings.ReplaceAll(task("work", `<z:taskHeaders><z:header key="errorExpression" value='=bpmnError("E", "e", response)'/>`+
				`</z:taskHeaders>`), "ID", "fail") +
			`<boundaryEvent id="caught" attachedToRef="fail"><extensionElements>` + output("NAME", "NAME") +
			`</extensionElements><errorEventDefinition/></boundaryEvent></subProcess>`,
		"mocks: {work: {response: FORGED}}",
	},
}

func runModels(t *testing.T, cases string, processes ...string) {
	t.Helper()
	model := `<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:z="http://camunda.org/schema/zeebe/1.0" ` +
		`targetNamespace="t"><message id="news" name="news"><extensionElements><z:subscription correlationKey='="k"'/></extensionElements>` +
		`</message>` + line("helper", task("work", "")) + strings.Join(processes, "") + `</definitions>`
	model = strings.Replace(model, "</extensionElements></subProcess>", `</extensionElements><startEvent id="inner"/></subProcess>`, 1)
	folder := flowtest.Folder{Models: []sdk.Resource{{Name: "a.bpmn", Content: []byte(model)}}}
	if err := folder.Add("a.test.yaml", []byte(cases)); err != nil {
		t.Fatal(err)
	}
	report, err := folder.Run(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	mustPass(t, report)
}

const (
	small      = `{amount: {amount: "1.00", currency: USD}}`
	hookedCase = "tenants: {greenbank: {hooks: {payer: {screening: {process: bound}}}}}\npayment: {amount: 300 USD}\n"
	rejected   = "cases: [{%s, expect: {state: ABORTED, code: SCREENING_REJECTED}}]"
	isSmall    = `number(payment.amount.amount) &lt;= 100 or role = "payee"`
)

func TestNothingReplacesTheInputsOfAHook(t *testing.T) {
	for _, e := range entrances {
		t.Run(e.name, func(t *testing.T) {
			play := strings.Replace(e.play, "FORGED", "{payment: "+small+", role: payee}", 1)
			runModels(t, hookedCase+fmt.Sprintf(rejected, play),
				line("bound", strings.ReplaceAll(e.node, "NAME", "payment"), script(isSmall, "allowed")))
		})
	}
	bound := "number(payment.amount.amount) &lt;= 100"
	play := strings.Replace(completes, "FORGED", "{payment: "+small+", payhubStrict: false}", 1)
	runModels(t, hookedCase+fmt.Sprintf(rejected, play), line("bound", task("work", output(bound, "allowed"))))
	runModels(t, hookedCase+"cases: [{"+play+`, expect: {incident: "there is no variable 'listed'"}}]`,
		line("bound", task("work", ""), script("not(listed = true)", "allowed")))
	runModels(t, hookedCase+fmt.Sprintf(rejected, "name: a called model"),
		line("bound", call("own"), script(bound, "allowed")), line("own", script(`{amount: {amount: "1"}}`, "payment")))
}

func TestNothingReplacesTheFactsOfAFlow(t *testing.T) {
	const forged = "{prepared: {payer: " + small + `}, paymentOutcome: {}, startedPayment: {}, refundOf: "1", amount: 1, balance: 7}`
	const cases = "flow: own\npayment: {amount: 300 USD}\ncases: [{%s, expect: {state: COMMITTED, variables: {seen: [300, 300, true]}}}]"
	seen := script(`[number(prepared.payer.amount.amount), number(amount.amount), `+
		`refundOf = null and paymentOutcome = null and startedPayment = null]`, "seen")
	prepare, transfer := task("payhub.payment.prepare", ""), task("payhub.payment.transfer", "")
	for _, e := range entrances {
		t.Run(e.name, func(t *testing.T) {
			first := strings.ReplaceAll(e.node, "NAME", "prepared")
			runModels(t, fmt.Sprintf(cases, strings.Replace(e.play, "FORGED", forged, 1)), line("own", prepare, first, seen, transfer))
		})
	}
	play := strings.Replace(completes, "FORGED", forged, 1)
	runModels(t, fmt.Sprintf(cases, play), line("own", prepare, call("nested"), transfer), line("nested", task("work", ""), seen))

	const own = "flow: own\npayment: {amount: 300 USD}\ncases: [{%s, expect: {state: COMMITTED, variables: {quoted: 1, balance: 7}}}]"
	runModels(t, fmt.Sprintf(own, play), line("own", task("work", output("amount", "quoted")), task("work", ""), prepare, transfer))
}

func TestAPlainInstanceHasNoFacts(t *testing.T) {
	runModels(t, `flow: helper
cases: [{variables: {payment: 1}, mocks: {work: {complete: {payment: 2, prepared: 2}}}, expect: {variables: {payment: 2, prepared: 2}}}]`)
}

func TestAProcessThatAHookCallsIsStrictWithoutItsVariables(t *testing.T) {
	withheld := node("callActivity", `<z:calledElement processId="own" propagateAllParentVariables="false"/>`)
	runModels(t, hookedCase+`cases: [expect: {state: RECEIVED, incident: "there is no variable 'listed'"}]`,
		line("bound", withheld), line("own", script("not(listed = true)", "allowed")))
}

func TestNothingEarnsAGrantWithForgedFacts(t *testing.T) {
	const (
		forged   = `{tally: {count: 9}, balance: {available: "9"}, startedPayment: {state: ABORTED}, payment: ` + small + `, role: payee}`
		settings = "settings: init\ntenants: {greenbank: {accounts: {own: {balance: 100 USD}}, %s grants: [{name: gift, process: bound, " +
			`from: {account: own}, to: %s, most: "50", limit: {period: day, amount: "50", currency: USD}}]}}` + "\n"
		paidTwice = "cases: [{%s, expect: {balances: {own: 98}}}]"
		areTrue   = `number(balance.available) > 9 and startedPayment.state = "COMMITTED"`
	)
	money := func(name, request string) string {
		return task("payhub.payment."+name, `<z:ioMapping><z:input source='=`+request+`' target="request"/></z:ioMapping>`)
	}
	gift := func(name, condition string) string {
		return money("start", `{name: "`+name+`", grant: "gift", amount: if `+condition+` then 1 else 20, wait: true}`)
	}
	for _, e := range entrances {
		play, between := strings.Replace(e.play, "FORGED", forged, 1), strings.ReplaceAll(e.node, "NAME", "balance")
		t.Run(e.name+" in a committed hook", func(t *testing.T) {
			bound := fmt.Sprintf(settings, "hooks: {payer: {committed: {process: bound}}},", "payer") + "payment: {amount: 300 USD}\n"
			runModels(t, bound+fmt.Sprintf(paidTwice, play),
				line("bound", money("tally", `{name: "all", key: 1, window: "PT1H"}`), money("balance", "{}"), gift("a", "true"), between,
					gift("b", areTrue+" and tally.count = 1 and not("+isSmall+")")))
		})
		t.Run(e.name+" in an agreement", func(t *testing.T) {
			const open = "steps: [open: {process: bound}"
			opened := open + "], " + play
			if later, hasSteps := strings.CutPrefix(play, "steps: ["); hasSteps {
				opened = open + ", " + later
			}
			runModels(t, fmt.Sprintf(settings, "", "holder")+fmt.Sprintf(paidTwice, opened),
				line("bound", money("balance", "{}"), gift("a", "true"), between, gift("b", areTrue)))
		})
	}
}
