// Package admitted tells an account system's adapter that a call belongs to a payment with legs.
//
// Package guard keeps registers so that a hold ends once and a reference is used once. Admission already guarantees both for such a
// payment, so the guard skips its registers. The information travels in the context, because sites implement ams.System, and
// adapters may be wrapped.
package admitted

import (
	"context"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract/money"
)

// Operation is what the journal knows about the operation that is sent or queried.
type Operation struct {
	Kind      ams.Operation
	Reference ams.Reference
	// Target is the hold of a booking or release, or the original of a reversal. Hold is the hold of that original, if it has one.
	Target     ams.Reference
	TargetKind ams.Operation
	Hold       ams.Reference
	Account    ams.Account
	Amount     money.Amount
	// Quoted is the fee that the system has quoted for the debit.
	Quoted money.Amount
	Since  time.Time
	// PaidAt is when the payer paid on a rail. It is zero for any other payer.
	PaidAt time.Time
	// Rejections counts how often the system has rejected this booking or release.
	Rejections int
	// Routes are those of the legs that the operation executes; see [Call].
	Routes []string
	// Restored is true if the hub was restored from a backup, so that the operation may be older than the payment's lookup.
	Restored bool
	// Transfer is the request of a transfer.
	Transfer ams.TransferRequest
}

// Memos are write-once values that an adapter keeps with a payment. The interface is that of guard.Notes.
type Memos interface {
	Once(ctx context.Context, name string, value []byte) (there []byte, written bool, err error)
	Read(ctx context.Context, name string) ([]byte, error)
}

type (
	operationKey struct{}
	memosKey     struct{}
)

// With returns a context for a call about an operation.
func With(ctx context.Context, o Operation) context.Context {
	return context.WithValue(ctx, operationKey{}, o)
}

// From returns the operation of a call, if it has one.
func From(ctx context.Context) (Operation, bool) {
	o, ok := ctx.Value(operationKey{}).(Operation)
	return o, ok
}

// WithMemos returns a context whose calls keep their memos with one payment.
func WithMemos(ctx context.Context, m Memos) context.Context {
	return context.WithValue(ctx, memosKey{}, m)
}

// Routed are the memos of the calling context, and Otherwise for a context that has none.
type Routed struct{ Otherwise Memos }

func (r Routed) of(ctx context.Context) Memos {
	if m, ok := ctx.Value(memosKey{}).(Memos); ok {
		return m
	}
	return r.Otherwise
}

// Once implements Memos.
func (r Routed) Once(ctx context.Context, name string, value []byte) (there []byte, written bool, err error) {
	return r.of(ctx).Once(ctx, name, value)
}

// Read implements Memos.
func (r Routed) Read(ctx context.Context, name string) ([]byte, error) {
	return r.of(ctx).Read(ctx, name)
}
