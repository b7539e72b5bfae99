package main

import (
	"context"
	"fmt"
	"os"
	"strings"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5"
)

// storedEachDay is the daily rate of a copied history. A store of 300,000 payments then fills the console's longest period.
const storedEachDay = 10_000

// unloggedLoads let PostgreSQL fill a truncated table, and build an index, without WAL.
var unloggedLoads = []string{"ALTER SYSTEM SET wal_level = minimal", "ALTER SYSTEM SET max_wal_senders = 0"}

// listCopies has a row for each copy of a payment of the seed, the oldest first. A copy has a key of partition 0, which is below all real
// ones. The seed is the first round of the mix, which begins with its batch. The copies end two days ago, or the daily reconciliation
// would find a break for each of yesterday's.
const listCopies = `CREATE TEMPORARY TABLE copies AS
	WITH seed AS (SELECT instance_key, started_at, row_number() OVER (ORDER BY started_at, instance_key) AS rank FROM payments
		WHERE started_at >= (SELECT min(started_at) FROM batches))
	SELECT instance_key AS original, n, 100 * number AS copy_key,
		started_at - (SELECT min(started_at) FROM payments) + (%[1]d + 2 * %[2]d - number) * 86400000 / %[2]d AS age
	FROM generate_series(0, %[1]d / %[3]d) AS n, seed, LATERAL (SELECT n * %[3]d + rank AS number) AS numbered
	WHERE rank <= %[3]d AND number <= %[1]d ORDER BY number;
	ANALYZE copies`

// copiedID is an id of a copy. It has the length of the original's, and begins as that does.
func copiedID(column string) string {
	return fmt.Sprintf("left(%[1]s, 4) || left(md5(%[1]s || n), greatest(length(%[1]s) - 4, 0))", column)
}

// copiedTable says how the rows of a table are copied: from which join, and with which columns changed.
type copiedTable struct {
	name, join string
	changed    map[string]string
}

// The copies keep their parties and amounts, so a customer's payments grow with the store. Their packed facts keep the original's ids.
var copiedTables = []copiedTable{
	{"payments", "copies JOIN seed ON instance_key = original", map[string]string{
		"instance_key": "copy_key", "started_at": "started_at - age", "ended_at": "ended_at - age", "changed_at": "changed_at - age",
		"named_at": "changed_at - age", "transaction_id": copiedID("transaction_id"), "correlation_id": copiedID("correlation_id"),
		"client_ref": copiedID("client_ref"), "batch_id": copiedID("batch_id"),
	}},
	{"payment_names", "copies JOIN seed ON instance_key = original", map[string]string{
		"instance_key": "copy_key", "listed_at": "listed_at - age",
		"name": `CASE WHEN listed_at IS NOT NULL OR name < ' ' THEN name ELSE ` + copiedID("name") + ` END`,
	}},
	{"instances", "copies JOIN seed ON key = original", map[string]string{
		"key": "copy_key", "started_at": "started_at - age", "ended_at": "ended_at - age",
	}},
	{"histories", "copies JOIN seed ON instance_key = original", map[string]string{"instance_key": "copy_key", "last_key": "copy_key + 99"}},
	{"event_topics", "(SELECT DISTINCT n FROM copies ORDER BY n) AS rounds, seed", map[string]string{
		"partition": "-partition", "position": "n * 10000000::bigint + position",
	}},
}

// addHistory stops the nodes, puts a number of older payments into their store, and starts them again.
func (m *mixer) addHistory(ctx context.Context, payments int) error {
	const warmUpPayments = 2_000
	s := m.hub
	for _, node := range s.nodes {
		node.stop(syscall.SIGTERM)
		if err := os.RemoveAll(node.addressesFile()); err != nil {
			return err
		}
	}
	s.nodes = nil
	conn, err := s.connectToStore(ctx)
	if err != nil {
		return err
	}
	defer conn.Close(ctx)
	if _, err := conn.Exec(ctx, "SET maintenance_work_mem = '1GB'; SET work_mem = '256MB'; SET jit = off"); err != nil {
		return err
	}
	if _, err := conn.Exec(ctx, fmt.Sprintf(listCopies, payments, storedEachDay, seedPayments)); err != nil {
		return err
	}
	for _, table := range copiedTables {
		if err := table.copy(ctx, conn); err != nil {
			return fmt.Errorf("copy %s: %w", table.name, err)
		}
		s.bench.say("growth: %s has %s more payments", table.name, thousands(payments))
	}
	for _, statement := range []string{"VACUUM ANALYZE", "CHECKPOINT"} {
		if _, err := conn.Exec(ctx, statement); err != nil {
			return err
		}
	}
	if err := s.startNodes(ctx); err != nil {
		return err
	}
	_, err = m.round(ctx, warmUpPayments)
	return err
}

