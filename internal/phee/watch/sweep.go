// Package watch looks after payments that their own flows do not bring to a true end: those that stall, leave a hold open, change
// late, or reuse the keys of an earlier payment.
package watch

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/entry"
	"github.com/payhub/payhub/internal/phee/current"
	"github.com/payhub/payhub/internal/phee/observer"
	"github.com/payhub/payhub/internal/platform/periodic"
)

const (
	// holdCheckDelay is how long after a flow's end its open hold is checked. A response that is on its way settles most of them.
	holdCheckDelay = time.Minute
	// pausePerOpenPayment spaces the visits out, so that a payroll which is pending overnight does not keep a core busy.
	pausePerOpenPayment = 20 * time.Millisecond
	// lateWindow is how far back a hub that starts looks for late changes that are not in their journals yet.
	lateWindow = 7 * 24 * time.Hour
)

// paymentSweep visits the payments in the operations store that need attention. The store only names candidates: each step reads the
// engine and is idempotent, so several nodes may sweep at once.
type paymentSweep struct {
	client     *sdk.Client
	store      *ops.Store
	stall      time.Duration // 0 raises no incidents
	hasStalled HasStalled
	recorded   map[int64]int64 // the late changes that this node has recorded
	visited    time.Time       // when the open payments were visited last
	open       int             // how many there were
}

// HasStalled reports whether a payment with legs has a fault, if its journal has not grown since a time.
type HasStalled func(ctx context.Context, p *payment.Payment, instance int64, since time.Time) (bool, error)

// Sweep returns the periodic job. Each run records late changes, and some visit the open payments. stall is how long a payment may make
// no progress; 0 is any time.
func Sweep(client *sdk.Client, store *ops.Store, stall time.Duration, hasStalled HasStalled) periodic.Func {
	s := &paymentSweep{client: client, store: store, stall: stall, hasStalled: hasStalled, visited: time.Now()}
	return func(ctx context.Context, _ time.Time) error {
		return errors.Join(s.recordLateChanges(ctx), s.visitOpen(ctx))
	}
}

func (s *paymentSweep) recordLateChanges(ctx context.Context) error {
	changes, err := s.store.ReadLateChanges(ctx, time.Now().Add(-lateWindow).UnixMilli())
	if err != nil {
		return err
	}
	for instance, at := range changes {
		if s.recorded[instance] == at {
			continue
		}
		if failure := current.Record(ctx, s.client, instance); failure != nil && !errors.Is(failure, sdk.ErrNotFound) {
			delete(changes, instance)
			err = failure
		}
	}
	s.recorded = changes
	return err
}

func (s *paymentSweep) visitOpen(ctx context.Context) (err error) {
	every, now := holdCheckDelay, time.Now()
	if s.stall > 0 {
		every = min(every, s.stall)
	}
	if now.Sub(s.visited) < max(every, time.Duration(s.open)*pausePerOpenPayment) {
		return nil
	}
	s.visited, s.open = now, 0
	filter := ops.TransferFilter{
		States:  []string{string(contract.Received), string(contract.Reserved), string(contract.InDoubt)},
		Started: ops.Period{To: now.Add(-every).UnixMilli()},
	}
	for page := (ops.Page{Limit: 1000}); ; {
		list, listErr := s.store.Transfers(ctx, filter, page)
		s.open += len(list.Items)
		for i := range list.Items {
			if failure := s.visit(ctx, &list.Items[i], now); failure != nil && !errors.Is(failure, sdk.ErrNotFound) && !errors.Is(failure, sdk.ErrJournalMoved) {
				err = failure
			}
		}
		if page.After = list.Next; listErr != nil || list.Next == "" {
			return errors.Join(err, listErr)
		}
	}
}

// visit pins an ended payment and starts the check of its open hold, or raises an incident at a flow that makes no progress. One that
// is in doubt waits for an operator already.
func (s *paymentSweep) visit(ctx context.Context, t *ops.Transfer, now time.Time) error {
	abandoned := t.EndedAt > 0 && now.Sub(time.UnixMilli(t.EndedAt)) >= holdCheckDelay
	quiet := t.EndedAt == 0 && s.stall > 0 && !t.HasIncident && t.State != string(contract.InDoubt) && now.Sub(time.UnixMilli(t.StartedAt)) >= s.stall
	if !abandoned && !quiet {
		return nil
	}
	view, err := s.client.LookupInstance(ctx, t.InstanceKey)
	if err != nil {
		return err
	}
	// The settlement flow looks after a payment with legs once its flow has ended, and a pending operation has a deadline of its own.
	if p := entry.WithLegs(view); p != nil {
		if view.Ended || p.AwaitsPlace() {
			return nil
		}
		if hasStalled, err := s.hasStalled(ctx, p, view.Key, now.Add(-s.stall)); !hasStalled || err != nil {
			return err
		}
	}
	if view.Ended {
		p := observer.Of(view)
		if err := announceDispute(ctx, s.client, p); err != nil {
			return err
		}
		if p.Length > 0 && !p.Pinned {
			err = current.Record(ctx, s.client, view.Key)
		}
		if t.Late != nil && p.Decision.Decision == "" {
			return err // the late message settles the hold, unless an operator has dismissed it and decided
		}
		return errors.Join(err, checkEnded(ctx, s.client, view))
	}
	if n := len(view.Journal); n > 0 && quiet && !view.Stuck && now.Sub(view.Journal[n-1].At) >= s.stall {
		_, _, err = s.client.AppendJournal(ctx, sdk.Append{
			Instance: view.Key, Name: observer.EntryStalled, Sequence: int32(n + 1),
			Incident: fmt.Sprintf("The payment has made no progress for %s (hub.stallTimeout). Check that its job has a worker. "+
				"This incident is resolved when the payment continues.", s.stall),
		})
	}
	return err
}
