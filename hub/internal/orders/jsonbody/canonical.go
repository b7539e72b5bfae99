// Package jsonbody reads a JSON object strictly, so that no two parsers can see different requests in it. The object is the body of a
// request to the channel API, or a row of a batch.
package jsonbody

import (
	"bytes"
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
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

// canonicalForm leaves duplicates to [validateObject]. The text is known to be UTF-8, so AllowInvalidUTF8 only admits the escapes of
// unpaired surrogates.
var canonicalForm = jsonv2.JoinOptions(jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true),
	jsontext.ReorderRawObjects(true), jsontext.EscapeForHTML(true), jsontext.EscapeForJS(true))

// ByteOrderMark is what Windows editors put in front of UTF-8. A JSON parser may ignore it (RFC 8259 §8.1).
const ByteOrderMark = "\ufeff"

// Canonical validates a JSON object, and returns it with sorted keys and no white space. Keys that differ only in case are duplicates,
// because JSON readers differ on which of them counts. Errors never quote values.
//
// The hash of the result is stored with an idempotency key, so its bytes must never change. They are those of encoding/json.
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
	hasSurrogateKey, err := validateObject(text)
	if err != nil {
		return nil, err
	}
	if !hasSurrogateKey {
		return jsontext.AppendFormat(nil, text, canonicalForm)
	}
	// jsontext sorts keys by UTF-16 units, and the stored order is that of UTF-8 bytes. The two differ only for such a key.
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	var object any
	if decoder.Decode(&object) != nil {
		return nil, errors.New("is not JSON")
	}
	return json.Marshal(object)
}

// validateObject rejects all but one JSON object without duplicate keys. It reports whether a key has a character beyond U+FFFF.
func validateObject(text []byte) (hasSurrogateKey bool, _ error) {
	decoder := jsontext.NewDecoder(bytes.NewBuffer(text), canonicalForm)
	var keys []map[string]bool // of each open object, in lower case
	for isOpen := true; isOpen; isOpen = decoder.StackDepth() > 0 {
		token, err := decoder.ReadToken()
		if syntax, is := errors.AsType[*jsontext.SyntacticError](err); is && !errors.Is(err, io.ErrUnexpectedEOF) {
			return false, fmt.Errorf("is not JSON: it has a syntax error at byte %d", syntax.ByteOffset)
		} else if err != nil {
			return false, errors.New("is not complete JSON")
		}
		switch container, length := decoder.StackIndex(decoder.StackDepth()); {
		case token.Kind() == '{':
			keys = append(keys, map[string]bool{})
		case token.Kind() == '}':
			keys = keys[:len(keys)-1]
		case container == '{' && length%2 == 1:
			seen, key := keys[len(keys)-1], strings.ToLower(token.String())
			if seen[key] {
				return false, fmt.Errorf("has a key twice (at byte %d)", decoder.InputOffset())
			}
			seen[key] = true
			hasSurrogateKey = hasSurrogateKey || strings.ContainsFunc(key, func(r rune) bool { return r > 0xFFFF })
		}
	}
	if _, err := decoder.ReadToken(); err != io.EOF {
		return false, errors.New("has data after the JSON object")
	}
	if jsontext.Value(text).Kind() != '{' {
		return false, errors.New("is not a JSON object")
	}
	return hasSurrogateKey, nil
}
