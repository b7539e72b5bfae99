package lint

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
)

func TestLintWarnsOfAFlowThatWouldStartItselfAgain(t *testing.T) {
	const committed = `paymentOutcome.state = "COMMITTED"`
	for _, c := range []struct {
		called, condition, field, source string
		warns                            bool
	}{
		{"payment-between-accounts", committed, "payee.fspId", "=tenantId", true},
		{"payment-between-accounts", committed, "name", "sweep", true},
		{"payment-between-accounts", committed + " and prepared.origin.parentId = null", "payee.fspId", "=tenantId", false},
		{"payment-between-accounts", committed, "payee.fspId", "wallets", false},
		{"payment-between-accounts", committed, "grant", "cashback", false},
		{"payment-collection", committed, "payee.fspId", "=tenantId", false},
	} {
		model := `<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:z="http://camunda.org/schema/zeebe/1.0">` +
			`<process id="p" isExecutable="true"><startEvent id="s"/><sequenceFlow id="f1" sourceRef="s" targetRef="pay"/>` +
			strings.Replace(call(c.called), `"e"`, `"pay"`, 1) + `<sequenceFlow id="f2" sourceRef="pay" targetRef="paid"/>` +
			`<exclusiveGateway id="paid" default="no"/><sequenceFlow id="no" sourceRef="paid" targetRef="end"/><endEvent id="end"/>` +
			`<sequenceFlow id="yes" sourceRef="paid" targetRef="e"><conditionExpression>=` + c.condition + `</conditionExpression></sequenceFlow>` +
			moneyTask("start", c.field, c.source, "") + `</process></definitions>`
		file := All(t.Context(), []sdk.Resource{{Name: "p.bpmn", Content: []byte(model)}}, "", time.Time{})[0]
		warns := slices.ContainsFunc(file.Warnings, func(w string) bool { return strings.Contains(w, "runs this flow too") })
		if file.Error != "" || warns != c.warns {
			t.Errorf("%+v: got %q %q", c, file.Error, file.Warnings)
		}
	}
}
