package opsstore_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/payhub/payhub/engine/export"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/ops/opsstore"
	"github.com/payhub/payhub/internal/testkit/opstest"
)

// backUpAfter exports records, and then the checkpoint of a backup. It returns where the backup ends. The partition is 0, because the
// keys of these tests are small.
func backUpAfter(t rapid.TB, store *ops.Store, records []record.Record, backup int64) map[int32]int64 {
	t.Helper()
	ctx, e := context.Background(), opsstore.New(store)
	err := errors.Join(e.Configure(export.Context{}), e.Open(ctx))
	for i := range records {
		err = errors.Join(err, e.Export(ctx, &records[i]))
	}
	last := records[len(records)-1]
	checkpoint := record.Record{
		Position: last.Position + last.Span(), Timestamp: last.Timestamp,
		ValueType: record.CheckpointValue, Intent: record.CheckpointCreated, Value: &record.Checkpoint{Number: backup},
	}
	if err := errors.Join(err, e.Export(ctx, &checkpoint)); err != nil {
		t.Fatal(err)
	}
	return map[int32]int64{0: checkpoint.Position}
}

func TestARewoundStoreIsAsItWasAtTheBackup(t *testing.T) {
	rewinds(t, 12, func(rapid.TB) string { return opstest.NewFile(t) })
}

func rewinds(t *testing.T, checks int, address func(rapid.TB) string) {
	few(t, checks, func(t *rapid.T) {
		store, tail := open(t, address(t)), open(t, address(t))
		defer store.Close()
		defer tail.Close()
		records := draw(t)
		cut := len(records) * rapid.IntRange(3, 8).Draw(t, "tenths") / 10
		ends := backUpAfter(t, store, records[:cut], 1)
		atBackup := content(t, store)
		backUpAfter(t, store, records[:(cut+len(records))/2], 2)
		backUpAfter(t, store, records, 3)
		atEnd := content(t, store)
		for attempt := range 2 {
			if err := store.Rewind(t.Context(), tail, 1, ends); err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(atBackup, content(t, store)); diff != "" {
				t.Fatalf("after attempt %d: %s", attempt, diff)
			}
		}
		backUpAfter(t, store, records, 4)
		if diff := cmp.Diff(atEnd, content(t, store)); diff != "" {
			t.Fatalf("after the same records again: %s", diff)
		}
	})
}

func TestTheTailHasWhatChangedAndWhatItRefunds(t *testing.T) {
	s := &stream{now: 1000}
	pay := func(key int64, more string) {
		s.start(key)
		s.variables(key, fmt.Sprintf(`{"transactionId":"t-%d","amount":{"amount":"1.00","currency":"EUR"}%s}`, key, more))
	}
	const refund = `,"originalTransactionId":"t-3"`
	const reused = `,"clientCorrelationId":"k"`
	for key, more := range []string{"", "", "", refund, reused} {
		pay(int64(key+1), more)
	}
	store, _ := newStore(t)
	ends := backUpAfter(t, store, s.records, 1)
	atBackup := content(t, store)
	s.end(2, record.ElementTerminated)
	for key := range int64(600) { // This takes more than one transaction.
		s.start(6 + key)
	}
	pay(700, refund+reused)
	backUpAfter(t, store, s.records, 2)

	tail, _ := newStore(t)
	check(t, store.Rewind(t.Context(), tail, 1, ends))
	found, err := tail.TransfersByID(t.Context(), "t-1", "t-2", "t-3", "t-4", "t-5", "t-700")
	if err != nil || len(found) != 5 || found[0].TransactionID != "t-2" || found[0].EndedAt == 0 {
		t.Errorf("the tail has %+v (%v), want all but t-1", found, err)
	}
	if diff := cmp.Diff(atBackup, content(t, store)); diff != "" {
		t.Error(diff)
	}
	other, _ := newStore(t)
	if err := store.Rewind(t.Context(), other, 1, ends); err == nil || !strings.Contains(err.Error(), "another store") {
		t.Errorf("a repeat that would give an empty tail: %v", err)
	}
}

func TestARejectedRewindChangesNothing(t *testing.T) {
	records := many(10)
	store, _ := newStore(t)
	empty, _ := newStore(t)
	first := backUpAfter(t, store, records[:10], 1)
	check(t, ops.NewEventLog(store).NoteGap(t.Context(), 0, records[15].Position))
	second := backUpAfter(t, store, records[:20], 2)
	backUpAfter(t, store, records, 3)
	before := content(t, store)
	for _, c := range []struct {
		name, want string
		tail       *ops.Store
		backup     int64
		ends       map[int32]int64
	}{
		{"an unknown backup", "no savepoint", empty, 9, second},
		{"another backup with that number", "no savepoint", empty, 2, first},
		{"a gap since the backup", "missed records", empty, 1, first},
		{"the store as its own tail", "has records already", store, 2, second},
	} {
		err := store.Rewind(t.Context(), c.tail, c.backup, c.ends)
		if err == nil || !strings.Contains(err.Error(), c.want) || content(t, store) != before {
			t.Errorf("%s: %v, want %q and no change", c.name, err, c.want)
		}
	}
}
