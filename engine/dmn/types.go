package dmn

import (
	"strings"

	"github.com/payhub/payhub/engine/feel"
)

// camundaKinds are the type names that Zeebe checks. It ignores all others.
var camundaKinds = map[string]feel.Kind{
	"string": feel.KindString, "number": feel.KindNumber, "boolean": feel.KindBoolean, "date": feel.KindDate, "time": feel.KindTime,
	"dateTime": feel.KindDateTime, "dayTimeDuration": feel.KindDaysTimeDuration, "yearMonthDuration": feel.KindYearsMonthsDuration,
}

// typeAliases are names that modelers write for FEEL's types.
var typeAliases = map[string]string{"integer": "number", "long": "number", "double": "number", "any": "Any", "duration": "Any"}

// typeNamed resolves a type reference of e. The type is nil when it admits every value.
func (m *Model) typeNamed(e *element, name string) (*feel.Type, error) {
	name = strings.TrimSpace(name)
	if _, local, qualified := strings.Cut(name, ":"); qualified && m.standard && !strings.Contains(name, "<") {
		name = local // DMN 1.1 has XML names
	}
	for _, t := range m.types {
		if t.Name == name {
			return t, nil
		}
	}
	if kind, known := camundaKinds[name]; known {
		return &feel.Type{Name: name, Kind: kind}, nil
	}
	if name == "" || !m.standard {
		return nil, nil
	}
	if alias, known := typeAliases[name]; known {
		name = alias
	}
	t, err := feel.Parser{Profile: feel.DMN, Types: m.types}.ParseType(name)
	if err != nil {
		return nil, e.errorf("unknown type '%.200s'", name)
	}
	return t, nil
}

// defineTypes declares all item definitions before it defines them, because they may refer to each other.
func (m *Model) defineTypes(root *element) error {
	items := root.all("itemDefinition")
	for _, e := range items {
		m.types = append(m.types, &feel.Type{Name: e.attr("name")})
	}
	seen := map[string]bool{}
	for _, i := range m.imports {
		for _, t := range i.model.types {
			if !strings.Contains(t.Name, ".") || t.Base == nil {
				m.types = append(m.types, &feel.Type{Name: i.prefix + t.Name, Base: t})
			}
		}
		m.addKeys(seen, i.model.keys...)
	}
	m.collectKeys(seen, root)
	c := compiler{model: m}
	for i, e := range items {
		c.defineType(m.types[i], e)
	}
	for i, e := range items {
		for t, n := m.types[i], 0; t != nil; t, n = t.Base, n+1 {
			if n > maxRequirementDepth {
				return e.errorf("the type definition is circular")
			}
		}
	}
	return c.err
}

func (c *compiler) defineType(t *feel.Type, e *element) {
	item := t
	if e.attr("isCollection") == "true" {
		item = &feel.Type{Name: t.Name}
		t.Kind, t.Item = feel.KindList, item
	}
	item.Base = c.typeNamed(e, e.childText("typeRef"))
	for _, component := range e.all("itemComponent") {
		field := feel.Field{Name: component.attr("name"), Type: &feel.Type{Name: t.Name + "." + component.attr("name")}}
		c.defineType(field.Type, component)
		item.Kind, item.Fields = feel.KindContext, append(item.Fields, field)
	}
	if f := e.child("functionItem"); f != nil {
		item.Kind, item.Item, item.Fields = feel.KindFunction, c.typeNamed(f, f.attr("outputTypeRef")), c.fields(f.all("parameters"))
	}
	item.Constraint = c.tests(e.child("allowedValues"))
	if constraint := c.tests(e.child("typeConstraint")); constraint != nil {
		t.Base = &feel.Type{Name: t.Name, Base: t.Base, Constraint: constraint}
	}
}

// collectKeys finds the names of context entries, which FEEL must know to tell "a-b" from a subtraction.
func (m *Model) collectKeys(seen map[string]bool, e *element) {
	if e.name == "itemComponent" || e.name == "column" || e.name == "output" || e.name == "variable" {
		m.addKeys(seen, e.attr("name"))
	}
	for _, child := range e.children {
		m.collectKeys(seen, child)
	}
}

func (m *Model) addKeys(seen map[string]bool, keys ...string) {
	for _, key := range keys {
		if !seen[key] {
			seen[key], m.keys = true, append(m.keys, key)
		}
	}
}

// structure returns the first type in the chain of bases that has a kind, or the zero type.
func structure(t *feel.Type) *feel.Type {
	for ; t != nil; t = t.Base {
		if t.Kind != feel.KindNull {
			return t
		}
	}
	return &feel.Type{}
}

// fromText holds the FEEL functions that read what JSON writes as a string.
var fromText = map[feel.Kind]*feel.Program{
	feel.KindNumber: formula("number(x)"), feel.KindDate: formula("date(x)"), feel.KindTime: formula("time(x)"),
	feel.KindDateTime: formula("date and time(x)"), feel.KindDaysTimeDuration: formula("duration(x)"),
	feel.KindYearsMonthsDuration: formula("duration(x)"),
}

// formula compiles a constant FEEL text of this package.
func formula(text string) *feel.Program {
	p, err := feel.Parse(text, feel.DMN)
	if err != nil {
		panic(err)
	}
	return p
}

func (r *run) apply(p *feel.Program, x feel.Value) (feel.Value, error) {
	return p.Eval(r.env, r.frame(nil, feel.Entry{Key: "x", Value: x}))
}

// fromJSON reads the strings in an input as the type demands, and adds null for the components that a context leaves out.
func (r *run) fromJSON(v feel.Value, t *feel.Type) feel.Value {
	if t != nil && t.Name == "Any" && v.Kind() == feel.KindString {
		// JSON has no other way to give a date to an input of this type.
		for _, kind := range [...]feel.Kind{feel.KindDate, feel.KindDateTime} {
			if converted, _ := r.apply(fromText[kind], v); !converted.IsNull() {
				return converted
			}
		}
	}
	t = structure(t)
	if t.Kind == feel.KindNull || r.env.Spend(1, feel.Null) != nil {
		return v
	}
	if read := fromText[t.Kind]; read != nil && v.Kind() == feel.KindString {
		if converted, _ := r.apply(read, v); !converted.IsNull() {
			return converted
		}
	}
	if items, isList := v.AsList(); isList {
		if t.Kind == feel.KindList {
			t = t.Item
		}
		converted := make([]feel.Value, len(items))
		for i, item := range items {
			converted[i] = r.fromJSON(item, t)
		}
		return feel.List(converted...)
	}
	if t.Kind == feel.KindList && structure(t.Item).Kind != feel.KindList {
		return r.fromJSON(v, t.Item)
	}
	context, isContext := v.AsContext()
	if !isContext || t.Kind != feel.KindContext {
		return v
	}
	entries := append([]feel.Entry(nil), context.Entries()...)
	for _, f := range t.Fields {
		if at := indexOf(entries, f.Name); at >= 0 {
			entries[at].Value = r.fromJSON(entries[at].Value, f.Type)
		} else {
			entries = append(entries, feel.Entry{Key: f.Name})
		}
	}
	return feel.NewContext(entries...)
}
