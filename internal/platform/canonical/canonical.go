// Package canonical writes JSON in one form only, so that the same content is always the same bytes: what payhub signs and hashes
// for Mojaloop. The form is that of RFC 8785 (no white space, members sorted by UTF-16 code units, only what must be escaped is)
// except that numbers keep the text they came with: an amount never passes through a binary fraction. Validators of both
// generations of the reference library accept it: those that write a body again in the order it came, and those that sort it.
package canonical

import (
	"bytes"
	"encoding/json"
	"encoding/json/jsontext"
	"errors"
	"fmt"
)

// JSON returns the canonical bytes of v. A []byte or json.RawMessage is JSON text, and anything else is marshalled first. As in
// JavaScript, the last of several members with one name counts. Invalid UTF-8 becomes U+FFFD.
func JSON(v any) (text []byte, err error) {
	switch v := v.(type) {
	case []byte:
		text = v
	case json.RawMessage:
		text = v
	default:
		text, err = json.Marshal(v)
	}
	if err == nil {
		text, err = format(text)
	}
	if err != nil {
		return nil, fmt.Errorf("canonical JSON: %w", err)
	}
	return text, nil
}

func format(text []byte) ([]byte, error) {
	formatted, err := jsontext.AppendFormat(nil, text, jsontext.ReorderRawObjects(true), jsontext.AllowInvalidUTF8(true))
	if !errors.Is(err, jsontext.ErrDuplicateName) || !json.Valid(text) {
		return formatted, err
	}
	// jsontext can only reject a duplicate or keep it, and encoding/json drops it.
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	var value any
	if err := decoder.Decode(&value); err != nil {
		return nil, err
	}
	return JSON(value)
}
