// Package flowend follows the payments without legs for a node's metrics. Such a payment ends with its flow.
package flowend

import (
	"encoding/json"
	"sync"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment/journal"
)

// maxTracked bounds the running payments. Those that end under another leader are never removed otherwise.
const maxTracked = 100_000

// Tracker implements telemetry.OtherFlows. It is safe for concurrent use.
type Tracker struct {
	mu      sync.Mutex
	running map[int64]*journal.Follower
}

// New returns a tracker without payments.
func New() *Tracker { return &Tracker{running: map[int64]*journal.Follower{}} }

// Follow applies an entry and returns its payment; nil unless the tracker has seen all its earlier entries.
func (t *Tracker) Follow(owner int64, e sdk.JournalEntry) *journal.Follower {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.running) >= maxTracked {
		clear(t.running)
	}
	f := t.running[owner]
	if e.Sequence == 1 {
		f = &journal.Follower{}
	} else if f == nil || e.Sequence != f.Length()+1 {
		delete(t.running, owner)
		return nil
	}
	f.Apply(e)
	if !f.IsPayment() {
		return nil
	}
	t.running[owner] = f
	if f.Idle() {
		delete(t.running, owner)
	}
	return f
}

// StatusAtEnd returns false for a payment with legs, which ends when it first becomes final. f is nil if the payment has no journal, or
// began under another leader. Its variables then give the status.
func (*Tracker) StatusAtEnd(v *record.CreatedOnce, last sdk.JournalEntry, f *journal.Follower) (contract.Status, bool) {
	switch {
	case endsWithLegs(last):
		return contract.Status{}, false
	case f != nil && f.Payment().Terms.TransactionID == v.IdempotencyKey:
		return f.Status(), true
	}
	return journal.StatusOfVariables(v.Variables.AppendJSON(nil)), true
}

// endsWithLegs reports whether an entry is the end of the flow of a payment with legs.
func endsWithLegs(e sdk.JournalEntry) bool {
	var flags struct{ Steps bool }
	return e.Kind == record.JournalEnd && json.Unmarshal(e.Variables, &flags) == nil && flags.Steps
}
