package element

import (
	"slices"
	"strings"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/feel"
	"github.com/payhub/payhub/engine/record"
)

// mappingResult is what a list of mappings builds, in the order in which its names first appear.
type mappingResult struct {
	names  []string
	values []feel.Value
	outer  *mappingResult // the context around a nested one
}

func (m *mappingResult) get(name string) (feel.Value, bool) {
	for i, n := range m.names {
		if n == name {
			return m.values[i], true
		}
	}
	if m.outer != nil {
		return m.outer.get(name)
	}
	return feel.Value{}, false
}

func (m *mappingResult) set(name string, value feel.Value) {
	for i, n := range m.names {
		if n == name {
			m.values[i] = value
			return
		}
	}
	m.names, m.values = append(m.names, name), append(m.values, value)
}

// document gives the result as variables without keys.
func (m *mappingResult) document() record.Document {
	var b record.Builder
	for i, name := range m.names {
		b.Add(name, 0, m.values[i].AppendJSON(nil))
	}
	return b.Document()
}

// mapAll evaluates mappings as Zeebe does: as one context, in which a dotted target is a nested context. An entry sees the
// entries before it. With merge, a nested context keeps the other entries of the variable that it replaces.
func (x *Execution) mapAll(mappings []bpmn.Mapping, merge bool) (record.Document, *Failure) {
	m := mapper{Execution: x, all: mappings, merge: merge}
	result, failure := m.context(mappings, 0, nil)
	if failure != nil {
		return nil, failure
	}
	doc := result.document()
	return doc, checkSize(doc)
}

type mapper struct {
	*Execution
	all   []bpmn.Mapping
	merge bool
}

// context evaluates mappings whose targets have the same first depth names.
func (m *mapper) context(mappings []bpmn.Mapping, depth int, outer *mappingResult) (*mappingResult, *Failure) {
	result := &mappingResult{outer: outer}
	for i, first := range mappings {
		name := first.Target[depth]
		if slices.Contains(result.names, name) {
			continue
		}
		// Of the mappings to one name the last counts; those to entries inside it count together.
		last, nested := first, []bpmn.Mapping(nil)
		for _, other := range mappings[i:] {
			switch {
			case other.Target[depth] != name:
			case len(other.Target) == depth+1:
				last, nested = other, nil
			default:
				nested = append(nested, other)
			}
		}
		value, failure := m.entry(last, nested, depth+1, result)
		if failure != nil {
			return nil, failure
		}
		result.set(name, value)
	}
	return result, nil
}

// entry evaluates one entry of a context: the nested mappings if there are any, else the leaf.
func (m *mapper) entry(leaf bpmn.Mapping, nested []bpmn.Mapping, depth int, seen *mappingResult) (feel.Value, *Failure) {
	if nested == nil {
		return m.source(leaf, seen)
	}
	inner, failure := m.context(nested, depth, seen)
	if failure != nil {
		return feel.Value{}, failure
	}
	var entries []feel.Entry
	if m.merge {
		path := nested[0].Target[:depth]
		present, _ := m.seen(m.Key).Lookup(path[0])
		for _, name := range path[1:] {
			present = member(present, name)
		}
		if c, ok := present.AsContext(); ok {
			entries = append(entries, c.Entries()...)
		}
	}
	for i, name := range inner.names {
		if at := slices.IndexFunc(entries, func(e feel.Entry) bool { return e.Key == name }); at >= 0 {
			entries[at].Value = inner.values[i]
		} else {
			entries = append(entries, feel.Entry{Key: name, Value: inner.values[i]})
		}
	}
	return feel.NewContext(entries...), nil
}

// member is an entry of a context; null for any other value.
func member(of feel.Value, name string) (value feel.Value) {
	if c, ok := of.AsContext(); ok {
		value, _ = c.Get(name)
	}
	return value
}

// source evaluates the source of a mapping. A static source is a string, except that a definition of the first release keeps
// the numbers that lose no character.
func (m *mapper) source(mapping bpmn.Mapping, seen *mappingResult) (feel.Value, *Failure) {
	switch source := mapping.Source; {
	case source == nil:
		return feel.Value{}, nil
	case !source.IsStatic():
		value, failure := m.eval(source, variableScope{view: m.View, scope: m.Key, over: seen})
		if failure != nil {
			failure = mappingFailure(failure, m.all, source)
		}
		return value, failure
	case m.Definition.OfFirstRelease &&
		(source.Static().Kind() == feel.KindString || string(source.Static().AppendJSON(nil)) == source.Text()):
		return source.Static(), nil
	}
	return feel.String(mapping.Text), nil
}

// mappingFailure words the failure of one mapping as Zeebe does, which evaluates all mappings of an
// element as one expression.
func mappingFailure(f *Failure, mappings []bpmn.Mapping, failed *feel.Expression) *Failure {
	parts := make([]string, 0, len(mappings))
	for _, m := range mappings {
		source := "null"
		if m.Source != nil {
			source = m.Source.Source()
		}
		parts = append(parts, strings.Join(m.Target, ".")+":"+source)
	}
	whole := "{" + strings.Join(parts, ",") + "}"
	return &Failure{
		Type:    record.ErrorTypeIOMapping,
		Message: strings.Replace(f.Message, "'"+failed.Source()+"'", "'"+whole+"'", 1),
	}
}

// mapInputs makes the element's local variables.
func (x *Execution) mapInputs() *Failure {
	if len(x.Element.Inputs) == 0 || x.listenersDone() > 0 { // inputs are mapped before the start listeners
		return nil
	}
	doc, failure := x.mapAll(x.Element.Inputs, false)
	if failure == nil {
		x.setLocal(x.Key, doc)
	}
	return failure
}

// mapOutputs takes what the element brought (its event's or job's variables, if it has any) out
// of it: through its output mappings, or all of it if it has none.
func (x *Execution) mapOutputs() *Failure {
	var brought record.Document
	if event := x.View.ProcessEvent(x.Key); event != nil && !isBoundaryOf(x.Element, event.TargetElementID) {
		brought = event.Variables
		x.Emit(event.Key, record.ProcessEventTriggered, &event.ProcessEvent)
	}
	if len(x.Element.Outputs) > 0 {
		x.setLocal(x.Key, brought)
		doc, failure := x.mapAll(x.Element.Outputs, true)
		if failure == nil {
			failure = x.keepsConstants(x.outputScope(), doc)
		}
		if failure == nil {
			x.propagate(x.outputScope(), doc)
		}
		return failure
	}
	x.propagateResult(x.Key, brought)
	return nil
}

// outputScope is where mapped outputs start to propagate. An iteration keeps those that it has as local variables.
func (x *Execution) outputScope() int64 {
	if x.Element.Parent.Loop != nil {
		return x.Key
	}
	return x.Value.FlowScopeKey
}

// isBoundaryOf tells whether the id is that of a boundary event of the element.
func isBoundaryOf(e *bpmn.Element, id string) bool {
	for _, b := range e.Boundary {
		if b.ID == id {
			return true
		}
	}
	return false
}