// copy fills a table again, with the copies first. It builds the indexes afterwards, which is many times faster.
func (c copiedTable) copy(ctx context.Context, conn *pgx.Conn) error {
	const describe = `SELECT (SELECT array_agg(attname::text ORDER BY attnum) FROM pg_attribute
			WHERE attrelid = $1::regclass AND attnum > 0 AND NOT attisdropped),
		string_agg(CASE WHEN indisprimary THEN format('ALTER TABLE %s DROP CONSTRAINT %s', indrelid::regclass, indexrelid::regclass)
			ELSE 'DROP INDEX ' || indexrelid::regclass END, ';'),
		string_agg(pg_get_indexdef(indexrelid) || CASE WHEN indisprimary
			THEN format('; ALTER TABLE %s ADD PRIMARY KEY USING INDEX %s', indrelid::regclass, indexrelid::regclass) ELSE '' END, ';')
		FROM pg_index WHERE indrelid = $1::regclass`
	var columns []string
	var dropIndexes, buildIndexes string
	if err := conn.QueryRow(ctx, describe, c.name).Scan(&columns, &dropIndexes, &buildIndexes); err != nil {
		return err
	}
	for i, column := range columns {
		if value, changes := c.changed[column]; changes {
			columns[i] = value
		}
	}
	const script = `CREATE TEMPORARY TABLE seed ON COMMIT DROP AS SELECT * FROM %[1]s; ANALYZE seed; TRUNCATE %[1]s; %[2]s;
		INSERT INTO %[1]s SELECT %[3]s FROM %[4]s; INSERT INTO %[1]s SELECT * FROM seed; %[5]s`
	_, err := conn.Exec(ctx, fmt.Sprintf(script, c.name, dropIndexes, strings.Join(columns, ", "), c.join, buildIndexes))
	return err
}

func (s *installation) connectToStore(ctx context.Context) (*pgx.Conn, error) {
	config, err := pgx.ParseConfig(s.database.URL(""))
	if err != nil {
		return nil, err
	}
	config.RuntimeParams["search_path"] = storeSchema
	return pgx.ConnectConfig(ctx, config)
}

// readStore scans the one row of a query.
func (s *installation) readStore(ctx context.Context, query string, into ...any) error {
	conn, err := s.connectToStore(ctx)
	if err != nil {
		return err
	}
	defer conn.Close(ctx)
	return conn.QueryRow(ctx, query).Scan(into...)
}

func (s *installation) walPosition(ctx context.Context) (bytes float64, err error) {
	err = s.readStore(ctx, "SELECT pg_current_wal_lsn() - '0/0'", &bytes)
	return bytes, err
}

// valuesOfAPayment fills the braces of consoleReads from the newest copy of a payout, and the first real batch.
func (s *installation) valuesOfAPayment(ctx context.Context) (*strings.Replacer, error) {
	const query = `SELECT transaction_id, split_part(payer, ':', 2), amount, (SELECT id FROM batches ORDER BY started_at LIMIT 1)
		FROM payments WHERE kind = 'TRANSFER' AND payee_tenant = '' AND instance_key < 1::bigint << 51 ORDER BY instance_key DESC LIMIT 1`
	var id, phone, amount, batch string
	if err := s.readStore(ctx, query, &id, &phone, &amount, &batch); err != nil {
		return nil, err
	}
	daysAgo := func(days int) string { return time.Now().UTC().AddDate(0, 0, -days).Format(time.DateOnly) }
	return strings.NewReplacer("{id}", id, "{idStart}", id[:8], "{phone}", phone, "{amount}", amount, "{batch}", batch,
		"{receipt}", "sk00000001", "{weekAgo}", daysAgo(7), "{dayAgo}", daysAgo(1)), nil
}
