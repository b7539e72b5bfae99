package dmn

import (
	"cmp"
	"slices"
	"strings"

	"github.com/payhub/payhub/engine/feel"
)

// Limits of the requirements graph.
const (
	maxImports          = 100
	maxRequirementDepth = 1000
)

type nodeKind uint8

const (
	inputNode nodeKind = iota
	decisionNode
	knowledgeNode
	serviceNode
)

var nodeKinds = map[string]nodeKind{
	"inputData": inputNode, "decision": decisionNode, "businessKnowledgeModel": knowledgeNode, "decisionService": serviceNode,
}

// node is an element of the decision requirements graph.
type node struct {
	kind       nodeKind
	id, name   string
	variable   string // what expressions call it
	qualifier  string // the path of imports to its model, as "a.b."
	typ        *feel.Type
	requires   []requirement // of a service: its inputs
	outputs    []requirement // of a service
	params     []feel.Field
	logic      expression // nil when the value is given with the variables
	logicType  string
	onlyOutput string // of a table with one output: its name
	depth      int    // of its requirements; -1 while that is being found
}

// requirement is a node under the name that it has in the requiring model.
type requirement struct {
	*node
	as string
}

type imported struct {
	prefix string // "name.", or empty for an import without a name
	model  *Model
}

// loader reads a model and the models that it imports.
type loader struct {
	options Options
	models  map[string]*Model // by namespace; nil while one is being read
}

func (l *loader) load(resource string, data []byte, qualifier string) (*Model, error) {
	root, err := readXML(resource, data)
	if err != nil {
		return nil, err
	}
	m := &Model{
		ID: root.attr("id"), Name: root.attr("name"), Namespace: root.attr("namespace"),
		standard: l.options.Profile == feel.DMN, byID: map[string]*node{},
	}
	if err := validate(root, m.standard, map[string]bool{}); err != nil {
		return nil, err
	}
	if m.standard {
		if err = l.loadImports(m, root, qualifier); err == nil {
			err = m.defineTypes(root)
		}
	} else {
		err = requireAttributes(root, "id", "name", "namespace")
	}
	if err == nil {
		err = m.build(root, qualifier)
	}
	if err != nil {
		return nil, err
	}
	return m, nil
}

func (l *loader) loadImports(m *Model, root *element, qualifier string) error {
	l.models[m.Namespace] = nil
	for _, e := range root.all("import") {
		namespace, prefix := e.attr("namespace"), strings.TrimPrefix(e.attr("name")+".", ".")
		if kind := e.attr("importType"); kind != "" && !strings.Contains(kind, "/DMN/") {
			continue // an XML schema or PMML: what refers to it fails
		}
		other, seen := l.models[namespace]
		switch {
		case seen && other == nil:
			return e.errorf("the models import each other in a cycle")
		case len(l.models) > maxImports || len(m.imports) == maxImports:
			return e.errorf("more than %d models are imported", maxImports)
		case l.options.Import == nil:
			return e.errorf("imports are not supported here")
		case !seen:
			resource, data, err := l.options.Import(namespace, e.attr("locationURI"))
			if err != nil {
				return e.errorf("%w", err)
			}
			if other, err = l.load(resource, data, qualifier+prefix); err != nil {
				return err
			}
			if other.Namespace != namespace {
				return e.errorf("'%s' has the namespace '%s', not '%s'", resource, other.Namespace, namespace)
			}
			l.models[namespace] = other
		}
		m.imports = append(m.imports, imported{prefix, other})
	}
	return nil
}

// build declares the nodes, links them and compiles their logic.
func (m *Model) build(root *element, qualifier string) error {
	elements := root.all("decision", "businessKnowledgeModel")
	if m.standard {
		elements = append(elements, root.all("inputData", "decisionService")...)
	}
	for _, e := range elements {
		if err := m.declare(e, qualifier); err != nil {
			return err
		}
	}
	for i, e := range elements {
		if err := m.link(m.nodes[i], e); err != nil {
			return err
		}
	}
	for i, e := range elements {
		if !m.measureDepth(m.nodes[i], 0) {
			return e.errorf("its requirements form a cycle or a chain of more than %d", maxRequirementDepth)
		}
		if err := m.compileLogic(m.nodes[i], e); err != nil {
			if !m.standard {
				return err
			}
			m.nodes[i].logic = failing(err)
		}
	}
	return nil
}

