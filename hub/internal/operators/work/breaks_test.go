package work

import (
	"slices"
	"testing"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/ops"
)

func TestOnlyARowMakesASettlementTheMainOffer(t *testing.T) {
	for kind, want := range map[ops.BreakKind][]string{
		ops.BreakMissingInStatement: {"reverse-booking"}, // It is proposed only for a stale booking, and moves no customer's money.
		ops.BreakDifferentAmount:    {"reverse-booking", "settle-difference"},
	} {
		b := ops.Break{
			Kind: kind, Source: "statement", InstanceKey: 1, Amount: "100.00", Currency: "USD",
			Item: &ops.BreakItem{Bookings: []contract.BookingKind{contract.BookWriteOff}},
		}
		if got := breakItem(ops.BreakCase{Break: b}).Favoured; !slices.Equal(got, want) {
			t.Errorf("%s favours %q, want %q", kind, got, want)
		}
	}
}
