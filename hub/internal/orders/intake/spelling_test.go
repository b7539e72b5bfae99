package intake

import (
	"strings"
	"testing"

	"github.com/payhub/payhub/flows/contract"
)

func TestSpellingsOfAnAmount(t *testing.T) {
	for given, want := range map[string]string{
		"10.5 USD": "10.5 10.50", "10.500 USD": "10.5 10.50", "100 USD": "100 100.0 100.00", "100.0 JPY": "100", "0.05 USD": "0.05",
		"1.20 KWD": "1.2 1.20 1.200", "10.505 USD": "", "10. USD": "", "1.0.0 USD": "", "010 USD": "", "0.0 USD": "", "1 usd": "", " USD": "",
	} {
		value, currency, _ := strings.Cut(given, " ")
		if got := strings.Join(Spellings(contract.Amount{Value: value, Currency: currency}), " "); got != want {
			t.Errorf("%s can be written as %q, want %q", given, got, want)
		}
	}
}

func TestReplaceAmountsKeepsEveryOtherByte(t *testing.T) {
	amounts := map[string]string{"/amount": "1.0", "/rows/1/amount": "2"}
	for given, want := range map[string]string{
		`{"z":{"amount":"1"}, "amount": "1","a":"\u003c"}`: `{"z":{"amount":"1"}, "amount": "1.0","a":"\u003c"}`,
		`{"rows":[{"amount":"2.0"},{"amount":"2.0"}]}`:     `{"rows":[{"amount":"2.0"},{"amount":"2"}]}`,
		`{"amount":{"currency":"USD"},"tags":["amount"]}`:  `{"amount":{"currency":"USD"},"tags":["amount"]}`,
		`{"amount":"1`: `{"amount":"1`,
	} {
		if got := string(ReplaceAmounts([]byte(given), amounts)); got != want {
			t.Errorf("%s becomes %s, want %s", given, got, want)
		}
	}
}
