package ledger

import (
	"context"
	"database/sql"
	"fmt"
	"slices"
	"time"

	"github.com/payhub/payhub/adapters/ams"
)

// An index on the time of operations would slow every write, and time does not rise with their sequence: clocks differ between nodes,
// and a repost keeps its old time. The table operation_spans therefore has the earliest and the latest time of each span of sequence
// numbers. Readers fill it, so it also covers what an earlier release posts.
//
// Invariant: it has the spans from 0 on without a gap, and only complete ones. Sequence numbers are in the order of the commits, so a
// complete span never changes.

const (
	// spanLength is a stored format.
	spanLength = 1000
	// spansAtOnce keeps one statement short, because in a file the postings wait for it.
	spansAtOnce = 10

	firstOpenSpan = `(SELECT coalesce(max(span) + 1, 0) FROM operation_spans)`
)

var (
	newestSpan = fmt.Sprintf(`(SELECT coalesce(max(seq), 0) / %d FROM operations)`, spanLength)
	// addSpans finds its own bounds, so that a failover between two statements leaves no gap.
	addSpans = fmt.Sprintf(`INSERT INTO operation_spans (span, first_at, last_at)
		SELECT seq / %[1]d, min(at), max(at) FROM operations
		WHERE seq >= %[2]s * %[1]d
			AND seq < (SELECT min(span) * %[1]d FROM (SELECT %[2]s + %[3]d AS span UNION ALL SELECT %[4]s) AS ends)
		GROUP BY 1 ON CONFLICT DO NOTHING`, spanLength, firstOpenSpan, spansAtOnce, newestSpan)
)

// spansWithin returns, in order, the spans that may have an operation of a period.
func (l *Ledger) spansWithin(ctx context.Context, from, to time.Time) ([]int64, error) {
	open, newest, err := l.extendSpans(ctx)
	if err != nil {
		return nil, err
	}
	// This statement reads the first open span again, because a failover may have lost the last rows.
	const query = `SELECT span, 0 FROM operation_spans WHERE last_at >= ? AND first_at < ? UNION ALL SELECT ` + firstOpenSpan + `, 1`
	spans, err := collect(ctx, l.reads, func(rows *sql.Rows) (span int64, err error) {
		var isOpen bool
		if err = rows.Scan(&span, &isOpen); isOpen {
			open = span
		}
		return span, err
	}, query, from.UnixMilli(), to.UnixMilli())
	for span := open + 1; span <= newest; span++ {
		spans = append(spans, span)
	}
	slices.Sort(spans)
	return spans, err
}

// extendSpans adds the complete spans that the table lacks. It returns the first span that is not in the table, and the newest one.
func (l *Ledger) extendSpans(ctx context.Context) (open, newest int64, err error) {
	for previous := int64(-1); ; previous = open {
		err := l.reads.QueryRowContext(ctx, `SELECT `+firstOpenSpan+`, `+newestSpan).Scan(&open, &newest)
		if err != nil || open >= newest || open == previous {
			return open, newest, err
		}
		if err := l.writeSpans(ctx); err != nil {
			return 0, 0, fmt.Errorf("index the times of operations: %w", err)
		}
	}
}

func (l *Ledger) writeSpans(ctx context.Context) error {
	if l.store.remote {
		// The rows can be computed again, so a read need not wait for a standby.
		_, err := l.reads.ExecContext(ctx, `SELECT set_config('synchronous_commit', 'off', true); `+addSpans)
		return err
	}
	return submit(withoutAdmission(ctx), l, func(b *batch) (ams.Outcome[struct{}], error) {
		_, err := b.conn.ExecContext(b.ctx, addSpans)
		return ams.Done(struct{}{}), err
	}).Err()
}
