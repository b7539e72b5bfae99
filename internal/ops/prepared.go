package ops

import (
	"context"
	"database/sql"
	"sync"

	"github.com/jackc/pgx/v5"
)

// mostPrepared bounds the queries that stay prepared, because a filter's text depends on the number of its values.
const mostPrepared = 256

// preparedQueries keeps the queries of a SQLite file prepared. Parsing one costs more than running it, and an idle hub repeats a few
// many times a second. The driver of PostgreSQL has a cache of its own.
type preparedQueries struct {
	mu     sync.Mutex
	byText map[string]*sql.Stmt
}

// query runs a SELECT. Closing the database closes the statements.
func (p *preparedQueries) query(ctx context.Context, d database, text string, args []any) (*sql.Rows, error) {
	p.mu.Lock()
	statement, isFull := p.byText[text], len(p.byText) >= mostPrepared
	p.mu.Unlock()
	if statement != nil {
		return statement.QueryContext(ctx, args...)
	}
	if d.server || isFull {
		return d.read.QueryContext(ctx, d.sql(text), args...)
	}
	// Preparing waits for a connection, so it must not hold the lock.
	statement, err := d.read.PrepareContext(ctx, text)
	if err != nil {
		return nil, err
	}
	return p.keep(text, statement).QueryContext(ctx, args...)
}

// queryFunc runs a SELECT.
type queryFunc func(ctx context.Context, d database, text string, args []any) (*sql.Rows, error)

// queryForValues has PostgreSQL plan a query for its arguments. A plan that it has cached for frequent values would scan the whole table
// for a rare one.
func (p *preparedQueries) queryForValues(ctx context.Context, d database, text string, args []any) (*sql.Rows, error) {
	if d.server {
		args = append([]any{pgx.QueryExecModeCacheDescribe}, args...)
	}
	return p.query(ctx, d, text, args)
}

// keep returns the statement of a text, which another goroutine may have prepared first.
func (p *preparedQueries) keep(text string, statement *sql.Stmt) *sql.Stmt {
	p.mu.Lock()
	defer p.mu.Unlock()
	if first := p.byText[text]; first != nil {
		statement.Close()
		return first
	}
	if p.byText == nil {
		p.byText = map[string]*sql.Stmt{}
	}
	p.byText[text] = statement
	return statement
}
