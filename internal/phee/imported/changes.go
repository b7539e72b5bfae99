package imported

import (
	"cmp"
	"context"
	"errors"
	"sync"

	"golang.org/x/sync/errgroup"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/platform/transient"
)

// Change is a row whose state differs from that of an earlier row with its id.
type Change struct {
	TransactionID string         `json:"transactionId"`
	From          contract.State `json:"from"`
	To            contract.State `json:"to"`
	// Applied is false if the payment keeps its state.
	Applied bool `json:"applied"`
}

// decide returns the state that each id is bound to. An id has none if all its rows would change a final state without Correct.
func (p Part) decide(stored map[string]contract.State) (states map[string]contract.State, changes []Change) {
	states = map[string]contract.State{}
	for _, r := range p.Rows {
		from := cmp.Or(states[r.TransactionID], stored[r.TransactionID], r.State)
		applies := from == r.State || !from.Final() || p.Correct
		if applies {
			states[r.TransactionID] = r.State
		}
		if from != r.State {
			changes = append(changes, Change{r.TransactionID, from, r.State, applies})
		}
	}
	return states, changes
}

// bindRows binds the request id of every row, so that a row that is not applied still keeps its request from being paid again.
func (s Store) bindRows(ctx context.Context, tenant string, part Part, heads map[contract.State]int64) ([]Change, error) {
	ids, requests := map[string]contract.State{}, map[string]contract.State{}
	for _, r := range part.Rows {
		ids[r.TransactionID], requests[r.RequestID] = r.State, r.State
	}
	delete(requests, "")
	stored, err := forEach(ctx, ids, func(ctx context.Context, id string) (contract.State, error) {
		var head headVariables
		err := transient.Retry(ctx, func() error { return s.read(ctx, sdk.OnceKey{Tenant: tenant, API: apiID, Key: id}, &head) })
		if errors.Is(err, sdk.ErrNotFound) {
			return "", nil
		}
		return head.State, err
	})
	if err != nil {
		return nil, err
	}
	bindAll := func(api string, states map[string]contract.State) (map[string]bool, error) {
		return forEach(ctx, states, func(ctx context.Context, key string) (bool, error) {
			return s.bind(ctx, sdk.OnceKey{Tenant: tenant, API: api, Key: key}, heads[states[key]])
		})
	}
	if _, err := bindAll(apiRequest, requests); err != nil {
		return nil, err
	}
	states, changes := part.decide(stored)
	leads, err := bindAll(apiID, states)
	for i, c := range changes {
		changes[i].Applied = c.Applied && leads[c.TransactionID] // The repeat of an import does not undo a later one.
	}
	return changes, err
}

// concurrentCalls lets the keys of a part share the log's commits, and leaves room for the commands of payments.
const concurrentCalls = 128

// forEach calls the engine for each key, and returns the results by key.
func forEach[V, T any](ctx context.Context, keys map[string]V, call func(context.Context, string) (T, error)) (map[string]T, error) {
	var mu sync.Mutex
	results := make(map[string]T, len(keys))
	calls, ctx := errgroup.WithContext(ctx)
	calls.SetLimit(concurrentCalls)
	for key := range keys {
		calls.Go(func() error {
			result, err := call(ctx, key)
			mu.Lock()
			defer mu.Unlock()
			results[key] = result
			return err
		})
	}
	return results, calls.Wait()
}
