package ops

import (
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/payhub/payhub/flows/contract"
)

// Some columns and names of a payment derive from its facts, which SQL cannot read. A node therefore migrates the rows that lack them in
// Go, before it uses the store. It does so at every start, which costs a lookup in three empty indexes. The last node of a rolling upgrade
// thus migrates what the earlier release has written meanwhile.

// The rows that an earlier release has written. Each condition is that of an index. PostgreSQL expects few rows for the form with CASE,
// and nearly all for <>.
const (
	// lacksAccessColumns is that of payments_access_outdated. It has all payments from before data format 7, which also lack
	// their money columns. A COMMITTED row that has only variables and no creator needs no column.
	lacksAccessColumns = `CASE WHEN failure_state = state THEN 0
		WHEN state <> 'COMMITTED' OR facts LIKE '` + legFactsPrefix + `%' OR facts LIKE '%"createdBy":%' THEN 1 ELSE 0 END = 1`
	// lacksCustomerNames is that of payments_unnamed. named_at is the changed_at for which the names were written.
	lacksCustomerNames = "CASE WHEN named_at = changed_at THEN 0 ELSE 1 END = 1"
	// lacksMoneyColumns is that of payments_money_backfill. Before data format 7, only the reason showed open money.
	lacksMoneyColumns = `money_at <> changed_at
		AND (reason LIKE '%is in the suspense account%' OR reason LIKE '%is owed as a receivable%')`
)

const (
	// migrationScan bounds the keys in memory. It is large, because a scan reads the whole table until PostgreSQL has the index.
	migrationScan = 1_000_000
	// migrationStep is the number of rows in one transaction.
	migrationStep = 200
)

// rowMigration completes the rows of a table that meet a condition.
type rowMigration struct {
	table, outdated string
	// complete gets the rest of a query, from WHERE on, that selects and locks some of them.
	complete func(t *transaction, where string, args []any)
}

var rowMigrations = []rowMigration{
	{"payments", lacksAccessColumns, completePayments},
	{"payments", lacksCustomerNames, completePayments},
	{"payments", lacksMoneyColumns, completePayments},
	{"batches", `created_by = '' AND record LIKE '%"createdBy":%'`, completeBatches},
}

// migrateRows is idempotent, and several nodes may run it at once.
func (s *Store) migrateRows(ctx context.Context) error {
	for _, m := range rowMigrations {
		if err := m.run(ctx, s); err != nil {
			return fmt.Errorf("migrate the rows of %s: %w", m.table, err)
		}
	}
	return nil
}

func (m rowMigration) run(ctx context.Context, s *Store) error {
	where := " WHERE instance_key" + s.amongKeys() + " AND " + m.outdated + " ORDER BY instance_key"
	if s.server {
		where += " FOR UPDATE"
	}
	for {
		keys, err := m.scan(ctx, s)
		if err != nil {
			return err
		}
		for step := range slices.Chunk(keys, migrationStep) {
			if err := s.writeAside(ctx, func(t *transaction) { m.complete(t, where, []any{t.encode(step)}) }); err != nil {
				return err
			}
		}
		if len(keys) < migrationScan {
			return nil
		}
	}
}

func (m rowMigration) query() string {
	return "SELECT instance_key FROM " + m.table + " WHERE " + m.outdated + " ORDER BY started_at" + limitClause(migrationScan)
}

// scan returns the keys of outdated rows. Unlike other queries, it may take as long as a migration.
func (m rowMigration) scan(ctx context.Context, s *Store) (keys []int64, _ error) {
	tx, err := s.read.BeginTx(ctx, &sql.TxOptions{ReadOnly: true})
	if err != nil {
		return nil, err
	}
	defer func() { _ = tx.Rollback() }() // It has written nothing.
	if s.server {
		if _, err := tx.ExecContext(ctx, "SET LOCAL statement_timeout = 0"); err != nil {
			return nil, err
		}
	}
	rows, err := tx.QueryContext(ctx, m.query())
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	for rows.Next() {
		keys = append(keys, 0)
		if err := rows.Scan(&keys[len(keys)-1]); err != nil {
			return nil, err
		}
	}
	return keys, rows.Err()
}

func completePayments(t *transaction, where string, args []any) {
	type outdatedRow struct {
		key, startedAt int64
		state, facts   string
		lacksNames     bool
	}
	var rows []outdatedRow
	t.each("SELECT instance_key, started_at, state, facts, named_at <> changed_at FROM payments"+where, args, func(r row) error {
		var p outdatedRow
		err := r.Scan(&p.key, &p.startedAt, &p.state, &p.facts, &p.lacksNames)
		rows = append(rows, p)
		return err
	})
	for _, p := range rows {
		f := readFacts([]byte(p.facts))
		if p.lacksNames {
			t.addNames(p.key, nameRows{}, f.nameRows(p.startedAt))
		}
		access, money := f.accessColumns(p.facts), moneyColumnsOf(f.Payment)
		t.exec(`UPDATE payments SET created_by = ?, failure_source = ?, failure_state = state, named_at = changed_at, `+setMoneyColumns,
			append([]any{access.createdBy, access.failureSource}, money.values(p.key)...)...)
	}
}

func completeBatches(t *transaction, where string, args []any) {
	creators := map[int64]string{}
	t.each("SELECT instance_key, record FROM batches"+where, args, func(r row) error {
		var key int64
		var record []byte
		var start contract.BatchStart
		err := r.Scan(&key, &record)
		if json.Unmarshal(record, &start) == nil && start.Batch.CreatedBy != "" { // A custom flow's record may have another shape.
			creators[key] = start.Batch.CreatedBy
		}
		return err
	})
	for key, creator := range creators {
		t.exec("UPDATE batches SET created_by = ? WHERE instance_key = ?", creator, key)
	}
}
