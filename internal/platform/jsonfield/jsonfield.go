// Package jsonfield names the field at which decoding fails. The errors of encoding/json lack it for a type that decodes itself, as
// json.Number does.
package jsonfield

import (
	"encoding/json"
	jsonv2 "encoding/json/v2"
	"errors"
	"strconv"
	"strings"
)

// Misfit decodes a text again, and returns the path of the first value that does not fit, such as parties.id. It has no indexes.
// The path of the whole text is empty.
func Misfit(text []byte, into any) (path string) {
	err := jsonv2.Unmarshal(text, into, json.DefaultOptionsV1(), json.ReportErrorsWithLegacySemantics(false))
	misfit, found := errors.AsType[*jsonv2.SemanticError](err)
	if !found {
		return ""
	}
	for step := range misfit.JSONPointer.Tokens() {
		if _, err := strconv.ParseUint(step, 10, 32); err != nil {
			path += "." + step
		}
	}
	return strings.TrimPrefix(path, ".")
}
