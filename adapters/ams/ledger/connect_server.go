package ledger

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/stdlib"

	"github.com/payhub/payhub/internal/platform/pgpool"
)

// DefaultConnections is the default of Options.Connections.
const DefaultConnections = 1 + readers

// ErrOtherOwner means that the books belong to another tenant than Options.Owner.
var ErrOtherOwner = errors.New("the ledger belongs to another tenant")

// server connects to books on PostgreSQL.
type server struct {
	config *pgx.ConnConfig
	// owner is Options.Owner, and storedOwner the one in the books at the last connection.
	owner       string
	storedOwner atomic.Pointer[string]
	// cancelledWaits counts how often the server has stopped waiting for a standby.
	cancelledWaits atomic.Uint64
}

func (s *server) openPool(config *pgx.ConnConfig, connections int, prepare func(context.Context, *pgx.Conn) error) *sql.DB {
	options := pgpool.Options{Connections: connections, IdleTime: idleTime, Prepare: prepare, DefaultSchemaTable: "holds"}
	return pgpool.Open(config, options)
}

func (s *server) openWrites() *sql.DB {
	config := s.config.Copy()
	pgpool.CountCancelledWaits(config, &s.cancelledWaits)
	db := s.openPool(config, 2, nil) // a migration needs a second connection for its lock
	db.SetMaxIdleConns(0)            // a connection that the writer gives up must not be reused
	return db
}

// checkOwnerOn is checkOwner for the writer's connection.
func (s *server) checkOwnerOn(ctx context.Context, conn *sql.Conn) error {
	return conn.Raw(func(raw any) error { return s.checkOwner(ctx, raw.(*stdlib.Conn).Conn()) })
}

// checkOwner claims books that have no owner, and rejects those of another one.
func (s *server) checkOwner(ctx context.Context, conn *pgx.Conn) error {
	if s.owner == "" {
		return nil
	}
	var stored, schema string
	var exclusive bool
	read := func() error {
		const query = `SELECT owner, exclusive, current_setting('search_path') FROM ledger_identity`
		return conn.QueryRow(ctx, query, pgx.QueryExecModeExec).Scan(&stored, &exclusive, &schema)
	}
	err := read()
	named := pgpool.Schema(s.config)
	misdirected := named != "" && named != schema // such books are never shared on purpose
	if err == nil && stored == "" {
		const claim = `UPDATE ledger_identity SET owner = $1, exclusive = exclusive OR $2 WHERE owner = ''`
		if _, err = conn.Exec(ctx, claim, pgx.QueryExecModeExec, s.owner, misdirected); err == nil {
			err = read() // another tenant may have been first
		}
	}
	if err != nil {
		return fmt.Errorf("read the owner of the books: %w", err)
	}
	s.storedOwner.Store(&stored)
	switch {
	case stored == s.owner:
		return nil
	case misdirected:
		return fmt.Errorf("%w, %q: the connection pooler drops search_path, so both have used the books in the default schema, and not %s",
			ErrOtherOwner, stored, named)
	case exclusive:
		return fmt.Errorf("%w, %q", ErrOtherOwner, stored)
	}
	return nil
}

// OwnerOf returns the owner that the books named at the last connection, or "" if that is not known. It can differ from Options.Owner
// for books that were in use before owners were recorded.
func OwnerOf(l *Ledger) string {
	if l.store.server == nil {
		return ""
	}
	if stored := l.store.server.storedOwner.Load(); stored != nil {
		return *stored
	}
	return ""
}
