// Package fastjson decodes JSON with the results and errors of encoding/json, in about half the time.
//
// It is for payhub's own types on the path of every payment. A user's types stay with encoding/json, because the faster decoder also
// obeys struct tags that encoding/json ignores.
package fastjson

import (
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"errors"
	"slices"
)

// compatible is the behaviour of encoding/json without its error reporting, which needs a second pass over the text.
var compatible = jsonv2.JoinOptions(
	json.DefaultOptionsV1(),
	json.ReportErrorsWithLegacySemantics(false),
	jsonv2.WithUnmarshalers(jsonv2.UnmarshalFromFunc(readNumber)),
)

// Decode is json.Unmarshal into a new value.
func Decode[T any](text []byte) (T, error) {
	var fast T
	if jsonv2.Unmarshal(text, &fast, compatible) == nil {
		return fast, nil
	}
	var standard T
	err := json.Unmarshal(text, &standard)
	return standard, err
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

var errNoNumber = errors.New("not a number")

// readNumber reads a json.Number, which the faster decoder takes for a string. It leaves a quoted number to encoding/json.
func readNumber(decoder *jsontext.Decoder, number *json.Number) error {
	value, err := decoder.ReadValue()
	if err != nil || value.Kind() == 'n' {
		return err
	}
	if value.Kind() != '0' {
		return errNoNumber
	}
	*number = json.Number(value)
	return nil
}
