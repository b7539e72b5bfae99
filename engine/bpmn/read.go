package bpmn

import (
	"bytes"
	"cmp"
	"path"
	"strings"
)

// Read reads a BPMN model or, by the suffix .yaml or .yml of its name, a YAML
// workflow. The error is a *ValidationError with everything that is wrong, or
// an *UnknownResourceError for a suffix that means something else.
func Read(resourceName string, resource []byte) (*Resource, error) {
	doc, err := parse(resourceName, resource)
	if err != nil {
		return nil, err
	}
	m, err := newModel(doc)
	if err != nil {
		return nil, &ValidationError{Resource: resourceName, Syntax: err}
	}
	if findings := m.check(); len(findings) > 0 {
		return nil, &ValidationError{Resource: resourceName, Findings: findings}
	}
	r, err := m.build(resourceName)
	if err != nil {
		return nil, &ValidationError{Resource: resourceName, Syntax: err}
	}
	refused := &ValidationError{Resource: resourceName}
	for _, p := range r.Processes {
		if loop := straightThroughLoop(p); loop != nil {
			refused.Loops = append(refused.Loops, Finding{Element: p.ID, Text: loopText(loop)})
		}
	}
	if refused.Loops != nil {
		return nil, refused
	}
	return r, nil
}

// Load reads a resource that Read has accepted before, in this version or an
// earlier one. It applies no validation rule, so that a stricter rule never
// makes a deployed process unreadable. An expression that no longer compiles
// fails when it is evaluated. The error means that the bytes are no model.
func Load(resourceName string, resource []byte) (*Resource, error) {
	doc, err := parse(resourceName, resource)
	if err != nil {
		return nil, err
	}
	m, _ := newModel(doc)         // reports rule violations only
	r, _ := m.build(resourceName) // likewise
	return r, nil
}

// Parser is Read and Load, or functions that return the same, such as a cache.
type Parser struct {
	Read, Load func(resourceName string, resource []byte) (*Resource, error)
}

func parse(resourceName string, resource []byte) (doc *node, err error) {
	switch strings.ToLower(path.Ext(resourceName)) {
	case ".bpmn", ".xml":
		doc, err = parseXML(resource)
	case ".yaml", ".yml":
		doc, err = parseYAML(bytes.TrimPrefix(resource, []byte("\ufeff")))
	default:
		return nil, &UnknownResourceError{resourceName}
	}
	if err != nil {
		return nil, &ValidationError{Resource: resourceName, Syntax: err}
	}
	return doc, nil
}

// build builds every executable process. The resource is complete even if
// there is an error, which names the first expression that does not compile.
func (m *model) build(resourceName string) (r *Resource, first error) {
	r = &Resource{Name: resourceName}
	for _, n := range m.processes {
		p, err := buildProcess(m, n)
		r.Processes, first = append(r.Processes, p), cmp.Or(first, err)
	}
	return r, first
}
