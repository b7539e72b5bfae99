package cli

import (
	"database/sql"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/export"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/testkit"
)

// After a restore from a backup the stream has two histories from one place on. The store is filled with the one that counts.
func TestARebuiltStoreHasTheHistoryAfterARestore(t *testing.T) {
	r := newRotated(t)
	backup := r.run(export.Position{}, "lost", 1, 18)[11]
	r.run(backup, "since", 13, 30)
	file := filepath.Join(r.dir, "operations.db")
	if got := payhub(nil, "operations", "rebuild", r.files(), "--store", file, "--public-key", r.publicKey()); got.code != 0 {
		t.Fatalf("%+v", got)
	}
	store := openStore(t, file)
	for jobType, want := range map[string]int{"lost": 12, "since": 18} {
		if jobs, err := store.Jobs(t.Context(), ops.JobFilter{Type: jobType}, ops.Page{Limit: 100}); err != nil || len(jobs.Items) != want {
			t.Errorf("there are %d jobs of the type %s, and not %d (%v)", len(jobs.Items), jobType, want, err)
		}
	}
}

func openStore(t *testing.T, address string) *ops.Store {
	t.Helper()
	store, err := ops.Open(t.Context(), address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { store.Close() })
	return store
}

// tables asks for the tables that hold what happened; the others say how a store was made and read.
var tables = map[string]string{
	"sqlite": `SELECT name FROM sqlite_master WHERE type = 'table' AND name NOT LIKE 'sqlite%'
		AND name NOT IN ('goose_db_version', 'chains', 'topics', 'heartbeats', 'rejections') ORDER BY name`,
	"pgx": `SELECT table_name FROM information_schema.tables WHERE table_schema = current_schema()
		AND table_name NOT IN ('goose_db_version', 'chains', 'topics', 'heartbeats', 'rejections')
		ORDER BY table_name COLLATE "C"`,
}

// rows are all rows of a store as text, without the time at which they were written.
func rows(t *testing.T, driver, address string) (all []string) {
	t.Helper()
	db := testkit.OpenDatabase(t, driver, address)
	defer db.Close()
	tx, err := db.BeginTx(t.Context(), &sql.TxOptions{Isolation: sql.LevelDefault, ReadOnly: driver == "pgx"})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = tx.Rollback() }()
	for _, table := range texts(t, tx, tables[driver]) {
		if table == "event_blocks" {
			all = append(all, storedEvents(t, tx)...)
			continue
		}
		query := "SELECT * FROM " + table
		if table == "event_topics" { // its positions are those of blocks, whose size depends on how the records came
			query = "SELECT DISTINCT partition, topic FROM event_topics"
		}
		found, err := tx.QueryContext(t.Context(), query)
		if err != nil {
			t.Fatal(err)
		}
		columns, err := found.Columns()
		if err != nil {
			t.Fatal(err)
		}
		values, into := make([]any, len(columns)), make([]any, len(columns))
		for i := range values {
			into[i] = &values[i]
		}
		var inTable []string
		for found.Next() {
			if err := found.Scan(into...); err != nil {
				t.Fatal(err)
			}
			var fields []string
			for i, column := range columns {
				// The upkeep adds an owner at a time of its own. It only selects an index range, and TestWalks checks it.
				isHint := column == "owner" && slices.Contains([]string{"instances", "decision_instances", "user_tasks"}, table)
				if column != "written_at" && !isHint {
					fields = append(fields, fmt.Sprintf("%s=%v", column, values[i]))
				}
			}
			slices.Sort(fields)
			inTable = append(inTable, table+": "+strings.Join(fields, " "))
		}
		if err := found.Err(); err != nil {
			t.Fatal(err)
		}
		slices.Sort(inTable)
		all = append(all, inTable...)
	}
	return all
}

// texts is the first column of an answer.
func texts(t *testing.T, tx *sql.Tx, question string) (all []string) {
	t.Helper()
	found, err := tx.QueryContext(t.Context(), question)
	if err != nil {
		t.Fatal(err)
	}
	defer found.Close()
	for found.Next() {
		var text string
		if err := found.Scan(&text); err != nil {
			t.Fatal(err)
		}
		all = append(all, text)
	}
	if err := found.Err(); err != nil || len(all) < 18 {
		t.Fatalf("the tables are %v, %v", all, err)
	}
	return all
}
