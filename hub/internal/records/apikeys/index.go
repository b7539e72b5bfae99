package apikeys

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
)

// index has the keys of the entries that were added to it, in whichever order.
type index struct {
	// keys are in the order of their entries. They have no ending applied, because one may be added before its key.
	keys         []Key
	endings      map[string][]entry // by the id of the key that they end
	byID, byHash map[string]int
	byClient     map[client][]int
	actions      map[string]bool
}

type client struct{ tenant, name string }

func newIndex() *index {
	return &index{
		endings: map[string][]entry{}, byID: map[string]int{}, byHash: map[string]int{}, byClient: map[client][]int{}, actions: map[string]bool{},
	}
}

func (x *index) add(stored sdk.JournalEntry) error {
	action, isChange := strings.CutPrefix(stored.Name, entryPrefix)
	isAppended := stored.Kind == record.JournalClient && stored.Sequence > 1 // The guard checks the name of no other entry.
	if !isChange || !isAppended {
		return nil
	}
	var e entry
	if err := json.Unmarshal(stored.Variables, &e); err != nil {
		return fmt.Errorf("entry %d of a register of API keys: %w", stored.Sequence, err)
	}
	x.actions[action] = true
	for _, id := range e.Ends {
		x.endings[id] = append(x.endings[id], e)
	}
	if _, isKnown := x.byID[e.ID]; e.ID != "" && !isKnown {
		owner, position := client{e.Tenant, e.Client}, len(x.keys)
		x.byID[e.ID], x.byHash[e.Hash], x.byClient[owner] = position, position, append(x.byClient[owner], position)
		x.keys = append(x.keys, Key{Key: e.Key(), Action: action, issuedAt: e.At})
	}
	return nil
}

// at returns a key as its rotations and revocations have left it.
func (x *index) at(position int) Key {
	k := x.keys[position]
	for _, e := range x.endings[k.ID] {
		if e.ID == "" {
			k.Revoked = true
		} else if until := e.At.Add(time.Duration(e.OverlapSeconds) * time.Second); until.Before(k.Expires) {
			k.Expires = until
		}
	}
	return k
}

func (x *index) all() (keys []Key) {
	for position := range x.keys {
		keys = append(keys, x.at(position))
	}
	return keys
}

func (x *index) related(c Change) (keys []Key) {
	positions := slices.Clone(x.byClient[client{c.Tenant, c.Client}])
	for _, id := range append([]string{c.ID}, c.Ends...) {
		if position, isKnown := x.byID[id]; isKnown {
			positions = append(positions, position)
		}
	}
	if position, isKnown := x.byHash[c.Hash]; isKnown {
		positions = append(positions, position)
	}
	slices.Sort(positions)
	for _, position := range slices.Compact(positions) {
		keys = append(keys, x.at(position))
	}
	slices.SortStableFunc(keys, func(a, b Key) int { return a.issuedAt.Compare(b.issuedAt) }) // A recovery appends in any order.
	return keys
}
