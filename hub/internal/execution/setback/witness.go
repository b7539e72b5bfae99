// Package setback stops the payments of a built-in ledger that lacks what it has confirmed, as after a restore of its database.
//
// Each node has one [Witness] for each ledger. It gives every transaction the newest marks that it knows, and gets a newer one back.
// It keeps that mark in a file at once, and shares it through the engine's log within [shareDelay], or as soon as the ledger stops
// responding. A node that finds the server restarted waits for the marks of the others before it writes again, and compares the
// books with the outcomes that were recorded since it last saw them.
//
// A missing mark is a stop in the log, which only [Witness.Lift] ends. Marks from before a lift no longer count.
package setback

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/payhub/payhub/adapters/ams/ledger"
	"github.com/payhub/payhub/hub/internal/records/register"
)

const (
	// readTTL is how long a node may not know of a stop or a lift by another node.
	readTTL = 10 * time.Second
	// idleTTL replaces it for the metrics of a ledger that works and has no payments.
	idleTTL = time.Minute
	// shareDelay bounds the commands for marks, whatever the number of payments is.
	shareDelay = 30 * time.Second
	// probeInterval is how often a node with a mark that it has not shared checks the server, and how long it waits for the response.
	probeInterval = time.Second
	// settleTime lets every other node probe a restarted server, and record what it finds.
	settleTime  = 3 * time.Second
	callTimeout = 5 * time.Second
)

// ErrStopped is why a call must wait. It is never the fault of a payment.
var ErrStopped = errors.New("its ledger is stopped")

// Stop is the last stop of a ledger. It is zero if there was none.
type Stop struct {
	// Number counts the ledger's stops from 1.
	Number int
	Active bool
	// Missing are marks that the ledger lacked. It had everything from before IntactUntil.
	Missing     []ledger.Mark
	IntactUntil time.Time
	// LiftedAt is when a stop was last lifted.
	LiftedAt time.Time
	// waived are the servers on which payments need not wait for an audit.
	waived []string
}

// lifts counts the stops that have ended.
func (s Stop) lifts() int {
	if s.Active {
		return s.Number - 1
	}
	return s.Number
}

// Options are the dependencies of a [Witness].
type Options struct {
	Books  *ledger.Ledger
	Engine register.Engine
	// Owner is the tenant that the ledger belongs to.
	Owner string
	// File keeps this node's newest mark.
	File string
	Now  func() time.Time
	Log  *slog.Logger
}

// Witness implements [ledger.Witness]. It is safe for concurrent use. A nil witness is that of a place that is no built-in ledger.
type Witness struct {
	books *ledger.Ledger
	log   sharedLog
	now   func() time.Time
	slog  *slog.Logger
	// wake and wakeAudit signal the two loops of Run.
	wake, wakeAudit chan struct{}
	// reading is the lock for reading the log, and for cursor.
	reading chan struct{}
	cursor  cursor

	mu   sync.Mutex
	file markFile
	// stop is as the log has it, and lifts is the number that this node's marks belong to.
	stop  Stop
	lifts int
	// marks must be in the books. missing are not, and the log does not say so yet.
	marks, missing []ledger.Mark
	view           view
	own            ownMark
	// seen is the last observation that found the books intact.
	seen     sighting
	audit    audit
	findLost FindLost
}

// view says how far a node can rely on what it has read from the log.
type view struct {
	// known is true once the log was read. current is true once it was read after settledAt.
	known, current    bool
	settledAt, readAt time.Time
	failing           bool
	// unchecked is true if no transaction has run since the last read.
	unchecked bool
}

// ownMark is what a node has last seen of the books.
type ownMark struct {
	newest, shared ledger.Mark
	// shareAt is zero unless newest must be shared.
	shareAt time.Time
	server  string
}

// New returns the witness of a ledger, which checks its transactions from now on. The caller runs [Witness.Run].
func New(o Options) *Witness {
	w := &Witness{
		books: o.Books, log: sharedLog{engine: o.Engine, owner: o.Owner}, file: markFile{path: o.File, log: o.Log}, now: o.Now, slog: o.Log,
		wake: make(chan struct{}, 1), wakeAudit: make(chan struct{}, 1), reading: make(chan struct{}, 1),
	}
	if kept, found := w.file.read(); found {
		w.lifts, w.marks = kept.Lifts, []ledger.Mark{kept.Mark}
		w.seen, w.own.server = kept.Seen, kept.Seen.Server
	}
	o.Books.SetWitness(w)
	return w
}

