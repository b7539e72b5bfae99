package tenant

import (
	"slices"
	"testing"

	"github.com/payhub/payhub/flows/contract"
)

func TestAProcessBelongsToItsMostSpecificBindings(t *testing.T) {
	bound := map[string]string{
		PurposeCollection: "{scheme}_flow_{ams}-{dfspid}", PurposeGSMATransaction: "{subType}_{type}_{amsName}-{dfspid}",
		PurposeGSMADeposit: "deposit", PurposeGSMATransfer: "{type}",
	}
	d, err := New(Tenant{ID: "bank", Flows: bound}, Tenant{ID: "green-bank", Flows: bound})
	if err != nil {
		t.Fatal(err)
	}
	for process, want := range map[string][]string{
		"mpesa_flow_roster-bank":        {"bank collection"},
		"mpesa_flow_roster-green-bank":  {"green-bank collection"},
		"inbound_transfer_roster-bank":  {"bank gsma-transaction"},
		"deposit":                       {"bank gsma-deposit", "green-bank gsma-deposit"},
		contract.PaymentBetweenAccounts: nil,
		"":                              nil,
	} {
		var got []string
		for _, b := range d.Binders(process) {
			got = append(got, b.Tenant.ID+" "+b.Purpose)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%q: %q, want %q", process, got, want)
		}
	}
}
