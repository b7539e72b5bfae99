package ops

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pressly/goose/v3"
)

func TestEveryTableIsFilteredByTenantOrKnownToBeShared(t *testing.T) {
	d, err := openSQLite(t.Context(), filepath.Join(t.TempDir(), "operations.db"))
	if err != nil {
		t.Fatal(err)
	}
	defer d.write.Close()
	defer d.read.Close()
	known := []string{
		"definitions", "decisions", "decision_requirements", "forms", "resources", "chains", "topics", "goose_db_version", "sqlite_sequence",
		"tenant_volumes_start", "heartbeats",
	}
	for _, v := range tenantViews {
		known = append(known, v.table)
	}
	rows, err := d.read.QueryContext(t.Context(), "SELECT name FROM sqlite_master WHERE type = 'table' AND name NOT LIKE 'sqlite_stat%'")
	if err != nil {
		t.Fatal(err)
	}
	defer rows.Close()
	for rows.Next() {
		var table string
		if err := rows.Scan(&table); err != nil || !slices.Contains(known, table) {
			t.Errorf("the table %s needs an entry in tenantViews (%v)", table, err)
		}
	}
}

func TestTenantViews(t *testing.T) { checkTenantViews(t, filepath.Join(t.TempDir(), "operations.db")) }

// A review that was open before the store recorded owners goes to the payee too.
func TestPayeesHooksOfAnEarlierStoreAreFound(t *testing.T) {
	file := filepath.Join(t.TempDir(), "operations.db")
	db, err := openFile(file, 1)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	files, _ := fs.Sub(migrations, "migrations/sqlite") // the provider rejects a missing folder
	provider, err := goose.NewProvider(goose.DialectSQLite3, db, files)
	if err != nil {
		t.Fatal(err)
	}
	_, err = provider.UpTo(t.Context(), 14)
	exec := func(text string, args ...any) {
		_, failure := db.ExecContext(t.Context(), text, args...)
		err = errors.Join(err, failure)
	}
	const instance = `INSERT INTO instances (key, process_id, version, definition_key, parent_key, state, started_at, ended_at)
		VALUES (?, ?, 1, 1, ?, 0, 0, 0)`
	exec(instance, 10, "payment-hooks", 1)
	for key, role := range map[int64]string{11: `"payer"`, 12: `"payee"`} {
		event := Event{Kind: Set, Key: key + 1, ScopeKey: key, Name: "role", Value: json.RawMessage(role)}
		exec(instance, key, "review", 10)
		exec("INSERT INTO histories (instance_key, last_key, events) VALUES (?, ?, ?)", key, key, string(event.Append(nil, key)))
	}
	_, failure := provider.Up(t.Context())
	var found string
	err = errors.Join(err, failure, db.QueryRowContext(t.Context(), "SELECT group_concat(instance_key) FROM payee_instances").Scan(&found))
	if err != nil || found != "12" {
		t.Errorf("the payee's hooks are %q: %v", found, err)
	}
}

func checkTenantViews(t *testing.T, address string) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	s, err := Open(t.Context(), address)
	must(err)
	defer s.Close()
	// Instance 10 is green's payment to blue, and has called 11, which has called 12. 20 came to blue over a scheme. 30 is no payment.
	c, now := NewChanges(1, 0), time.Now()
	c.Progress.Position = 1
	for key, parent := range map[int64]int64{10: 0, 11: 10, 12: 11, 20: 0, 30: 0} {
		c.Instances[key] = &InstanceChange{New: &Instance{Key: key, ParentKey: parent}, LastKey: key}
		c.Instances[key].Add(key, Event{Kind: Entered, Key: key})
		c.Incidents[key+100] = &Incident{Key: key + 100, InstanceKey: key, CreatedAt: 1}
	}
	c.Actions[40] = &ActionChange{Variables: map[string]json.RawMessage{"action": json.RawMessage(`{"id":"a","tenantId":"blue"}`)}}
	must(s.ready(t.Context()))
	for key, payer := range map[int64]string{10: "green", 20: ""} {
		_, err := s.write.ExecContext(t.Context(), s.sql(`INSERT INTO payments (instance_key, tenant, started_at, ended_at, kind, payee_tenant, state, amount, currency,
			transaction_id, client_ref, correlation_id, payer, payee, payer_fsp, payee_fsp, amount_sorted, batch_id, reason, code, failures, changed_at, facts)
			VALUES (?, ?, ?, ?, 'TRANSFER', 'blue', 'COMMITTED', '1.50', 'USD', '', '', '', '', '', '', '', '', '', '', '', 0, 0, '{}')`),
			key, payer, now.UnixMilli()-20, now.UnixMilli())
		must(err)
	}
	// The payments stand for those of an earlier release, which tenant_volumes lacks.
	_, err = s.write.ExecContext(t.Context(), "UPDATE payments SET changed_at = ended_at; UPDATE tenant_volumes_start SET minute = 99999995")
	must(err)
	must(s.Apply(t.Context(), c)) // last, because it keeps SQLite's only writing connection
	for tenants, want := range map[string]string{"green": "1 1 3 3 0", "blue": "2 2 1 1 1", "blue green": "2 2 4 4 1", "red": "0 0 0 0 0", "": "0 0 0 0 0"} {
		ctx := WithTenants(t.Context(), strings.Fields(tenants))
		overview, e1 := s.Overview(ctx, time.Now())
		volumes, e2 := s.Volumes(ctx, "1h", now)
		instances, e3 := s.Instances(ctx, InstanceFilter{}, Page{Total: true})
		actions, e4 := s.Actions(ctx, ActionFilter{}, Page{})
		_, e5 := s.Search(ctx, "text")
		must(errors.Join(e1, e2, e3, e4, e5))
		if got := fmt.Sprint(overview.Payments["COMMITTED"], volumes.Total.Committed, instances.Total, overview.OpenIncidents, len(actions.Items)); got != want {
			t.Errorf("%q counts %s payments, volumes, instances, incidents and actions; want %s", tenants, got, want)
		}
	}
	for key, want := range map[int64]string{12: "green", 20: "blue", 30: "", 99: ""} {
		if got, err := NewFinder(s).TenantOf(t.Context(), key); got != want || err != nil {
			t.Errorf("instance %d belongs to %q, %v", key, got, err)
		}
	}
}
