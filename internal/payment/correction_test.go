package payment

import (
	"testing"

	"github.com/payhub/payhub/flows/contract/money"
)

func reversalOfCents(cents int64) Refund {
	r := refundOfCents(cents, false)
	r.ByRail = true
	return r
}

func correctionOf(t *testing.T, p *Payment, leg string, cents int64) Refund {
	t.Helper()
	r, rejection := PlanCorrection(p, Refund{Leg: leg, Amount: money.Amount{Minor: cents, Currency: "USD"}}, nil)
	if rejection != nil {
		t.Fatal(rejection)
	}
	return r
}

func TestARefundPaysNothingOfAReceivable(t *testing.T) {
	p := paidHundred(t, nil)
	owed := p.Leg(PayerLeg)
	owed.Role, owed.Debtor = RoleReceivable, "debtor"
	refund, rejection := PlanRefund(p, refundOfCents(4000, false), nil)
	recovery := correctionOf(t, p, PayerLeg, 1000)
	if left := Left(owed, []Refund{refund, recovery}); rejection != nil || left.Minor != 9000 {
		t.Errorf("%s is owed (%v), want 90.00", left, rejection)
	}
}

func TestAFeeThatGoesBackDoesNotHideACorrection(t *testing.T) {
	p := paidHundred(t, nil, withPayeeFee)
	corrected := []Refund{correctionOf(t, p, PayeeLeg, 100)}
	for _, r := range []Refund{reversalOfCents(10000), refundOfCents(10000, true)} {
		if planned, rejection := PlanRefund(p, r, corrected); rejection == nil {
			t.Errorf("the payee has 97.00 left, and is debited %d cents", planned.Parts[PayeeLeg])
		}
	}
}

func TestReversalsThatAddUpToAPaymentTakeEachLegExactly(t *testing.T) {
	p := paidHundred(t, nil, withPayeeFee, withSplit)
	var reversals []Refund
	for _, cents := range []int64{3324, 3324, 3352} {
		r, rejection := PlanRefund(p, reversalOfCents(cents), reversals)
		if rejection != nil {
			t.Fatal(rejection)
		}
		r.FollowedParts = map[string]int64{"split": r.Parts["split"]} // A correction has moved the split.
		r.Parts["split"] = 0
		reversals = append(reversals, r)
	}
	for _, l := range p.Legs {
		if taken := sumOf(reversals).Parts[l.ID]; taken != l.Amount.Minor {
			t.Errorf("the leg %s has %s, and %d cents are reversed", l.ID, l.Amount, taken)
		}
	}
}
