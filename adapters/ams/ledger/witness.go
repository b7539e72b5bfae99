package ledger

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/payhub/payhub/adapters/ams"
)

// Mark names an operation that the books have confirmed. Books that still have it have all earlier ones too. The number alone would
// not prove that, because books that were set back give it to another operation.
type Mark struct {
	// Books is the [Ledger.Identity].
	Books     string        `json:"books"`
	Seq       int64         `json:"seq"`
	Reference ams.Reference `json:"reference"`
	// At is the operation's time, in ms since the epoch.
	At int64 `json:"at"`
}

// Witness keeps marks outside the books, so that a restore of the books to an earlier time is noticed. Expect and Observe are called
// around each transaction, and must not block.
type Witness interface {
	// Admit is called before each write and each status query. An error makes it NotSent.
	Admit(ctx context.Context) error
	// Expect returns what the next transaction on some books must check.
	Expect(books string) Expectation
	// Observe gets the result of that check.
	Observe(Observation)
}

// Expectation is what a transaction checks before it has any effect.
type Expectation struct {
	Marks []Mark `json:"marks,omitempty"`
	// Server is that of the last observation. If it is empty, any server is accepted.
	Server string `json:"server,omitempty"`
	// Obstacle, unless nil, makes the writes and status queries NotSent that were admitted earlier.
	Obstacle error `json:"-"`
}

// Observation is the result of a check. The transaction has committed unless Restarted or Missing is set.
type Observation struct {
	// Server changes whenever books on PostgreSQL may have been set back. It is empty for a file.
	Server    string `json:"server"`
	Restarted bool   `json:"restarted"`
	Checked   []Mark `json:"-"`
	Missing   []Mark `json:"missing"`
	// Newest is the last operation in the books, whichever node wrote it. It is zero if there is none.
	Newest Mark `json:"newest"`
	// Admitted is false if the transaction had only health checks and repairs.
	Admitted bool `json:"-"`
}

// errUnexpected is a conflict, so that the requests are tried again against what the witness has concluded.
var errUnexpected = fmt.Errorf("%w: the books are not as their witness expects", errConflict)

// SetWitness has all later transactions checked against a witness's marks.
func (l *Ledger) SetWitness(w Witness) { l.witness.Store(&w) }

// admit returns the witness's objection to a call. exempt is true for a health check and for a repair.
func (l *Ledger) admit(ctx context.Context) (exempt bool, err error) {
	exempt = ctx.Value(exemptKey{}) != nil
	if w := l.witness.Load(); w != nil && !exempt {
		err = (*w).Admit(ctx)
	}
	return exempt, err
}

type exemptKey struct{}

func withoutAdmission(ctx context.Context) context.Context {
	return context.WithValue(ctx, exemptKey{}, true)
}

// checkMarks must pass before a read rejects a party, because books that were set back may lack its account.
func (l *Ledger) checkMarks(ctx context.Context) error {
	if l.witness.Load() == nil {
		return nil
	}
	return enqueue(ctx, l, false, &readSet{}, doNothing).Err()
}

func doNothing(*batch) (ams.Outcome[struct{}], error) { return ams.Done(struct{}{}), nil }

// markCheck is the check of one transaction. witness is nil if the ledger has none.
type markCheck struct {
	Expectation
	witness  Witness
	books    string
	admitted bool
}

// beginCheck fails if the witness has stopped the ledger since one of the requests was admitted.
func (w *writer) beginCheck(requests []request) (markCheck, error) {
	witness := w.witness.Load()
	if witness == nil {
		return markCheck{}, nil
	}
	c := markCheck{witness: *witness, books: *w.identity.Load()}
	c.Expectation = c.witness.Expect(c.books)
	c.admitted = slices.ContainsFunc(requests, func(r request) bool { return !r.exempt })
	if c.admitted {
		return c, c.Obstacle
	}
	return c, nil
}

// end reports the result to the witness, and returns errUnexpected if the check has failed.
func (c markCheck) end(o Observation) error {
	if c.witness == nil {
		return nil
	}
	o.Checked, o.Admitted = c.Marks, c.admitted
	if o.Newest.Seq > 0 {
		o.Newest.Books = c.books
	}
	c.witness.Observe(o)
	if o.Restarted || len(o.Missing) > 0 {
		return errUnexpected
	}
	return nil
}

// checkInFile is the check of post_after_marks for SQLite.
func (w *writer) checkInFile(ctx context.Context, c markCheck) error {
	var missing []Mark
	for _, m := range c.Marks {
		var reference ams.Reference
		err := w.referenceAt.QueryRowContext(ctx, m.Seq).Scan(&reference)
		if err != nil && !errors.Is(err, sql.ErrNoRows) {
			return fmt.Errorf("read operation %d: %w", m.Seq, err)
		}
		if reference != m.Reference {
			missing = append(missing, m)
		}
	}
	if len(missing) == 0 {
		return nil
	}
	return c.end(Observation{Missing: missing})
}

// IntactUntil returns the time of the last operation that the books have from before a missing mark, or the zero time. Operations that
// were written after the books went back are newer than the mark, so they do not count.
func (l *Ledger) IntactUntil(ctx context.Context, missing Mark) (time.Time, error) {
	const query = `SELECT at FROM operations WHERE seq < ? AND at <= ? ORDER BY seq DESC LIMIT 1`
	var at int64
	err := l.reads.QueryRowContext(ctx, query, missing.Seq, missing.At).Scan(&at)
	if errors.Is(err, sql.ErrNoRows) {
		return time.Time{}, nil
	}
	return fromMillis(at), err
}
