package shape

import (
	"encoding/json"
	"fmt"
)

// Text is a variable that holds JSON as text, as in "{\"note\":\"x\"}". The same as a plain object is read too. It is
// written as text.
type Text[T any] struct {
	Value T
	Set   bool // false when the variable is absent, null or empty
}

// TextOf is a variable with a value.
func TextOf[T any](value T) Text[T] { return Text[T]{Value: value, Set: true} }

// UnmarshalJSON reads either form. The error names no value: it may be personal.
func (t *Text[T]) UnmarshalJSON(data []byte) error {
	var text string
	if json.Unmarshal(data, &text) == nil {
		data = []byte(text)
	}
	if len(data) == 0 || string(data) == "null" {
		return nil
	}
	if err := json.Unmarshal(data, &t.Value); err != nil {
		return fmt.Errorf("the JSON text of a %T cannot be read: it is not a JSON object with its fields", t.Value)
	}
	t.Set = true
	return nil
}

// MarshalJSON writes the text, "" when nothing is set.
func (t Text[T]) MarshalJSON() ([]byte, error) {
	if !t.Set {
		return []byte(`""`), nil
	}
	inner, err := json.Marshal(t.Value)
	if err != nil {
		return nil, err
	}
	return json.Marshal(string(inner))
}

// Raw is any JSON, kept as it is.
type Raw = json.RawMessage
