package ops

import (
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/payment/public"
	"github.com/payhub/payhub/internal/phee/observer"
)

// noteObservedEvents records each new state of a payment without legs. folded is its journal before the change, if the store has that.
func noteObservedEvents(t *transaction, key int64, folded []byte, startedAt int64, change *PaymentChange) {
	if len(change.Journal) == 0 {
		return
	}
	var released observer.Payment
	var state contract.State
	if folded != nil {
		readLenient(folded, &released)
		state = released.Status().State
	}
	for i, e := range change.Journal {
		follows := observer.Opens(e) || released.Length > 0 && e.Sequence == released.Length+1
		if follows {
			released.Apply(e)
		}
		shown, status := &released, released.Status()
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
		p := journal.Translate(shown, status)
		p.History.AcceptedAt, p.History.ChangedAt = startedAt, e.At.UnixMilli()
		noteEvent(t, key, change, i, p, public.NewState, "")
	}
}
