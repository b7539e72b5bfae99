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

func TestOnlyTheRecordedOutcomeKeepsItsTime(t *testing.T) {
	recorded := History{AcceptedAt: 10, ChangedAt: 20, Final: contract.Committed}
	for name, c := range map[string]struct {
		now  History
		want int64
	}{
		"the same outcome": {History{Final: contract.Committed}, 20},
		"another outcome":  {History{Final: contract.Aborted}, 90},
		"after a doubt":    {History{Final: contract.Committed, SkippedOutcomes: 1}, 90},
		"reopened":         {History{Final: contract.Committed, Reopened: 1}, 90},
	} {
		c.now.AcceptedAt, c.now.ChangedAt, c.now.Original = 80, 90, recorded.Times(true)
		if got := c.now.Times(true); got.CreatedAt != 10 || got.CompletedAt != c.want {
			t.Errorf("%s: %+v, want 10 and %d", name, got, c.want)
		}
	}
}
