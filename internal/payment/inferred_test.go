package payment

import (
	"testing"

	"github.com/payhub/payhub/flows/contract"
)

// translatedPayout has legs and operations that would allow a return, a correction or a signal if the hub had executed them.
func translatedPayout(state contract.State) *Payment {
	return &Payment{
		Terms: Terms{TransactionID: "t", Tenant: "green", Rules: CurrentRules},
		Legs: []Leg{
			{ID: PayerLeg, Side: Debit, Role: RolePayer, Place: Place{Tenant: "green"}},
			{ID: PayeeLeg, Side: Credit, Role: RolePayee, Place: Place{Tenant: "green", Rail: "scheme"}},
		},
		Operations: []*Operation{{Reference: "t:credit", Kind: Payout, Leg: PayeeLeg, State: Done}},
		Inferred:   &Inferred{Status: contract.Status{State: state}},
	}
}

func TestNothingActsOnATranslatedPayment(t *testing.T) {
	for _, state := range []contract.State{contract.Received, contract.InDoubt, contract.Committed, contract.Aborted} {
		p := translatedPayout(state)
		_, corrected := PlanCorrection(p, Refund{Leg: PayeeLeg}, nil)
		for what, allowed := range map[string]bool{
			"a signal":       len(p.Admitted()) > 0 || p.AdmittedOperation("t:credit") != nil,
			"a correction":   corrected == nil || *corrected != *p.CheckAdjustable(),
			"a return":       Returnable(p) != nil,
			"a cancellation": MayCancel(p),
			"a proof":        IsVoid(p),
		} {
			if allowed {
				t.Errorf("%s: it allows %s", state, what)
			}
		}
		if got := IsReplaceable(p); got != (state == contract.Aborted) {
			t.Errorf("%s: IsReplaceable is %v", state, got)
		}
		if p.Status().State != state || KindOf(p) != KindPayout {
			t.Errorf("%s: it reads as %s, of the kind %s", state, p.Status().State, KindOf(p))
		}
	}
}
