package bpmn_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/bpmn"
)

const loop = `<multiInstanceLoopCharacteristics><extensionElements>
		<zeebe:loopCharacteristics inputCollection="=items" inputElement="item"/></extensionElements></multiInstanceLoopCharacteristics>`

func compensated(activity, handler string) string {
	return `<task id="pay">` + activity + `</task><task id="undo" isForCompensation="true">` + handler + `</task>
			<boundaryEvent id="c" attachedToRef="pay"><compensateEventDefinition/></boundaryEvent>
			<association id="a" sourceRef="c" targetRef="undo"/>`
}

func script(expression string) string {
	return `<scriptTask id="t"><extensionElements><zeebe:script expression="=` +
		expression + `" resultVariable="r"/></extensionElements></scriptTask>`
}

func TestWarnings(t *testing.T) {
	flow := func(from, to string) string {
		return fmt.Sprintf(`<sequenceFlow id="%s-%s" sourceRef="%[1]s" targetRef="%[2]s"/>`, from, to)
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
		wantWarnings(t, name, c.elements, c.want)
	}
}

func TestWarningsOfVariablesHandlersAndTimers(t *testing.T) {
	looped := func(declarations, loop, inner string) string {
		return `<subProcess id="each">` + declarations + loop + `<startEvent id="inner"/>` + inner + `</subProcess>`
	}
	const declared = `<extensionElements><zeebe:ioMapping><zeebe:input source="=0" target="r"/></zeebe:ioMapping></extensionElements>`
	sequential := strings.Replace(loop, ">", ` isSequential="true">`, 1)
	collecting := strings.Replace(loop, "/>", ` outputCollection="all" outputElement="=r"/>`, 1)
	const another = `<task id="undo2" isForCompensation="true"/><association id="a2" sourceRef="c2" targetRef="undo2"/>
		<boundaryEvent id="c2" attachedToRef="pay"><compensateEventDefinition/></boundaryEvent>`
	timer := func(kind, text string) string {
		return fmt.Sprintf(`<startEvent id="t"><timerEventDefinition><%s>%s</%[1]s></timerEventDefinition></startEvent>`, kind, text)
	}
	for name, c := range map[string]struct {
		elements string
		want     []string
	}{
		"a shared variable":  {looped("", loop, script("item")), []string{"t: the parallel iterations of each share the variable r"}},
		"a local variable":   {looped(declared, loop, script("item")), nil},
		"the output element": {looped("", collecting, script("item")), nil},
		"a sequential loop":  {looped("", sequential, script("item")), nil},
		"a running total":    {looped("", loop, script("r + item")), nil},
		"two handlers":       {compensated("", "") + another, []string{"pay: only its compensation handler undo2 runs"}},
		"a past start":       {timer("timeCycle", "R/2026-01-01T02:00:00Z/P1D"), []string{"t: its cycle starts in the past"}},
		"a future start":     {timer("timeCycle", "R/2028-01-01T02:00:00Z/P1D"), nil},
		"a past date":        {timer("timeDate", "2026-01-01T02:00:00Z"), []string{"t: its date is in the past"}},
		"a past payday":      {timer("timeCycle", `=cycle(@"2026-01-10T20:00:00Z" - now())`), []string{"t: its interval is not positive"}},
		"a future payday":    {timer("timeCycle", `=cycle(@"2028-01-10T20:00:00Z" - now())`), nil},
		"30 February":        {timer("timeCycle", "0 0 0 30 2 *"), []string{"t: its cron expression matches no date"}},
	} {
		wantWarnings(t, name, c.elements, c.want)
	}
}

func wantWarnings(t *testing.T, name, elements string, want []string) {
	t.Helper()
	process := `<process id="p" isExecutable="true"><startEvent id="s"/>` + elements + `</process>`
	r, err := bpmn.Read("m.bpmn", []byte(modelHead+process+`</definitions>`))
	if err != nil {
		t.Errorf("%s: %v", name, err)
		return
	}
	got := append(r.Processes[0].Warnings(), r.Processes[0].TimerWarnings(at(t, "2027-01-01T00:00:00Z"))...)
	ok := len(got) == len(want)
	for i := 0; ok && i < len(got); i++ {
		ok = strings.HasPrefix(got[i].Element+": "+got[i].Text, want[i])
	}
	if !ok {
		t.Errorf("%s: got %v, want %q", name, got, want)
	}
}
