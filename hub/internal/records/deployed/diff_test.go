package deployed

import (
	"strings"
	"testing"
)

const flow = `<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:zeebe="z" xmlns:di="di" id="d" exporterVersion="1">
<message id="m" name="paid"/>
<process id="pay"><exclusiveGateway id="g"><outgoing>a</outgoing></exclusiveGateway>
<sequenceFlow id="a" sourceRef="g" targetRef="fee"><conditionExpression>=amount &gt; 100</conditionExpression></sequenceFlow>
<sequenceFlow id="b" sourceRef="g" targetRef="end"/>
<serviceTask id="fee"><extensionElements>
<zeebe:input source="=1" target="x"/><zeebe:input source="=x" target="y"/></extensionElements></serviceTask>
<endEvent id="end"/></process>
<process id="other"><task id="unrelated"/></process>
<di:BPMNDiagram id="picture" x="1"/></definitions>`

func TestDiffNamesEachChangeOfBehaviour(t *testing.T) {
	const b = `<sequenceFlow id="b" sourceRef="g" targetRef="end"/>`
	const x, y = `<zeebe:input source="=1" target="x"/>`, `<zeebe:input source="=x" target="y"/>`
	for name, c := range map[string]struct {
		edits []string
		want  string
	}{
		"the diagram, the modeler and another process": {[]string{`x="1"`, `x="2"`, `exporterVersion="1"`, "", "unrelated", "new"}, ""},
		"a condition": {[]string{"100", "999"}, `~ sequenceFlow a|- conditionExpression "=amount > 100"|+ conditionExpression "=amount > 999"`},
		"a mapping":   {[]string{`"=1"`, `"=2"`}, `~ serviceTask fee|- input source="=1" target="x"|+ input source="=2" target="x"`},
		"a message":   {[]string{"paid", "sent"}, `~ message m|- name="paid"|+ name="sent"`},
		"an element":  {[]string{`<endEvent id="end"/>`, `<userTask id="end" name="Look"/>`}, `+ userTask end|+ name="Look"|- endEvent end`},
		"a marker": {[]string{
			`<endEvent id="end"/>`, `<endEvent id="end"><terminateEventDefinition/></endEvent>`,
		}, `~ endEvent end|+ terminateEventDefinition`},
		"the order of a gateway's flows": {
			[]string{b, "", `<sequenceFlow id="a"`, b + `<sequenceFlow id="a"`}, `~ exclusiveGateway g|- order of flows: a b|+ order of flows: b a`,
		},
		"the order of mappings": {
			[]string{x + y, y + x},
			`~ serviceTask fee|- input source="=1" target="x"|- input source="=x" target="y"` +
				`|+ input source="=x" target="y"|+ input source="=1" target="x"`,
		},
	} {
		last, err := parse([]byte(flow))
		if err != nil {
			t.Fatal(err)
		}
		next, err := parse([]byte(strings.NewReplacer(c.edits...).Replace(flow)))
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.ReplaceAll(strings.Join(diff(last, next, "pay"), "|"), "|    ", "|"); got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", name, got, c.want)
		}
	}
}

func TestWhatIsNotComparedIsSaid(t *testing.T) {
	got := New(nil).Changes(t.Context(), []Resource{{"a.bpmn", []byte(flow)}})
	if len(got) != 1 || !strings.Contains(got[0], "a.bpmn: NOT COMPARED") {
		t.Errorf("without a store: %q", got)
	}
	got = New(nil).Changes(t.Context(), make([]Resource, 5000))
	if last := got[len(got)-1]; len(got) > 1000 || !strings.Contains(last, "MORE LINES ARE NOT SHOWN") {
		t.Errorf("%d lines, which end with %q", len(got), last)
	}
}
