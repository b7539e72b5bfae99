package core

import (
	"testing"

	"github.com/payhub/payhub/engine/dataformat"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// TestTheDataFormatIsInTheLog: a partition writes a newer format from one entry on, whoever leads it and whatever that one has heard; a
// decision that was not committed has not raised it.
func TestTheDataFormatIsInTheLog(t *testing.T) {
	m := newMachine()
	command := []Command{{Record: record.NewCommand(-1, record.MessagePublish, &record.Message{Name: "m", TenantID: record.DefaultTenant})}}
	decide := func(knows, want int, commit bool) {
		t.Helper()
		out := m.Decide(Input{Now: m.now, Format: knows, Commands: command})
		if commit {
			rows, err := record.DecodeRows(out.Batch.Append(nil))
			if err != nil {
				t.Fatal(err)
			}
			m.store.Apply(rows)
			m.Committed(out.Batch)
		}
		if got := state.NewView(m.store, nil).Format(); got != want {
			t.Errorf("a leader that knows of format %d: the partition writes %d, want %d", knows, got, want)
		}
	}
	const oldest = dataformat.OldestWritten
	decide(0, 1, false)
	decide(1, oldest, true)
	decide(oldest+1, oldest, false)
	decide(oldest+1, oldest+1, true)
	decide(oldest+1, oldest+1, true)
	m.Core = New(1, 1, m.store, Limits{})
	decide(oldest, oldest+1, true)
	decide(oldest+2, oldest+2, true)
}
