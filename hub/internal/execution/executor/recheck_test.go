package executor

import (
	"testing"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

func TestAPayoutKeepsToTheNameThatWasScreened(t *testing.T) {
	payee := payment.Leg{ID: payment.PayeeLeg, Name: "Ada Obi", Place: payment.Place{Tenant: "greenbank", Rail: "first"}}
	p := &payment.Payment{}
	p.Legs, p.Terms.Screenings, p.Terms.Strict = []payment.Leg{payee}, []contract.HookCall{{Hook: contract.HookScreening}}, true
	payee.Rail = "fallback"
	if got := compareParty(p, payee, payment.LookedUpLeg{Name: "Ben Blue"}); got.Code != contract.CodePartyChanged {
		t.Errorf("another name gives %+v", got)
	}
	if !needsName(p, payee) {
		t.Error("the fallback rail need not find a name")
	}
}
