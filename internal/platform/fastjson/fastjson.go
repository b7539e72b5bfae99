// Package fastjson reads parts of a JSON text without decoding the whole, for the path of every payment.
package fastjson

import (
	"encoding/json"
	"slices"
)

// Decode is json.Unmarshal into a new value.
func Decode[T any](text []byte) (value T, err error) {
	err = json.Unmarshal(text, &value)
	return value, err
}

// String is Decode for a string. One of plain ASCII needs no decoder.
func String(text []byte) (string, error) {
	last := len(text) - 1
	isSpecial := func(c byte) bool { return c < ' ' || c > '~' || c == '"' || c == '\\' }
	if last > 0 && text[0] == '"' && text[last] == '"' && !slices.ContainsFunc(text[1:last], isSpecial) {
		return string(text[1:last]), nil
	}
	return Decode[string](text)
}
