package ops

import "context"

// The functions of this file let a feature keep its SQL in its own package. A statement has a ? for each argument, and must run on
// SQLite and PostgreSQL alike. They are functions because a method of Store would also be a released name of hub/ops.

// Row is one row of a query's result.
type Row = row

// Each visits the rows of a query, within the tenants of the context.
func (s *Store) Each(ctx context.Context, query string, args []any, visit func(Row) error) error {
	return s.each(ctx, query, args, visit)
}

// One visits the first row of a query, within the tenants of the context. It returns ErrNotFound if there is none.
func (s *Store) One(ctx context.Context, query string, args []any, visit func(Row) error) error {
	return s.one(ctx, query, args, visit)
}

// Tx is a transaction. After an error it does nothing more, and [Store.Update] returns that error.
type Tx struct{ transaction *transaction }

// Update runs write in a transaction, and commits all of it or nothing.
func (s *Store) Update(ctx context.Context, write func(Tx)) error {
	return s.update(ctx, func(t *transaction) { write(Tx{t}) })
}

// Exec runs a statement that returns no rows.
func (tx Tx) Exec(statement string, args ...any) {
	tx.transaction.exec(statement, args...)
}

// Each visits the rows of a query, which sees what the transaction has written.
func (tx Tx) Each(query string, args []any, visit func(Row) error) {
	tx.transaction.flush()
	tx.transaction.each(query, storableArgs(args), visit)
}
