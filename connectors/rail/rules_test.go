package rail_test

import (
	"fmt"
	"testing"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/rail/mpesa"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

func TestTheRuleOfAnMPESAPayout(t *testing.T) {
	rules, err := new(mpesa.Rail).Rules(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ kind, id, amount, currency, want string }{
		{"MSISDN", "+254708374149", "10", "KES", "[]"},
		{"MSISDN", "254708374149", "250000", "KES", "[]"},
		{"MSISDN", "0708374149", "10", "KES", "[{partyIdentifier must be a phone number of 12 digits that begins with 254}]"},
		{"MSISDN", "2547083741490", "10", "KES", "[{partyIdentifier must be a phone number of 12 digits that begins with 254}]"},
		{"EMAIL", "ada@mail.example", "10", "USD", "[{partyIdType must be MSISDN} {currency must be KES}]"},
		{"MSISDN", "254708374149", "9.50", "KES", "[{amount must be a multiple of 1.00 KES} {amount must be at least 10.00 KES}]"},
		{"MSISDN", "254708374149", "250001", "KES", "[{amount must be at most 250000.00 KES}]"},
	} {
		amount, _ := money.Parse(c.amount, c.currency)
		breaches, err := rules[rail.Payout].Check(contract.Party{Type: c.kind, ID: c.id}, amount)
		if got := fmt.Sprint(breaches); got != c.want || err != nil {
			t.Errorf("%+v: got %s, %v", c, got, err)
		}
	}
}

func TestAMalformedRuleIsAnError(t *testing.T) {
	for _, rule := range []rail.Rule{
		{Parties: []rail.PartyForm{{Type: "MSISDN", Pattern: "("}}},
		{Amounts: []rail.AmountRange{{Currency: "KES", Unit: "0"}}},
	} {
		if _, err := rule.Check(contract.Party{Type: "MSISDN", ID: "254708374149"}, money.Amount{Minor: 100, Currency: "KES"}); err == nil {
			t.Errorf("%+v is accepted", rule)
		}
	}
}
