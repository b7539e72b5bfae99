package ledger

import (
	"cmp"
	"context"
	"math"
	"time"

	"github.com/payhub/payhub/adapters/ams"
)

// HistoryRequest selects a page of an account's entries.
type HistoryRequest struct {
	ams.StatementRequest
	// NewestFirst reverses the order of the lines. After then selects those with a lower Sequence.
	NewestFirst bool
	// From and To select the entries at or after one time, and before another. A zero value is no bound.
	From, To time.Time
}

// History is [Ledger.Statement] in either order, and for a period.
func (l *Ledger) History(ctx context.Context, request HistoryRequest) ams.Outcome[ams.Statement] {
	limit := cmp.Or(request.Limit, usualLines)
	if limit < 0 || limit > mostLines || request.After < 0 {
		const rule = "statement: limit %d after %d (at most %d lines, after a line number)"
		return ams.Rejected[ams.Statement](ams.CodeInvalidRequest, rule, request.Limit, request.After, mostLines)
	}
	a, err := l.readAccount(ctx, request.Account)
	if err != nil {
		return ams.NotSent[ams.Statement](err)
	}
	if a == nil {
		return ams.Rejected[ams.Statement](ams.CodeAccountNotFound, "there is no account %q", request.Account)
	}
	bounds, err := l.boundsOf(ctx, request)
	if err != nil {
		return ams.NotSent[ams.Statement](err)
	}
	lines, err := l.lines(ctx, a, bounds, request.NewestFirst, limit+1)
	if err != nil {
		return ams.NotSent[ams.Statement](err)
	}
	return ams.Done(ams.Statement{Account: a.id, Lines: lines[:min(limit, len(lines))], More: len(lines) > limit})
}

// lineBounds select the lines whose sequence is between after and before, and whose time is at or after from and before to.
type lineBounds struct{ after, before, from, to int64 }

// boundsOf narrows the sequence numbers to the spans of the period, because no index has the time of an entry.
func (l *Ledger) boundsOf(ctx context.Context, r HistoryRequest) (lineBounds, error) {
	b := lineBounds{after: r.After, before: math.MaxInt64, from: math.MinInt64, to: math.MaxInt64}
	if r.NewestFirst {
		b.after, b.before = 0, cmp.Or(r.After, math.MaxInt64)
	}
	if r.From.IsZero() && r.To.IsZero() {
		return b, nil
	}
	b.from = r.From.UnixMilli()
	if !r.To.IsZero() {
		b.to = r.To.UnixMilli()
	}
	spans, err := l.spansWithin(ctx, r.From, time.UnixMilli(b.to))
	if err != nil {
		return b, err
	}
	// The open span is always among them.
	b.after, b.before = max(b.after, spans[0]*spanLength-1), min(b.before, (spans[len(spans)-1]+1)*spanLength)
	return b, nil
}
