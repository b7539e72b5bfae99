package journal

import (
	"context"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/entry"
	"github.com/payhub/payhub/internal/payment/public"
	"github.com/payhub/payhub/internal/phee/observer"
	"github.com/payhub/payhub/internal/phee/translate"
)

// Engine finds instances by their idempotency keys; *sdk.Client is one.
type Engine = entry.Engine

// Read returns a payment by its own journal or variables, and never nil. A payment without legs is translated into legs and
// operations. What other instances did to it after its end is left out; [Load] adds it.
func Read(view sdk.InstanceView) *payment.Payment {
	if p := entry.WithLegs(view); p != nil {
		return p
	}
	return translate.Read(view)
}

// Load returns a payment as it is now. tenant and transactionID are those of its idempotency key. A payment with legs costs no
// further call.
func Load(ctx context.Context, engine Engine, tenant, transactionID string, view sdk.InstanceView) (*payment.Payment, error) {
	if p := entry.WithLegs(view); p != nil {
		return p, nil
	}
	return translate.Load(ctx, engine, tenant, transactionID, view)
}

// IsLate reports whether an entry announces a new status of a payment without legs after its end.
func IsLate(e sdk.JournalEntry) bool {
	_, isLate := observer.LateStatusIn(e)
	return isLate
}

// StatusOfVariables is the status of an ended payment that has no journal.
func StatusOfVariables(variables []byte) contract.Status {
	return observer.FromVariables(variables, true).Status()
}

// EntryOf converts an exported JOURNAL APPENDED record. It returns false for every other record.
func EntryOf(r *record.Record) (sdk.JournalEntry, bool) { return entry.OfRecord(r) }

// Entry converts an entry for [payment.Payment.Apply].
func Entry(e sdk.JournalEntry) payment.Entry { return entry.Convert(e) }

// Follower folds one journal, entry by entry. The zero value is before the first entry.
type Follower struct {
	legs     *payment.Payment
	observed translate.Follower
	request  *Request
}

// Follow folds entries as the engine stores them, from the first one on.
func Follow(entries []record.JournalEntry) *Follower {
	f := &Follower{}
	for i, e := range entries {
		f.Apply(sdk.JournalEntry{
			Sequence: int32(i + 1), At: time.UnixMilli(e.At), Kind: e.Kind, Name: e.Name, Ref: e.Ref, Variables: e.Variables.AppendJSON(nil),
		})
	}
	return f
}

// Apply folds the next entry. The entries of a journal that is no payment's are ignored.
func (f *Follower) Apply(e sdk.JournalEntry) {
	converted := entry.Convert(e)
	if converted.Opens() {
		f.legs = &payment.Payment{}
	}
	if f.legs != nil {
		f.legs.Apply(converted)
		return
	}
	if OpensRequest(e) {
		f.request = &Request{}
	}
	if f.request != nil {
		f.request.Apply(e)
	}
	f.observed.Apply(e)
}

// Request is [Request.Payment], and nil for the journal of anything else.
func (f *Follower) Request() *payment.Payment {
	if f.request == nil {
		return nil
	}
	return f.request.Payment()
}

// IsPayment reports whether the journal is that of a payment.
func (f *Follower) IsPayment() bool { return f.legs != nil || f.observed.IsPayment() }

// Observe compares a payment with what a tracker has seen of it. A flow without legs announces only its states, and no updates.
func (f *Follower) Observe(changes *public.Tracker) public.Change {
	if f.legs == nil {
		return public.Unchanged
	}
	return changes.Observe(f.legs)
}

// Length is the sequence number of the last entry of a payment.
func (f *Follower) Length() int32 {
	if f.legs != nil {
		return f.legs.History.Length
	}
	return f.observed.Length()
}

// Status is that of a payment.
func (f *Follower) Status() contract.Status {
	if f.legs != nil {
		return f.legs.Status()
	}
	return f.observed.Status()
}

// Payment returns a payment. The caller must not change it.
func (f *Follower) Payment() *payment.Payment {
	if f.legs != nil {
		return f.legs
	}
	return f.observed.Payment()
}

// Idle reports whether no instance writes to a payment's journal, so that further entries are rare.
func (f *Follower) Idle() bool {
	if f.legs != nil {
		return f.legs.Flow.Ended && !f.legs.Flow.Settling
	}
	return f.observed.Idle()
}

// IsAside reports whether an entry is a client's that changes no status by itself, such as a refund or a note.
func IsAside(e sdk.JournalEntry) bool {
	return e.Kind == record.JournalClient && e.Sequence > 1 && !IsLate(e)
}
