package dmn

import (
	"bytes"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/payhub/payhub/internal/platform/xmltext"
)

// Limits of a resource.
const (
	maxResourceSize = 8 << 20
	maxElementDepth = 128
)

const zeebeNamespace = "http://camunda.org/schema/zeebe/1.0"

// element is an element of the resource's DMN namespace, or one of Zeebe's extensions.
type element struct {
	resource     string
	line, column int
	name         string
	attributes   []xml.Attr
	text         []byte
	parent       *element
	children     []*element
}

func (e *element) attr(name string) string {
	for _, a := range e.attributes {
		if a.Name.Local == name && a.Name.Space == "" {
			return a.Value
		}
	}
	return ""
}

// child returns the first child of that name. It returns nil if there is none or e is nil.
func (e *element) child(name string) *element {
	if all := e.all(name); len(all) > 0 {
		return all[0]
	}
	return nil
}

func (e *element) all(names ...string) (found []*element) {
	if e == nil {
		return nil
	}
	for _, c := range e.children {
		if slices.Contains(names, c.name) {
			found = append(found, c)
		}
	}
	return found
}

// childText returns the text of a child without surrounding white space, or "" if there is no such child.
func (e *element) childText(name string) string {
	if c := e.child(name); c != nil {
		return strings.TrimSpace(string(c.text))
	}
	return ""
}

// errorf names the resource, the position and the element; an element without an id by the nearest one that has one.
func (e *element) errorf(format string, args ...any) error {
	subject := e.name
	for named := e; named != nil; named = named.parent {
		if id := named.attr("id"); id != "" {
			if named != e {
				subject += " in " + named.name
			}
			subject += fmt.Sprintf(" '%.200s'", id)
			break
		}
	}
	return fmt.Errorf("'%s': line %d, column %d: %s: %w", e.resource, e.line, e.column, subject, fmt.Errorf(format, args...))
}

// readXML returns the root element of a resource.
func readXML(resource string, data []byte) (*element, error) {
	if len(data) > maxResourceSize {
		return nil, fmt.Errorf("'%s': the resource has %d bytes, more than the limit of %d", resource, len(data), maxResourceSize)
	}
	data, _, err := xmltext.ToUTF8(data)
	if err != nil {
		return nil, fmt.Errorf("'%s': line 1, column 1: %w", resource, err)
	}
	d := xml.NewDecoder(bytes.NewReader(data))
	d.CharsetReader = func(_ string, r io.Reader) (io.Reader, error) { return r, nil }
	document := &element{resource: resource, name: "document"}
	open, depth, namespace := document, 0, ""
	for {
		line, column := d.InputPos()
		token, err := d.Token()
		switch t := token.(type) {
		case xml.StartElement:
			e := &element{resource: resource, line: line, column: column, name: t.Name.Local, attributes: t.Attr, parent: open}
			if open == document {
				namespace = t.Name.Space
				if e.name != "definitions" || !dmnNamespace.MatchString(namespace) || len(document.children) > 0 {
					return nil, e.errorf("expected one definitions element of DMN 1.1 to 1.5, found the namespace '%.200s'", namespace)
				}
			}
			if t.Name.Space != namespace && t.Name.Space != zeebeNamespace {
				err = d.Skip()
				break
			}
			if depth++; depth > maxElementDepth {
				return nil, e.errorf("elements are nested more than %d levels deep", maxElementDepth)
			}
			open.children, open = append(open.children, e), e
		case xml.EndElement:
			open, depth = open.parent, depth-1
		case xml.CharData:
			open.text = append(open.text, t...)
		}
		if errors.Is(err, io.EOF) && len(document.children) > 0 {
			return document.children[0], nil
		}
		if err != nil {
			if errors.Is(err, io.EOF) {
				err = errors.New("the definitions element is missing")
			}
			open.line, open.column = d.InputPos()
			return nil, open.errorf("%w", err)
		}
	}
}

var dmnNamespace = regexp.MustCompile(`^https?://www\.omg\.org/spec/DMN/\d{8}/(MODEL/?|dmn\.xsd)$`)
