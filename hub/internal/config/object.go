package config

import (
	"errors"
	"fmt"
	"reflect"
	"strings"
	"time"

	"github.com/go-viper/mapstructure/v2"
)

// Object reads the settings of one object, such as an entry of exporters, into a struct whose fields have koanf tags.
// What is not set keeps its value. Durations are texts such as 5m; an unknown key is an error that names the nearest
// one. Errors name keys and never values, which may be secrets.
func Object(settings map[string]any, into any) error {
	var read mapstructure.Metadata
	decoder, err := mapstructure.NewDecoder(&mapstructure.DecoderConfig{
		Result: into, TagName: "koanf", Metadata: &read, DecodeHook: objectValue,
		MatchName: func(key, field string) bool { return key == field },
	})
	if err != nil {
		return err
	}
	if err := decoder.Decode(settings); err != nil {
		return objectError(err)
	}
	if len(read.Unused) > 0 {
		key := read.Unused[0]
		known := objectKeys("", reflect.TypeOf(into).Elem())
		if len(known) == 0 {
			return fmt.Errorf("unknown key %s (no keys are allowed here)", key)
		}
		return fmt.Errorf("unknown key %s (the nearest is %s)", key, nearest(key, known))
	}
	return nil
}

// objectValue reads durations and other scalars.
func objectValue(from, to reflect.Type, data any) (any, error) {
	if to != reflect.TypeFor[time.Duration]() {
		return scalarValue(from, to, data)
	}
	if from == to { // the settings of a built-in account system have been decoded once
		return data, nil
	}
	text, _ := data.(string)
	d, err := time.ParseDuration(text)
	if err != nil {
		return nil, errors.New("must be a duration such as 500ms, 1s or 5m")
	}
	return d, nil
}

// scalarValue converts between text and other scalars: a password may be all digits, and valueOf leaves 0400 or True as text.
func scalarValue(from, to reflect.Type, data any) (any, error) {
	text, isText := data.(string)
	switch {
	case to.Kind() == reflect.String && from.Kind() >= reflect.Int && from.Kind() <= reflect.Float64:
		return fmt.Sprint(data), nil
	case isText && to.Kind() == reflect.Bool && (strings.EqualFold(text, "true") || strings.EqualFold(text, "false")):
		return strings.EqualFold(text, "true"), nil
	case isText && to.Kind() >= reflect.Int && to.Kind() <= reflect.Uint64:
		if n, err := wholeNumber(text); err == nil {
			return n, nil
		}
	}
	return data, nil
}

// objectError words the innermost error of the decoder.
func objectError(err error) error {
	var at *mapstructure.DecodeError
	if !errors.As(err, &at) {
		return err
	}
	for inner := at; errors.As(inner.Unwrap(), &inner); {
		at = inner
	}
	var kind *mapstructure.UnconvertibleTypeError
	if errors.As(at, &kind) {
		return fmt.Errorf("%s must be %s", at.Name(), kindWord(kind.Expected.Type()))
	}
	return fmt.Errorf("%s %w", at.Name(), at.Unwrap())
}

// kindWord says what a value of a type looks like in a file.
func kindWord(t reflect.Type) string {
	switch t.Kind() {
	case reflect.String:
		return "text"
	case reflect.Bool:
		return "true or false"
	case reflect.Slice:
		return "a list"
	case reflect.Struct, reflect.Map:
		return "an object"
	case reflect.Pointer:
		return kindWord(t.Elem())
	}
	return "a whole number"
}

// objectKeys lists the keys of a struct, dots between levels.
func objectKeys(prefix string, t reflect.Type) (keys []string) {
	for t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice {
		t = t.Elem()
	}
	if t.Kind() != reflect.Struct {
		return nil
	}
	for i := range t.NumField() {
		name, option, _ := strings.Cut(t.Field(i).Tag.Get("koanf"), ",")
		if option == "squash" {
			keys = append(keys, objectKeys(prefix, t.Field(i).Type)...)
		}
		if name == "" {
			continue
		}
		keys = append(keys, prefix+name)
		keys = append(keys, objectKeys(prefix+name+".", t.Field(i).Type)...)
	}
	return keys
}
