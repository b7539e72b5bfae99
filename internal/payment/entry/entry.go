// Package entry converts the engine's journal entries for package payment. Packages journal and observer are both built on it.
package entry

import (
	"context"
	"errors"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/internal/payment"
)

// The namespaces of the idempotency keys of payments. They never change.
const (
	APITransfer   = "transfer"
	APIRefund     = "refund"
	APICollection = "collection"
)

// Message, followed by its name and state, is the entry that records a scheme's or provider's message about the money. It decides nothing.
const Message = "message "

// Convert converts an entry for package payment.
func Convert(e sdk.JournalEntry) payment.Entry {
	return payment.Entry{Sequence: e.Sequence, At: e.At.UnixMilli(), Kind: e.Kind, Name: e.Name, Ref: e.Ref, Variables: e.Variables}
}

// WithLegs returns the payment of an instance whose legs the hub executes, and nil for any other instance.
func WithLegs(view sdk.InstanceView) *payment.Payment {
	if len(view.Journal) == 0 || !Convert(view.Journal[0]).Opens() {
		return nil
	}
	return Fold(view.Journal)
}

// Fold applies the entries of a journal that opens with [payment.Terms].
func Fold(entries []sdk.JournalEntry) *payment.Payment {
	p := &payment.Payment{}
	for _, e := range entries {
		p.Apply(Convert(e))
	}
	return p
}

// Engine finds instances by their idempotency keys; *sdk.Client is one.
type Engine interface {
	Lookup(ctx context.Context, key sdk.OnceKey) (sdk.InstanceView, error)
}

// ReadPayment returns the subject's payment. That is nil if there is none, or if the engine has forgotten it.
func (s Subject) ReadPayment(ctx context.Context, engine Engine) (*payment.Payment, sdk.InstanceView, error) {
	if s.Payment == nil {
		return nil, sdk.InstanceView{}, nil
	}
	view, err := engine.Lookup(ctx, KeyOfParent(s.Payment))
	if err != nil && !errors.Is(err, sdk.ErrNotFound) {
		return nil, view, err
	}
	if p := WithLegs(view); p != nil && p.History.AcceptedAt == s.AcceptedAt {
		return p, view, nil
	}
	return nil, view, nil
}

// IsRecord reports whether a record is a journal entry.
func IsRecord(r *record.Record) bool {
	return r.ValueType == record.JournalValue && r.Type == record.Event && r.Intent == record.JournalAppended
}

// OfRecord converts an exported JOURNAL APPENDED record. It returns false for every other record.
func OfRecord(r *record.Record) (sdk.JournalEntry, bool) {
	v, ok := r.Value.(*record.Journal)
	if !ok || r.Type != record.Event || r.Intent != record.JournalAppended {
		return sdk.JournalEntry{}, false
	}
	return sdk.JournalEntry{
		Sequence: v.Sequence, At: time.UnixMilli(r.Timestamp).UTC(), Kind: v.Kind, Name: v.Name, Ref: v.Ref, Variables: v.Variables.AppendJSON(nil),
	}, true
}
