// Package archive reads the payments that have left the engine, from the operations store.
//
// The engine is always read first. A nil *Archive is that of a hub without a store, and has no records.
package archive

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
)

// OptionalTimeout bounds a query that its caller can do without.
const OptionalTimeout = 500 * time.Millisecond

// ErrUnavailable means that the store cannot be read, or is behind the engine.
var ErrUnavailable = errors.New("the operations store, which has the payments that have left the engine, is unavailable")

// Archive is an operations store, read as the record of old payments. It is safe for concurrent use.
type Archive struct {
	// StoreRetention is how long the store keeps a payment. Zero means for ever.
	StoreRetention time.Duration

	store     *ops.Store
	retention time.Duration
	now       func() time.Time
	// skipUntil opens the circuit breaker of the query that each new payment makes. It is in ms since the epoch.
	skipUntil atomic.Int64
}

// New returns the archive in a store, or nil without one. retention is the engine's, of idempotency keys.
func New(store *ops.Store, retention time.Duration, now func() time.Time) *Archive {
	if store == nil {
		return nil
	}
	return &Archive{store: store, retention: retention, now: now}
}

// Record is a payment, a refund's request or a request to pay.
type Record = ops.Transfer

func unavailable(err error) error { return fmt.Errorf("%w: %w", ErrUnavailable, err) }

// final reports whether a record has ended with a known outcome.
func final(r Record) bool {
	return r.EndedAt > 0 && (r.Request || contract.State(r.State).Final())
}

// Expired reports whether a record is old enough to have left the engine. A younger one that the engine lacks was lost in a restore.
func (a *Archive) Expired(r Record) bool {
	return final(r) && a.IsOnlyRecord(time.UnixMilli(r.EndedAt))
}

// IsOnlyRecord reports whether a payment of some time may have left the engine, so that only the store can have it.
func (a *Archive) IsOnlyRecord(of time.Time) bool {
	return a != nil && a.now().Sub(of) >= a.retention
}

// Keeps reports whether the store still has the payments from some time on.
func (a *Archive) Keeps(from time.Time) bool {
	if a == nil {
		return false
	}
	return a.StoreRetention == 0 || a.now().Sub(from) < a.StoreRetention
}

// IsOld reports whether an adjustable payment was COMMITTED so long ago that it may have left the engine.
func (a *Archive) IsOld(p *payment.Payment) bool {
	if a == nil || p.CheckAdjustable() != nil || p.History.Final != contract.Committed {
		return false
	}
	return a.IsOnlyRecord(time.UnixMilli(p.History.ChangedAt))
}

// Payment returns a final payment that has an id and satisfies a condition, or sdk.ErrNotFound. An id has several records if its key was
// used again while the store was down. A COMMITTED one counts then, because their operations have the same references.
func (a *Archive) Payment(ctx context.Context, id string, matches func(*payment.Payment) bool) (Record, error) {
	records, err := a.records(ctx, id)
	if err != nil {
		return Record{}, err
	}
	var found Record
	for _, r := range records {
		if r.Request || !final(r) || found.State == string(contract.Committed) {
			continue
		}
		if matches(r.Payment) {
			found = r
		}
	}
	if found.Payment == nil {
		return found, sdk.ErrNotFound
	}
	return found, nil
}

// Request returns the ended refund or request to pay that a tenant has made under an id, or sdk.ErrNotFound.
func (a *Archive) Request(ctx context.Context, tenant, id string) (Record, error) {
	records, err := a.records(ctx, id)
	if err != nil {
		return Record{}, err
	}
	for _, r := range records {
		caller := r.PayeeTenant
		if r.Details.Original != "" {
			caller = r.Tenant
		}
		if r.Request && final(r) && caller == tenant {
			return r, nil
		}
	}
	return Record{}, sdk.ErrNotFound
}

func (a *Archive) records(ctx context.Context, ids ...string) ([]Record, error) {
	if a == nil {
		return nil, nil
	}
	records, err := a.store.TransfersByID(ctx, ids...)
	if err != nil {
		return nil, unavailable(err)
	}
	return records, nil
}

