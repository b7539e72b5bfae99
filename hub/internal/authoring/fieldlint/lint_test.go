package fieldlint_test

import (
	"html"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/hub/internal/authoring/fieldlint"
	"github.com/payhub/payhub/hub/internal/authoring/moneytask"
	"github.com/payhub/payhub/hub/internal/config/tenant"
)

// process has one task with some extension elements, and then sets allowed to an expression.
func process(t *testing.T, task, expression string) *bpmn.Process {
	t.Helper()
	element := `<task id="t"/>`
	if task != "" {
		element = `<serviceTask id="t"><extensionElements>` + task + `</extensionElements></serviceTask>`
	}
	model, err := bpmn.Read("p.bpmn", []byte(`<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" targetNamespace="t"
xmlns:z="http://camunda.org/schema/zeebe/1.0"><process id="p" isExecutable="true"><startEvent id="s"/>`+element+`
<sequenceFlow id="f" sourceRef="s" targetRef="t"/><sequenceFlow id="g" sourceRef="t" targetRef="e"/><endEvent id="e"><extensionElements>
<z:ioMapping><z:output source="=`+html.EscapeString(expression)+`" target="allowed"/></z:ioMapping></extensionElements></endEvent>
</process></definitions>`))
	if err != nil {
		t.Fatal(err)
	}
	return model.Processes[0]
}

func check(t *testing.T, name string, found []string, want string) {
	t.Helper()
	if want == "" && len(found) > 0 || want != "" && (len(found) != 1 || !strings.Contains(found[0], want)) {
		t.Errorf("%s: got %q, want %q", name, found, want)
	}
}

const (
	worker = `<z:taskDefinition type="work"/>`
	rest   = `<z:taskDefinition type="io.camunda:http-json:1"/>`
)

func TestTheFieldsOfAHook(t *testing.T) {
	for _, c := range []struct{ task, expression, want string }{
		{"", `payment.payeeAcount = "ben"`, "element e: payment.payeeAcount is always null, because payment has only"},
		{"", `payment.payee.partyIdentifier.x`, "because payment.payee.partyIdentifier is a string"},
		{"", `payment.amount.amount > 50`, "compare number(payment.amount.amount)"},
		{"", `payment.amount.amount > "50"`, "compare number(payment.amount.amount)"},
		{"", `payment.payee = "ben"`, "is a context, so its comparison with a string is null"},
		{"", `payment.tenantId = "a" and role = "PAYEE"`, `role is never "PAYEE"`},
		{"", `payment.tenantId = payeeTenantId`, "payeeTenantId is always null, because a hook does not get that variable"},
		{worker, `payment.tenantId = fromWorker`, ""},
		{"", `payment.accountAttributes.tier = "1" and payment.instruction.payee.address = null`, ""},
		{"", `some payment in [{x: 1}] satisfies payment.x = 1`, ""},
	} {
		check(t, c.expression, fieldlint.Warnings(process(t, c.task, c.expression), false), c.want)
	}
}

func TestTheFieldsOfAFlow(t *testing.T) {
	for expression, want := range map[string]string{
		`prepared.payee.acount`:             "prepared.payee has only",
		`paymentOutcome.state = "COMMITED"`: `is never "COMMITED"`,
		`startedPayment.void = "true"`:      "is a boolean",
		`number(amount.amount) > 5 and own`: "",
	} {
		check(t, expression, fieldlint.Warnings(process(t, "", expression), true), want)
	}
}

func TestTheInputsAndHeadersOfATask(t *testing.T) {
	headers := func(result, errors string) string {
		return rest + `<z:taskHeaders><z:header key="resultExpression" value='` + result + `'/>` +
			`<z:header key="errorExpression" value='=if ` + errors + ` then bpmnError("E", "m") else null'/></z:taskHeaders>`
	}
	input := func(source, target string) string {
		return rest + `<z:ioMapping><z:input source='` + source + `' target="` + target + `"/></z:ioMapping>`
	}
	const misspeltHeader = rest + `<z:taskHeaders><z:header key="errorexpression" value="=null"/></z:taskHeaders>`
	for task, want := range map[string]string{
		headers(`={hit: body.listed}`, `hit or response.status = 201 or error.code = "404"`): "",
		headers(`={hit: response.listed}`, `hit`):                                            "resultExpression, response.listed is always null",
		headers(`={hit: body.listed}`, `listed`):                                             "errorExpression, listed is always null",
		headers(`={hit: body.name = payment.payeeName}`, `hit`):                              "no variable of the process",
		headers(`={}`, `error.code = 404`):                                                   "error.code is a string",
		headers(`={a: `, `true`):                                                             "is not valid FEEL",
		input(`payment.payeeName`, "queryParameters.name"):                                   "start it with =",
		strings.Replace(input(`payment.savings`, "request.of"), rest, `<z:taskDefinition type="payhub.payment.balance"/>`, 1): "",

		input(`{name: "x"}`, "body"):                    "start it with =",
		input(`{"name": "x"}`, "body"):                  "",
		input(`{{secrets.URL}}`, "url"):                 "",
		input(`=true`, "storeResponse"):                 "raises an incident",
		input(`=payment.payeeName`, "queryParams.name"): "queryParams is not sent",
		misspeltHeader:                                  "errorexpression is ignored",
		input(`=false`, "storeResponse"):                "",
	} {
		check(t, task, fieldlint.Warnings(process(t, task, "payment.tenantId"), false), want)
	}
}

func TestAnUnmappedResponseSetsNoVariable(t *testing.T) {
	p := process(t, rest, "payment.tenantId = body.listed")
	check(t, "a hook that reads body", fieldlint.Warnings(p, false), "does not set it")
}

func TestOnlyATenantsOwnHookIsRejected(t *testing.T) {
	p := process(t, "", `payment.state = "COMMITTED"`)
	for _, c := range []struct {
		hooks    tenant.RoleHooks
		rejected bool
	}{
		{tenant.RoleHooks{Screening: []tenant.Binding{{Process: "p"}}}, true},
		{tenant.RoleHooks{Screening: []tenant.Binding{{Process: "other"}}}, false},
		{tenant.RoleHooks{Notification: []tenant.Binding{{Process: "p"}}}, false},
	} {
		err := fieldlint.CheckHook(tenant.Tenant{ID: "a", Hooks: tenant.Hooks{Payer: c.hooks}}, p)
		if (err != nil) != c.rejected {
			t.Errorf("%+v: %v", c, err)
		}
	}
}

func TestTheShippedModelsHaveNoFinding(t *testing.T) {
	var all []*bpmn.Process
	for _, pattern := range []string{"flows/*/*.bpmn", "examples/*/*.bpmn", "examples/*/*/*.bpmn"} {
		paths, _ := filepath.Glob("../../../../" + pattern) // The patterns are valid.
		for _, path := range paths {
			content, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			if model, err := bpmn.Read(path, content); err == nil {
				all = slices.Concat(all, model.Processes)
			}
		}
	}
	if len(all) < 20 {
		t.Fatalf("only %d processes were found", len(all))
	}
	for _, p := range all {
		check(t, p.ID, fieldlint.Warnings(p, moneytask.In(p, moneytask.FinderOf(all))), "")
	}
}

func TestAConditionNeedsAGateway(t *testing.T) {
	p := process(t, "", "true")
	p.Flow("g").Condition = p.Formulas()[0].Expr
	check(t, "a flow that leaves a task", fieldlint.Warnings(p, false), "element g: its condition is ignored")
}
