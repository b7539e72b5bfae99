// Package jsonbody reads a JSON object strictly, so that no two parsers can see different requests in it. The object is the body of a
// request to the channel API, or a row of a batch.
package jsonbody

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode/utf8"

	"github.com/payhub/payhub/internal/platform/jsonlimit"
)

// MaxSize bounds a request's body, in bytes.
const MaxSize = 64 << 10

// objectLimits allow as many values as fit into MaxSize. They also bound one row of a batch, whose body is far larger.
var objectLimits = jsonlimit.Limits{Depth: 16, Items: MaxSize / 2, Members: MaxSize / 2, Values: MaxSize / 2}

// ByteOrderMark is what Windows editors put in front of UTF-8. A JSON parser may ignore it (RFC 8259 §8.1).
const ByteOrderMark = "\ufeff"

// Canonical checks that a text is one JSON object without duplicate keys, not nested too deeply, and gives it in
// canonical spelling. Keys that differ only in case are duplicates: JSON readers differ on which of them counts. Errors
// never quote values.
func Canonical(text []byte) ([]byte, error) {
	text = bytes.TrimPrefix(text, []byte(ByteOrderMark))
	if len(bytes.TrimSpace(text)) == 0 {
		return nil, errors.New("is empty: it must be a JSON object")
	}
	if !utf8.Valid(text) {
		return nil, errors.New("is not UTF-8")
	}
	if exceeded := objectLimits.Check(text); exceeded != nil {
		return nil, exceeded
	}
	d := json.NewDecoder(bytes.NewReader(text))
	d.UseNumber()
	value, err := canonicalValue(d)
	if err != nil {
		return nil, err
	}
	if _, err := d.Token(); err != io.EOF {
		return nil, errors.New("has data after the JSON object")
	}
	if _, ok := value.(map[string]any); !ok {
		return nil, errors.New("is not a JSON object")
	}
	return json.Marshal(value)
}

func canonicalValue(d *json.Decoder) (any, error) {
	token, err := d.Token()
	if err != nil {
		var syntax *json.SyntaxError
		if errors.As(err, &syntax) {
			return nil, fmt.Errorf("is not JSON: %s at byte %d", strings.TrimPrefix(firstWords(syntax.Error()), "invalid "), syntax.Offset)
		}
		return nil, errors.New("is not complete JSON")
	}
	delim, ok := token.(json.Delim)
	if !ok {
		return token, nil
	}
	if delim == '[' {
		return canonicalArray(d)
	}
	object, seen := map[string]any{}, map[string]bool{}
	for d.More() {
		token, err := d.Token()
		if err != nil {
			return nil, errors.New("is not JSON: a key is malformed")
		}
		key, ok := token.(string)
		if !ok {
			return nil, errors.New("is not JSON: a key is not a string")
		}
		if folded := strings.ToLower(key); seen[folded] {
			return nil, fmt.Errorf("has a key twice (at byte %d)", d.InputOffset())
		} else {
			seen[folded] = true
		}
		if object[key], err = canonicalValue(d); err != nil {
			return nil, err
		}
	}
	return object, closing(d)
}

func canonicalArray(d *json.Decoder) (any, error) {
	array := []any{}
	for d.More() {
		v, err := canonicalValue(d)
		if err != nil {
			return nil, err
		}
		array = append(array, v)
	}
	return array, closing(d)
}

// closing reads the end of an object or array.
func closing(d *json.Decoder) error {
	if _, err := d.Token(); err != nil {
		return errors.New("is not complete JSON")
	}
	return nil
}

// firstWords cuts what encoding/json quotes of the input.
func firstWords(text string) string {
	if i := strings.IndexByte(text, '\''); i > 0 {
		return strings.TrimSpace(text[:i])
	}
	return text
}
