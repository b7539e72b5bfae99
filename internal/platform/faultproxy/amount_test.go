package faultproxy

import (
	"errors"
	"strings"
	"testing"
)

func TestAnAmountIsFoundInItsUnitAndNoSecretIsShown(t *testing.T) {
	amount := Amount{Minor: 3700, Places: 2}
	for _, c := range []struct {
		body    string
		unit    Unit
		isRight bool
		shown   string
	}{
		{`{"pin":"s3cret","value":{"amount":37.0,"currency":"USD"}}`, Major, true, "pin=… value.amount=37.0 value.currency=USD"},
		{`{"rows":[{"amount":"3700"}]}`, Major, false, "rows.amount=3700"},
		{`{"amount":37}`, Minor, false, "amount=37"},
		{`{"amount":"0.37"}`, Major, false, "amount=0.37"},
		{`pin=s3cret&amount=3700&currency=USD`, Minor, true, "amount=3700 currency=USD pin=…"},
		{`<Pay pin="s3cret"><Amt Ccy="USD">37.00</Amt></Pay>`, Major, true, "USD 37.00"},
	} {
		request := Exchange{Method: "POST", URL: "https://provider.test/pay?key=s3cret", Body: []byte(c.body)}
		shown, err := amount.Check([]Exchange{request}, c.unit, "USD")
		if (err == nil) != c.isRight || !strings.HasSuffix(shown, c.shown) || strings.Contains(shown, "s3cret") {
			t.Errorf("%s in %s units is shown as %q, with the error %v", c.body, c.unit, shown, err)
		}
	}
	request := Exchange{URL: "https://provider.test", Body: []byte(`{"at":"2030-01-01T10:37:37Z"}`)}
	if _, err := amount.Check([]Exchange{request}, Major); !errors.Is(err, ErrNoAmount) {
		t.Errorf("a request without the amount gives %v", err)
	}
}
