package sheet

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	iso "golang.org/x/text/currency"

	"github.com/payhub/payhub/flows/contract/money"
)

// furtherSymbols are in use beside those that package currency has.
var furtherSymbols = map[money.Currency]string{"GHS": "₵¢", "JPY": "￥", "CNY": "￥", "INR": "₨", "PKR": "₨", "LKR": "₨", "NPR": "₨"}

// IsForeignSymbol reports whether a character is the symbol of another currency.
func IsForeignSymbol(r rune, currency money.Currency) bool {
	if !unicode.Is(unicode.Sc, r) {
		return false
	}
	return !strings.ContainsRune(Symbol(currency)+furtherSymbols[currency], r)
}

// Symbol returns the local symbol of a currency, such as $ or zł.
func Symbol(currency money.Currency) string {
	unit, _ := iso.ParseISO(string(currency)) // an unknown currency has no symbol
	return fmt.Sprint(iso.NarrowSymbol(unit))
}

// WithoutCurrency removes one symbol or code before or after an amount. The error says that it is another currency's.
func WithoutCurrency(text string, currency money.Currency) (amount string, _ error) {
	amount = strings.TrimFunc(text, func(r rune) bool { return unicode.In(r, unicode.Sc, unicode.Letter, unicode.Zs) })
	before, after, _ := strings.Cut(text, amount)
	mark := strings.TrimSpace(before + " " + after)
	symbol, size := utf8.DecodeRuneInString(mark)
	isSymbol := size == len(mark) && unicode.Is(unicode.Sc, symbol)
	_, isCode := money.Currency(strings.ToUpper(mark)).Scale()
	switch {
	case amount == "", !isSymbol && !isCode, symbol == '¢': // That may also mean cents.
		return text, nil
	case IsForeignSymbol(symbol, currency), isCode && !strings.EqualFold(mark, string(currency)):
		return amount, fmt.Errorf("has %q, but the row's currency is %s", mark, currency)
	}
	return amount, nil
}
