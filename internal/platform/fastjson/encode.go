package fastjson

import (
	"bytes"
	"encoding"
	"encoding/json"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"unsafe"
)

// Encode returns the same bytes as json.Marshal. It is faster for large structs whose fields are mostly omitted, such as a payment,
// because it finds the zero fields without reflection. Whatever is not a plain struct, list, string, integer or boolean is left to
// encoding/json.
func Encode[T any](v *T) ([]byte, error) {
	t := reflect.TypeFor[*T]()
	encode, known := encoders.Load(t)
	if !known {
		encode, _ = encoders.LoadOrStore(t, encoderOf(t, nil))
	}
	e := buffers.Get().(*encodeBuffer)
	defer buffers.Put(e)
	e.text, e.failed = e.text[:0], false
	encode.(encoder)(e, reflect.ValueOf(v))
	if e.failed {
		return json.Marshal(v) // for its error
	}
	return bytes.Clone(e.text), nil
}

var (
	encoders sync.Map // by reflect.Type
	buffers  = sync.Pool{New: func() any { return new(encodeBuffer) }}
)

type encodeBuffer struct {
	text   []byte
	failed bool
}

// encoder appends a value. All values but the first pointer are addressable.
type encoder func(*encodeBuffer, reflect.Value)

// encoderOf builds the encoder of a type. outer has the types that contain it.
func encoderOf(t reflect.Type, outer []reflect.Type) encoder {
	if encodesItself(t) || slices.Contains(outer, t) {
		return encodeStandard
	}
	outer = append(slices.Clip(outer), t)
	switch t.Kind() {
	case reflect.String:
		return encodeString
	case reflect.Bool:
		return func(e *encodeBuffer, v reflect.Value) { e.text = strconv.AppendBool(e.text, v.Bool()) }
	case reflect.Int, reflect.Int32, reflect.Int64:
		return func(e *encodeBuffer, v reflect.Value) { e.text = strconv.AppendInt(e.text, v.Int(), 10) }
	case reflect.Pointer:
		target := encoderOf(t.Elem(), outer)
		return orNull(func(e *encodeBuffer, v reflect.Value) { target(e, v.Elem()) })
	case reflect.Slice:
		if t.Elem().Kind() != reflect.Uint8 {
			return orNull(listEncoder(encoderOf(t.Elem(), outer)))
		}
	case reflect.Struct:
		if fields, plain := appendFields(nil, t, field{}, outer); plain {
			return structEncoder(fields)
		}
	}
	return encodeStandard
}

func encodesItself(t reflect.Type) bool {
	pointer := reflect.PointerTo(t)
	return t == reflect.TypeFor[json.Number]() ||
		pointer.Implements(reflect.TypeFor[json.Marshaler]()) ||
		pointer.Implements(reflect.TypeFor[encoding.TextMarshaler]())
}

func encodeStandard(e *encodeBuffer, v reflect.Value) {
	text, err := json.Marshal(v.Addr().Interface())
	e.text, e.failed = append(e.text, text...), e.failed || err != nil
}

func encodeString(e *encodeBuffer, v reflect.Value) {
	s := v.String()
	for i := range len(s) {
		if c := s[i]; c < ' ' || c > '~' || c == '"' || c == '\\' || c == '<' || c == '>' || c == '&' {
			encodeStandard(e, v)
			return
		}
	}
	e.text = append(append(append(e.text, '"'), s...), '"')
}

func orNull(encode encoder) encoder {
	return func(e *encodeBuffer, v reflect.Value) {
		if v.IsNil() {
			e.text = append(e.text, "null"...)
			return
		}
		encode(e, v)
	}
}

func listEncoder(element encoder) encoder {
	return func(e *encodeBuffer, v reflect.Value) {
		e.text = append(e.text, '[')
		for i := range v.Len() {
			if i > 0 {
				e.text = append(e.text, ',')
			}
			element(e, v.Index(i))
		}
		e.text = append(e.text, ']')
	}
}

// field is a member of a struct's object. index and offset lead to it through the embedded structs.
type field struct {
	key          string // the name in quotes, and a colon
	index        []int
	offset, size uintptr
	omitted      func(reflect.Value) bool // nil if it never is
	omitsZero    bool
	encode       encoder
}

var plainName = regexp.MustCompile(`^[\w$]+$`)

// appendFields lists the members of a struct that is at parent. plain is false if one needs a rarer rule of encoding/json.
func appendFields(fields []field, t reflect.Type, parent field, outer []reflect.Type) (_ []field, plain bool) {
	for declared := range t.Fields() {
		tag := declared.Tag.Get("json")
		if tag == "-" || !declared.IsExported() && !declared.Anonymous {
			continue
		}
		name, option, _ := strings.Cut(tag, ",")
		f := field{index: slices.Concat(parent.index, declared.Index), offset: parent.offset + declared.Offset, size: declared.Type.Size()}
		if declared.Anonymous && tag == "" && declared.Type.Kind() == reflect.Struct {
			if fields, plain = appendFields(fields, declared.Type, f, outer); !plain {
				return nil, false
			}
			continue
		}
		if name == "" {
			name = declared.Name
		}
		f.key = `"` + name + `":`
		f.omitted, plain = omission(declared.Type, option)
		taken := slices.ContainsFunc(fields, func(other field) bool { return other.key == f.key })
		if !plain || taken || declared.Anonymous || !plainName.MatchString(name) {
			return nil, false
		}
		f.omitsZero = f.omitted != nil && f.omitted(reflect.New(declared.Type).Elem())
		f.encode = encoderOf(declared.Type, outer)
		fields = append(fields, f)
	}
	return fields, true
}

type zeroer interface{ IsZero() bool }

// omission returns the test that a tag's option asks for.
func omission(t reflect.Type, option string) (omitted func(reflect.Value) bool, known bool) {
	kind := t.Kind()
	hasLength := kind == reflect.String || kind == reflect.Slice || kind == reflect.Map || kind == reflect.Array
	switch {
	case option == "", option == "omitempty" && kind == reflect.Struct:
		return nil, true
	case option == "omitempty" && hasLength:
		return func(v reflect.Value) bool { return v.Len() == 0 }, true
	case option == "omitzero" && reflect.PointerTo(t).Implements(reflect.TypeFor[zeroer]()):
		return func(v reflect.Value) bool { return v.Addr().Interface().(zeroer).IsZero() }, true
	case option == "omitempty", option == "omitzero" && !t.Implements(reflect.TypeFor[zeroer]()):
		return reflect.Value.IsZero, true
	}
	return nil, false
}

func structEncoder(fields []field) encoder {
	return func(e *encodeBuffer, v reflect.Value) {
		base := v.Addr().UnsafePointer()
		separator := byte('{')
		for i := range fields {
			f := &fields[i]
			if f.omitsZero && isZeroMemory(base, f.offset, f.size) {
				continue
			}
			value := v.FieldByIndex(f.index)
			if f.omitted != nil && f.omitted(value) {
				continue
			}
			e.text = append(append(e.text, separator), f.key...)
			f.encode(e, value)
			separator = ','
		}
		if separator == '{' {
			e.text = append(e.text, '{')
		}
		e.text = append(e.text, '}')
	}
}

var zeros [1 << 10]byte

// isZeroMemory reports whether a field has only zero bytes, and so its zero value. It may deny that of a large or an empty one.
func isZeroMemory(base unsafe.Pointer, offset, size uintptr) bool {
	if size == 0 || size > uintptr(len(zeros)) {
		return false
	}
	return bytes.Equal(unsafe.Slice((*byte)(unsafe.Add(base, offset)), size), zeros[:size])
}
