package ledger

import (
	"context"
	"database/sql"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract/money"
)

// Limits of a page of a statement.
const (
	usualLines = 100
	mostLines  = 1000
)

// Statement lists a page of an account's entries, the institution's own accounts included.
func (l *Ledger) Statement(ctx context.Context, request ams.StatementRequest) ams.Outcome[ams.Statement] {
	return l.History(ctx, HistoryRequest{StatementRequest: request})
}

func (l *Ledger) lines(ctx context.Context, a *account, b lineBounds, newestFirst bool, limit int) ([]ams.Line, error) {
	order := "e.operation"
	if newestFirst {
		order += " DESC"
	}
	return collect(ctx, l.reads, func(rows *sql.Rows) (ams.Line, error) {
		line := ams.Line{Amount: money.Amount{Currency: a.currency()}, Balance: money.Amount{Currency: a.currency()}}
		var at int64
		err := rows.Scan(&line.Sequence, &at, &line.Reference, &line.Operation, &line.Amount.Minor, &line.Balance.Minor)
		line.At = fromMillis(at)
		return line, err
	}, `SELECT o.seq, o.at, `+shownAs+`, e.amount, e.balance FROM entries e JOIN operations o ON o.seq = e.operation
		WHERE e.account = ? AND e.operation > ? AND e.operation < ? AND o.at >= ? AND o.at < ? ORDER BY `+order+` LIMIT ?`,
		a.id, b.after, b.before, b.from, b.to, limit)
}

// collect runs a query and scans each row.
func collect[T any](ctx context.Context, db *reader, scan func(*sql.Rows) (T, error), query string, args ...any) ([]T, error) {
	rows, err := db.QueryContext(ctx, query, args...)
	if err != nil {
		return nil, err
	}
	defer func() { _ = rows.Close() }() // rows.Err below has what matters
	var all []T
	for rows.Next() {
		one, err := scan(rows)
		if err != nil {
			return nil, err
		}
		all = append(all, one)
	}
	return all, rows.Err()
}
