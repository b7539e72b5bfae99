package api

import (
	"encoding/json"
	"reflect"
	"strings"
)

// spelling notes keys that differ from a field's name in case alone. Go's reader would take them for the field, others
// would not, and two readers of one request must not see two requests.
func spelling(body []byte, t reflect.Type, path string, v *violations) {
	switch t.Kind() {
	case reflect.Pointer:
		spelling(body, t.Elem(), path, v)
	case reflect.Slice:
		var all []json.RawMessage
		if t.Elem().Kind() == reflect.Struct && json.Unmarshal(body, &all) == nil {
			for _, one := range all {
				spelling(one, t.Elem(), path, v)
			}
		}
	case reflect.Struct:
		var object map[string]json.RawMessage
		if json.Unmarshal(body, &object) != nil {
			return
		}
		for f := range t.Fields() {
			name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
			if f.Anonymous {
				spelling(body, f.Type, path, v)
			} else if inner, ok := object[name]; ok {
				spelling(inner, f.Type, path+name+".", v)
			} else {
				misspelt(object, name, path, v)
			}
		}
	}
}

// misspelt looks for a field that is not there under a name that differs in case.
func misspelt(object map[string]json.RawMessage, name, path string, v *violations) {
	for key := range object {
		if name != "" && strings.EqualFold(key, name) {
			v.add(codeFormat, path+name, "has the wrong letter case")
			return // one body has no two keys that differ in case alone
		}
	}
}
