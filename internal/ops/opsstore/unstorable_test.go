//go:build integration || slow

package opsstore_test

import (
	"crypto/sha256"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/export"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/ops/opsstore"
	"github.com/payhub/payhub/internal/platform/freeport"
	"github.com/payhub/payhub/internal/testkit"
)

// incompressible is too long for an index entry of PostgreSQL.
func incompressible() (long string) {
	for i := range 50 {
		long += fmt.Sprintf("%x", sha256.Sum256([]byte{byte(i)}))
	}
	return long
}

// fill puts a text into every string below v, and a key into every 64-bit number.
func fill(v reflect.Value, text string, key int64) {
	switch {
	case !v.CanSet():
	case v.Kind() == reflect.String:
		v.SetString(text)
	case v.Kind() == reflect.Int64:
		v.SetInt(key)
	case v.Kind() == reflect.Struct:
		for _, field := range v.Fields() {
			fill(field, text, key)
		}
	case v.Kind() == reflect.Slice && v.Type().Elem().Kind() != reflect.Uint8:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		fill(v.Index(0), text, key)
	}
}

// exportAll exports records in one flush and returns what the exporter logged.
func exportAll(t *testing.T, store *ops.Store, records []record.Record) string {
	t.Helper()
	var log strings.Builder
	e := opsstore.New(store)
	err := errors.Join(e.Configure(export.Context{Partition: 1, Log: slog.New(slog.NewTextHandler(&log, nil))}), e.Open(t.Context()))
	var last int64
	for i := range records {
		if r := &records[i]; opsstore.Accept(r) {
			err, last = errors.Join(err, e.Export(t.Context(), r)), r.Position+r.Span()-1
		}
	}
	if _, failed := e.Flush(t.Context()); err != nil || failed != nil {
		t.Fatal(err, failed)
	}
	if p, err := store.Progress(t.Context(), 1); err != nil || p.Position != last {
		t.Errorf("the store is at %+v, not at %d: %v", p, last, err)
	}
	return log.String()
}

// awkwardTexts exports every event of every value type with texts that PostgreSQL cannot index or store as they are.
func awkwardTexts(t *testing.T, address string) {
	store := open(t, address)
	defer store.Close()
	s, key := &stream{now: 1000}, int64(1<<51)
	for _, text := range []string{incompressible(), "zero \x00 and \xff"} {
		for _, kind := range record.ValueTypes() {
			for intent := range record.Intent(64) {
				key++
				value := record.NewValue(kind)
				fill(reflect.ValueOf(value).Elem(), text, key)
				s.event(key, intent, value)
			}
		}
		key++
		s.start(key)
		quoted, _ := json.Marshal(text)
		s.variables(key, strings.ReplaceAll(`{"transactionId":T,"clientRefId":T,"tenantId":T,"batchId":T,"batchRow":1,"payeeLookup":{"fspId":T},
			"payer":{"partyIdType":T,"partyIdentifier":T},"amount":{"amount":"1.00","currency":"EUR"}}`, ":T", ":"+string(quoted)))
		s.end(key, record.ElementCompleted)
		key++
		s.start(key)
		s.variables(key, fmt.Sprintf(`{"transactionId":"t","amount":{"amount":%s,"currency":%[1]s}}`, quoted))
		s.end(key, record.ElementCompleted)
	}
	if log := exportAll(t, store, s.records); log != "" {
		t.Errorf("records were skipped:\n%.2000s", log)
	}
}

// unstorableRecord has the server reject one record, through an index that an operator added.
func unstorableRecord(t *testing.T, address string) {
	store := open(t, address)
	defer store.Close()
	db, err := sql.Open("pgx", address)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	if _, err = store.Progress(t.Context(), 1); err == nil { // migrates
		_, err = db.ExecContext(t.Context(), "CREATE INDEX jobs_worker ON jobs (worker)")
	}
	if err != nil {
		t.Fatal(err)
	}
	s := &stream{now: 1000}
	s.start(10)
	for i, worker := range []string{"a", "b", incompressible(), "c"} {
		s.job(int64(11+i), 10, record.JobCreated, func(j *record.Job) { j.Worker = worker })
	}
	if log := exportAll(t, store, s.records); strings.Count(log, "level=ERROR") != 1 || !strings.Contains(log, "position=5") {
		t.Errorf("the log is %s", log)
	}
	if jobs, err := store.Jobs(t.Context(), ops.JobFilter{}, ops.Page{}); err != nil || len(jobs.Items) != 3 {
		t.Errorf("the jobs are %+v, %v", jobs.Items, err)
	}
}

// throughPgBouncer fills and queries a store behind a PgBouncer with default settings.
func throughPgBouncer(t *testing.T, address string) {
	u, err := url.Parse(address)
	if err != nil {
		t.Fatal(err)
	}
	listen, err := freeport.Address("127.0.0.1")
	if err != nil {
		t.Fatal(err)
	}
	config := filepath.Join(t.TempDir(), "pgbouncer.ini")
	settings := fmt.Sprintf("[databases]\npostgres = host=127.0.0.1 port=%s user=payhub\n[pgbouncer]\nlisten_addr = 127.0.0.1\nlisten_port = %s\nunix_socket_dir =\nauth_type = any\n",
		u.Port(), strings.TrimPrefix(listen, "127.0.0.1:"))
	if os.Getuid() == 0 {
		settings += "user = nobody\n" // it does not run as root
	}
	if err := os.WriteFile(config, []byte(settings), 0o644); err != nil {
		t.Fatal(err)
	}
	program, err := exec.LookPath("pgbouncer")
	if err != nil {
		program = "/usr/sbin/pgbouncer"
	}
	bouncer := exec.Command(program, config)
	bouncer.Stderr = t.Output()
	if err := bouncer.Start(); err != nil {
		t.Fatalf("%v (make setup-test installs PgBouncer)", err)
	}
	defer func() { _, _ = bouncer.Process.Kill(), bouncer.Wait() }()
	testkit.Succeeds(t, "PgBouncer listens", func() error {
		conn, err := net.Dial("tcp", listen)
		if err != nil {
			return err
		}
		return conn.Close()
	})
	u.Host = listen
	pooled, direct := open(t, u.String()), open(t, address)
	defer pooled.Close()
	defer direct.Close()
	questions(t, pooled)
	if p, err := direct.Progress(t.Context(), 1); err != nil || p.Position == 0 {
		t.Errorf("the schema that the address names is at %+v, %v", p, err)
	}
}
