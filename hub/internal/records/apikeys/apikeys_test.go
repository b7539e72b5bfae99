package apikeys

import (
	"encoding/json"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
)

func TestOnlyGuardedEntriesCountAndTheirOrderDoesNot(t *testing.T) {
	now := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	stored := func(c Change) sdk.JournalEntry {
		c.Expires = now.AddDate(0, 0, 90)
		text, err := json.Marshal(entry{c, now})
		if err != nil {
			t.Fatal(err)
		}
		return sdk.JournalEntry{Sequence: 2, Kind: record.JournalClient, Name: entryPrefix + "1", Variables: text}
	}
	opening, thrown, unguarded := stored(Change{ID: "x"}), stored(Change{ID: "y"}), stored(Change{ID: "z"})
	opening.Sequence, thrown.Kind, unguarded.Name = 1, record.JournalError, "key 1"
	journal := []sdk.JournalEntry{
		opening, thrown, unguarded,
		stored(Change{ID: "a"}), stored(Change{ID: "b", Ends: []string{"a"}, OverlapSeconds: 60}), stored(Change{Ends: []string{"b"}}),
		stored(Change{ID: "c"}), stored(Change{ID: "b"}),
	}
	for range 2 {
		var err error
		keys := newIndex()
		for _, e := range journal {
			err = errors.Join(err, keys.add(e))
		}
		var states []string
		for _, k := range keys.all() {
			states = append(states, k.ID+" "+StateOf(k.Key, now.Add(time.Minute)))
		}
		if slices.Sort(states); err != nil || !slices.Equal(states, []string{"a expired", "b revoked", "c active"}) {
			t.Errorf("the keys are %v, %v", states, err)
		}
		slices.Reverse(journal)
	}
}
