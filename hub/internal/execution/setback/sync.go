package setback

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/payhub/payhub/adapters/ams/ledger"
)

// maxRecordedMarks bounds the entry of a stop.
const maxRecordedMarks = 8

// Run records stops and shares marks until ctx ends. It makes no call while the ledger is idle.
func (w *Witness) Run(ctx context.Context) {
	var audits sync.WaitGroup
	defer audits.Wait()
	audits.Go(func() { w.runAudits(ctx) })
	for {
		var due <-chan time.Time
		w.mu.Lock()
		if len(w.missing) > 0 || !w.own.shareAt.IsZero() {
			due = time.After(probeInterval)
		}
		w.mu.Unlock()
		select {
		case <-ctx.Done():
			return
		case <-w.wake:
		case <-due:
		}
		serverFails := w.probe(ctx) != nil
		if err := errors.Join(w.share(ctx, serverFails), w.recordStop(ctx)); err != nil && ctx.Err() == nil {
			w.slog.Warn("the marks of a ledger cannot be written to the log", "error", err)
		}
		w.refresh(ctx, idleTTL)
	}
}

// Close shares what this node alone knows.
func (w *Witness) Close(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, probeInterval)
	defer cancel()
	if err := errors.Join(w.share(ctx, true), w.recordStop(ctx)); err != nil {
		w.slog.Warn("the newest mark of a ledger is only in this node's data folder", "error", err)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.file.close()
}

// probe checks the marks if no payment does.
func (w *Witness) probe(ctx context.Context) error {
	w.mu.Lock()
	guardsOwnMark := w.own.server != "" && !w.own.shareAt.IsZero() && w.now().Sub(time.UnixMilli(w.seen.At)) >= probeInterval
	due := guardsOwnMark || w.view.unchecked
	w.view.unchecked = false
	w.mu.Unlock()
	if !due {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, probeInterval)
	defer cancel()
	return w.books.Health(ctx)
}

// share writes this node's newest mark to the log if that is due, or early.
func (w *Witness) share(ctx context.Context, early bool) error {
	w.mu.Lock()
	now, own, lifts := w.now(), w.own, w.lifts
	w.mu.Unlock()
	if own.shareAt.IsZero() || !early && now.Before(own.shareAt) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	err := w.log.appendMark(ctx, now, entry{Mark: own.newest, Lifts: lifts})
	w.mu.Lock()
	defer w.mu.Unlock()
	if err == nil {
		w.own.shared = own.newest
	}
	w.own.shareAt = time.Time{}
	if w.own.newest != w.own.shared {
		w.own.shareAt = now.Add(shareDelay)
	}
	return err
}

// recordStop writes the marks that this node has found missing to the log.
func (w *Witness) recordStop(ctx context.Context) error {
	w.mu.Lock()
	missing, lifts, known := slices.Clone(w.missing), w.lifts, w.view.known
	w.mu.Unlock()
	if len(missing) == 0 || !known {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	slices.SortFunc(missing, func(a, b ledger.Mark) int { return cmp.Compare(a.Seq, b.Seq) })
	intactUntil, err := w.books.IntactUntil(ctx, missing[0])
	if err != nil {
		return err
	}
	stop := stopEntry{Lifts: lifts, Missing: missing[max(0, len(missing)-maxRecordedMarks):], IntactUntil: intactUntil}
	if err := w.log.appendStop(ctx, stop); err != nil {
		return err
	}
	if err := w.read(ctx, 0); err != nil {
		return err
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.missing = without(w.missing, missing)
	return nil
}

// refresh reads the log if that is due. After a failure, a node that has a current view goes on with its own marks.
func (w *Witness) refresh(ctx context.Context, ttl time.Duration) {
	if !w.readIsDue(ttl) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	if err := w.read(ctx, ttl); err != nil && !errors.Is(ctx.Err(), context.Canceled) {
		w.slog.Warn("the marks of a ledger cannot be read from the log", "error", err)
	}
}

func (w *Witness) readIsDue(ttl time.Duration) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	now, v := w.now(), w.view
	if v.failing || w.stop.Active {
		ttl = readTTL
	}
	if v.current {
		return now.Sub(v.readAt) >= ttl
	}
	return !now.Before(v.settledAt) && (!v.failing || now.Sub(v.readAt) >= probeInterval)
}

// read reads the log, unless another caller has done so within a TTL. With a TTL of 0 it always does.
func (w *Witness) read(ctx context.Context, ttl time.Duration) error {
	select {
	case w.reading <- struct{}{}:
		defer func() { <-w.reading }()
	case <-ctx.Done():
		return ctx.Err()
	}
	if ttl > 0 && !w.readIsDue(ttl) {
		return nil
	}
	w.mu.Lock()
	began, wasCurrent := w.now(), w.view.current
	w.mu.Unlock()
	if !wasCurrent {
		w.cursor = cursor{}
	}
	stop, marks, err := w.log.read(ctx, began, &w.cursor)
	if err == nil && w.adopt(stop, marks) && !wasCurrent {
		_ = w.probe(ctx) // A payout need not call the ledger first. If that is down, its next transaction checks the marks.
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.view.readAt, w.view.failing = w.now(), err != nil
	if err == nil && !began.Before(w.view.settledAt) {
		w.view.current = true
	}
	if w.view.unchecked {
		w.poke()
	}
	return err
}

// adopt takes over what the log says, and reports whether there are marks to check.
func (w *Witness) adopt(stop Stop, marks []ledger.Mark) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if stop.lifts() > w.lifts {
		w.marks, w.missing, w.own = nil, nil, ownMark{server: w.own.server}
	}
	if w.audit.restartedAt.Before(stop.LiftedAt) { // An operator has repaired or accepted whatever that restart has lost.
		w.audit = audit{}
	}
	if stop.Active && !w.stop.Active {
		w.slog.Error("a ledger was set back, and its payments wait; run payhub place resume-ledger", "intactUntil", stop.IntactUntil)
	}
	w.stop, w.lifts, w.view.known = stop, stop.lifts(), true
	w.marks = append(without(w.marks, marks), marks...)
	w.view.unchecked = len(w.marks) > 0
	return w.view.unchecked
}

// Last checks the books now, and returns their last stop as the log has it.
func (w *Witness) Last(ctx context.Context) (Stop, error) {
	if err := w.read(ctx, 0); err != nil {
		return Stop{}, err
	}
	if err := errors.Join(w.books.Health(ctx), w.recordStop(ctx)); err != nil {
		return Stop{}, err
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.stop, nil
}

// Lift ends the stop with a number on all nodes, and makes the books as they are now the new reference. It is idempotent.
func (w *Witness) Lift(ctx context.Context, number int, action string) error {
	if err := w.log.appendLift(ctx, number, action); err != nil {
		return err
	}
	if _, err := w.Last(ctx); err != nil {
		return err
	}
	w.mu.Lock()
	if w.own.newest != w.own.shared {
		w.own.shareAt = w.now()
	}
	w.mu.Unlock()
	return w.share(ctx, true)
}
