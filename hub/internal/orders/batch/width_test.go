package batch

import (
	"context"
	"encoding/json"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

const railTime = 200 * time.Millisecond

// slowRail is an engine whose rows each take railTime in one of a limited number of slots, as a place's gate grants them.
type slowRail struct {
	Engine
	slots chan struct{}

	mutex          sync.Mutex
	inFlight, most int
	longest        time.Duration
}

func (*slowRail) CreateOnce(context.Context, sdk.Once) (sdk.Instance, bool, error) {
	return sdk.Instance{}, true, nil
}

func (*slowRail) LookupInstance(context.Context, int64) (sdk.InstanceView, error) {
	return sdk.InstanceView{}, nil
}

func (*slowRail) Lookup(_ context.Context, key sdk.OnceKey) (sdk.InstanceView, error) {
	if key.API == apiPayment {
		const paid = `{"amount":{"amount":"1.00","currency":"USD"},"credit":{"outcome":"done"},"book":{"outcome":"done"}}`
		return sdk.InstanceView{Ended: true, Variables: []byte(paid)}, nil
	}
	part, err := json.Marshal(contract.BatchRows{Rows: make([]contract.BatchRow, contract.BatchPart)})
	return sdk.InstanceView{Variables: part}, err
}

func (r *slowRail) AwaitJournal(ctx context.Context, key sdk.OnceKey, _ int, _ time.Duration) (sdk.InstanceView, error) {
	return r.Lookup(ctx, key)
}

func (r *slowRail) StartRow(context.Context, string, contract.BatchOrder, contract.BatchRow) error {
	began := time.Now()
	r.note(1, 0)
	r.slots <- struct{}{}
	time.Sleep(railTime)
	<-r.slots
	r.note(-1, time.Since(began))
	return nil
}

func (r *slowRail) note(change int, took time.Duration) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.inFlight += change
	r.most, r.longest = max(r.most, r.inFlight), max(r.longest, took)
}

// rowsPerSecond pays some batches of 5,000 rows of one tenant at once.
func (r *slowRail) rowsPerSecond(t *testing.T, batches ...string) int {
	const rows = 5000
	p, began := payer{engine: r, starter: r, windows: &sync.Map{}, now: time.Now}, time.Now()
	var paying sync.WaitGroup
	for _, id := range batches {
		paying.Go(func() {
			step := contract.BatchStep{Tenant: "green", Batch: contract.BatchOrder{ID: id, Payments: rows}}
			for ; step.Progress.Started < rows; step.Progress.Started += contract.BatchPart {
				var found findings
				if _, err := p.pay(t.Context(), step, 1, &found); err != nil || found.ended != contract.BatchPart {
					t.Errorf("%d rows have ended: %v", found.ended, err)
					return
				}
			}
		})
	}
	paying.Wait()
	return int(time.Duration(len(batches)*rows) * time.Second / time.Since(began))
}

func TestABatchWidensWhileItsRowsDoNotQueue(t *testing.T) {
	const narrow = 71 // the rows a second of a batch that stays at 16 rows, and so takes seven rounds for each part
	for _, c := range []struct {
		name    string
		limit   int
		batches []string
		// The rail gets at least a rate. At most so many rows are in flight, and none waits for more than so many others' turns.
		rate, inFlight, turns int
	}{
		{"three nodes with the default of hub.maxJobs", 96, []string{"a"}, 3 * narrow, 64, 1},
		{"one such node", 32, []string{"a"}, 3 * narrow / 2, 64, 2},
		{"a rail that allows eight requests", 8, []string{"a"}, 38, 32, 4},
		{"four batches", 96, []string{"a", "b", "c", "d"}, 3 * narrow, 64, 1},
	} {
		synctest.Test(t, func(t *testing.T) {
			rail := &slowRail{slots: make(chan struct{}, c.limit)}
			rate := rail.rowsPerSecond(t, c.batches...)
			t.Logf("%s: %d rows a second, %d in flight, each within %s", c.name, rate, rail.most, rail.longest)
			if rate < c.rate || rail.most > c.inFlight || rail.longest > time.Duration(c.turns)*railTime {
				t.Errorf("want %+v", c)
			}
		})
	}
}
