package bpmn

import (
	"bytes"
	"encoding/xml"
)

// ConvertYAML writes a YAML workflow as BPMN without diagram coordinates:
// the same process that deploying the workflow gives. Errors carry
// line and column, or are the *ValidationError of the model.
func ConvertYAML(src []byte) ([]byte, error) {
	doc, err := parseYAML(src)
	if err != nil {
		return nil, err
	}
	if _, err := Read("workflow.yaml", src); err != nil {
		return nil, err
	}
	w := &xmlWriter{}
	w.out.WriteString(xml.Header)
	w.open("bpmn:definitions", append([]xml.Attr{
		{Name: xml.Name{Local: "xmlns:bpmn"}, Value: bpmnNamespace},
		{Name: xml.Name{Local: "xmlns:zeebe"}, Value: zeebeNamespace},
	}, doc.attrs...))
	for _, c := range doc.children {
		w.node(c)
	}
	w.close("bpmn:definitions")
	return w.out.Bytes(), nil
}

// xmlWriter writes indented XML.
type xmlWriter struct {
	out   bytes.Buffer
	depth int
}

func (w *xmlWriter) line(parts ...string) {
	for range w.depth {
		w.out.WriteString("  ")
	}
	for _, p := range parts {
		w.out.WriteString(p)
	}
	w.out.WriteByte('\n')
}

func (w *xmlWriter) open(name string, attrs []xml.Attr) {
	w.line("<", name, attrText(attrs), ">")
	w.depth++
}

func (w *xmlWriter) close(name string) {
	w.depth--
	w.line("</", name, ">")
}

func attrText(attrs []xml.Attr) string {
	var text bytes.Buffer
	for _, a := range attrs {
		text.WriteString(" " + a.Name.Local + `="` + escape(a.Value) + `"`)
	}
	return text.String()
}

func escape(s string) string {
	var b bytes.Buffer
	if err := xml.EscapeText(&b, []byte(s)); err != nil {
		return "" // a bytes.Buffer takes everything
	}
	return b.String()
}

func (w *xmlWriter) node(n *node) {
	name := "bpmn:" + n.name
	if n.space == zeebeNamespace {
		name = "zeebe:" + n.name
	}
	switch {
	case n.text != "":
		w.line("<", name, attrText(n.attrs), ">", escape(n.text), "</", name, ">")
	case len(n.children) == 0:
		w.line("<", name, attrText(n.attrs), " />")
	default:
		w.open(name, n.attrs)
		for _, c := range schemaOrder(n.children) {
			w.node(c)
		}
		w.close(name)
	}
}

// schemaOrder brings children into the order the BPMN schema wants: extension
// elements, incoming, outgoing, then the rest as it is.
func schemaOrder(children []*node) []*node {
	var ordered []*node
	for _, name := range [...]string{"extensionElements", "incoming", "outgoing", ""} {
		for _, c := range children {
			first := c.name == "extensionElements" || c.name == "incoming" || c.name == "outgoing"
			if c.name == name || name == "" && !first {
				ordered = append(ordered, c)
			}
		}
	}
	return ordered
}
