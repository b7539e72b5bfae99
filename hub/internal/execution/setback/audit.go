package setback

import (
	"context"
	"time"

	"github.com/payhub/payhub/adapters/ams/ledger"
)

// A node that fails together with the server takes its newest mark with it. The outcomes that it has recorded are in the log, so the
// other nodes compare those with a server that has restarted.

const (
	// auditWait is how long payments wait for that audit, unless it is required. It then goes on beside them.
	auditWait = 20 * time.Second
	// auditTimeout bounds one attempt.
	auditTimeout = 10 * time.Minute
	// clockMargin covers the difference between the clocks of the engine and of this node.
	clockMargin = 10 * time.Second
	// unknownSeq stands for the number of an operation that is known only by its record. It exceeds every real one.
	unknownSeq = 1 << 52
)

// FindLost returns what the books lack of the payments and actions that have changed since a time.
type FindLost func(ctx context.Context, since time.Time) ([]ledger.Record, error)

// audit is the comparison that a restart of the server has made necessary. It is zero if none is due.
type audit struct {
	// from is the last observation before the restart. Its mark covers all earlier operations.
	from        sighting
	restartedAt time.Time
}

// sighting says when a node has seen some books on a server.
type sighting struct {
	Books  string `json:"books,omitempty"`
	Server string `json:"server,omitempty"`
	// At is in ms since the epoch.
	At int64 `json:"at,omitempty"`
}

func (a audit) isDue() bool { return !a.restartedAt.IsZero() }

// AuditWith sets the source of the audits. If they are required, payments wait for each for as long as it takes. A node without an
// operations store has no source, and relies on the audits of the others.
func (w *Witness) AuditWith(find FindLost, isRequired bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.findLost, w.requiresAudits = find, isRequired
	signal(w.wakeAudit)
}

// requireAudit follows a restart. An audit that is not finished yet keeps its beginning.
func (w *Witness) requireAudit() {
	w.audit = audit{from: w.lastAudited(), restartedAt: w.now()}
	signal(w.wakeAudit)
}

// lastAudited returns the last observation after which no restart is left to audit.
func (w *Witness) lastAudited() sighting {
	if w.audit.isDue() {
		return w.audit.from
	}
	return w.seen
}

// awaitsAudit reports whether payments wait for an audit that is not late yet.
func (w *Witness) awaitsAudit() bool {
	return w.findLost != nil && w.audit.isDue() && w.now().Sub(w.audit.restartedAt) < auditWait
}

// lacksRequiredAudit reports whether payments wait for an audit that is late.
func (w *Witness) lacksRequiredAudit() bool {
	return w.requiresAudits && w.audit.isDue() && w.now().Sub(w.audit.restartedAt) >= auditWait
}

func (w *Witness) runAudits(ctx context.Context) {
	var retry <-chan time.Time
	for {
		select {
		case <-ctx.Done():
			return
		case <-w.wakeAudit:
		case <-retry:
		}
		if err := w.runAudit(ctx); err != nil && ctx.Err() == nil {
			w.slog.Warn("a restarted ledger cannot be compared with the recorded payments yet", "error", err)
			retry = time.After(callTimeout)
		}
	}
}

func (w *Witness) runAudit(ctx context.Context) error {
	w.mu.Lock()
	due, find := w.audit, w.findLost
	w.mu.Unlock()
	if !due.isDue() || find == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, auditTimeout)
	defer cancel()
	lost, err := w.lostSince(ctx, find, due.from)
	if err != nil {
		return err
	}
	if len(lost) > 0 {
		if err := w.stopFor(ctx, lost); err != nil {
			return err
		}
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.audit == due { // Otherwise the server has restarted again.
		w.audit = audit{}
	}
	return nil
}

func (w *Witness) lostSince(ctx context.Context, find FindLost, from sighting) ([]ledger.Record, error) {
	books, err := w.books.Identity(ctx)
	if err != nil {
		return nil, err
	}
	if from.Books != "" && from.Books != books { // The tenant has moved to other books.
		return nil, nil
	}
	return find(ctx, time.UnixMilli(from.At).Add(-clockMargin))
}

// stopFor stops the ledger for the earliest of some lost records, apart from those whose loss an operator has accepted.
func (w *Witness) stopFor(ctx context.Context, lost []ledger.Record) error {
	if err := w.read(ctx, 0); err != nil {
		return err
	}
	w.mu.Lock()
	var earliest ledger.Mark
	for _, r := range lost {
		isEarlier := earliest.At == 0 || r.At.UnixMilli() < earliest.At
		if isEarlier && r.At.After(w.stop.LiftedAt) {
			earliest = ledger.Mark{Seq: unknownSeq, Reference: r.Key(), At: r.At.UnixMilli()}
		}
	}
	if earliest.At != 0 {
		w.missing = append(w.missing, earliest)
	}
	w.mu.Unlock()
	return w.recordStop(ctx)
}
