package bpmn

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/payhub/payhub/engine/feel"
)

// describe tells a job worker what an element of an ad-hoc sub-process does and which parameters it takes.
func (b *builder) describe(n *node, e *Element) feel.Value {
	entries := []feel.Entry{{Key: "elementId", Value: feel.String(e.ID)}}
	if e.Name != "" {
		entries = append(entries, feel.Entry{Key: "elementName", Value: feel.String(e.Name)})
	}
	if d := n.child(bpmnNamespace, "documentation"); d != nil && d.text != "" {
		entries = append(entries, feel.Entry{Key: "documentation", Value: feel.String(d.text)})
	}
	if properties := propertiesOf(n); len(properties) > 0 {
		entries = append(entries, feel.Entry{Key: "properties", Value: feel.NewContext(properties...)})
	}
	if e.Loop != nil {
		e = e.Loop.Inner
	}
	var parameters []feel.Value
	for _, input := range e.Inputs {
		if input.Source == nil {
			continue
		}
		for _, arguments := range input.Source.Calls("fromAi") {
			parameter, err := describeParameter(arguments)
			if err != nil {
				b.err = cmp.Or(b.err, fmt.Errorf("%s '%s'. %w", "Failed to extract ad-hoc activity parameters for element", e.ID, err))
			}
			parameters = append(parameters, parameter)
		}
	}
	if len(parameters) > 0 {
		entries = append(entries, feel.Entry{Key: "parameters", Value: feel.List(parameters...)})
	}
	return feel.NewContext(entries...)
}

func propertiesOf(n *node) (entries []feel.Entry) {
	for _, properties := range n.extensions("properties") {
		for _, p := range properties.childrenNamed(zeebeNamespace, "property") {
			entry := feel.Entry{Key: p.value("name")}
			if value := p.value("value"); value != "" {
				entry.Value = feel.String(value)
			}
			if entry.Key != "" {
				entries = append(entries, entry)
			}
		}
	}
	return entries
}

// fromAiParameters are the parameters of the FEEL function fromAi: a reference, two strings and two contexts.
var fromAiParameters = []string{"value", "description", "type", "schema", "options"}

func describeParameter(arguments []feel.Argument) (feel.Value, error) {
	var entries []feel.Entry
	for i, a := range arguments {
		if a.Name != "" {
			i = slices.Index(fromAiParameters, a.Name)
		}
		kind, want := feel.KindString, "a string"
		if i > 2 {
			kind, want = feel.KindContext, "a context of literals"
		}
		switch {
		case i < 0 || i >= len(fromAiParameters):
		case i == 0 && a.Reference != "":
			entries = append(entries, feel.Entry{Key: "name", Value: feel.String(a.Reference)})
		case i == 0:
			return feel.Null, parameterError("value", "a reference (e.g. 'toolCall.customParameter')")
		case a.IsLiteral && a.Literal.Kind() == feel.KindNull:
		case a.IsLiteral && a.Literal.Kind() == kind:
			entries = append(entries, feel.Entry{Key: fromAiParameters[i], Value: a.Literal})
		default:
			return feel.Null, parameterError(fromAiParameters[i], want)
		}
	}
	return feel.NewContext(entries...), nil
}

func parameterError(name, want string) error {
	return fmt.Errorf("%s '%s' to be %s", "Expected fromAi() parameter", name, want)
}
