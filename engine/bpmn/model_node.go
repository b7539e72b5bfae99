package bpmn

import (
	"cmp"
	"fmt"
	"strings"
	"unicode"

	"github.com/payhub/payhub/engine/feel"
)

// model is a document with what the checks look up in it.
type model struct {
	doc *node
	// byID finds elements of the BPMN namespace.
	byID map[string]*node
	// processes are the executable ones.
	processes []*node
	// attached holds the boundary events of an activity, in document order.
	attached map[*node][]*node
	// used says which messages, signals and escalations are referred to, and how.
	used map[*node]usage
	// handlers holds what the associations of a boundary event lead to.
	handlers map[*node][]*node
	// connected has the nodes that a sequence flow of their scope refers to.
	connected map[*node]bool
	lists     map[list][]*node
	findings  []Finding
	// expressions are those that have compiled, by their text.
	expressions map[string]*feel.Expression
}

// usage is who refers to a message.
type usage struct {
	// starts counts the start events of processes, others everything else.
	starts, others int
}

// newModel indexes the document. The error names the first id or flag that is
// invalid; the model is complete all the same.
func newModel(doc *node) (*model, error) {
	m := &model{
		doc: doc, byID: map[string]*node{}, attached: map[*node][]*node{}, used: map[*node]usage{}, lists: map[list][]*node{},
	}
	m.handlers, m.connected = map[*node][]*node{}, map[*node]bool{}
	m.expressions = map[string]*feel.Expression{}
	var err error
	doc.walk(func(n *node) bool {
		m.index(n)
		err = cmp.Or(err, m.checkSchema(n))
		return true
	})
	doc.walk(func(n *node) bool {
		m.refer(n)
		return true
	})
	return m, err
}

func (m *model) index(n *node) {
	if n.space != bpmnNamespace {
		return
	}
	if id, found := n.attr("id"); found && m.byID[id] == nil {
		m.byID[id] = n
	}
	if n.name == "process" && n.parent == m.doc && n.isSet("isExecutable", false) {
		m.processes = append(m.processes, n)
	}
}

// checkSchema applies the rules of XML Schema for ids and flags.
func (m *model) checkSchema(n *node) error {
	if n.space != bpmnNamespace {
		return nil
	}
	if id, found := n.attr("id"); found {
		if !isName(id) {
			return &syntaxError{n.line, fmt.Sprintf("%q is not a valid id for <%s>: %s", id, n.name, nameRule)}
		}
		if first := m.byID[id]; first != n {
			return &syntaxError{n.line, fmt.Sprintf("id '%s' of <%s> is already that of <%s> in line %d; ids must be unique", id, n.name, first.name, first.line)}
		}
	}
	for _, flag := range [...]string{"isExecutable", "cancelActivity", "triggeredByEvent", "isForCompensation"} {
		if _, err := n.flag(flag, false); err != nil {
			return err
		}
	}
	return nil
}

// nameRule says what an id is made of: XML Schema's NCName.
const nameRule = "an id starts with a letter or _, followed by letters, digits, '.', '-' and '_'"

func isName(id string) bool {
	for i, r := range id {
		if r == '_' || unicode.IsLetter(r) || i > 0 && (r == '.' || r == '-' || unicode.IsDigit(r) || unicode.IsMark(r)) {
			continue
		}
		return false
	}
	return id != ""
}

// refer notes what an element refers to; as in Zeebe, also one of a process
// that is not executable.
func (m *model) refer(n *node) {
	switch n.name {
	case "boundaryEvent":
		if a := m.byID[n.value("attachedToRef")]; a != nil {
			m.attached[a] = append(m.attached[a], n)
		}
	case "sequenceFlow":
		for _, attr := range [...]string{"sourceRef", "targetRef"} {
			if end := m.byID[local(n.value(attr))]; end != nil && end.parent == n.parent {
				m.connected[end] = true
			}
		}
	case "association":
		if source, target := m.reference(n, "sourceRef", "boundaryEvent"), m.byID[local(n.value("targetRef"))]; source != nil && target != nil && !silent(target.name) {
			m.handlers[source] = append(m.handlers[source], target)
		}
	case "signalEventDefinition":
		if signal := m.signal(n); signal != nil {
			m.used[signal] = usage{others: 1}
		}
	case "escalationEventDefinition":
		if escalation := m.escalation(n); escalation != nil && isThrow(n.parent) {
			m.used[escalation] = usage{others: 1}
		}
	case "receiveTask", "messageEventDefinition":
		message := m.message(n)
		if message == nil || n.parent == nil || isThrow(n.parent) {
			return
		}
		u := m.used[message]
		if n.parent.name == "startEvent" && n.parent.parent != nil && n.parent.parent.name == "process" {
			u.starts++
		} else {
			u.others++
		}
		m.used[message] = u
	}
}

