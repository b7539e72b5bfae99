package moneytask

import (
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/payhub/payhub/flows/contract"
)

var update = flag.Bool("update", false, "write the reference page")

const pageHead = `# Money tasks

Generated from the tasks' definitions in the code. A money task is a service task that takes the next step of a payment.
See the [rules and variables of a flow](../guides/operate/change-definitions.md), and [further payments](../guides/integrate/grants.md).
A malformed request is an [incident](../guides/operate/change-definitions.md#a-mistake-is-an-incident), and no error.
`

func TestThePageDescribesEveryStep(t *testing.T) {
	const file = "../../../../docs/reference/money-tasks.md"
	kept, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	var page strings.Builder
	page.WriteString(pageHead)
	var steps []contract.Step
	for _, task := range tasks() {
		steps = append(steps, task.step)
		fmt.Fprintf(&page, "\n## %s\n\nJob type: `%s`\n\n%s\n\n", task.title, task.step, task.text)
		if task.request != nil {
			page.WriteString("| Input | Required | Meaning |\n|---|---|---|\n")
			for _, f := range task.fields() {
				fmt.Fprintf(&page, "| `request.%s` | %s | %s |\n", f.name, map[bool]string{true: "yes", false: "no"}[f.required], f.description)
			}
			page.WriteString("\n")
		}
		fmt.Fprintf(&page, "Errors: %s\n", task.errors)
	}
	others := []contract.Step{
		contract.JobPaymentStart, contract.JobPaymentRepeat, contract.JobPaymentAsk, contract.JobPaymentBalance, contract.JobPaymentTally,
	}
	if want := append(contract.PaymentSteps(), others...); !slices.Equal(steps, want) {
		t.Errorf("described are %v, want %v", steps, want)
	}
	if *update {
		if err := os.WriteFile(file, []byte(page.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if string(kept) != page.String() {
		t.Errorf("%s is out of date: run go test ./hub/internal/authoring/moneytask -update", file)
	}
}

func TestTemplatesMapFieldsToTheRequestAndOfferNoResultMapping(t *testing.T) {
	templates, err := Templates()
	const builtInTasks, secondVersions = 2, 4
	if err != nil || len(templates) != len(tasks())-builtInTasks+secondVersions {
		t.Fatalf("%d templates: %v", len(templates), err)
	}
	for step, want := range map[contract.Step]string{
		contract.StepFee:      "request.amount! request.bearer request.account request.tenant request.id request.refunds",
		contract.StepExchange: "request.amount! request.currency! request.sourceAccount! request.targetAccount!",
		contract.StepSplit: "request.amount! request.party.partyIdType request.party.partyIdentifier request.party.partySubIdOrType " +
			"request.party.fspId request.account request.tenant request.id",
		contract.JobPaymentStart: "request.name! request.amount! request.grant request.currency request.payee.partyIdType " +
			"request.payee.partyIdentifier request.payee.partySubIdOrType request.payee.fspId request.payeeName request.bankCode " +
			"request.description request.maxFees request.leg request.payer request.wait",
		contract.StepDeliver: HeaderReceived,
		contract.StepBook:    "",
	} {
		var template struct {
			Properties []struct {
				Value       string
				Binding     struct{ Name, Key string }
				Constraints struct{ NotEmpty bool }
			}
		}
		first, hasTwo := templates[string(step)+".v1"]
		if !hasTwo {
			first = templates[string(step)]
		}
		if err := json.Unmarshal(first, &template); err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, p := range template.Properties[1:] {
			got = append(got, p.Binding.Name+p.Binding.Key+map[bool]string{true: "!"}[p.Constraints.NotEmpty])
		}
		if template.Properties[0].Value != string(step) || strings.Join(got, " ") != want {
			t.Errorf("%s has the job type %s and the fields %q, want %q", step, template.Properties[0].Value, got, want)
		}
	}
}

func TestEachTemplateHasAnIconAndEachListCanBecomeAnExpression(t *testing.T) {
	lists := map[string]bool{}
	for _, task := range tasks() {
		if !task.builtIn && icons[task.step] == "" {
			t.Errorf("%s has no icon", task.step)
		}
		types := map[string]string{}
		for _, p := range task.template(versionWithLists)["properties"].([]object) {
			types[fmt.Sprint(p["binding"].(object)["name"])] += p["type"].(string)
		}
		for _, f := range slices.DeleteFunc(task.fields(), func(f field) bool { return !f.hasChoices() }) {
			lists[f.name] = true
			if got := types["request."+f.name]; got != "DropdownString" || f.required {
				t.Errorf("%s: request.%s has the fields %q", task.step, f.name, got)
			}
		}
	}
	if len(lists) != len(choices) {
		t.Errorf("only %v of the lists belong to a field", lists)
	}
}
