package schema

import (
	"encoding"
	"encoding/json"
	"fmt"
	"reflect"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// Described is a type that says itself what its JSON looks like, since its methods read it and not its fields.
type Described interface{ JSONSchema() *Schema }

// Of makes the schema of a type. It panics over tags that cannot be meant (a pattern that is none, a limit that is no
// number): they are mistakes in the program.
func Of(t reflect.Type) *Schema {
	b := builder{open: map[reflect.Type]*Schema{}}
	s := b.of(t)
	s.Dialect, s.Definitions = Draft, b.definitions
	return s
}

// For is Of for a type that is known.
func For[T any]() *Schema { return Of(reflect.TypeFor[T]()) }

// builder makes schemas; open are the structs around the place where it is.
type builder struct {
	open        map[reflect.Type]*Schema
	definitions []Field
}

var (
	describedType = reflect.TypeFor[Described]()
	rawType       = reflect.TypeFor[json.RawMessage]()
	numberType    = reflect.TypeFor[json.Number]()
	timeType      = reflect.TypeFor[time.Time]()
	jsonType      = reflect.TypeFor[json.Unmarshaler]()
	textType      = reflect.TypeFor[encoding.TextUnmarshaler]()
)

func (b *builder) of(t reflect.Type) *Schema {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	pointer := reflect.PointerTo(t)
	switch {
	case pointer.Implements(describedType):
		s := *reflect.New(t).Interface().(Described).JSONSchema()
		return &s
	case t == rawType:
		return &Schema{}
	case t == numberType:
		return &Schema{Type: "number"}
	case t == timeType:
		return &Schema{Type: "string", Limits: Limits{Format: "date-time", innate: true}}
	case pointer.Implements(jsonType):
		return &Schema{}
	case pointer.Implements(textType):
		return &Schema{Type: "string"}
	}
	switch t.Kind() {
	case reflect.Bool:
		return &Schema{Type: "boolean"}
	case reflect.String:
		return &Schema{Type: "string"}
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		return &Schema{Type: "integer"}
	case reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64:
		return &Schema{Type: "integer", Limits: Limits{Min: "0", innate: true}}
	case reflect.Float32, reflect.Float64:
		return &Schema{Type: "number"}
	case reflect.Slice, reflect.Array:
		if t.Elem().Kind() == reflect.Uint8 {
			return &Schema{Type: "string"} // encoding/json reads bytes as base64
		}
		return &Schema{Type: "array", Items: b.of(t.Elem())}
	case reflect.Map:
		return &Schema{Type: "object", Additional: b.of(t.Elem())}
	case reflect.Struct:
		return b.structure(t)
	}
	return &Schema{}
}

// structure makes the schema of a struct; of one that contains itself a reference.
func (b *builder) structure(t reflect.Type) *Schema {
	if around := b.open[t]; around != nil {
		name := definitionName(t)
		if !b.defined(name) {
			b.definitions = append(b.definitions, Field{Name: name, Schema: around})
		}
		return &Schema{Ref: name, refers: around}
	}
	s := &Schema{Type: "object", Properties: []Field{}}
	b.open[t] = s
	b.collect(s, t)
	delete(b.open, t)
	return s
}

func (b *builder) defined(name string) bool {
	for _, d := range b.definitions {
		if d.Name == name {
			return true
		}
	}
	return false
}

// collect adds the fields of a struct, those of embedded structs among them.
func (b *builder) collect(s *Schema, t reflect.Type) {
	for f := range t.Fields() {
		name, options, _ := strings.Cut(f.Tag.Get("json"), ",")
		inner := f.Type
		for inner.Kind() == reflect.Pointer {
			inner = inner.Elem()
		}
		switch {
		case name == "-" && options == "", !f.IsExported() && !f.Anonymous:
			continue
		case f.Anonymous && name == "" && inner.Kind() == reflect.Struct:
			b.collect(s, inner)
			continue
		case !f.IsExported():
			continue
		case name == "":
			name = f.Name
		}
		s.Properties = append(s.Properties, b.field(t, f, name, options))
	}
}

// field makes the schema of a field from its type and tags.
func (b *builder) field(t reflect.Type, f reflect.StructField, name, options string) Field {
	s := b.of(f.Type)
	if strings.Contains(","+options+",", ",string,") {
		s = &Schema{Type: "string"}
	}
	mistake := func(tag string, err error) {
		if err != nil {
			panic(fmt.Sprintf("schema: field %s of %s: tag %s: %v", f.Name, t, tag, err))
		}
	}
	required := tagOf(f, "required") == "true"
	s.Nullable = !required
	for _, text := range []struct {
		tag string
		to  *string
	}{{"label", &s.Title}, {"doc", &s.Description}, {"default", &s.Default}} {
		if v := tagOf(f, text.tag); v != "" {
			*text.to = v
		}
	}
	s.Secret = s.Secret || tagOf(f, "secret") == "true"
	s.scalars = tagOf(f, "scalars") == "true"
	values := s
	if s.Type == "array" {
		values = s.Items
	}
	for _, tag := range []string{"enum", "format", "pattern", "min", "max"} {
		if tagOf(f, tag) != "" {
			s.innate, values.innate = false, false
		}
	}
	if v := tagOf(f, "enum"); v != "" {
		values.Enum, values.IgnoreCase = strings.Split(v, ","), tagOf(f, "ignoreCase") == "true"
	}
	if v := tagOf(f, "format"); v != "" {
		values.Format = v
	}
	if v := tagOf(f, "pattern"); v != "" {
		values.Pattern = v
		_, err := regexp.Compile(v)
		mistake("pattern", err)
	}
	for tag, to := range map[string]*string{"min": &s.Min, "max": &s.Max} {
		if v := tagOf(f, tag); v != "" {
			_, err := strconv.ParseFloat(v, 64)
			mistake(tag, err)
			*to = v
		}
	}
	return Field{Name: name, Required: required, Schema: s, RequiredByHandler: tagOf(f, "required") == "handler"}
}

// tagOf is the value of a field's tag. Most are absent, and reflect would parse all the others, with their long texts, to find that out.
func tagOf(f reflect.StructField, name string) string {
	if !strings.Contains(string(f.Tag), name) {
		return ""
	}
	return f.Tag.Get(name)
}

// definitionName is a type's name with what JSON pointers do not like replaced.
func definitionName(t reflect.Type) string {
	return strings.Map(func(r rune) rune {
		if r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' {
			return r
		}
		return '_'
	}, t.Name())
}