// flag is a boolean attribute of XML Schema.
func (n *node) flag(name string, otherwise bool) (bool, error) {
	switch v, found := n.attr(name); {
	case !found:
		return otherwise, nil
	case v == "true" || v == "1":
		return true, nil
	case v == "false" || v == "0":
		return false, nil
	default:
		return false, &syntaxError{n.line, fmt.Sprintf("attribute %s of <%s> is %q; it must be true or false", name, n.name, v)}
	}
}

// isSet is a flag that newModel has already looked at.
func (n *node) isSet(name string, otherwise bool) bool {
	v, _ := n.flag(name, otherwise)
	return v
}

// local strips the prefix of a qualified name, as references carry it.
func local(ref string) string {
	return ref[strings.LastIndexByte(ref, ':')+1:]
}

func (m *model) reference(n *node, attr, element string) *node {
	target := m.byID[n.value(attr)]
	if target == nil {
		target = m.byID[local(n.value(attr))]
	}
	if target == nil || !target.is(bpmnNamespace, element) {
		return nil
	}
	return target
}

func (m *model) message(n *node) *node { return m.reference(n, "messageRef", "message") }

func (m *model) errorOf(n *node) *node { return m.reference(n, "errorRef", "error") }

// list is one of the two lists of flows a node has.
type list struct {
	node      *node
	direction string
}

// listed are the flows a node lists as incoming or outgoing. Zeebe's rules
// look at these lists, its execution at sourceRef and targetRef. They are kept,
// because each flow of a gateway asks for the list of the gateway.
func (m *model) listed(n *node, direction string) []*node {
	if flows, found := m.lists[list{n, direction}]; found {
		return flows
	}
	var flows []*node
	for _, c := range n.childrenNamed(bpmnNamespace, direction) {
		if f := m.byID[local(c.text)]; f != nil && f.name == "sequenceFlow" {
			flows = append(flows, f)
		}
	}
	m.lists[list{n, direction}] = flows
	return flows
}

// fail adds a finding at a node.
func (m *model) fail(at *node, format string, args ...any) {
	m.findings = append(m.findings, Finding{Element: at.path(), Text: fmt.Sprintf(format, args...), seq: at.seq})
}

// Texts that several elements share; the wording is Zeebe's.
const (
	noExpression   = "Expected expression but not found."
	notYet         = "%s are not supported yet by this version of payhub"
	duplicateName  = "Multiple message event definitions with the same name '%s' are not allowed."
	exactlyOne     = "Must have exactly one '%s' extension element"
	needsMessage   = "Must reference a message"
	oneDefinition  = "Must have exactly one event definition"
	notConstant    = "Expected constant expression of type String for %s name '%s', but was %s"
	staticInstead  = "Expected expression but found static value '%[1]s'. An expression must start with '=' (e.g. '=%[1]s')."
	idMustBeThere  = "Element id must be present and not empty."
	misplaced      = "Must lie in a process or sub-process, not in <%s>"
	unsupportedDef = "Event definition of this type is not supported"
)

// compile compiles each text once, although both the validation and the build need it, and many elements may repeat it.
func (m *model) compile(text string) (*feel.Expression, error) {
	if expression := m.expressions[text]; expression != nil {
		return expression, nil
	}
	expression, err := feel.Compile(text)
	if err == nil {
		m.expressions[text] = expression
	}
	return expression, err
}

// parses checks that a text compiles; it may be static.
func (m *model) parses(at *node, text string) {
	if _, err := m.compile(text); err != nil {
		m.fail(at, "%s", err)
	}
}

// required checks an attribute that must be there, static or not.
func (m *model) required(at *node, attr string) {
	text := at.value(attr)
	if text == "" {
		m.fail(at, noExpression)
		return
	}
	m.parses(at, text)
}

// formula checks a text that must be an expression.
func (m *model) formula(at *node, text string) {
	if !strings.HasPrefix(text, "=") || text == "=" {
		m.fail(at, staticInstead, text)
		return
	}
	m.parses(at, text)
}

// single checks that a node has exactly one zeebe extension of that name.
func (m *model) single(n *node, name string) {
	if len(n.extensions(name)) != 1 {
		m.fail(n, exactlyOne, "zeebe:"+name)
	}
}