func (m *Model) declare(e *element, qualifier string) (err error) {
	n := &node{kind: nodeKinds[e.name], id: e.attr("id"), name: e.attr("name"), qualifier: qualifier}
	required := []string{"name"}
	n.variable = n.name
	if !m.standard && n.kind == decisionNode {
		required, n.variable = append(required, "id"), n.id
	}
	if err := requireAttributes(e, required...); err != nil {
		return err
	}
	if v := e.child("variable"); v != nil {
		if m.standard || n.kind == decisionNode {
			n.variable = cmp.Or(v.attr("name"), n.variable)
		}
		if n.typ, err = m.typeNamed(v, v.attr("typeRef")); err != nil {
			return err
		}
	}
	if n.id != "" {
		if m.byID[n.id] != nil {
			return e.errorf("another element has the same id")
		}
		m.byID[n.id] = n
	}
	m.nodes = append(m.nodes, n)
	if n.kind == decisionNode {
		d := Decision{ID: n.id, Name: n.name}
		if tag := e.child("extensionElements").child("versionTag"); tag != nil {
			d.VersionTag = tag.attr("value")
		}
		m.Decisions = append(m.Decisions, d)
	}
	return nil
}

// referenceKinds are the kinds of node that each reference may point to.
var referenceKinds = map[string][]nodeKind{
	"requiredInput": {inputNode}, "inputData": {inputNode}, "requiredKnowledge": {knowledgeNode, serviceNode},
	"requiredDecision": {decisionNode}, "inputDecision": {decisionNode}, "outputDecision": {decisionNode},
}

func (m *Model) link(n *node, e *element) error {
	references := slices.Concat(e.all("inputData"), e.all("inputDecision"), e.all("outputDecision"))
	for _, r := range e.all("informationRequirement", "knowledgeRequirement") {
		references = append(references, r.all("requiredDecision", "requiredKnowledge")...)
		if m.standard {
			references = append(references, r.all("requiredInput")...)
		}
	}
	for _, ref := range references {
		r := m.resolve(ref.attr("href"))
		switch {
		case r.node == nil || !slices.Contains(referenceKinds[ref.name], r.kind):
			return ref.errorf("'%.200s' does not refer to an element of the required kind", ref.attr("href"))
		case ref.name == "outputDecision":
			n.outputs = append(n.outputs, r)
		default:
			n.requires = append(n.requires, r)
		}
	}
	return nil
}

func (m *Model) resolve(href string) requirement {
	at := strings.LastIndexByte(href, '#')
	namespace, id := href[:max(at, 0)], href[at+1:]
	for _, i := range m.imports {
		if n := i.model.byID[id]; n != nil && i.model.Namespace == namespace {
			return requirement{n, i.prefix + n.variable}
		}
	}
	if n := m.byID[id]; n != nil && (namespace == "" || namespace == m.Namespace || !m.standard) {
		return requirement{n, n.variable}
	}
	return requirement{}
}

// measureDepth reports whether the requirements of n end soon enough. In the DMN profile functions may require each other;
// the budget ends their recursion.
func (m *Model) measureDepth(n *node, level int) bool {
	if n.depth != 0 || level > maxRequirementDepth {
		return n.depth > 0
	}
	n.depth = -1
	depth := 1
	for _, r := range n.requires {
		if m.standard && r.kind != decisionNode {
			continue
		}
		if !m.measureDepth(r.node, level+1) {
			return false
		}
		depth = max(depth, r.depth+1)
	}
	n.depth = depth
	return depth <= maxRequirementDepth
}

var logicTypes = map[string]string{
	"decisionTable": "DECISION_TABLE", "literalExpression": "LITERAL_EXPRESSION", "context": "CONTEXT", "invocation": "INVOCATION",
	"list": "LIST", "relation": "RELATION",
}

func (m *Model) compileLogic(n *node, e *element) error {
	c := compiler{model: m, node: n}
	for _, r := range n.requires {
		c.names = append(c.names, r.as)
		if n.kind == serviceNode {
			n.params = append(n.params, feel.Field{Name: r.as, Type: r.typ})
		}
	}
	if n.kind == knowledgeNode {
		c.names = append(c.names, n.variable)
		if e.child("encapsulatedLogic") == nil {
			return e.errorf("the encapsulated logic is missing")
		}
		e = e.child("encapsulatedLogic")
		n.params, n.logic = c.function(e)
	}
	logic := expressionIn(e)
	n.logicType = "UNKNOWN"
	if logic != nil {
		n.logicType = cmp.Or(logicTypes[logic.name], n.logicType)
		if outputs := logic.all("output"); len(outputs) == 1 {
			n.onlyOutput = outputs[0].attr("name")
		}
	}
	switch {
	case n.kind != decisionNode || logic == nil && m.standard:
	case logic != nil && n.logicType == "UNKNOWN" && !m.standard:
		return logic.errorf("the Camunda profile does not support this expression as the logic of a decision")
	default:
		n.logic = c.inside(e)
	}
	return c.err
}
