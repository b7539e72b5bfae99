package bpmn

import (
	"regexp"

	"github.com/payhub/payhub/engine/feel"
)

// Loop is what a multi-instance body repeats. The body and the activity inside it have the same id; the body has the
// sequence flows and boundary events.
type Loop struct {
	Inner            *Element
	Sequential       bool
	InputCollection  *feel.Expression
	InputElement     string
	OutputCollection string
	// OutputElement and CompletionCondition may be nil.
	OutputElement       *feel.Expression
	CompletionCondition *feel.Expression
}

// outputVariable matches an output element that is a variable or a path into one.
var outputVariable = regexp.MustCompile(`^\s*([a-zA-Z_]\w*)(\.[a-zA-Z_]\w*)*\s*$`)

// OutputVariable returns the variable that is local to each iteration because an output element reads it; "" if there is none.
func OutputVariable(outputElement *feel.Expression) string {
	if outputElement == nil {
		return ""
	}
	if name := outputVariable.FindStringSubmatch(outputElement.Source()); name != nil {
		return name[1]
	}
	return ""
}

const loopName = "multiInstanceLoopCharacteristics"

func checkLoop(m *model, n *node) {
	if !isActivity(n.parent.name) || n.parent.isSet("triggeredByEvent", false) {
		m.fail(n, "Only an activity can be multi-instance")
	}
	if c := n.child(bpmnNamespace, "completionCondition"); c != nil && c.text != "" {
		m.formula(c, c.text)
	}
	m.single(n, "loopCharacteristics")
	loop := n.extension("loopCharacteristics")
	if loop == nil {
		return
	}
	m.requiredFormula(loop, "inputCollection")
	switch collection, element := loop.value("outputCollection"), loop.value("outputElement"); {
	case collection != "" && element != "":
		m.formula(loop, element)
	case collection != "":
		m.fail(loop, "Attribute 'outputElement' must be present if the attribute 'outputCollection' is set")
	case element != "":
		m.fail(loop, "Attribute 'outputCollection' must be present if the attribute 'outputElement' is set")
	}
}

// body adds the multi-instance body around an activity.
func (b *builder) body(n, characteristics *node, parent *Element) *Element {
	loop := characteristics.extension("loopCharacteristics")
	e := b.add(n, MultiInstanceBody, parent)
	e.Loop = &Loop{
		Sequential: characteristics.isSet("isSequential", false), InputCollection: b.compile(loop.value("inputCollection")),
		InputElement: loop.value("inputElement"), OutputCollection: loop.value("outputCollection"),
	}
	if text := loop.value("outputElement"); text != "" {
		e.Loop.OutputElement = b.compile(text)
	}
	if c := characteristics.child(bpmnNamespace, "completionCondition"); c != nil && c.text != "" {
		e.Loop.CompletionCondition = b.compile(c.text)
	}
	return e
}

// ElementOf finds an element by the id and type that a record gives, which tells a multi-instance body from its activity.
func (p *Process) ElementOf(id, elementType string) *Element {
	e := p.byID[id]
	if e != nil && e.Loop != nil && elementType != MultiInstanceBody.String() {
		return e.Loop.Inner
	}
	return e
}
