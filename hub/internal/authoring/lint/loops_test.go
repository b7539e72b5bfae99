package lint

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
)

// loop is a process that goes from its task e through the element pause back to the task.
func loop(task, pause string) string {
	return `<startEvent id="s"/><sequenceFlow id="f1" sourceRef="s" targetRef="e"/>` + task +
		`<sequenceFlow id="f2" sourceRef="e" targetRef="pause"/>` + pause + `<sequenceFlow id="f3" sourceRef="pause" targetRef="e"/>`
}

func moneyTask(step, field, source, more string) string {
	return fmt.Sprintf(`<serviceTask id="e"><extensionElements><z:taskDefinition type="payhub.payment.%s"/>`+
		`<z:ioMapping><z:input source='%s' target="request.%s"/></z:ioMapping></extensionElements>%s</serviceTask>`, step, source, field, more)
}

func call(process string) string {
	return `<callActivity id="e"><extensionElements><z:calledElement processId="` + process + `"/></extensionElements></callActivity>`
}

func loopKinds(t *testing.T, resources ...sdk.Resource) (kinds []string) {
	t.Helper()
	files := All(t.Context(), resources, "", time.Time{})
	if files[0].Error != "" {
		t.Fatal(files[0].Error)
	}
	for _, kind := range []string{"without a timer", "request.name is constant", "to no effect"} {
		if slices.ContainsFunc(files[0].Warnings, func(w string) bool { return strings.Contains(w, kind) }) {
			kinds = append(kinds, kind)
		}
	}
	return kinds
}

func TestLintWarnsOfALoopThatSpinsOrPaysNothing(t *testing.T) {
	const (
		nothing = `<task id="pause"/>`
		timer   = `<intermediateCatchEvent id="pause"><timerEventDefinition><timeDuration>P1D</timeDuration></timerEventDefinition>` +
			`</intermediateCatchEvent>`
		each = `<multiInstanceLoopCharacteristics><extensionElements><z:loopCharacteristics inputCollection="=rows"/></extensionElements>` +
			`</multiInstanceLoopCharacteristics>`
		once = `<startEvent id="s"/><sequenceFlow id="f1" sourceRef="s" targetRef="e"/>`
	)
	numbered, constant := moneyTask("start", "name", `="a" + string(round)`, ""), moneyTask("start", "name", "a", "")
	onError := once + numbered + `<boundaryEvent id="b" attachedToRef="e"><errorEventDefinition/></boundaryEvent>` +
		`<sequenceFlow id="f2" sourceRef="b" targetRef="e"/>`
	inner := `<subProcess id="e"><startEvent id="i"/><sequenceFlow id="g" sourceRef="i" targetRef="t"/>` +
		strings.Replace(numbered, `id="e"`, `id="t"`, 1) + `</subProcess>`
	for name, c := range map[string]struct{ process, want string }{
		"a correct loop":                  {loop(numbered, timer), ""},
		"a loop through a user task":      {loop(numbered, `<userTask id="pause"/>`), ""},
		"no loop":                         {once + constant, ""},
		"no timer":                        {loop(numbered, nothing), "without a timer"},
		"no timer after an error":         {onError, "without a timer"},
		"no timer around a sub-process":   {loop(inner, nothing), "without a timer"},
		"no timer around a called start":  {loop(call("other"), nothing), "without a timer"},
		"a repeat with a constant name":   {loop(moneyTask("repeat", "name", "a", ""), timer), "request.name is constant"},
		"a constant name":                 {loop(constant, timer), "request.name is constant"},
		"a constant expression":           {loop(moneyTask("start", "name", `="a"`, ""), nothing), "without a timer,request.name is constant"},
		"a constant name for each row":    {once + moneyTask("start", "name", "a", each), "request.name is constant"},
		"a collection that is sent again": {loop(moneyTask("deliver", "x", "y", ""), timer), "to no effect"},
		"a paying flow that is called":    {loop(call("payment-collection"), timer), "to no effect"},
		"a fee with one id":               {loop(moneyTask("fee", "amount", "=x", ""), timer), "to no effect"},
		"a split for each row":            {once + moneyTask("split", "id", "=row.id", each), ""},
	} {
		model := `<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:z="http://camunda.org/schema/zeebe/1.0" ` +
			`targetNamespace="t"><process id="p" isExecutable="true">%s</process></definitions>`
		other := strings.Replace(fmt.Sprintf(model, once+numbered), `id="p"`, `id="other"`, 1)
		got := loopKinds(t, sdk.Resource{Name: "p.bpmn", Content: fmt.Appendf(nil, model, c.process)},
			sdk.Resource{Name: "other.bpmn", Content: []byte(other)})
		if strings.Join(got, ",") != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestNoBuiltInFlowHasSuchALoop(t *testing.T) {
	for _, f := range flows.All() {
		if got := loopKinds(t, sdk.Resource{Name: f.File, Content: f.BPMN()}); len(got) > 0 {
			t.Errorf("%s: %q", f.File, got)
		}
	}
}
