package decisionlint

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/dmn"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/rules/hooks"
)

func TestLintFindsFieldsThatNoHookGets(t *testing.T) {
	for expression, want := range map[string]string{
		`payment.payee.partyIdentifier`:           "",
		`number(payment.amount.amount) > 5`:       "",
		`"payment.failed" // or payment.rejected`: "",
		`order.payment.method`:                    "",
		`payment.payee.phone`:                     "payment.payee has only fspId, partyIdType, partyIdentifier",
		`payment.sum > 5 or payment.sum = 0`:      "payment.sum would fail",
		`payment.amount.amount > 5`:               "a string is compared with a number",
		`payment.payerName.first`:                 "payment.payerName is a string",
	} {
		content := []byte(`<definitions xmlns="https://www.omg.org/spec/DMN/20191111/MODEL/" id="d" name="d" namespace="n">
			<decision id="x" name="x"><literalExpression><text>` + expression + `</text></literalExpression></decision>
			<textAnnotation><text>See payment.md</text></textAnnotation></definitions>`)
		model, err := dmn.Parse("x.dmn", content, dmn.Options{})
		if err != nil {
			t.Fatal(err)
		}
		warnings, err := Warnings(model, content)
		if err != nil || len(warnings) != min(len(want), 1) || !strings.Contains(strings.Join(warnings, ""), want) {
			t.Errorf("%s: the warnings are %q (%v), want %q", expression, warnings, err, want)
		}
	}
}

func TestLintKnowsTheFieldsThatTheFlowGivesAHook(t *testing.T) {
	flow, _ := flows.Find(contract.PaymentChecks)
	input := regexp.MustCompile(`source="=\{(.*)\}" target="payment"`).FindSubmatch(flow.BPMN())
	given := []string{"accountAttributes", "fees", "origin"} // They differ by the side, so they are added for each hook.
	for entry := range strings.SplitSeq(string(input[1]), ", ") {
		name, _, _ := strings.Cut(entry, ":")
		given = append(given, name)
	}
	slices.Sort(given)
	known := slices.Sorted(maps.Keys(hooks.SamplePayment()))
	if !slices.Equal(given, known) {
		t.Errorf("the flow gives %v, and lint knows %v", given, known)
	}
}
