package lint

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
)

func TestLintWarnsOfWhatEscapesAPin(t *testing.T) {
	uses := func(element, id, extension string) string {
		return `<` + element + ` id="` + id + `"><extensionElements>` + extension + `</extensionElements></` + element + `>`
	}
	model := definitions(process("pinned", `<startEvent id="s1"/>`+
		uses("businessRuleTask", "latest_decision", `<z:calledDecision decisionId="d" resultVariable="r"/>`)+
		uses("businessRuleTask", "bound_decision", `<z:calledDecision decisionId="d" resultVariable="r" bindingType="deployment"/>`)+
		uses("callActivity", "built_in", `<z:calledElement processId="payment-payout"/>`)+
		uses("callActivity", "latest_call", `<z:calledElement processId="elsewhere" bindingType="latest"/>`)+
		uses("callActivity", "bound_call", `<z:calledElement processId="inner" bindingType="deployment"/>`)) +
		process("inner", `<startEvent id="s2"/>`+uses("userTask", "latest_form", `<z:userTask/><z:formDefinition formId="f"/>`)) +
		process("free", `<startEvent id="s3"/>`+uses("userTask", "free_form", `<z:userTask/><z:formDefinition formId="f"/>`)))
	files := All(t.Context(), []sdk.Resource{model}, "", time.Time{})
	CheckPins(files, []string{"pinned", "pinned", "absent"})
	var got []string
	warning := regexp.MustCompile(`(\w+): its \w+ is bound to latest`)
	for _, match := range warning.FindAllStringSubmatch(strings.Join(Warnings(files), "\n"), -1) {
		got = append(got, match[1])
	}
	if want := "latest_decision latest_call latest_form"; strings.Join(got, " ") != want {
		t.Errorf("got %q, want %q; the error is %q", got, want, files[0].Error)
	}
}
