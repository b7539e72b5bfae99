// Package railview gives a rail whose provider calls it directly, as a scheme does, its own part of a payment with legs. Such a rail reads
// a [Payment] and stores memos. It never sees the journal, and it can add nothing that admission reads as a result.
package railview

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/entry"
)

const (
	// maxSignals bounds the memos that decide nothing, because every job carries its payment's journal.
	maxSignals   = 100
	storeTimeout = 10 * time.Second
)

// Payment is what one rail may know of a payment.
type Payment struct {
	// Key is the engine's key of the payment.
	Key     int64
	ID      string
	Details json.RawMessage
	// Incoming is true if the payer is on a rail. Converts is true if the rail converts the payout.
	Incoming, Converts bool
	Status             contract.Status
	// Final is empty while the payment is not final, and ChangedAt is when that last changed.
	Final                 contract.State
	AcceptedAt, ChangedAt time.Time
	// Operations are the payouts or the collection on the rail.
	Operations []Operation
	Memos      payment.Memos
	// Restored is true if a restore may have lost memos. Auditing is true while it may have lost operations too.
	Restored, Auditing bool
	// Void is true if the payment has moved no money and will move none.
	Void bool
	// Full is true if the payment should get only the memos that decide an outcome.
	Full bool
}

// Operation is a payout or a collection.
type Operation struct {
	Reference string
	Attempt   int
	// Sent is true if the payment can no longer give it up by itself. Accepted is true if it is pending or done.
	Sent, Accepted bool
	// Unconfirmed is true if its outcome still needs the provider's word, as after an operator's decision.
	Unconfirmed bool
}

// Of returns a rail's view of an instance, and nil unless that is a payment with legs.
func Of(view sdk.InstanceView, rail string) *Payment {
	p := entry.WithLegs(view)
	if p == nil {
		return nil
	}
	entries := make([]payment.Entry, len(view.Journal))
	for i, e := range view.Journal {
		entries[i] = entry.Convert(e)
	}
	seen := &Payment{
		Key: view.Key, ID: p.Terms.TransactionID, Details: p.Terms.Details, Incoming: p.Terms.PayerRail != "", Converts: p.Terms.Converts(),
		Status: p.Status(), Final: p.History.Final,
		AcceptedAt: time.UnixMilli(p.History.AcceptedAt), ChangedAt: time.UnixMilli(p.History.CompletedAt()),
		Memos: payment.MemosOf(entries, rail), Full: p.Signals >= maxSignals,
		Restored: !payment.RestoredAt(entries).IsZero(), Auditing: p.Restore != nil, Void: payment.IsVoid(p),
	}
	for _, o := range p.Operations {
		if p.PlaceOf(o).Rail != rail || o.Kind == payment.Reverse {
			continue
		}
		seen.Operations = append(seen.Operations, Operation{
			Reference: o.Reference, Attempt: o.Attempt, Unconfirmed: o.ByOperator || o.Unverified,
			Sent: o.State != payment.Unsent && o.State != payment.Void, Accepted: o.State == payment.Pending || o.State == payment.Done,
		})
	}
	return seen
}

// Engine keeps the payments; *sdk.Client is one.
type Engine interface {
	Lookup(ctx context.Context, key sdk.OnceKey) (sdk.InstanceView, error)
	LookupInstance(ctx context.Context, processInstanceKey int64) (sdk.InstanceView, error)
	AppendJournal(ctx context.Context, entry sdk.Append) (variables []byte, appended bool, err error)
}

// Payments is one rail's access to its payments.
type Payments struct {
	Engine Engine
	Rail   string
}

// Get returns a payment by its key, and nil unless that has legs.
func (s Payments) Get(ctx context.Context, key int64) (*Payment, error) {
	view, err := s.Engine.LookupInstance(ctx, key)
	return Of(view, s.Rail), err
}

// Find returns the payment under the first of some keys that the engine knows, and nil unless that has legs.
func (s Payments) Find(ctx context.Context, keys ...sdk.OnceKey) (*Payment, error) {
	for _, key := range keys {
		if key.Key == "" {
			continue
		}
		view, err := s.Engine.Lookup(ctx, key)
		if !errors.Is(err, sdk.ErrNotFound) {
			return Of(view, s.Rail), err
		}
	}
	return nil, nil
}

// Memo is what a callback has said.
type Memo struct {
	Name  string
	Value any
	// Reference names the operation that must be queried for it, if there is one.
	Reference string
	// Replaces is true if it replaces an earlier value. Otherwise the first one stays.
	Replaces bool
}

// Store adds a memo to a payment and wakes its job. It outlasts ctx, because a provider may send each callback only once.
func (s Payments) Store(ctx context.Context, key int64, m Memo) error {
	text, err := json.Marshal(m.Value)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), storeTimeout)
	defer cancel()
	signal := payment.Signal{Reference: m.Reference, Memos: []payment.Memo{{Rail: s.Rail, Name: m.Name, Value: text}}}
	_, _, err = s.Engine.AppendJournal(ctx, sdk.Append{Instance: key, Name: m.Name, Variables: signal, Signal: true, Unique: !m.Replaces})
	return err
}
