package bpmn_test

import (
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/feel"
)

func TestLoadAppliesNoValidationRule(t *testing.T) {
	const stricter = modelHead + `<process id="p" isExecutable="true"><startEvent id="1 s"/><startEvent id="s2"/>
		<serviceTask id="t"><extensionElements><zeebe:taskDefinition type="=&quot;a\ +"/></extensionElements></serviceTask></process></definitions>`
	for _, model := range []string{withLoop, stricter} {
		refusal(t, "m.bpmn", model)
		if r, err := bpmn.Load("m.bpmn", []byte(model)); err != nil || len(r.Processes) != 1 {
			t.Fatalf("got %v, %v for %s", r, err, model)
		}
	}
	r, _ := bpmn.Load("m.bpmn", []byte(stricter))
	_, err := r.Processes[0].Element("t").Task.Type.Eval(&feel.Env{}, nil)
	if err == nil || !strings.Contains(err.Error(), `failed to parse expression '"a\ +'`) {
		t.Errorf("an expression that does not compile evaluates with error %v", err)
	}
}
