package bpmn

import (
	"cmp"
	"slices"
	"strings"

	"github.com/payhub/payhub/engine/feel"
)

// builder turns a process whose document has no findings into a graph.
type builder struct {
	m        *model
	process  *Process
	elements map[*node]*Element
	flows    map[*node]*SequenceFlow
	// order holds the nodes of process.Elements.
	order []*node
	// flowOrder holds the nodes of process.Flows.
	flowOrder []*node
	// current is the id of the element or flow that is being built.
	current string
	err     error
}

func buildProcess(m *model, n *node) (*Process, error) {
	b := &builder{m: m, elements: map[*node]*Element{}, flows: map[*node]*SequenceFlow{}}
	b.process = &Process{ID: n.id(), Name: n.value("name"), byID: map[string]*Element{}, flowByID: map[string]*SequenceFlow{}}
	if tag := n.extension("versionTag"); tag != nil {
		b.process.VersionTag = tag.value("value")
	}
	b.collect(n, ProcessElement, nil)
	b.connect()
	for i, e := range slices.Backward(b.process.Elements) {
		if e.Loop != nil || e.Type == AdHocSubProcessInnerInstance {
			continue
		}
		node := b.order[i]
		b.current = e.ID
		if node.child(bpmnNamespace, "standardLoopCharacteristics") != nil {
			b.process.loopMarkers = append(b.process.loopMarkers, e.ID)
		}
		b.mappings(node, e)
		b.listeners(node, e)
		b.starts(e)
		if build := kinds[node.name].build; build != nil {
			build(b, node, e)
		}
		b.process.events |= 1 << e.Event
	}
	return b.process, b.err
}

// add adds an element. An id leads to the first element of its node.
func (b *builder) add(n *node, t ElementType, parent *Element) *Element {
	e := &Element{Index: len(b.order), ID: n.id(), Name: n.value("name"), Type: t, Parent: parent}
	b.order = append(b.order, n)
	b.process.Elements = append(b.process.Elements, e)
	if b.elements[n] == nil {
		b.elements[n], b.process.byID[e.ID] = e, e
	}
	return e
}

// collect adds an element and all below it in document order.
func (b *builder) collect(n *node, t ElementType, parent *Element) {
	var e *Element
	if loop := n.child(bpmnNamespace, loopName); loop != nil {
		b.current = n.id()
		body := b.body(n, loop, parent)
		e = b.add(n, t, body)
		body.Loop.Inner = e
	} else {
		e = b.add(n, t, parent)
	}
	if !isScope(n) {
		return
	}
	inner := e
	if t == AdHocSubProcess {
		inner = b.innerInstance(n, e)
	}
	for _, c := range n.children {
		switch k, found := kinds[c.name]; {
		case c.space != bpmnNamespace:
		case found && isEventSubProcess(c):
			b.collect(c, EventSubProcess, e)
		case found:
			b.collect(c, k.element, inner)
		case c.name == "sequenceFlow":
			b.addFlow(c)
		}
	}
}

func (b *builder) addFlow(n *node) {
	f := &SequenceFlow{Index: len(b.flowOrder), ID: n.id(), Name: n.value("name")}
	if c := n.child(bpmnNamespace, "conditionExpression"); c != nil {
		b.current = f.ID
		f.Condition = b.compile(c.text)
	}
	b.flowOrder = append(b.flowOrder, n)
	b.flows[n] = f
	b.process.Flows = append(b.process.Flows, f)
	b.process.flowByID[f.ID] = f
}

// connect ties the flows to their ends, the last of the document first: this
// is the order in which Zeebe asks conditions and forks.
func (b *builder) connect() {
	for i, f := range slices.Backward(b.process.Flows) {
		n := b.flowOrder[i]
		f.Source = b.elements[b.m.byID[local(n.value("sourceRef"))]]
		f.Target = b.elements[b.m.byID[local(n.value("targetRef"))]]
		f.Source.Outgoing = append(f.Source.Outgoing, f)
		f.Target.Incoming = append(f.Target.Incoming, f)
	}
}

// starts tells the scope of a start event about it.
func (b *builder) starts(e *Element) {
	if e.Type != StartEvent {
		return
	}
	e.Parent.Starts = append(e.Parent.Starts, e)
	if eventOf(b.order[e.Index]) == EventNone {
		e.Parent.NoneStart = e
	}
	if sub := e.Parent; sub.Type == EventSubProcess {
		e.Interrupting = b.order[e.Index].isSet("isInterrupting", true)
		sub.Interrupting = e.Interrupting
		sub.Parent.EventSubProcesses = slices.Insert(sub.Parent.EventSubProcesses, 0, sub)
	}
}

func (b *builder) mappings(n *node, e *Element) {
	io := n.extension("ioMapping")
	if io == nil {
		return
	}
	for _, in := range io.childrenNamed(zeebeNamespace, "input") {
		e.Inputs = append(e.Inputs, b.mapping(in))
	}
	for _, out := range io.childrenNamed(zeebeNamespace, "output") {
		e.Outputs = append(e.Outputs, b.mapping(out))
	}
}

func (b *builder) mapping(n *node) Mapping {
	mapping := Mapping{Target: strings.Split(n.value("target"), ".")}
	if source := n.value("source"); source != "" {
		mapping.Source = b.compile(source)
		mapping.Text = staticEscapes.Replace(source)
	}
	return mapping
}

// staticEscapes are resolved in a static source, which Zeebe reads as a string literal.
var staticEscapes = strings.NewReplacer(`\\`, `\`, `\n`, "\n", `\r`, "\r", `\t`, "\t")

// compile compiles a text that was valid when it was deployed. If it no longer
// compiles, the result is an expression that fails with the parser's message.
func (b *builder) compile(text string) *feel.Expression {
	expr, err := b.m.compile(text)
	if err == nil {
		if !expr.IsStatic() {
			b.process.formulas = append(b.process.formulas, Formula{Element: b.current, Expr: expr})
		}
		return expr
	}
	b.err = cmp.Or(b.err, err)
	expr, _ = feel.Compile(`=assert(null, false, "` + feelEscapes.Replace(err.Error()) + `")`) // a call with literals always compiles
	return expr
}

var feelEscapes = strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", `\n`, "\r", `\r`)
