package observer

import (
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
)

// LateStatusIn reads an entry that has a [LateStatus]. It returns false for every other entry.
func LateStatusIn(e sdk.JournalEntry) (status LateStatus, ok bool) {
	if e.Kind != record.JournalClient || e.Name != EntryStatus {
		return status, false
	}
	decode(e.Variables, &status)
	return status, true
}
