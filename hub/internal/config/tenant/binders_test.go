package tenant

import (
	"slices"
	"testing"
)

func TestAProcessBelongsToItsMostSpecificBindings(t *testing.T) {
	bound := map[string]string{
		PurposeCollection: "{scheme}_flow_{ams}-{dfspid}", PurposeGSMATransaction: "{subType}_{type}_{amsName}-{dfspid}",
		PurposeGSMADeposit: "deposit", PurposeGSMATransfer: "{type}",
	}
	purposes := []string{PurposeCollection, PurposeGSMATransaction, PurposeGSMADeposit, PurposeGSMATransfer}
	d := &Directory{ids: []string{"bank", "green-bank"}}
	d.tenants.Store(&map[string]Tenant{
		"bank":       {ID: "bank", Flow: "default", Flows: bound, Bound: purposes},
		"green-bank": {ID: "green-bank", Flow: "default", Flows: bound, Bound: purposes},
	})
	for process, want := range map[string][]string{
		"mpesa_flow_roster-bank":       {"bank collection"},
		"mpesa_flow_roster-green-bank": {"green-bank collection"},
		"inbound_transfer_roster-bank": {"bank gsma-transaction"},
		"deposit":                      {"bank gsma-deposit", "green-bank gsma-deposit"},
		"default":                      nil,
		"":                             nil,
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
