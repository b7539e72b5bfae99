package public

import (
	"fmt"
	"reflect"

	"github.com/google/uuid"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// Change is what a journal entry has done to the payment object.
type Change int

// The changes.
const (
	// Unchanged includes the progress of a running payment's legs, which its next event carries.
	Unchanged Change = iota
	// NewState means that the payment has another state.
	NewState
	// Updated means that the next action has changed, or any field of a final payment but Void.
	Updated
	// VoidChanged means that nothing but Void has changed. The audit stream lacks that field, and its chain must not get a further event.
	VoidChanged
)

// Tracker decides which entries of one journal are events. The zero value is before the first entry.
type Tracker struct {
	state       contract.State
	awaitsPayer bool
	action      *NextAction
	questions   []payment.Question
	final       *Payment
	isVoid      bool
}

// Observe compares a payment with that of the previous call.
func (t *Tracker) Observe(p *payment.Payment) Change {
	before, wasVoid := *t, t.isVoid
	*t = Tracker{state: p.Status().State, awaitsPayer: payment.StageOf(p) == payment.RequestAwaitsPayer, action: nextAction(p)}
	t.questions = payment.OpenQuestions(p)
	if t.state.Final() {
		t.final = new(Of(p, Auditor()))
		t.isVoid, t.final.Void, t.final.Version = t.final.Void, false, 0
	}
	before.isVoid = t.isVoid
	switch {
	case p.History.Repeating: // A receiver would keep this state, because it drops the repeated outcome as a duplicate.
		return Unchanged
	case t.state != before.state:
		return NewState
	case !reflect.DeepEqual(*t, before):
		return Updated
	case t.isVoid != wasVoid:
		return VoidChanged
	}
	return Unchanged
}

// ContinuesRequest reports whether a payment has just started as the transfer of a refund or of a request to pay. Callers know both by
// one id, so the request's event has already announced it as RECEIVED.
func ContinuesRequest(p *payment.Payment) bool {
	// A request that a scheme has sent has no events, and gives its transfer no time. A flow without legs records none.
	wasAnnounced := p.History.Original.CreatedAt != 0 || p.Inferred != nil
	return p.History.Length == 1 && ID(p.Terms) != p.Terms.TransactionID && wasAnnounced && p.Status().State == contract.Received
}

// EventID identifies the event of a journal entry in every stream. A restore reuses keys and sequence numbers, so the entry's time,
// in ms since the epoch, is part of it.
func EventID(transactionID string, instance int64, sequence int32, at int64) string {
	return uuid.NewSHA1(uuid.Nil, fmt.Appendf(nil, "%s %d %d %d", transactionID, instance, sequence, at)).String()
}

// OutcomeID identifies the event by which a payment has reached its final state. It names no entry, so a payment that a restore makes
// end again repeats it. It is empty if the payment is not final, or if its rules give that event an [EventID].
func OutcomeID(p *payment.Payment) string {
	t, h := p.Terms, p.History
	if h.Final == "" || !t.Ruleset().StableEvents {
		return ""
	}
	occurrence := h.Occurrence()
	return uuid.NewSHA1(uuid.Nil, fmt.Appendf(nil, "%s %q %q %s %d", t.TransactionID, t.Tenant, t.PayeeTenant, h.Final, occurrence)).String()
}

// UpdateID identifies the event that a payment gets because of another payment's event, such as that of its refund.
func UpdateID(cause string) string {
	return uuid.NewSHA1(uuid.Nil, []byte("update by "+cause)).String()
}