// Admit implements [ledger.Witness].
func (w *Witness) Admit(ctx context.Context) error {
	_, err := w.Check(ctx)
	return err
}

// Check returns an [ErrStopped] while the ledger's payments must wait, and when a stop was last lifted.
func (w *Witness) Check(ctx context.Context) (liftedAt time.Time, err error) {
	if w == nil {
		return time.Time{}, nil
	}
	w.mu.Lock()
	// An engine without a quorum for these registers must not slow down the payments of its other partitions.
	inBackground := w.view.current && w.view.failing
	w.mu.Unlock()
	if inBackground {
		w.poke()
	} else {
		w.refresh(ctx, readTTL)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.stop.LiftedAt, w.obstacle()
}

// Reason says why the ledger is stopped, or returns "". It does not block, and has what it knows brought up to date.
func (w *Witness) Reason() string {
	if w == nil {
		return ""
	}
	w.poke()
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.reason()
}

func (w *Witness) reason() string {
	missing := w.missing
	if w.stop.Active {
		missing = w.stop.Missing
	}
	if len(missing) > 0 {
		confirmed := time.UnixMilli(missing[0].At).UTC().Format(time.RFC3339)
		return "it was set back, and lacks an operation that it confirmed at " + confirmed + ". Run payhub place resume-ledger"
	}
	if w.isAuditLate() {
		return "its server has restarted, and it cannot be compared with the operations store yet. " +
			"Repair the store, or run payhub place resume-ledger --accept-loss"
	}
	return ""
}

func (w *Witness) obstacle() error {
	if reason := w.reason(); reason != "" {
		return fmt.Errorf("%w: %s", ErrStopped, reason)
	}
	if !w.view.current || w.awaitsAudit() {
		return fmt.Errorf("%w until this node knows what the ledger has confirmed to the others", ErrStopped)
	}
	return nil
}

// Expect implements [ledger.Witness]. Other books are another place, and package places decides whether payments continue there.
func (w *Witness) Expect(books string) ledger.Expectation {
	w.mu.Lock()
	defer w.mu.Unlock()
	marks := slices.DeleteFunc(slices.Clone(w.marks), func(m ledger.Mark) bool { return m.Books != books })
	return ledger.Expectation{Marks: marks, Server: w.own.server, Obstacle: w.obstacle()}
}

// Observe implements [ledger.Witness].
func (w *Witness) Observe(o ledger.Observation) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.own.server = o.Server
	switch {
	case o.Restarted:
		w.view.current, w.view.settledAt = false, w.now().Add(settleTime)
		w.requireAudit()
	case len(o.Missing) > 0:
		for _, m := range o.Missing {
			if slices.Contains(w.marks, m) { // otherwise a lift has come between
				w.missing = append(w.missing, m)
			}
		}
		w.marks = without(w.marks, o.Missing)
		w.poke()
	default:
		w.advance(o)
	}
}

// advance replaces the marks that the books have by their newest one, which implies them.
func (w *Witness) advance(o ledger.Observation) {
	w.seen, w.view.unchecked = sighting{Books: o.Newest.Books, Server: o.Server, At: w.now().UnixMilli()}, false
	if o.Newest.Seq == 0 {
		return
	}
	w.marks = append(without(w.marks, append(o.Checked, o.Newest)), o.Newest)
	w.own.newest = o.Newest
	if len(w.missing) == 0 { // until the log has the stop, the file may be the only proof of it
		w.file.write(fileEntry{entry: entry{Mark: o.Newest, Lifts: w.lifts}, Seen: w.lastAudited()})
	}
	if o.Admitted && o.Newest != w.own.shared && w.own.shareAt.IsZero() {
		w.own.shareAt = w.now().Add(shareDelay)
		w.poke()
	}
}

func without(marks, drop []ledger.Mark) []ledger.Mark {
	return slices.DeleteFunc(marks, func(m ledger.Mark) bool { return slices.Contains(drop, m) })
}

func (w *Witness) poke() { signal(w.wake) }

func signal(wake chan<- struct{}) {
	select {
	case wake <- struct{}{}:
	default:
	}
}
