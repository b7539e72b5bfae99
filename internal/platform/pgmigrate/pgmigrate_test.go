//go:build integration || slow

package pgmigrate_test

import (
	"database/sql"
	"testing"
	"testing/fstest"

	_ "github.com/jackc/pgx/v5/stdlib"

	"github.com/payhub/payhub/internal/platform/pgmigrate"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/ledgertest"
)

func TestQueriesPassAMigrationThatWaitsForADump(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	db, err := sql.Open("pgx", ledgertest.PostgresFor(t).URL("public"))
	must(err)
	defer db.Close()
	ctx := t.Context()
	_, err = db.ExecContext(ctx, "CREATE TABLE payments (id INTEGER)")
	must(err)
	dump, err := db.BeginTx(ctx, nil)
	must(err)
	_, err = dump.ExecContext(ctx, "LOCK TABLE payments IN ACCESS SHARE MODE")
	must(err)

	files := fstest.MapFS{"00001_add.sql": {Data: []byte("-- +goose Up\nALTER TABLE payments ADD COLUMN added TEXT;\n")}}
	provider, err := pgmigrate.NewProvider(db, files)
	must(err)
	migrated := make(chan error, 1)
	go func() { migrated <- pgmigrate.Up(ctx, provider) }()
	testkit.Succeeds(t, "the migration waits for its lock", func() error {
		return db.QueryRowContext(ctx, "SELECT 1 FROM pg_locks WHERE relation = 'payments'::regclass AND NOT granted").Scan(new(int))
	})
	_, err = db.ExecContext(ctx, "SET LOCAL statement_timeout = '1min'; SELECT id FROM payments")
	must(err)

	must(dump.Rollback())
	must(testkit.Receive(t, "the migration", migrated))
	_, err = db.ExecContext(ctx, "SELECT added FROM payments")
	must(err)
}
