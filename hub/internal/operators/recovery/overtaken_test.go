package recovery

import (
	"testing"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

func TestAnOlderRecordDoesNotReopenACommittedPayment(t *testing.T) {
	current := &payment.Payment{
		History:    payment.History{First: contract.Committed, Final: contract.Committed},
		Operations: []*payment.Operation{{Reference: "hold", State: payment.Done}, {Reference: "payout", State: payment.Done}},
	}
	for pending, want := range map[string]bool{"payout": true, "payout on another rail": false} {
		recorded := &payment.Payment{
			Operations: []*payment.Operation{{Reference: "hold", State: payment.Done}, {Reference: pending, State: payment.Open}},
		}
		if got := isUpToDate(current, recorded); got != want {
			t.Errorf("with a recorded %s, up to date is %v", pending, got)
		}
	}
}
