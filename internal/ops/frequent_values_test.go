package ops

import (
	"fmt"
	"slices"
	"testing"

	"github.com/payhub/payhub/flows/contract"
)

func TestFrequentValues(t *testing.T) {
	checkFrequentValues(t, openAt(t, newFile(t)))
}

// The payments with the lowest keys are the newest, as those of another partition may be.
func checkFrequentValues(t *testing.T, s *Store) {
	const all, newest, lately = maxSelective + 30, 20, 1 << 40
	addPayments(t, s, 1, newest, lately, "271", "273")
	addPayments(t, s, newest+1, all-newest, 1000, "271", "273")
	const addHolder = "INSERT INTO payment_names (name, instance_key) SELECT '%s%s', instance_key FROM payments WHERE %s"
	for holder, rows := range map[string]string{
		"ada obi": "instance_key % 2 = 0", "adam moyo": "instance_key % 4 = 1", "adaeze": "instance_key % 4 = 3 AND instance_key > 19",
		"esi banda": "instance_key > 20", "kofi": "instance_key = 7",
	} {
		execute(t, s, fmt.Sprintf(addHolder, holderName, holder, rows))
	}
	for text, want := range map[string][]int64{"Ada": {20, 18, 17}, "Esi": {all, all - 1, all - 2}, "Kofi": {7}} {
		filter := TransferFilter{PartyID: text, ByHolder: true}
		listed, err := s.OwnedTransfers(t.Context(), filter, Page{Limit: 3})
		mustSucceed(t, err)
		found, err := NewPaymentRecords(s).OfHolder(WithTenants(t.Context(), []string{"green"}), text)
		mustSucceed(t, err)
		for _, got := range [][]Transfer{listed.Items, found[:min(len(found), 3)]} {
			if !slices.EqualFunc(got, want, func(p Transfer, key int64) bool { return p.InstanceKey == key }) {
				t.Errorf("the payments of %s are %+v; want the keys %v", text, got, want)
			}
		}
	}
	for _, known := range []contract.Facts{{Payer: "271"}, {Amount: contract.Amount{Value: "1.0"}}} {
		matches, err := s.MatchesOf(t.Context(), Inbound{Tenant: "green", Since: lately, Facts: known})
		mustSucceed(t, err)
		if len(matches) == 0 || slices.ContainsFunc(matches, func(m Match) bool { return m.Transfer.InstanceKey > newest }) {
			t.Errorf("a message with %+v matches %+v; want only payments of its time", known, matches)
		}
	}
}
