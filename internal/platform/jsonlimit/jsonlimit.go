// Package jsonlimit checks the shape of a JSON document before it is decoded. A limit on bytes is not enough, because the three bytes of
// an empty object in an array become a whole struct, a map, or several validation errors.
package jsonlimit

import (
	"bytes"
	"encoding/json/jsontext"
	"fmt"
	"slices"
	"strings"
)

// Limits bound a document. Every number must be set.
type Limits struct {
	Depth   int // objects and arrays within each other
	Items   int // of one array
	Members int // of one object
	Values  int // of the whole document
	// Raw names the members whose values the caller keeps as text. Each counts as one value.
	Raw []string
}

// Error is an exceeded limit. It quotes no value.
type Error struct {
	// Field is the path of the array or object, such as payments.3.from. It is empty if the limit is that of the whole document.
	Field string
	// Reason continues a sentence that begins with the field or the document.
	Reason string
}

// Error continues a sentence that begins with the document.
func (e *Error) Error() string {
	if e.Field == "" {
		return e.Reason
	}
	return e.Reason + " in " + e.Field
}

// Check returns the first limit that the first value of text exceeds, or nil. It stops at a syntax error, which the caller's decoder
// then reports in its own words.
func (l Limits) Check(text []byte) *Error {
	decoder := jsontext.NewDecoder(bytes.NewBuffer(text), jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
	for values := 0; ; {
		token, err := decoder.ReadToken()
		depth := decoder.StackDepth()
		if err != nil || depth == 0 {
			return nil
		}
		container, length := decoder.StackIndex(depth) // the length of an object counts names and values
		isName := container == '{' && length%2 == 1
		if !isName && token.Kind() != '}' && token.Kind() != ']' {
			values++
		}
		switch {
		case depth > l.Depth:
			return &Error{Reason: fmt.Sprintf("is nested deeper than %d levels", l.Depth)}
		case container == '[' && length > int64(l.Items):
			return &Error{fieldOf(decoder), fmt.Sprintf("has more than %d items", l.Items)}
		case container == '{' && length > 2*int64(l.Members):
			return &Error{fieldOf(decoder), fmt.Sprintf("has more than %d members", l.Members)}
		case values > l.Values:
			return &Error{Reason: fmt.Sprintf("has more than %d values", l.Values)}
		}
		if isName && len(l.Raw) > 0 && slices.Contains(l.Raw, token.String()) {
			values++
			if decoder.SkipValue() != nil {
				return nil
			}
		}
	}
}

// fieldOf returns the path of the array or object that is being read.
func fieldOf(decoder *jsontext.Decoder) string {
	return fmt.Sprintf("%.100s", strings.Join(slices.Collect(decoder.StackPointer().Parent().Tokens()), "."))
}
