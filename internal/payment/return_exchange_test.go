package payment

import (
	"testing"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

// executed returns a payment in which every leg is done.
func executed(t *testing.T, terms Terms) *Payment {
	t.Helper()
	if err := terms.Validate(); err != nil {
		t.Fatal(err)
	}
	p := &Payment{Terms: terms, Legs: terms.Legs}
	for i := range p.Legs {
		l := &p.Legs[i]
		first := p.propose(l, l.firstKind(), nil)
		first.State = Done
		p.Operations = append(p.Operations, first)
		if first.Kind == Hold {
			p.Operations = append(p.Operations, &Operation{Kind: Book, Leg: l.ID, Target: first.Reference, State: Done})
		}
	}
	return p
}

func TestTheReturnedRefundOfAnExchangeIsChangedBackAndCanBeRepeated(t *testing.T) {
	euros, dollars := money.Amount{Minor: 1000, Currency: "EUR"}, money.Amount{Minor: 1100, Currency: "USD"}
	bank, rail := Place{Tenant: "bank"}, Place{Tenant: "bank", Rail: "acme"}
	collection := executed(t, Terms{TransactionID: "collection", Tenant: "bank", Amount: Wire(euros), Legs: []Leg{
		{ID: PayerLeg, Side: Debit, Role: RolePayer, Amount: euros, Place: rail, Party: contract.Party{ID: "1"}},
		{ID: PayeeLeg, Side: Credit, Role: RolePayee, Amount: dollars, Place: bank, Account: "shop"},
		{ID: soldLeg, Side: Credit, Role: RoleExchange, Amount: euros, Place: bank, Account: "euros"},
		{ID: boughtLeg, Side: Debit, Role: RoleExchange, Amount: dollars, Place: bank, Account: "dollars"},
	}})
	refundOf := func(p *Payment, id string) *Payment {
		planned, rejection := PlanRefund(p, Refund{TransactionID: id, TransferID: id, Amount: euros}, nil)
		if rejection != nil {
			t.Fatalf("%s: %s", id, rejection.Reason)
		}
		return executed(t, RefundTerms(p, planned))
	}
	refund := refundOf(collection, "refund")
	back := executed(t, ReturnedPayoutTerms(refund, Return{ID: "X", Operation: Returnable(refund).Reference, Amount: euros}, "return"))
	if credit := back.Leg(PayeeLeg); credit.Account != "shop" || credit.Amount != dollars {
		t.Errorf("the return credits %s to %s", credit.Amount, credit.Account)
	}
	repeat := refundOf(back, "repeat")
	if debit, payout := repeat.Leg(PayerLeg), repeat.Leg(PayeeLeg); debit.Amount != dollars || payout.Amount != euros || !payout.OnRail() {
		t.Errorf("the repeat takes %s, and pays %s at %s", debit.Amount, payout.Amount, payout.Place)
	}
}
