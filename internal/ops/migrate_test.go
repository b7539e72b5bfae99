package ops

import (
	"io/fs"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/pressly/goose/v3"
)

// A store that an earlier version has written is read on.
func TestAnEarlierStoreIsMigrated(t *testing.T) {
	file := filepath.Join(t.TempDir(), "ops.db")
	db, err := openFile(file, 1)
	if err != nil {
		t.Fatal(err)
	}
	files, err := fs.Sub(migrations, "migrations/sqlite")
	if err != nil {
		t.Fatal(err)
	}
	provider, err := goose.NewProvider(goose.DialectSQLite3, db, files)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := provider.UpTo(t.Context(), 2); err != nil {
		t.Fatal(err)
	}
	for _, text := range []string{
		`INSERT INTO positions VALUES (1, 40, 5000)`,
		`INSERT INTO instances VALUES (9, 'pay', 1, 7, 0, 1, 1000, 5000, 'a1000	task	SERVICE_TASK` + "\n" + `c1005	task` + "\n" + `')`,
		`INSERT INTO transfers VALUES (9, 't-1', 'c-1', 'green', 'blue', 'MSISDN:271', 'MSISDN:272', '10.50', 'USD', 'COMMITTED', '', 1000, 5000, 5000,
			'{"transactionId":"t-1","tenantId":"green","payer":{"partyIdType":"MSISDN","partyIdentifier":"271"}}')`,
	} {
		if _, err := db.ExecContext(t.Context(), text); err != nil {
			t.Fatal(err)
		}
	}
	db.Close()

	s, err := Open(t.Context(), file)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	if p, err := s.Progress(t.Context(), 1); err != nil || p != (Progress{40, 5000}) {
		t.Errorf("progress %+v %v", p, err)
	}
	for _, f := range []TransferFilter{{TransactionID: "t-1"}, {ClientRef: "c-1"}, {PayerID: "271"}, {PayeeID: "272"}, {States: []string{"COMMITTED"}}} {
		list, err := s.Transfers(t.Context(), f, Page{Sort: "amount"})
		if err != nil || len(list.Items) != 1 {
			t.Errorf("%+v: %+v %v", f, list, err)
		}
	}
	got, err := s.Transfer(t.Context(), "t-1")
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff([]Step{{ElementID: "task", Type: "SERVICE_TASK", State: "COMPLETED", EnteredAt: 1000, LeftAt: 1005}}, got.Steps); diff != "" {
		t.Error(diff)
	}
	var sorted string
	if err := s.one(t.Context(), "SELECT amount_sorted FROM payments", nil, func(r row) error { return r.Scan(&sorted) }); err != nil || sorted != sortedAmount("10.50") {
		t.Errorf("%s is sorted as %s, not %s (%v)", got.Amount, sorted, sortedAmount("10.50"), err)
	}
}

// Every start runs these queries, so they must not read the table.
func TestSQLiteFindsOutdatedPaymentsByIndex(t *testing.T) {
	s := openAt(t, newFile(t))
	for index, outdated := range map[string]string{
		"payments_access_outdated": lacksAccessColumns, "payments_unnamed": lacksCustomerNames, "payments_money_backfill": lacksMoneyColumns,
	} {
		var plan string
		scan := func(r row) error { return r.Scan(new(int), new(int), new(int), &plan) }
		mustSucceed(t, s.one(t.Context(), "EXPLAIN QUERY PLAN "+rowMigration{table: "payments", outdated: outdated}.query(), nil, scan))
		if !strings.Contains(plan, index) {
			t.Errorf("the plan is %s, want one with %s", plan, index)
		}
		if !strings.Contains(strings.Join(strings.Fields(serverIndexes), " "), strings.Join(strings.Fields(outdated), " ")+";") {
			t.Errorf("%s has another condition on PostgreSQL", index)
		}
	}
}