// Refunds returns what the refunds of a payment have reserved, oldest first. It has only those whose transfer was started.
func (a *Archive) Refunds(ctx context.Context, p *payment.Payment) ([]payment.Refund, error) {
	if a == nil {
		return nil, nil
	}
	transfers, err := a.store.RefundsOf(ctx, p.Terms.TransactionID)
	if err != nil {
		return nil, unavailable(err)
	}
	var refunds []payment.Refund
	for _, t := range transfers {
		if draw, drawsHere := t.Payment.Terms.ReservedIn(p); drawsHere {
			refunds = append(refunds, draw)
		}
	}
	return refunds, nil
}

// Returns returns the payments that book the returns of a payment, oldest first.
func (a *Archive) Returns(ctx context.Context, id string) ([]*payment.Payment, error) {
	if a == nil {
		return nil, nil
	}
	returns, err := a.store.ReturnsOf(ctx, id)
	if err != nil {
		return nil, unavailable(err)
	}
	return returns[id], nil
}

// FailedActions lists the operators' actions on a payment that have failed, or whose instance was cancelled.
func (a *Archive) FailedActions(ctx context.Context, id string) (actions []ops.Action, _ error) {
	if a == nil {
		return nil, nil
	}
	filter := ops.ActionFilter{State: string(contract.ActionStateFailed), Target: id}
	for page := (ops.Page{}); ; {
		found, err := a.store.Actions(ctx, filter, page)
		if err != nil {
			return nil, unavailable(err)
		}
		actions = append(actions, found.Items...)
		if page.After = found.Next; page.After == "" {
			return actions, nil
		}
	}
}

// Debts lists the receivables that the hub still collects, oldest first.
func (a *Archive) Debts(ctx context.Context) ([]ops.Debt, error) {
	if a == nil {
		return nil, nil
	}
	return a.store.Debts(ctx)
}

// EachWithRunningFlow visits the COMMITTED payments whose flow has not ended.
func (a *Archive) EachWithRunningFlow(ctx context.Context, visit func(p *payment.Payment, instance int64)) error {
	if a == nil {
		return nil
	}
	return a.store.EachWithRunningFlow(ctx, visit)
}

// DebtInCollection returns a receivable that the hub still collects from an account; nil if the store has none.
func (a *Archive) DebtInCollection(ctx context.Context, tenant, account string) (*ops.Receivable, error) {
	if a == nil {
		return nil, nil
	}
	debt, err := a.store.DebtInCollection(ctx, tenant, account)
	if errors.Is(err, ops.ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, unavailable(err)
	}
	return &debt, nil
}

// The store is usually some hundred milliseconds behind the engine.
const (
	catchUpTimeout = 5 * time.Second
	catchUpPoll    = 50 * time.Millisecond
)

// checkComplete fails if the store is known to lack records, any of which may be a refund.
func (a *Archive) checkComplete(ctx context.Context) error {
	progress, err := a.store.ReadTopics(ctx)
	if err != nil {
		return unavailable(err)
	}
	for _, missing := range progress.Missing {
		if missing > 0 {
			return unavailable(errors.New("it lacks records, which may be of an earlier refund; rebuild it"))
		}
	}
	return nil
}

// AwaitInstance waits until the store has a process instance, and fails if it lacks anything before that.
func (a *Archive) AwaitInstance(ctx context.Context, key int64) error {
	ctx, cancel := context.WithTimeout(ctx, catchUpTimeout)
	defer cancel()
	for {
		_, err := a.store.Instance(ctx, key)
		if err == nil {
			return a.checkComplete(ctx)
		}
		if !errors.Is(err, ops.ErrNotFound) {
			return unavailable(err)
		}
		select {
		case <-ctx.Done():
			return unavailable(errors.New("it is behind the engine; check that its exporter is not paused"))
		case <-time.After(catchUpPoll):
		}
	}
}
