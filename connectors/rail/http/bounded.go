package http

import (
	"bytes"
	"encoding/json"
	"fmt"

	"github.com/payhub/payhub/connectors/rail"
)

// maxItems bounds the items in all lists of one response. Its size alone does not bound the memory, because an item may be just {}.
const maxItems = 5 * rail.MaxSubmissionSize

// bounded decodes a response only if it has at most maxItems.
type bounded struct{ into any }

// UnmarshalJSON implements json.Unmarshaler.
func (b *bounded) UnmarshalJSON(text []byte) error {
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	var open []json.Delim
	for items := 0; items <= maxItems; {
		token, err := decoder.Token()
		if err != nil {
			return err
		}
		delimiter, _ := token.(json.Delim)
		switch {
		case delimiter == ']', delimiter == '}':
			open = open[:len(open)-1]
		case len(open) > 0 && open[len(open)-1] == '[':
			items++
		}
		if delimiter == '[' || delimiter == '{' {
			open = append(open, delimiter)
		}
		if len(open) == 0 {
			return json.Unmarshal(text, b.into)
		}
	}
	return fmt.Errorf("its lists have more than %d items", maxItems)
}
