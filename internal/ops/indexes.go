package ops

import (
	"context"
	"database/sql"
	"database/sql/driver"
	_ "embed"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/payhub/payhub/internal/platform/retry"
)

// A migration cannot add an index to a large table on PostgreSQL. CREATE INDEX stops the writes of all nodes, and CREATE INDEX
// CONCURRENTLY may wait for the transaction that holds the migration's lock. So a node builds these indexes while it serves.
//
//go:embed migrations/postgres_indexes.sql
var serverIndexes string

// analyzeNew gathers the statistics of the new columns and expressions. Those of an empty table would mislead the planner.
const analyzeNew = "DO $$ BEGIN IF EXISTS (SELECT 1 FROM payments) THEN ANALYZE payments, payment_names, instances; END IF; END $$"

// errBuilding means that another node is building the indexes.
var errBuilding = errors.New("another node is building the indexes")

// completeIndexes tries to build the missing indexes until it succeeds, or the store is closed.
func (s *Store) completeIndexes() {
	for range (retry.Backoff{Min: time.Second, Max: time.Minute}).Attempts(s.life) {
		if s.ready(s.life) != nil { // Each query reports that.
			continue
		}
		s.began.indexing.CompareAndSwap(0, time.Now().UnixMilli())
		err := s.buildIndexes(s.life, true)
		if err == nil {
			s.began.indexing.Store(0)
			s.lacksIndexes.Store(false)
			return
		}
		if s.life.Err() == nil && !errors.Is(err, errBuilding) {
			s.options.log.Warn("cannot build an index of the operations store, retrying", "error", err)
		}
	}
}

// SchemaWork returns since when this node has waited for a migration, and for the indexes that follow it. Each is zero if it does not.
func (s *Store) SchemaWork() (migratingSince, indexingSince time.Time) {
	return timeUnlessZero(s.began.migration.Load()), timeUnlessZero(s.began.indexing.Load())
}

// indexNewStore builds the indexes at once if there is no row to wait for.
func (d database) indexNewStore(ctx context.Context) error {
	var hasRows bool
	if err := d.write.QueryRowContext(ctx, "SELECT EXISTS (SELECT 1 FROM positions)").Scan(&hasRows); err != nil || hasRows {
		return err
	}
	if err := d.buildIndexes(ctx, false); !errors.Is(err, errBuilding) {
		return err
	}
	return nil
}

// buildIndexes runs the statements of serverIndexes that have not taken effect.
func (d database) buildIndexes(ctx context.Context, concurrently bool) error {
	conn, err := d.read.Conn(ctx) // The writers have no connection to spare for hours.
	if err != nil {
		return err
	}
	defer conn.Close()
	if statements, err := pendingIndexes(ctx, conn); err != nil || len(statements) == 0 {
		return err
	}
	// Discarding the connection releases the lock, and resets the timeout.
	defer func() { _ = conn.Raw(func(any) error { return driver.ErrBadConn }) }()
	const lock = "SELECT pg_try_advisory_lock('payments'::regclass::oid::bigint) FROM set_config('statement_timeout', '0', false)"
	var isHeld bool
	if err := conn.QueryRowContext(ctx, lock).Scan(&isHeld); err != nil {
		return err
	}
	if !isHeld {
		return errBuilding
	}
	statements, err := pendingIndexes(ctx, conn) // The last holder may have run some.
	if err != nil {
		return err
	}
	for _, statement := range append(statements, analyzeNew) {
		if strings.HasPrefix(statement, "ALTER TABLE") { // While it waits for its lock, as behind a dump, so does every writer.
			statement = "SET LOCAL lock_timeout = '2s'; " + statement
		} else if concurrently {
			statement = strings.Replace(statement, " INDEX ", " INDEX CONCURRENTLY ", 1)
		}
		if _, err := conn.ExecContext(ctx, statement); err != nil {
			return fmt.Errorf("%s: %w", statement, err)
		}
	}
	return nil
}

// pendingIndexes returns the statements that remain. An interrupted build leaves an invalid index, which is dropped first.
func pendingIndexes(ctx context.Context, conn *sql.Conn) (statements []string, err error) {
	const query = `SELECT relname, indisvalid FROM pg_index JOIN pg_class ON oid = indexrelid
		WHERE relnamespace = (SELECT relnamespace FROM pg_class WHERE oid = 'payments'::regclass)`
	rows, err := conn.QueryContext(ctx, query)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	indexes := map[string]bool{}
	for rows.Next() {
		var name string
		var isValid bool
		if err := rows.Scan(&name, &isValid); err != nil {
			return nil, err
		}
		indexes[name] = isValid
	}
	for _, statement := range indexStatement.FindAllStringSubmatch(serverIndexes, -1) {
		text, creates, name := statement[0], statement[1] == "CREATE INDEX", statement[2]
		isValid, exists := indexes[name]
		if creates && isValid {
			continue
		}
		if creates && exists {
			statements = append(statements, "DROP INDEX "+name)
		}
		if creates || exists {
			statements = append(statements, text)
		}
	}
	return statements, rows.Err()
}

var indexStatement = regexp.MustCompile(`(?m)^(CREATE INDEX|DROP INDEX|ALTER TABLE \w+ DROP CONSTRAINT) (\w+)[^;]*`)
