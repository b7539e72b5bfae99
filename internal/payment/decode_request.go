package payment

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
)

// DecodeRequest reads a money task's input request. It rejects unknown fields, because a misspelt "bearer" would charge the wrong party.
// Its error names the field in the terms of a model.
func DecodeRequest(request []byte, into any) error {
	if err := decodeRequest(request, into); err != nil {
		return malformedError{err}
	}
	return nil
}

func decodeRequest(request []byte, into any) error {
	if len(request) == 0 {
		return errors.New("the task has no input variable request")
	}
	decode := func(text []byte) error {
		d := json.NewDecoder(bytes.NewReader(text))
		d.DisallowUnknownFields()
		return d.Decode(into)
	}
	err := decode(request)
	if err == nil {
		return nil
	}
	// Only a mismatch of types needs explaining.
	if _, isMismatch := errors.AsType[*json.UnmarshalTypeError](err); !isMismatch {
		return fmt.Errorf("request: %w", err)
	}
	path, value := misfit("request", request, decode)
	switch value[0] {
	case '"':
		return fmt.Errorf("%s cannot be this string: if it is meant as an expression, start its mapping with =", path)
	case '{':
		return fmt.Errorf("%s cannot be a context", path)
	case '[':
		return fmt.Errorf("%s cannot be a list", path)
	case 't', 'f':
		return fmt.Errorf("%s cannot be a boolean", path)
	}
	return fmt.Errorf("%s cannot be this number: if the field is a string, convert it with string()", path)
}

// misfit finds the innermost value that decode rejects, by decoding one field at a time.
func misfit(path string, value []byte, decode func([]byte) error) (string, []byte) {
	var fields map[string]json.RawMessage
	if json.Unmarshal(value, &fields) == nil && decode([]byte("{}")) == nil {
		for _, name := range slices.Sorted(maps.Keys(fields)) {
			decodeField := func(text []byte) error {
				alone, _ := json.Marshal(map[string]json.RawMessage{name: text}) // it was JSON before
				return decode(alone)
			}
			if decodeField(fields[name]) != nil {
				return misfit(path+"."+name, fields[name], decodeField)
			}
		}
	}
	return path, bytes.TrimSpace(value)
}
