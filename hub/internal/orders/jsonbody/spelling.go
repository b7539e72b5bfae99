package jsonbody

import (
	"encoding/json"
	"reflect"
	"strings"
	"sync"

	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/internal/platform/fastjson"
)

// spelling reports keys that differ from a field's name in case alone. Go's reader would accept them as the field, others
// would not, and two readers of one request must not see two requests.
func spelling(body []byte, t reflect.Type, path string, v *intake.Violations) {
	switch t.Kind() {
	case reflect.Pointer:
		spelling(body, t.Elem(), path, v)
	case reflect.Slice:
		if t.Elem().Kind() != reflect.Struct {
			return
		}
		all, _ := fastjson.Decode[[]json.RawMessage](body) // another kind of value has no keys
		for _, one := range all {
			spelling(one, t.Elem(), path, v)
		}
	case reflect.Struct:
		object, _ := fastjson.Decode[map[string]json.RawMessage](body)
		for _, f := range jsonFields(t) {
			if inner, ok := object[f.name]; ok {
				spelling(inner, f.of, path+f.name+".", v)
			} else {
				misspelt(object, f.name, path, v)
			}
		}
	}
}

// FieldNames returns the names in JSON of a struct's fields.
func FieldNames(value any) (names []string) {
	for _, f := range jsonFields(reflect.TypeOf(value)) {
		names = append(names, f.name)
	}
	return names
}

// jsonField is a field of a request under its name in JSON.
type jsonField struct {
	name string
	of   reflect.Type
}

var fieldCache sync.Map // []jsonField by reflect.Type

// jsonFields lists the fields of a struct, with those of the structs that it embeds.
func jsonFields(t reflect.Type) (fields []jsonField) {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if t.Kind() != reflect.Struct {
		return nil
	}
	if cached, ok := fieldCache.Load(t); ok {
		return cached.([]jsonField)
	}
	for f := range t.Fields() {
		if f.Anonymous {
			fields = append(fields, jsonFields(f.Type)...)
			continue
		}
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		fields = append(fields, jsonField{name, f.Type})
	}
	fieldCache.Store(t, fields)
	return fields
}

// misspelt looks for a field that is not there under a name that differs in case.
func misspelt(object map[string]json.RawMessage, name, path string, v *intake.Violations) {
	for key := range object {
		if name != "" && strings.EqualFold(key, name) {
			v.Add(intake.Malformed, intake.Field(path+name), "has the wrong letter case")
			return // one body has no two keys that differ in case alone
		}
	}
}
