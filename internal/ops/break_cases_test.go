package ops

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"testing"

	"github.com/pressly/goose/v3"
)

func TestTheQueuedBreaksOfAnEarlierStoreBecomeCases(t *testing.T) {
	file := filepath.Join(t.TempDir(), "operations.db")
	db, err := openFile(file, 1)
	if err != nil {
		t.Fatal(err)
	}
	files, _ := fs.Sub(migrations, "migrations/sqlite") // the provider rejects a missing folder
	provider, err := goose.NewProvider(goose.DialectSQLite3, db, files)
	if err != nil {
		t.Fatal(err)
	}
	_, migrateErr := provider.UpTo(t.Context(), 17)
	_, fillErr := db.ExecContext(t.Context(), `
		INSERT INTO reconciliations VALUES ('r1', 1, 'green', '2026-05-30', 'BREAKS', 10, 1, 0, '{}', NULL),
			('r2', 9, 'green', '2026-05-31', 'BREAKS', 20, 1, 0, '{}', NULL);
		INSERT INTO breaks VALUES ('r2', 1, 'duplicate', 'f1', 'm1', '{"source":"books","transactionId":"t1"}'),
			('r1', 1, 'duplicate', 'f1', 'm1', '{"source":"books","transactionId":"t1"}'),
			('r1', 2, 'duplicate', 'f2', 'm2', '{"source":"books","transactionId":"t2"}'),
			('r1', 3, 'duplicate', 'dry', '', '{"source":"books","transactionId":"t3"}');
		INSERT INTO inbound (instance_key, key, tenant, channel, source, name, outcome, open, since, changed_at, status, message)
			VALUES (1, 'm1', 'green', 'ams', 'reconciliation', 'break', 'late', 1, 0, 0, '{}', '{}')`)
	if err := errors.Join(migrateErr, fillErr, db.Close()); err != nil {
		t.Fatal(err)
	}
	s, err := Open(t.Context(), file)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	cases, err := NewBreakCases(s).List(t.Context(), BreakFilter{Source: "books"}, Page{Ascending: true})
	var got []string
	for _, c := range cases.Items {
		got = append(got, fmt.Sprint(c.ID, " ", c.Date, " ", c.State, " ", c.Break.InboxKey))
	}
	if want := "[f1 2026-05-30 OPEN m1 f2 2026-05-30 CLOSED m2]"; err != nil || fmt.Sprint(got) != want {
		t.Errorf("the cases are %v (%v), want %s", got, err, want)
	}
}
