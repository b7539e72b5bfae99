package ops

import (
	"slices"
	"testing"

	"github.com/payhub/payhub/internal/payment"
)

func TestAPackedRowNamesEveryAccountThatMaySeeIt(t *testing.T) {
	p := &payment.Payment{
		Legs:    []payment.Leg{{Role: payment.RoleReceivable, Side: payment.Debit}, {Account: "payee"}},
		Dropped: []payment.Leg{{Account: "dropped"}},
	}
	p.Legs[0].Debtor = "debtor"
	for _, account := range []string{"debtor", "payee", "dropped"} {
		if ids := customerIDs(p); !slices.Contains(ids, account) {
			t.Errorf("%s is not among %q", account, ids)
		}
	}
}
