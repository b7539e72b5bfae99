package rowfacts

import (
	"encoding/json"
	"iter"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/phee/observer"
	"github.com/payhub/payhub/internal/phee/translate"
)

// NewStates yields the index of each entry that gives a payment a new state, with the payment as it is then. Call it before [Apply].
func NewStates(known map[string]json.RawMessage, entries []sdk.JournalEntry, startedAt int64) iter.Seq2[int, *payment.Payment] {
	return func(yield func(int, *payment.Payment) bool) {
		var folded observer.Payment
		var state contract.State
		if text := known[factJournal]; text != nil && len(entries) > 0 {
			readLenient(text, &folded)
			state = folded.Status().State
		}
		for i, e := range entries {
			follows := observer.Opens(e) || folded.Length > 0 && e.Sequence == folded.Length+1
			if follows {
				folded.Apply(e)
			}
			shown, status := &folded, folded.Status()
			if late, isLate := observer.LateStatusIn(e); isLate {
				if !follows { // the store drops the journal of a settled payment
					shown = &observer.Payment{Terms: late.Terms, Length: e.Sequence, Ended: true}
				}
				status = contract.Status{State: late.State, Code: late.Code, Reason: late.Reason}
			} else if follows && status.State != state {
				state = status.State
			} else {
				continue
			}
			p := translate.Payment(shown, status)
			p.History.AcceptedAt, p.History.ChangedAt = startedAt, e.At.UnixMilli()
			if !yield(i, p) {
				return
			}
		}
	}
}
