//go:build integration || slow

package rails

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// waitingFlow waits at a task for a worker, if the payment has more than 50 USD, and then calls the built-in flow.
const waitingFlow = `<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" targetNamespace="t"
xmlns:z="http://camunda.org/schema/zeebe/1.0"><process id="own" name="%s" isExecutable="true"><startEvent id="s"/>
<sequenceFlow id="f1" sourceRef="s" targetRef="large"/><exclusiveGateway id="large" default="f2"/>
<sequenceFlow id="f2" sourceRef="large" targetRef="pay"/>
<sequenceFlow id="f3" sourceRef="large" targetRef="%[2]s">
<conditionExpression>=number(amount.amount) > 50</conditionExpression></sequenceFlow>
<serviceTask id="%[2]s"><extensionElements><z:taskDefinition type="review"/></extensionElements></serviceTask>
<callActivity id="pay"><extensionElements><z:calledElement processId="payment-between-accounts"/></extensionElements></callActivity>
</process></definitions>`

// awaitOutput runs a command until its output, with single blanks, has a text.
func (h *hub) awaitOutput(want string, args ...string) {
	h.t.Helper()
	testkit.Eventually(h.t, fmt.Sprintf("%v prints %q", args, want), func() bool {
		_, out, _ := h.Command(args...)
		return strings.Contains(strings.Join(strings.Fields(out), " "), want)
	})
}

func TestVersionsAreComparedAndTheirInstancesMigrated(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{tenant: ", flows: {payment-transfer: own}"})
		deploy(h, writeModel(t, "own.bpmn", fmt.Sprintf(waitingFlow, "first", "review")))
		paid := h.Begin(h.nextID(), dev.TransferBody("10", "USD"))
		h.Begin(h.nextID(), dev.TransferBody("60", "USD"))
		h.Begin(h.nextID(), dev.TransferBody("70", "USD"))
		deploy(h, writeModel(t, "own.bpmn", fmt.Sprintf(waitingFlow, "second", "review")))
		failed := h.Begin(h.nextID(), strings.Replace(dev.TransferBody("10", "USD"), dev.Payee, "27700000000", 1))
		deploy(h, writeModel(t, "own.bpmn", fmt.Sprintf(waitingFlow, "third", "check")))

		h.awaitOutput("VERSION 2 VERSION 1 all 1 3", "flow", "versions", "own")
		h.awaitOutput("COMMITTED 0 (0.0 %) 1 (33.3 %) ABORTED 1 (100.0 %) 0 (0.0 %) PARTY_NOT_FOUND 1 (100.0 %)", "flow", "versions", "own")
		if out := h.run("payment", "list", "--flow", "own", "--version", "2"); !strings.Contains(out, failed) || strings.Contains(out, paid) {
			t.Errorf("the payments of version 2:\n%s", out)
		}
		if out := h.run("payment", "list", "--flow", "other"); strings.Contains(out, paid) {
			t.Errorf("the payments of another flow:\n%s", out)
		}

		h.awaitOutput("own 3", "flow", "versions", "own")
		var versions []struct{ ProcessDefinitionKey string }
		if err := json.Unmarshal([]byte(h.run("flow", "versions", "own", "-o", "json")), &versions); err != nil {
			t.Fatal(err)
		}
		migrate := func(from, to int, more ...string) []string {
			keys := []string{"--from", versions[3-from].ProcessDefinitionKey, "--to", versions[3-to].ProcessDefinitionKey}
			return append(append([]string{"instance", "migrate", "--reason", "test", "--by", "ann", "--watch"}, keys...), more...)
		}
		if code, _, errs := h.Command(migrate(1, 3)...); code == 0 || !strings.Contains(errs, "active element with id 'review'") {
			t.Errorf("a plan without the renamed task ended with %d: %s", code, errs)
		}
		h.run(migrate(1, 2)...)
		h.awaitOutput("VERSION 2 VERSION 1 all 3 1", "flow", "versions", "own")
		h.run(migrate(2, 3, "--map", "review=check")...)
		h.awaitOutput("VERSION 3 VERSION 2 VERSION 1 all 2 1 1", "flow", "versions", "own")
	})
}
