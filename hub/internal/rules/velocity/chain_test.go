package velocity

import (
	"context"
	"encoding/json"
	"fmt"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

// engine keeps journals in memory. read counts the entries and outcomes that were read.
type engine struct {
	mu       sync.Mutex
	keys     []sdk.OnceKey
	journals map[sdk.OnceKey][]sdk.JournalEntry
	states   sync.Map
	read     atomic.Int64
}

func (e *engine) CreateOnce(_ context.Context, once sdk.Once) (sdk.Instance, bool, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.keys = append(e.keys, once.OnceKey)
	return sdk.Instance{Key: int64(len(e.keys) - 1)}, true, nil
}

func (e *engine) Lookup(_ context.Context, key sdk.OnceKey) (sdk.InstanceView, error) {
	defer runtime.Gosched()
	e.mu.Lock()
	defer e.mu.Unlock()
	e.read.Add(int64(len(e.journals[key])))
	return sdk.InstanceView{Journal: slices.Clone(e.journals[key])}, nil
}

func (e *engine) AppendJournal(_ context.Context, entry sdk.Append) ([]byte, bool, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	key := e.keys[entry.Instance]
	if entry.Unique && slices.ContainsFunc(e.journals[key], func(o sdk.JournalEntry) bool { return o.Name == entry.Name }) {
		return nil, false, nil
	}
	text, err := json.Marshal(entry.Variables)
	e.journals[key] = append(e.journals[key], sdk.JournalEntry{Name: entry.Name, Variables: text})
	return text, true, err
}

// pay claims a payment, and ends it in a state if it fits.
func (e *engine) pay(t *testing.T, heads *Heads, id any, most int, end contract.State) bool {
	outcome := func(_ context.Context, key sdk.OnceKey) (contract.State, error) {
		e.read.Add(1)
		stored, _ := e.states.Load(key)
		state, _ := stored.(contract.State)
		return state, nil
	}
	c := claim{Payment: sdk.OnceKey{Key: fmt.Sprint(id)}, Amount: money.Amount{Minor: 1, Currency: "USD"}, Limits: []Limit{{Count: most}}}
	fits, err := chain{engine: e, heads: heads, outcome: outcome}.enter(t.Context(), c)
	if err != nil {
		t.Error(err)
	}
	if fits {
		e.states.Store(c.Payment, end)
	}
	return fits
}

func TestTheCostOfAClaimDoesNotGrowWithThePeriod(t *testing.T) {
	e, heads := &engine{journals: map[sdk.OnceKey][]sdk.JournalEntry{}}, &Heads{}
	var costs []int64
	for id := range 3200 {
		e.pay(t, heads, id, 5000, contract.Committed)
		if id%320 == 319 {
			costs = append(costs, e.read.Swap(0))
		}
	}
	if costs[9] > costs[1] {
		t.Errorf("each 320 payments read %v entries", costs)
	}
}

func TestLimitsAreExactAcrossSegments(t *testing.T) {
	e := &engine{journals: map[sdk.OnceKey][]sdk.JournalEntry{}}
	for id := range 100 {
		e.pay(t, &Heads{}, id, 300, []contract.State{contract.Committed, contract.Aborted}[id%2])
	}
	if !e.pay(t, &Heads{}, 0, 300, contract.Committed) { // it must not count again
		t.Error("a repeated claim is rejected")
	}
	var passed atomic.Int64
	var nodes sync.WaitGroup
	for node := range 10 {
		nodes.Go(func() {
			heads := &Heads{}
			for id := range 40 {
				if e.pay(t, heads, fmt.Sprint(node, "-", id), 300, []contract.State{contract.Committed, ""}[id%2]) {
					passed.Add(1)
				}
			}
		})
	}
	nodes.Wait()
	if passed.Load() != 250 {
		t.Errorf("%d payments passed, want 250", passed.Load())
	}
}
