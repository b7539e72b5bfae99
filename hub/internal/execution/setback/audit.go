package setback

import (
	"context"
	"slices"
	"time"

	"github.com/payhub/payhub/adapters/ams/ledger"
)

// A node that fails together with the server takes its newest mark with it. The outcomes that it has recorded are in the log, so the
// other nodes compare those with a server that has restarted.

const (
	// auditWait is how long that audit may take before the ledger is reported as stopped.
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
	// server identifies the restart. It is the same on every node.
	server string
}

// sighting says when a node has seen some books on a server.
type sighting struct {
	Books  string `json:"books,omitempty"`
	Server string `json:"server,omitempty"`
	// At is in ms since the epoch.
	At int64 `json:"at,omitempty"`
}

func (a audit) isDue() bool { return !a.restartedAt.IsZero() }

// AuditWith sets the source of the audits. Payments wait for each, until it ends or is waived. A node without an operations store has no
// source, and relies on the audits of the others.
func (w *Witness) AuditWith(find FindLost) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.findLost = find
	signal(w.wakeAudit)
}

// requireAudit follows a restart. An audit that is not finished yet keeps its beginning.
func (w *Witness) requireAudit() {
	w.audit = audit{from: w.lastAudited(), restartedAt: w.now(), server: w.own.server}
	signal(w.wakeAudit)
}

// lastAudited returns the last observation after which no restart is left to audit.
func (w *Witness) lastAudited() sighting {
	if w.audit.isDue() {
		return w.audit.from
	}
	return w.seen
}

// awaitsAudit reports whether payments wait for an audit.
func (w *Witness) awaitsAudit() bool {
	return w.findLost != nil && w.audit.isDue() && !slices.Contains(w.stop.waived, w.audit.server)
}

func (w *Witness) isAuditLate() bool {
	return w.awaitsAudit() && w.now().Sub(w.audit.restartedAt) >= auditWait
}

// LateAudit returns the restarted server if the ledger is stopped only because its audit is late, and otherwise "".
func (w *Witness) LateAudit() (server string) {
	if w == nil {
		return ""
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.stop.Active || len(w.missing) > 0 || !w.isAuditLate() {
		return ""
	}
	return w.audit.server
}

// WaiveAudit lets the payments of all nodes continue on a restarted server. The audit stays due, and still stops the ledger if it finds
// a loss. It is idempotent.
func (w *Witness) WaiveAudit(ctx context.Context, server, action string) error {
	if err := w.log.appendWaiver(ctx, server, action); err != nil {
		return err
	}
	return w.read(ctx, 0)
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
