package hooks

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
)

func TestLintFindsFieldsThatNoHookGets(t *testing.T) {
	for expression, want := range map[string]string{
		`payment.payee.partyIdentifier`:           "",
		`number(payment.amount.amount) > 5`:       "",
		`"payment.failed" // or payment.rejected`: "",
		`order.payment.method`:                    "",
		`payment.payee.phone`:                     "payment.payee has only partyIdType, partyIdentifier",
		`payment.sum > 5 or payment.sum = 0`:      "payment.sum is always null",
		`payment.payerName.first`:                 "payment.payerName is a string",
	} {
		warnings, err := LintDecisions([]byte(`<definitions><textAnnotation><text>See payment.md</text></textAnnotation>
			<inputExpression><text>` + expression + `</text></inputExpression></definitions>`))
		if err != nil || len(warnings) != min(len(want), 1) || !strings.Contains(strings.Join(warnings, ""), want) {
			t.Errorf("%s: the warnings are %q (%v), want %q", expression, warnings, err, want)
		}
	}
}

func TestLintKnowsTheFieldsThatTheFlowGivesAHook(t *testing.T) {
	flow, _ := flows.Find(contract.PaymentChecks)
	input := regexp.MustCompile(`source="=\{(.*)\}" target="payment"`).FindSubmatch(flow.BPMN())
	var given []string
	for entry := range strings.SplitSeq(string(input[1]), ", ") {
		name, _, _ := strings.Cut(entry, ":")
		given = append(given, name)
	}
	if !slices.Equal(given, paymentFields["payment"]) {
		t.Errorf("the flow gives %v, and lint knows %v", given, paymentFields["payment"])
	}
}
