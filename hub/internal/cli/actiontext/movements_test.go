package actiontext

import (
	"slices"
	"testing"

	"github.com/payhub/payhub/flows/contract"
)

func TestAnApproverSeesTheAmountsAndAccountsOfAnEffect(t *testing.T) {
	amount := contract.Amount{Value: "800.00", Currency: "USD"}
	ada, repair := contract.EffectParty{Tenant: "green", Account: "ada"}, contract.EffectParty{Tenant: "green", Role: "repair"}
	effect := contract.ActionEffect{Movements: []contract.EffectMovement{
		{From: ada, To: repair, Amount: amount},
		{From: ada, To: contract.EffectParty{Tenant: "green", Rail: "acme"}, Amount: amount},
	}}
	got := Request(contract.OperatorAction{TypedEffect: &effect})
	want := []string{"moves: 800.00 USD from ada at green to repair at green", "moves: 800.00 USD from ada at green to others at acme"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
