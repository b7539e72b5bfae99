package payment

import (
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
)

// EntryOf converts an exported JOURNAL APPENDED record. It returns false for every other record.
func EntryOf(r *record.Record) (sdk.JournalEntry, bool) {
	v, ok := r.Value.(*record.Journal)
	if !ok || r.Type != record.Event || r.Intent != record.JournalAppended {
		return sdk.JournalEntry{}, false
	}
	return sdk.JournalEntry{
		Sequence: v.Sequence, At: time.UnixMilli(r.Timestamp).UTC(), Kind: v.Kind, Name: v.Name, Ref: v.Ref, Variables: v.Variables.AppendJSON(nil),
	}, true
}

// Tracker follows running payments in a stream of records, by the keys of their instances. It is not safe for concurrent use.
type Tracker map[int64]*Payment

// Add applies a record and returns the payment that it changed. It returns nil if the record is no journal entry, or if the tracker
// has not seen all earlier entries of its payment. A payment is forgotten when its flow ends.
func (t Tracker) Add(r *record.Record) *Payment {
	e, ok := EntryOf(r)
	if !ok {
		return nil
	}
	p := t[r.Key]
	if Opens(e) {
		p = &Payment{}
		t[r.Key] = p
	}
	if p == nil || e.Sequence != p.Length+1 {
		delete(t, r.Key)
		return nil
	}
	if p.Apply(e); p.Ended {
		delete(t, r.Key)
	}
	return p
}
