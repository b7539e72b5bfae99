package payment

import (
	"strings"
	"testing"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

func TestOnlyAPayersFeeOnItsCostChangesAConversion(t *testing.T) {
	euros := func(minor int64) money.Amount { return money.Amount{Minor: minor, Currency: "EUR"} }
	tariff := func(amount, currency, bearer string) Entry {
		fee := `{"amount":"` + amount + `","currency":"` + currency + `"}`
		return stepEntry("hooks", `{"outcome":"done","account":"fees","bearer":"`+bearer+`","fee":`+fee+`}`)
	}
	for _, c := range []struct {
		name string
		cost money.Amount
		step Entry
		want string
	}{
		{"a fee at the bound", euros(90_00), tariff("1.80", "EUR", ""), "91.80 EUR"},
		{"a fee above the bound", euros(90_00), tariff("1.81", "EUR", ""), "fees of 1.81 EUR are too high"},
		{"a fee on the amount", euros(90_00), tariff("1", "USD", ""), "must bear the fee"},
		{"a fee for the payee", euros(90_00), tariff("1", "EUR", "PAYEE"), "must bear the fee"},
		{"a fee task", euros(90_00), scriptEntries["fee"], "only from a hook"},
		{"a split", euros(90_00), scriptEntries["split"], "only from a hook"},
		{"no cost", money.Amount{}, scriptEntries["allow"], "no cost in EUR"},
	} {
		p := play(t, "payout")
		p.Terms.Conversion, p.Terms.MaxFees = Conversion{From: "EUR", MaxFeePercent: 2}, euros(1)
		p.applyLookup(&Lookup{Legs: map[string]LookedUpLeg{PayeeLeg: {Cost: c.cost}}, Partial: true})
		rejection := p.Edit(contract.Step(c.step.Name), c.step.Variables)
		got := p.Leg(PayerLeg).Amount.String()
		if rejection != nil {
			got = rejection.Reason
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}
