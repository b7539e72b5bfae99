package ops

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"
)

// updateAside is [Store.update] for background work. On a server it borrows a connection, so that the exporter does not wait for it.
// write must therefore lock the rows that it relies on.
func (s *Store) updateAside(ctx context.Context, write func(*transaction)) error {
	ctx, cancel := context.WithTimeout(ctx, writeTime)
	defer cancel()
	if err := s.ready(ctx); err != nil {
		return fmt.Errorf("%w: %w", ErrUnavailable, err)
	}
	return s.writeAside(ctx, write)
}

// writeAside is [Store.updateAside] for the migration itself.
func (s *Store) writeAside(ctx context.Context, write func(*transaction)) error {
	if !s.server {
		return s.update(ctx, write)
	}
	conn, err := s.write.Conn(ctx)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrUnavailable, err)
	}
	defer conn.Close()
	t := &transaction{ctx: ctx, store: s, conn: conn, batch: &pgx.Batch{}, isAside: true, texts: map[string]string{}}
	_, t.err = conn.ExecContext(ctx, beginOnServer)
	write(t)
	t.flush()
	if t.err == nil { // Work that a failover loses is found and done again, so an idle run need not wait for a standby.
		_, t.err = conn.ExecContext(ctx, "COMMIT")
	}
	if t.err != nil {
		t.rollback()
		return fmt.Errorf("%w: %w", ErrUnavailable, t.err)
	}
	return nil
}

// skipLocked ends a query that claims rows for a transaction, so that each node gets other ones. A file has only one writer.
func (d database) skipLocked() string {
	if d.server {
		return " FOR UPDATE SKIP LOCKED"
	}
	return ""
}
