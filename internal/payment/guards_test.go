package payment

import (
	"slices"
	"testing"

	"github.com/payhub/payhub/flows/contract"
)

func TestOnlyListedPaymentsAreExempt(t *testing.T) {
	started := func(s Start) Terms { return Terms{Controls: Controls{Start: &s}} }
	all := []Guard{PayerLimits, OwnTariff, OtherTariff}
	for name, c := range map[string]struct {
		terms  Terms
		exempt []Guard
	}{
		"a transfer":             {},
		"a batch row":            {terms: Terms{Instruction: Instruction{BatchID: "b"}}},
		"a scheduled payment":    {terms: Terms{Instruction: Instruction{ExecuteAt: 1}}},
		"a start from a credit":  {terms: started(Start{})},
		"a standing order":       {terms: started(Start{Agreed: Agreed{ID: "a"}})},
		"a collection":           {Terms{PayerRail: "acme"}, []Guard{PayerLimits}},
		"a refund":               {Terms{Refund: &Refund{}}, []Guard{PayerLimits}},
		"a correction":           {Terms{Refund: &Refund{}, Instruction: Instruction{Kind: KindCorrection}}, all},
		"a refund into suspense": {Terms{Refund: &Refund{ToSuspense: true}}, all},
		"a start from escrow":    {started(Start{FromEscrow: true}), []Guard{PayerLimits, OwnTariff}},
		"a named grant":          {started(Start{Granted: Granted{Grant: "cashback"}}), all},
	} {
		if exempt := slices.DeleteFunc(slices.Clone(all), c.terms.Meets); !slices.Equal(exempt, c.exempt) {
			t.Errorf("%s is exempt from %v, want %v", name, exempt, c.exempt)
		}
	}
}

func TestAStartIsAttendedOnlyWhileALivePaymentAwaitsIt(t *testing.T) {
	for name, c := range map[string]struct {
		parent       Payment
		isUnattended bool
	}{
		"the overdraft of a live payment":      {Payment{}, false},
		"the overdraft of a batch row":         {Payment{Terms: Terms{Instruction: Instruction{BatchID: "b"}}}, true},
		"the overdraft of a scheduled payment": {Payment{Terms: Terms{Instruction: Instruction{ExecuteAt: 1}}}, true},
		"a cashback":                           {Payment{History: History{First: contract.Committed}}, true},
	} {
		c.parent.Legs = []Leg{{ID: PayerLeg}, {ID: PayeeLeg}}
		started := Payment{Terms: GrantedTerms(&c.parent, Start{}, Leg{}, Leg{})}
		if IsUnattended(&started) != c.isUnattended {
			t.Errorf("%s: unattended is %v", name, !c.isUnattended)
		}
	}
}
