package rest

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"mime"
	"reflect"
	"strconv"
	"strings"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/internal/platform/jsonfield"
	"github.com/payhub/payhub/internal/platform/jsonlimit"
)

// bodyLimits bound what is decoded into structs. Variables are passed on as text, and have the engine's limits.
var bodyLimits = jsonlimit.Limits{Depth: 1_000, Items: 100_000, Members: 100_000, Values: 200_000, Raw: []string{"variables"}}

// read reads the JSON body strictly: a field that is not known is refused, since a misspelt one would be lost. No body,
// or null, leaves what into points to as it is.
func (c *call) read(into any) error {
	if len(bytes.TrimSpace(c.body)) == 0 {
		return nil
	}
	kind, _, err := mime.ParseMediaType(c.Header.Get("Content-Type"))
	if err != nil || kind != "application/json" && !strings.HasSuffix(kind, "+json") {
		return invalid("the body's Content-Type is %q, expected application/json", c.Header.Get("Content-Type"))
	}
	if exceeded := bodyLimits.Check(c.body); exceeded != nil {
		return invalid("the body %v", exceeded)
	}
	return decode(c.body, into)
}

// decode reads one JSON value and says in plain words what is wrong with it.
func decode(text []byte, into any) error {
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.DisallowUnknownFields()
	err := decoder.Decode(into)
	if err == nil {
		if _, err = decoder.Token(); err == io.EOF {
			return nil
		}
		return invalid("the body has more than one JSON value")
	}
	var wrong *json.UnmarshalTypeError
	var refused *problem
	switch {
	case errors.As(err, &refused):
		return refused
	case errors.As(err, &wrong) && wrong.Type == reflect.TypeFor[unsupported]():
		return invalid("%s is not supported: leave it out", jsonfield.Misfit(text, into))
	case errors.As(err, &wrong):
		if field := jsonfield.Misfit(text, into); field != "" {
			return invalid("%s is a %s, which does not fit", field, wrong.Value)
		}
	case errors.Is(err, io.ErrUnexpectedEOF):
		return invalid("the body is not JSON: it ends too early")
	}
	return invalid("the body does not fit: %s", strings.TrimPrefix(err.Error(), "json: "))
}

// unsupported is a request field for a feature of Camunda that payhub lacks. It accepts only the values that leave the feature off,
// which clients send by default.
type unsupported struct{}

// UnmarshalJSON implements json.Unmarshaler.
func (unsupported) UnmarshalJSON(text []byte) error {
	if empty(text) || string(text) == "false" || string(text) == "0" {
		return nil
	}
	return &json.UnmarshalTypeError{Type: reflect.TypeFor[unsupported]()}
}

// key is the key of something in the engine. Keys are strings in JSON, since JavaScript's numbers lose their last digits.
type key int64

// UnmarshalJSON implements json.Unmarshaler.
func (k *key) UnmarshalJSON(text []byte) error {
	if string(text) == "null" {
		return nil
	}
	var digits string
	if json.Unmarshal(text, &digits) != nil {
		return invalid("%s is not a key: a key is a string of digits, such as \"2251799813685249\"", text)
	}
	parsed, err := parseKey(digits)
	*k = key(parsed)
	return err
}

// long is a number of 64 bits. Node clients write it as a string, since JavaScript's numbers have fewer.
type long int64

// UnmarshalJSON implements json.Unmarshaler.
func (l *long) UnmarshalJSON(text []byte) error {
	if string(text) == "null" {
		return nil
	}
	n, err := strconv.ParseInt(strings.Trim(string(text), `"`), 10, 64)
	if err != nil {
		return invalid("%s is not a whole number", text)
	}
	*l = long(n)
	return nil
}

// reference is the caller's own number for a command, which is kept in its records.
func (l *long) reference() *uint64 {
	if l == nil {
		return nil
	}
	n := uint64(*l)
	return &n
}

// parseKey reads a key.
func parseKey(text string) (int64, error) {
	n, err := strconv.ParseInt(text, 10, 64)
	if err != nil || n <= 0 {
		return 0, invalid("%q is not a key: a key is a number such as 2251799813685249", text)
	}
	return n, nil
}

// key is a key in the path.
func (c *call) key(name string) (int64, error) { return parseKey(c.PathValue(name)) }

// tenant is a tenant's id in a request. The engine has one tenant; the tenants of payments are the hub's.
type tenant struct{}

// UnmarshalJSON implements json.Unmarshaler.
func (tenant) UnmarshalJSON(text []byte) error {
	var id *string
	if err := json.Unmarshal(text, &id); err != nil {
		return err
	}
	return checkTenant(id)
}

func checkTenant(id *string) error {
	if id == nil || *id == "" || *id == record.DefaultTenant {
		return nil
	}
	return invalid("tenantId is %q, but the engine has no tenants: leave it out, or write %q", *id, record.DefaultTenant)
}

// document is variables or headers as the engine gives them, the text of a JSON object.
func document(text string) json.RawMessage {
	if text == "" {
		return json.RawMessage("{}")
	}
	return json.RawMessage(text)
}

// keyed reads the key in the path and the body of a command about one thing.
func (c *call) keyed(name string, body any) (int64, error) {
	k, err := c.key(name)
	if err != nil {
		return 0, err
	}
	return k, c.read(body)
}
