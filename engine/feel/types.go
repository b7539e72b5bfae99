package feel

import "strings"

// Type is a type of the DMN profile (DMN 10.3.2.9). The zero Type and a nil *Type admit every value, and null conforms to
// every type. A Type must not be changed once it is in use.
type Type struct {
	// Name is what messages and expressions call the type.
	Name string
	// Kind is the kind of its values; KindNull admits any.
	Kind Kind
	// Base is a type that the values must have as well. A chain of bases must end.
	Base *Type
	// Item is the type of a list's items, of a range's ends or of a function's result.
	Item *Type
	// Fields are the entries that a context must have, or the parameters of a function.
	Fields []Field
	// Constraint holds unary tests that the values must pass. "instance of" ignores them.
	Constraint *Program

	onlyNull bool
}

// Field is an entry of a context type or a parameter of a function type.
type Field struct {
	Name string
	Type *Type
}

var typeKinds = map[string]Kind{
	"Any": KindNull, "boolean": KindBoolean, "number": KindNumber, "string": KindString, "list": KindList,
	"context": KindContext, "date": KindDate, "time": KindTime, "date and time": KindDateTime,
	"days and time duration": KindDaysTimeDuration, "years and months duration": KindYearsMonthsDuration,
	"range": KindRange, "function": KindFunction,
	"day-time-duration": KindDaysTimeDuration, "year-month-duration": KindYearsMonthsDuration, "date-time": KindDateTime,
}

// structure returns the first type in the chain of bases that has a kind, or the zero Type.
func (t *Type) structure() *Type {
	for ; t != nil; t = t.Base {
		if t.Kind != KindNull {
			return t
		}
	}
	return &Type{}
}

func compileInstanceOf(c *compiler, e *instanceOf) node {
	x, t := c.compile(e.x), e.of
	return func(m *machine) Value {
		v := x(m)
		if v.kind == KindNull {
			return Bool(t.Name == "Null")
		}
		return Bool(conforms(m, v, t, false))
	}
}

// conforms reports whether v has the type t, with or without its constraints.
func conforms(m *machine, v Value, t *Type, constrained bool) bool {
	if v.kind == KindNull {
		return true
	}
	for ; t != nil; t = t.Base {
		if t.onlyNull || t.Kind != KindNull && t.Kind != v.kind {
			return false
		}
		if t.Base != nil && !m.step(1) {
			return false
		}
		if t.Kind != KindNull && (t.Item != nil || t.Fields != nil) && !partsConform(m, v, t, constrained) {
			return false
		}
		if constrained && t.Constraint != nil {
			if passed, _ := t.Constraint.evalNested(m, nil, v).AsBool(); !passed {
				return false
			}
		}
	}
	return true
}

func partsConform(m *machine, v Value, t *Type, constrained bool) bool {
	if !m.enter() {
		return false
	}
	defer m.leave()
	switch v.kind {
	case KindList:
		for _, item := range m.items(v) {
			if !m.step(1) || !conforms(m, item, t.Item, constrained) {
				return false
			}
		}
	case KindContext:
		for _, f := range t.Fields {
			if member, found := m.get(v, f.Name); !found || !conforms(m, member, f.Type, constrained) {
				return false
			}
		}
	case KindRange:
		r := (*Range)(v.p)
		return conforms(m, r.Low, t.Item, constrained) && conforms(m, r.High, t.Item, constrained)
	case KindFunction:
		return t.Fields == nil || parametersConform((*function)(v.p), t.Fields)
	}
	return true
}

// parametersConform compares the parameters of a function with those of a function type by number and kind.
func parametersConform(f *function, want []Field) bool {
	if f.overloads != nil {
		return true
	}
	if len(f.params) != len(want) {
		return false
	}
	for i, p := range f.params {
		has, wants := p.Type.structure().Kind, want[i].Type.structure().Kind
		if has != KindNull && wants != KindNull && has != wants {
			return false
		}
	}
	return true
}

// convert returns v as a value of the type t, after the implicit conversions of DMN 10.3.2.9.4: from and to a list of one
// item, and from a date to its midnight in UTC.
func convert(m *machine, v Value, t *Type) (Value, bool) {
	if conforms(m, v, t, true) {
		return v, true
	}
	converted := Null
	switch kind := t.structure().Kind; {
	case v.kind == KindList && kind != KindList:
		if items := m.items(v); len(items) == 1 {
			return items[0], conforms(m, items[0], t, true)
		}
	case kind == KindList:
		converted = List(v)
	case v.kind == KindDate && kind == KindDateTime:
		converted = midnight(v)
	}
	return converted, converted.kind != KindNull && conforms(m, converted, t, true)
}

// parseType reads the name of a type, in the DMN profile with its arguments. A name that is not known gives a type that
// only null conforms to.
func parseType(p *parser) *Type {
	p.space()
	if t := parseDeclaredType(p); t != nil {
		return t
	}
	name := ""
	for _, words := range [...]string{"date and time", "days and time duration", "years and months duration", "function"} {
		if n := matchWords(p.src[p.pos:], words); n > 0 {
			p.pos += n
			name = words
			break
		}
	}
	if name == "" {
		var ok bool
		if name, ok = p.name(); !ok {
			p.want("a type")
			return nil
		}
	}
	kind, known := typeKinds[name]
	t := &Type{Name: name, Kind: kind, onlyNull: !known}
	if !known && name != "Null" {
		p.unknownType = name
	}
	if p.space(); p.profile == DMN && p.peek() == '<' {
		return parseTypeArguments(p, t)
	}
	return t
}

// parseDeclaredType takes the longest name of a type of the model.
func parseDeclaredType(p *parser) (found *Type) {
	longest := 0
	for _, t := range p.types {
		if end := matchWords(p.src[p.pos:], t.Name); end > longest {
			found, longest = t, end
		}
	}
	p.pos += longest
	return found
}

func parseTypeArguments(p *parser, t *Type) *Type {
	if !p.enter() {
		return nil
	}
	defer p.leave()
	start := p.pos
	p.pos++
	fields := []Field{}
	for p.space(); p.peek() != '>'; p.space() {
		var f Field
		if t.Kind == KindContext {
			if f.Name = p.words(); f.Name == "" || !p.symbol(":") {
				return nil
			}
		}
		if f.Type = parseType(p); f.Type == nil {
			return nil
		}
		fields = append(fields, f)
		if !p.symbol(",") {
			break
		}
	}
	if !p.symbol(">") {
		return nil
	}
	switch {
	case t.Kind == KindContext || t.Kind == KindFunction:
		t.Fields = fields
	case len(fields) > 0:
		t.Item = fields[0].Type
	}
	if t.Kind == KindFunction && p.symbol("->") {
		if t.Item = parseType(p); t.Item == nil {
			return nil
		}
	}
	t.Name += strings.TrimSpace(p.src[start:p.pos])
	return t
}
