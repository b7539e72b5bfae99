package ledger

import (
	"context"
	"database/sql"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/payhub/payhub/adapters/ams"
)

// Postings implements ams.PostingLister. It reads only the spans of operations that reach into the period.
func (l *Ledger) Postings(ctx context.Context, from, to time.Time, visit func(ams.Posting) error) error {
	spans, err := l.spansWithin(ctx, from, to)
	if err != nil {
		return fmt.Errorf("list postings: %w", err)
	}
	for _, span := range spans {
		page, err := l.postingsOf(ctx, span, from, to)
		if err != nil {
			return fmt.Errorf("list postings: %w", err)
		}
		for _, p := range page {
			if err := visit(p); err != nil {
				return err
			}
		}
	}
	return nil
}

// postingsOf looks up each entry by a subquery. For a join, PostgreSQL may read the entries from their beginning.
func (l *Ledger) postingsOf(ctx context.Context, span int64, from, to time.Time) ([]ams.Posting, error) {
	const query = `SELECT o.seq, o.at, ` + shownAs + `, o.account, o.currency,
			coalesce((SELECT e.amount FROM entries e WHERE e.account = o.account AND e.operation = o.seq), 0)
		FROM operations o
		WHERE o.seq >= ? AND o.seq < ? AND o.at >= ? AND o.at < ? AND o.operation IN ('book', 'debit', 'credit', 'reverse') ORDER BY o.seq`
	page, err := collect(ctx, l.reads, func(rows *sql.Rows) (p ams.Posting, err error) {
		var seq, at int64
		err = rows.Scan(&seq, &at, &p.Reference, &p.Operation, &p.Account, &p.Amount.Currency, &p.Amount.Minor)
		p.ID, p.At = strconv.FormatInt(seq, 10), fromMillis(at)
		return p, err
	}, query, span*spanLength, (span+1)*spanLength, from.UnixMilli(), to.UnixMilli())
	movedNothing := func(p ams.Posting) bool { return p.Amount.Minor == 0 }
	return slices.DeleteFunc(page, movedNothing), err
}
