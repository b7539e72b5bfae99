package payment

import (
	"encoding/json"
	"time"

	"github.com/payhub/payhub/engine/record"
)

// Memo is a value that a rail keeps in a report or a signal, such as the response to a quote. Admission does not read it.
type Memo struct {
	Rail  string          `json:"rail"`
	Name  string          `json:"name"`
	Value json.RawMessage `json:"value,omitempty"`
	At    time.Time       `json:"-"`
}

// Memos are the latest memos of one rail, by name.
type Memos map[string]Memo

// MemosOf collects the memos of a rail from a journal.
func MemosOf(entries []Entry, rail string) Memos {
	memos := Memos{}
	for _, e := range entries {
		if e.Kind != record.JournalReport && e.Kind != record.JournalSignal {
			continue
		}
		var carrier struct {
			Memos []Memo `json:"memos"`
		}
		_ = json.Unmarshal(e.Variables, &carrier) // the fold reports an entry that cannot be read
		for _, m := range carrier.Memos {
			if m.Rail == rail {
				m.At = time.UnixMilli(e.At)
				memos[m.Name] = m
			}
		}
	}
	return memos
}

// Get reads a memo, and returns when it was stored. into may be nil.
func (m Memos) Get(name string, into any) (at time.Time, found bool) {
	memo, found := m[name]
	if found && into != nil {
		found = json.Unmarshal(memo.Value, into) == nil
	}
	return memo.At, found
}

// RestoredAt returns the time of the last restore that may have lost entries of a journal; zero if there was none.
func RestoredAt(entries []Entry) (at time.Time) {
	for _, e := range entries {
		var signal Signal
		recovered := e.Kind == record.JournalSignal && json.Unmarshal(e.Variables, &signal) == nil && signal.Recovered != nil
		if recovered || e.Kind == record.JournalRestored {
			at = time.UnixMilli(e.At)
		}
	}
	return at
}
