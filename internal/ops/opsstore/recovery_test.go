package opsstore_test

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/payhub/payhub/engine/export"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/ops/opsstore"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/opstest"
)

func check(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

// onLog is what an exporter is told whose log has these records.
func onLog(log []record.Record, acknowledged export.Position) export.Context {
	return export.Context{
		Partition: 1, Acknowledged: acknowledged, Log: slog.New(slog.DiscardHandler),
		Replay: func(_ context.Context, after, through int64, visit func(*record.Record) error) error {
			for i, r := range log {
				if r.Position+r.Span()-1 <= after || r.Position > through {
					continue
				}
				if err := visit(&log[i]); err != nil {
					return err
				}
			}
			return nil
		},
	}
}

func opened(t *testing.T, store *ops.Store, c export.Context) *opsstore.Exporter {
	t.Helper()
	e := opsstore.New(store)
	check(t, e.Configure(c), e.Open(t.Context()))
	return e
}

// deliver exports and flushes records, and returns the acknowledgement.
func deliver(t *testing.T, e *opsstore.Exporter, records []record.Record) export.Position {
	t.Helper()
	for i := range records {
		check(t, e.Export(t.Context(), &records[i]))
	}
	metadata, err := e.Flush(t.Context())
	check(t, err)
	last := records[len(records)-1]
	return export.Position{Record: last.Position + last.Span() - 1, Metadata: metadata}
}

func newStore(t *testing.T) (*ops.Store, string) {
	file := opstest.NewFile(t)
	store := open(t, file)
	t.Cleanup(func() { store.Close() })
	return store, file
}

func missing(t *testing.T, store *ops.Store) int64 {
	progress, err := store.ReadTopics(t.Context())
	check(t, err)
	return progress.Missing[1]
}

func TestAStoreThatWentBackIsRefilledAtTheNextStart(t *testing.T) {
	s := &stream{records: many(20), now: 9000}
	for key := range int64(1100) { // more than one transaction of a refill, in records that cancel each other
		s.job(1000+key, 200, record.JobCreated, nil)
		s.job(1000+key, 200, record.JobCompleted, nil)
	}
	records := s.records
	primary, _ := newStore(t)
	acknowledged := deliver(t, opened(t, primary, onLog(records, export.Position{})), records)
	standby, _ := newStore(t)
	deliver(t, opened(t, standby, onLog(records, export.Position{})), records[:40])

	opened(t, standby, onLog(records, acknowledged))
	if diff := cmp.Diff(content(t, primary), content(t, standby)); diff != "" || missing(t, standby) != 0 {
		t.Errorf("%d records are missing: %s", missing(t, standby), diff)
	}
}

func TestAStoreThatGoesBackIsRefilledAtTheNextWrite(t *testing.T) {
	records := many(20)
	store, file := newStore(t)
	e := opened(t, store, onLog(records, export.Position{}))
	deliver(t, e, records[:100])
	db := testkit.OpenDatabase(t, "sqlite", file)
	var tables string
	check(t, db.QueryRow(`SELECT group_concat('DELETE FROM ' || name, ';') FROM pragma_table_list
		WHERE type = 'table' AND name NOT LIKE 'goose%' AND name NOT LIKE 'sqlite%'`).Scan(&tables))
	_, err := db.Exec(tables)
	check(t, err)

	deliver(t, e, records[100:])
	if diff := cmp.Diff(wanted(t, records), content(t, store)); diff != "" {
		t.Error(diff)
	}
}

func TestWhatTheLogNoLongerHasIsCountedOnce(t *testing.T) {
	records := many(20)
	primary, _ := newStore(t)
	acknowledged := deliver(t, opened(t, primary, onLog(records, export.Position{})), records)
	for kept, want := range map[int]int64{
		60:           records[60].Position - records[40].Position,
		len(records): acknowledged.Record - records[40].Position + 1,
	} {
		standby, _ := newStore(t)
		deliver(t, opened(t, standby, onLog(records, export.Position{})), records[:40])
		for range 2 {
			opened(t, standby, onLog(records[kept:], acknowledged))
		}
		progress, err := standby.Progress(t.Context(), 1)
		check(t, err)
		if got := missing(t, standby); got != want || progress.Position != acknowledged.Record {
			t.Errorf("with the log from record %d: %d are missing, want %d; the store is at %d", kept, got, want, progress.Position)
		}
	}
}

func TestAStoreFromBeforeARestoreIsAlwaysDetected(t *testing.T) {
	const backup = 30
	old := many(10)
	restored := slices.Clone(many(20))
	for i := backup; i < len(restored); i++ {
		restored[i].Timestamp += 5000
	}
	first, _ := newStore(t)
	atBackup := deliver(t, opened(t, first, onLog(old, export.Position{})), old[:backup])
	oldStore, _ := newStore(t)
	deliver(t, opened(t, oldStore, onLog(old, export.Position{})), old)
	openOn := func(store *ops.Store, c export.Context) error {
		e, arrivals := opsstore.New(store), opsstore.NewArrivals(store, nil)
		check(t, e.Configure(c), arrivals.Configure(c))
		err := e.Open(t.Context())
		if throughKafka := arrivals.Open(t.Context()); (err == nil) != (throughKafka == nil) {
			t.Errorf("from the engine: %v; through Kafka: %v", err, throughKafka)
		}
		return err
	}
	for length := backup; length <= len(restored); length += 7 {
		if err := openOn(oldStore, onLog(restored[:length], atBackup)); err == nil || !strings.Contains(err.Error(), "another log") {
			t.Errorf("with %d records in the restored log: %v", length, err)
		}
	}
	compacted := onLog(restored[len(restored)-1:], export.Position{})
	compacted.Restored = &export.Restored{Position: atBackup.Record, Time: restored[backup].Timestamp}
	if err := openOn(oldStore, compacted); err == nil {
		t.Error("the old store is accepted once the log is compacted")
	}

	// A store of the restored log is accepted, also when it is ahead of its acknowledgement.
	check(t, openOn(first, onLog(restored, atBackup)))
	deliver(t, opened(t, first, onLog(restored, atBackup)), restored[backup:len(restored)-5])
	check(t, openOn(first, onLog(restored, atBackup)), openOn(first, compacted))
}
