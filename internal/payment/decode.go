package payment

import (
	"encoding/json"

	jsonv2 "github.com/go-json-experiment/json"
)

// Decode reads a journal, or the variables of an entry, with the result and the error of encoding/json.
//
// Every job and every reader of a payment decodes its journal, so the faster decoder goes first. It accepts only what both read alike:
// exact and known names, no duplicates and valid UTF-8. Anything else is decoded again by encoding/json.
func Decode[T any](text []byte) (T, error) {
	var strict T
	if jsonv2.Unmarshal(text, &strict, jsonv2.RejectUnknownMembers(true)) == nil {
		return strict, nil
	}
	var lenient T
	err := json.Unmarshal(text, &lenient)
	return lenient, err
}
