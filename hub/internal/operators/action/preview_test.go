package action

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/payhub/payhub/flows/contract"
)

func feeOf(amount string) []contract.EffectMovement {
	return []contract.EffectMovement{{Amount: contract.Amount{Value: amount, Currency: "USD"}}}
}

// pricedService has the probe's kind, with a fee and a balance that the test sets.
func pricedService(t *testing.T, p *probe, fee, balance *string) (*Service, Kind[struct{}]) {
	t.Helper()
	kind := p.kind()
	kind.Plan = func(context.Context, Caller, struct{}) (Plan, error) {
		return Plan{Reason: "a test", Targets: []contract.ActionTarget{{}}}, nil
	}
	kind.Price = func(_ context.Context, _ contract.OperatorAction, e *Effect) error {
		e.Fees = feeOf(*fee)
		e.Note(contract.Fact{Code: "balance", Balance: contract.FactBalance{Before: contract.Amount{Value: *balance}}})
		return nil
	}
	s := New(Dependencies{Engine: p})
	if err := s.Register(kind); err != nil {
		t.Fatal(err)
	}
	return s, kind
}

func TestAConfirmationIsBoundToItsPreview(t *testing.T) {
	type state struct{ order, amount, fee, balance string }
	shown := state{"5.00", "5.00", "0.25", "100.00"}
	for now, isAccepted := range map[state]bool{
		shown:                               true,
		{"5.00", "5.00", "0.25", "90.00"}:   true,
		{"50.00", "5.00", "0.25", "100.00"}: false,
		{"5.00", "4.00", "0.25", "100.00"}:  false,
		{"5.00", "5.00", "0.50", "100.00"}:  false,
	} {
		p, current := &probe{effect: effectOf("a", shown.amount, "", "")}, shown
		s, kind := pricedService(t, p, &current.fee, &current.balance)
		preview, err := s.Preview(t.Context(), Caller{May: Authorized, Order: []byte(shown.order)}, kind.With(struct{}{}))
		if err != nil {
			t.Fatal(err)
		}
		p.effect, current = effectOf("a", now.amount, "", ""), now
		caller := Caller{May: Authorized, Order: []byte(now.order), Previewed: preview.ID}
		d, err := s.prepare(t.Context(), caller, kind.With(struct{}{}))
		if err == nil {
			err = s.priceAndCheck(t.Context(), caller, &d)
		}
		rejection, rejected := errors.AsType[*Error](err)
		if isAccepted && err != nil || !isAccepted && (!rejected || rejection.Fact.Code != "preview-changed") {
			t.Errorf("%+v: %v", now, err)
		}
	}
}

func TestAnApprovalLapsesByItsFeesOnlyIfTheyWereShown(t *testing.T) {
	p := &probe{effect: effectOf("a", "1", "credit", "pending")}
	s, _ := pricedService(t, p, new("0.50"), new("100.00"))
	ofLastRelease, sameFee, lowerFee, free := p.effect, p.effect, p.effect, p.effect
	sameFee.Priced, sameFee.Fees = true, feeOf("0.50")
	lowerFee.Priced, lowerFee.Fees = true, feeOf("0.25")
	free.Priced = true
	for shown, lapses := range map[*contract.ActionEffect]bool{&ofLastRelease: false, &sameFee: false, &lowerFee: true, &free: true} {
		result, err := s.confirmAndRun(t.Context(), approved(shown))
		if err != nil {
			t.Fatal(err)
		}
		if item := result.Items[0]; item.Done == lapses || lapses && (item.Fact.Code != "lapsed" || !strings.Contains(item.Detail, "its fees")) {
			t.Errorf("%+v: %+v", *shown, item)
		}
	}
}
