// Package breaks declares the actions on what does not agree: exceptions, breaks, statements, and the close of a day.
package breaks

import (
	"context"
	"slices"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/books/dayclose"
	"github.com/payhub/payhub/hub/internal/books/reconcile"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/hub/internal/execution/submission"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/operators/action/payments"
	"github.com/payhub/payhub/internal/ops"
)

// Kinds declares the actions of this package.
type Kinds struct {
	Store    *ops.Store
	Payments *payments.Kinds
	Rails    places.Set
	Now      func() time.Time
	// OpenWork reads a tenant's list of work.
	OpenWork func(ctx context.Context, tenant string) dayclose.OpenWork
	// Exceptions and Reconciler are nil on a node without tenants.
	Exceptions ExceptionQueue
	Reconciler *reconcile.Service
	// Submissions learn of the rows that are matched to their members. It may be nil.
	Submissions *submission.Service
}

// ExceptionQueue resolves the messages that correlated with no payment.
type ExceptionQueue interface {
	// Decide executes a decision once for each ActionID. It returns the result, and whether that has settled the message. The error is
	// [sdk.ErrNotFound] if no message with this key is in the queue.
	Decide(ctx context.Context, key string, d contract.InboxDecision) (got string, settled bool, err error)
	// Obstacle returns why a message cannot be compensated or refunded, or "".
	Obstacle(action contract.InboxAction, m contract.Inbound, payment sdk.InstanceView) string
}

// All returns the declarations.
func (k *Kinds) All() []action.Declaration {
	return []action.Declaration{k.Settle(), k.Book(), k.AssignBreak(), k.NoteBreak(), k.AcceptStatement(), k.WithdrawStatement(), k.SignDay()}
}

// ErrCannotReconcile rejects a request to a node without a reconciler.
var ErrCannotReconcile = action.Unsupported("use a node with the role hub, tenants and an operations store", "this node cannot reconcile")

// maxBreaks bounds the breaks of one action.
const maxBreaks = 200

// Selection names the breaks of an action.
type Selection struct {
	Reason string   `json:"reason"`
	IDs    []string `json:"ids"`
}

// selected returns the breaks of an action. It fails unless the caller can see all of them.
func (k *Kinds) selected(ctx context.Context, s Selection) ([]ops.BreakCase, error) {
	ids := slices.Compact(slices.Sorted(slices.Values(s.IDs)))
	if len(ids) == 0 || len(ids) > maxBreaks {
		return nil, action.Invalid("ids must name 1 to %d breaks", maxBreaks)
	}
	cases, err := ops.NewBreakCases(k.Store).Find(ctx, ids)
	if err != nil {
		return nil, err
	}
	for _, id := range ids {
		if !slices.ContainsFunc(cases, func(c ops.BreakCase) bool { return c.ID == id }) {
			return nil, action.NotFound("see GET /api/v1/breaks", "break %q was not found", action.Short(id))
		}
	}
	return cases, nil
}
