package payment

import (
	"testing"

	"github.com/payhub/payhub/flows/contract"
)

func TestOnlyARecreatedPaymentIsAbortedAsLost(t *testing.T) {
	const acceptedAt = 2000
	codes := map[int64]contract.Code{0: CodeRejectedByFlow, acceptedAt: CodeRejectedByFlow, 1000: CodeLostInRestore}
	for firstAcceptedAt, want := range codes {
		p := &Payment{History: History{AcceptedAt: acceptedAt}, Restore: &Restore{FirstAcceptedAt: firstAcceptedAt}}
		p.Terms.Rules = CurrentRules
		if got := p.aborted().Code; got != want {
			t.Errorf("first accepted at %d: the code is %s, want %s", firstAcceptedAt, got, want)
		}
	}
}
