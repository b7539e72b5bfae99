package bpmn_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/bpmn"
)

func TestWarnings(t *testing.T) {
	flow := func(from, to string) string {
		return fmt.Sprintf(`<sequenceFlow id="%s-%s" sourceRef="%[1]s" targetRef="%[2]s"/>`, from, to)
	}
	const loop = `<multiInstanceLoopCharacteristics><extensionElements>
		<zeebe:loopCharacteristics inputCollection="=items" inputElement="item"/></extensionElements></multiInstanceLoopCharacteristics>`
	compensated := func(activity, handler string) string {
		return `<task id="pay">` + activity + `</task><task id="undo" isForCompensation="true">` + handler + `</task>
			<boundaryEvent id="c" attachedToRef="pay"><compensateEventDefinition/></boundaryEvent>
			<association id="a" sourceRef="c" targetRef="undo"/>`
	}
	const throw = `<endEvent id="throw"><compensateEventDefinition/></endEvent>`
	failing := func(activity string) string {
		return `<boundaryEvent id="failed" attachedToRef="` + activity + `"><errorEventDefinition/></boundaryEvent>` + flow("failed", "throw")
	}
	inLoop := `<subProcess id="each">` + loop + `<startEvent id="inner"/>` + flow("inner", "pay") + compensated("", "") + `</subProcess>`
	adHoc := func(more string) string {
		return `<adHocSubProcess id="h"><task id="a"/><task id="b"/><parallelGateway id="j"/><task id="z"/>` +
			flow("a", "j") + flow("b", "j") + flow("j", "z") + more + `</adHocSubProcess>`
	}
	script := func(expression string) string {
		return `<scriptTask id="t"><extensionElements><zeebe:script expression="=` +
			expression + `" resultVariable="r"/></extensionElements></scriptTask>`
	}
	for name, c := range map[string]struct {
		elements string
		want     []string
	}{
		"compensation without a loop": {compensated("", "") + throw + failing("pay"), nil},
		"a handler that is a loop":    {compensated(loop, loop) + throw, nil},
		"an interrupted loop":         {compensated(loop, loop) + throw + failing("pay"), []string{"pay: if failed interrupts this loop"}},
		"a handler of a loop":         {compensated(loop, "") + throw, []string{"pay: its compensation handler undo sees neither the item"}},
		"both traps in a sub-process": {inLoop + throw +
			failing("each"), []string{"each: if failed interrupts", "pay: its compensation handler"}},
		"a join of separate activities": {adHoc(""), []string{"j: this join waits for ever"}},
		"a join behind a fork":          {adHoc(`<parallelGateway id="fork"/>` + flow("fork", "a") + flow("fork", "b")), nil},
		"an unknown function":           {script("startswith(a, b)"), []string{"t: the FEEL function 'startswith' is unknown"}},
		"a known function":              {script("starts with(a, b)"), nil},
		"a condition": {
			`<exclusiveGateway id="x"/><task id="t"/><sequenceFlow id="f" sourceRef="x" targetRef="t">
			<conditionExpression>=isnull(a)</conditionExpression></sequenceFlow>`, []string{"f: the FEEL function 'isnull' is unknown"},
		},
	} {
		process := `<process id="p" isExecutable="true"><startEvent id="s"/>` + c.elements + `</process>`
		r, err := bpmn.Read("m.bpmn", []byte(modelHead+process+`</definitions>`))
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		got := r.Processes[0].Warnings()
		ok := len(got) == len(c.want)
		for i := 0; ok && i < len(got); i++ {
			ok = strings.HasPrefix(got[i].Element+": "+got[i].Text, c.want[i])
		}
		if !ok {
			t.Errorf("%s: got %v, want %q", name, got, c.want)
		}
	}
}
