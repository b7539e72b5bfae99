package state

import (
	"slices"
	"strconv"
	"testing"

	"github.com/payhub/payhub/engine/record"
)

func TestJobTypesInUseCoverEveryWaitingJob(t *testing.T) {
	store := NewMemory()
	reader := &counting{Reader: store}
	overlay := NewOverlay(reader)
	tables := NewTables(overlay, NewDefinitions())
	key := int64(0)
	commit := func(tenant string, state JobState, types ...string) {
		for _, jobType := range types {
			key++
			tables.PutJob(tenant, nil, &Job{Key: key, Type: jobType, State: state})
		}
		store.Apply(overlay.Rows())
		overlay.Reset()
	}
	expect := func(what string, rows int, want ...string) {
		t.Helper()
		reader.rows = 0
		if got, err := tables.JobTypesInUse(); err != nil || !slices.Equal(got, want) || reader.rows != rows {
			t.Errorf("%s: got %q and %v from %d rows, want %q from %d", what, got, err, reader.rows, want, rows)
		}
	}
	commit(record.DefaultTenant, JobActivatable, "pay", "pay", "pay-b", "ask")
	commit(record.DefaultTenant, JobActivated, "leased")
	commit("other", JobActivatable, "foreign")
	tables.DeleteJob(record.DefaultTenant, &Job{Key: 4, Type: "ask"})
	expect("a new leader, after a decision that was discarded", 3, "ask", "pay", "pay-b")
	overlay.Reset()
	commit(record.DefaultTenant, JobActivatable, "book")
	commit("other", JobActivatable, "foreign")
	expect("a later job", 0, "ask", "book", "pay", "pay-b")

	for i := range mostQueues {
		job := &Job{Key: -1, Type: strconv.Itoa(i)}
		tables.PutJob(record.DefaultTenant, nil, job)
		overlay.Reset()
	}
	expect("after too many types", 4, "ask", "book", "pay", "pay-b")
}
