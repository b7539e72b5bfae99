// Package scalar reads the codes, receipts and amounts that providers write as strings in one message and as numbers in the next.
package scalar

import "encoding/json"

// Text is a JSON string, or the digits of a JSON number.
type Text string

// UnmarshalJSON implements json.Unmarshaler.
func (t *Text) UnmarshalJSON(text []byte) error {
	if json.Unmarshal(text, (*string)(t)) == nil {
		return nil
	}
	return json.Unmarshal(text, (*json.Number)(t))
}
