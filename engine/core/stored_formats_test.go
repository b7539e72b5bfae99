package core_test

import (
	"os"
	"slices"
	"testing"
	"time"

	"github.com/payhub/payhub/engine/core"
	"github.com/payhub/payhub/engine/internal/storage"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// storedRows reads the state that an engine wrote while it ran at an old data format. The file is one batch with all rows.
func storedRows(t *testing.T, name string) []record.Row {
	t.Helper()
	coded, err := os.ReadFile("testdata/" + name)
	if err != nil {
		t.Fatal(err)
	}
	rows, err := record.DecodeRows(coded)
	if err != nil {
		t.Fatal(err)
	}
	return rows
}

// subProcessOfFormat1 is an instance whose sub-process has opened its boundary timer of one hour. Its start event is deferred.
func subProcessOfFormat1(t *testing.T) *backend {
	b := &backend{store: state.NewMemory(), now: start}
	b.store.Apply(storedRows(t, "format1_sub_process.rows"))
	b.core = core.New(1, 1, b.store, core.Limits{})
	return b
}

func timersCreated(records []record.Record) []record.Record {
	return slices.DeleteFunc(records, func(r record.Record) bool {
		return r.ValueType != record.TimerValue || r.Intent != record.TimerCreated
	})
}

func TestASubProcessOfFormat1OpensItsBoundaryEventsOnce(t *testing.T) {
	records := submit(t, subProcessOfFormat1(t))
	completesStart := func(r record.Record) bool {
		v, ok := r.Value.(*record.ProcessInstance)
		return ok && v.ElementID == "inner" && r.Intent == record.ElementCompleted
	}
	if !slices.ContainsFunc(records, completesStart) || len(timersCreated(slices.Clone(records))) > 0 {
		t.Errorf("want the start event completed without a second timer, got %+v", records)
	}
}

func TestAPartitionThatAwaitsTheRaiseUpdatesOnlyTheConfiguration(t *testing.T) {
	b := subProcessOfFormat1(t)
	in := core.Input{Now: start + 2*time.Hour.Milliseconds(), Format: 1, ConfigurationOnly: true}
	if out := b.core.Decide(in); out.Batch != nil {
		t.Fatalf("a timer or a deferred command was processed: %+v", out.Batch.Records)
	}
	update := record.NewCommand(-1, record.ClusterConfigurationUpdate, &record.ClusterConfiguration{Version: 1, Document: []byte("{}")})
	in.Commands = []core.Command{{RequestID: 1, Record: update}}
	out := b.core.Decide(in)
	b.store.Apply(out.Batch.Rows)
	b.core.Committed(out.Batch)
	if format := state.NewView(b.store, nil).Format(); format != 1 || len(out.Batch.Records) != 2 || out.Responses[0].Record.IsRejection() {
		t.Errorf("format %d, records %+v", format, out.Batch.Records)
	}
	b.now = in.Now
	triggersTimer := func(r record.Record) bool { return r.ValueType == record.TimerValue }
	if records := submit(t, b); !slices.ContainsFunc(records, triggersTimer) {
		t.Errorf("the timer is lost after the raise: %+v", records)
	}
}

// Format 2 stored large values inline. The state is that of payLoop with 1,200 items, of which 100 are paid.
func TestALoopOfFormat2Continues(t *testing.T) {
	store, err := storage.Open(t.TempDir(), storage.Options{Ordered: state.Ordered})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { store.Close() })
	store.Apply(1, storedRows(t, "format2_loop.rows"))
	e := &loopEngine{
		t: t, core: core.New(1, 1, store, core.Limits{}), store: store, index: 1, results: map[int64]string{},
		root: record.Key(1, 3), body: record.Key(1, 7),
	}
	stored, _ := state.NewView(store, state.NewDefinitions()).StoredVariables(e.body).Get("results")
	if string(stored.Value) != receipts(1200, 100) {
		t.Fatal("the results are not stored inline")
	}
	e.pay(1100)
	e.wantResults(receipts(1200, 1200))
}
