package apply

import (
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// journalAppended stores a journal entry.
func journalAppended(t *state.Tables, r *record.Record) {
	t.AppendJournal(r.Value.(*record.Journal), r.Timestamp)
}
