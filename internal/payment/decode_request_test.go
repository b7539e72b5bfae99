package payment

import (
	"encoding/json"
	"strings"
	"testing"
)

func TestAMisfitInARequestIsNamedInTheTermsOfAModel(t *testing.T) {
	for request, want := range map[string]string{
		`"{amount: 5}"`:                       "request cannot be this string: if it is meant as an expression, start its mapping with =",
		`{"amount":"number(amount.amount)"}`:  "request.amount cannot be this string",
		`{"amount":{"amount":"5"}}`:           "request.amount cannot be a context",
		`{"amount":5,"party":{"account":71}}`: "request.party.account cannot be this number",
		`{"amont":5}`:                         `unknown field "amont"`,
	} {
		var into struct {
			Amount json.Number
			Party  struct{ Account string }
		}
		if err := DecodeRequest([]byte(request), &into); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %s", request, err, want)
		}
	}
}
