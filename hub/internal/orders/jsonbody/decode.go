package jsonbody

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"regexp"

	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/internal/platform/jsonfield"
)

// Decode reads a canonical object into a pointer, and ignores unknown fields. If decoded is false, the value must not be validated further.
func Decode(body []byte, into any) (v intake.Violations, decoded bool) {
	err := json.Unmarshal(body, into)
	var wrong *json.UnmarshalTypeError
	switch {
	case errors.As(err, &wrong):
		field := cmp.Or(jsonfield.Misfit(body, into), "the body")
		v.Add(intake.Malformed, intake.Field(field), "must be %s, and is a JSON %s", kindOf(wrong), wrong.Value)
	case err != nil:
		v.Add(intake.Unreadable, "the body", "cannot be read")
	default:
		spelling(body, reflect.TypeOf(into).Elem(), "", &v)
	}
	return v, err == nil
}

func kindOf(wrong *json.UnmarshalTypeError) string {
	switch wrong.Type.Kind().String() {
	case "string":
		return "a string"
	case "slice":
		return "an array"
	case "int64", "int32", "int":
		return "a whole number"
	case "bool", "ptr":
		return "true or false"
	}
	return "an object"
}

var numericAmount = regexp.MustCompile(`"amount":[-0-9]`)

// QuoteAmount turns the JSON number at a path of a canonical object into a string of its digits. No float is involved.
func QuoteAmount(object []byte, path ...string) []byte {
	if !numericAmount.Match(object) {
		return object
	}
	var members map[string]json.RawMessage
	_ = json.Unmarshal(object, &members) // another kind of value has no members
	switch value := members[path[0]]; {
	case len(value) == 0:
		return object
	case len(path) > 1:
		members[path[0]] = QuoteAmount(value, path[1:]...)
	case value[0] == '-', '0' <= value[0] && value[0] <= '9':
		// Programs write a whole amount as 500.0, also in a currency without decimal places.
		members[path[0]] = fmt.Appendf(nil, "%q", bytes.TrimSuffix(value, []byte(".0")))
	}
	quoted, _ := json.Marshal(members) // they were read from JSON
	return quoted
}
