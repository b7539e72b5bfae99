package intake

import (
	"bytes"
	"encoding/json/jsontext"
	"strconv"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

// Spellings returns every way to write the value of an amount in its currency, such as 10.5 and 10.50. It is empty for a malformed one.
func Spellings(a contract.Amount) (all []string) {
	shortest := a.Value
	if whole, fraction, _ := strings.Cut(a.Value, "."); fraction != "" {
		if shortest = strings.TrimRight(a.Value, "0"); shortest == whole+"." {
			shortest = whole
		}
	}
	amount, err := money.Parse(shortest, a.Currency)
	if err != nil {
		return nil
	}
	longest := amount.Decimal()
	for end := len(shortest); end <= len(longest); end++ {
		if longest[end-1] != '.' {
			all = append(all, longest[:end])
		}
	}
	return all
}

// ReplaceAmounts returns a JSON text with other amounts in place of the strings at some JSON pointers. Every other byte stays.
func ReplaceAmounts(content []byte, amounts map[string]string) (replaced []byte) {
	decoder, copied := jsontext.NewDecoder(bytes.NewReader(content)), 0
	for {
		kind, length := decoder.StackIndex(decoder.StackDepth())
		isName := kind == '{' && length%2 == 0
		if isName || decoder.PeekKind() != '"' {
			if _, err := decoder.ReadToken(); err != nil {
				break
			}
			continue
		}
		value, err := decoder.ReadValue()
		if err != nil {
			break
		}
		if amount, found := amounts[string(decoder.StackPointer())]; found {
			end := int(decoder.InputOffset())
			replaced = strconv.AppendQuote(append(replaced, content[copied:end-len(value)]...), amount)
			copied = end
		}
	}
	return append(replaced, content[copied:]...)
}

// equivalents returns the request's content, and then its copies with the other spellings of its amount. A stored hash covers the
// amount as it was written, and nodes of every release compare that hash, so a repeat is recognised by trying each spelling.
func (e Envelope) equivalents(amount contract.Amount) [][]byte {
	all := [][]byte{e.Content}
	for _, spelling := range Spellings(amount) {
		if spelling != amount.Value {
			all = append(all, ReplaceAmounts(e.Content, map[string]string{"/amount": spelling, "/amount/amount": spelling}))
		}
	}
	return all
}
