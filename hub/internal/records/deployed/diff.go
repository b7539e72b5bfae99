package deployed

import (
	"bytes"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/payhub/payhub/internal/platform/xmltext"
)

// node is an XML element.
type node struct {
	XMLName    xml.Name
	Attributes []xml.Attr `xml:",any,attr"`
	Text       string     `xml:",chardata"`
	Children   []node     `xml:",any"`
}

func (n *node) id() string {
	i := slices.IndexFunc(n.Attributes, func(a xml.Attr) bool { return a.Name == xml.Name{Local: "id"} })
	if i < 0 {
		return ""
	}
	return n.Attributes[i].Value
}

// element is an XML element with an id. Its properties are its attributes, its text, and all that its children without an id have.
type element struct {
	kind, id   string
	process    string // "" outside of any process
	properties []string
}

// document is a BPMN or DMN file without its diagram.
type document struct {
	id        string
	processes []string
	elements  []*element
}

// redundant are the children that only draw the model, or repeat its sequence flows.
var redundant = []string{"BPMNDiagram", "DMNDI", "incoming", "outgoing"}

// ordered are the children whose order decides: a gateway tries its flows, and a table its rules and columns, in document order.
var ordered = []string{"rule", "input", "output", "inputEntry", "outputEntry"}

func parse(content []byte) (*document, error) {
	text, _, err := xmltext.ToUTF8(content)
	if err != nil {
		return nil, err
	}
	decoder := xml.NewDecoder(bytes.NewReader(text))
	decoder.CharsetReader = func(_ string, r io.Reader) (io.Reader, error) { return r, nil } // it is UTF-8 by now
	var root node
	if err := decoder.Decode(&root); err != nil {
		return nil, err
	}
	if root.XMLName.Local != "definitions" {
		return nil, errors.New("the root element is not definitions")
	}
	d := &document{id: root.id()}
	top := &element{kind: "definitions"} // its attributes name only the file and the modeler
	d.elements = append(d.elements, top)
	d.addChildren(&root, top, "")
	return d, nil
}

func (d *document) addChildren(n *node, owner *element, path string) {
	var order []string
	targets := map[string][]string{}
	for i := range n.Children {
		child := &n.Children[i]
		kind, id := child.XMLName.Local, child.id()
		switch {
		case slices.Contains(redundant, kind):
		case id == "":
			d.addContent(child, owner, strings.TrimPrefix(path+"/"+kind, "/"))
		default:
			d.addElement(child, owner)
		}
		if id != "" && slices.Contains(ordered, kind) {
			order = append(order, id)
		}
		for _, a := range child.Attributes {
			if kind == "sequenceFlow" && a.Name.Local == "sourceRef" {
				targets[a.Value] = append(targets[a.Value], id)
			}
		}
	}
	if len(order) > 1 {
		owner.properties = append(owner.properties, "order: "+strings.Join(order, " "))
	}
	for _, e := range d.elements {
		if len(targets) > 0 && len(targets[e.id]) > 1 {
			e.properties = append(e.properties, "order of flows: "+strings.Join(targets[e.id], " "))
		}
	}
}

func (d *document) addElement(n *node, parent *element) {
	e := &element{kind: n.XMLName.Local, id: n.id(), process: parent.process}
	if e.kind == "process" {
		e.process = e.id
		d.processes = append(d.processes, e.id)
	}
	if parent.id != "" && parent.kind != "process" {
		e.properties = append(e.properties, "in "+parent.id)
	}
	d.elements = append(d.elements, e)
	d.addContent(n, e, "")
}

func (d *document) addContent(n *node, owner *element, path string) {
	var parts []string
	for _, a := range n.Attributes {
		if a.Name != (xml.Name{Local: "id"}) && a.Name.Space != "xmlns" && a.Name.Local != "xmlns" {
			parts = append(parts, fmt.Sprintf("%s=%q", a.Name.Local, a.Value))
		}
	}
	slices.Sort(parts)
	if text := strings.TrimSpace(n.Text); text != "" {
		parts = append(parts, fmt.Sprintf("%q", text))
	}
	name := strings.TrimPrefix(path, "extensionElements/")
	switch {
	case path == "":
		owner.properties = append(owner.properties, parts...)
	case len(parts) > 0 || len(n.Children) == 0 && path != "extensionElements":
		owner.properties = append(owner.properties, strings.Join(append([]string{name}, parts...), " "))
	}
	d.addChildren(n, owner, path)
}

// diff lists the elements of one process, and those outside of all processes, that were added (+), removed (-) or changed (~).
func diff(last, next *document, process string) (lines []string) {
	before, after := last.index(process), next.index(process)
	for _, e := range next.elements {
		if after[e.key()] != e {
			continue
		}
		old := before[e.key()]
		switch {
		case old == nil && (e.id != "" || len(e.properties) > 0):
			lines = append(lines, "+ "+e.key())
			lines = append(lines, missingIn(nil, e.properties, "    + ")...)
		case old != nil && !slices.Equal(old.properties, e.properties):
			changes := slices.Concat(missingIn(e.properties, old.properties, "    - "), missingIn(old.properties, e.properties, "    + "))
			if len(changes) == 0 { // mappings run in order, so show both orders
				changes = slices.Concat(missingIn(nil, old.properties, "    - "), missingIn(nil, e.properties, "    + "))
			}
			lines = append(append(lines, "~ "+e.key()), changes...)
		}
	}
	for _, e := range last.elements {
		if before[e.key()] == e && after[e.key()] == nil {
			lines = append(lines, "- "+e.key())
		}
	}
	return lines
}

func (e *element) key() string { return strings.TrimSpace(e.kind + " " + e.id) }

// index has the elements that matter to a process. The properties of a repeated id are merged, so that none is hidden.
func (d *document) index(process string) map[string]*element {
	index := map[string]*element{}
	for _, e := range d.elements {
		if e.process != "" && e.process != process {
			continue
		}
		if first := index[e.key()]; first != nil {
			first.properties, e.properties = append(first.properties, e.properties...), nil
			continue
		}
		index[e.key()] = e
	}
	return index
}

// missingIn returns those of some properties that others lack, each with a prefix.
func missingIn(others, properties []string, prefix string) (lines []string) {
	for _, p := range properties {
		if !slices.Contains(others, p) {
			lines = append(lines, prefix+p)
		}
	}
	return lines
}
