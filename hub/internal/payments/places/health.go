package places

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment"
)

// Health is the state of a rail. The pause is that of all nodes, and the rest is what this node has seen.
type Health struct {
	Tenant string `json:"tenantId"`
	ID     string `json:"id"`
	Kind   string `json:"kind"`
	// State is paused, down (the last three calls got no usable response), up, or idle (no call yet).
	State   string   `json:"state"`
	Pause   *Pause   `json:"pause,omitempty"`
	Balance *Balance `json:"balance,omitempty"`
	// Calls counts the latest sends and queries. Failures of them got no usable response.
	Calls     int   `json:"calls"`
	Failures  int   `json:"failures"`
	P50Millis int64 `json:"p50Millis"`
	P99Millis int64 `json:"p99Millis"`
	// Done and Rejected count the latest operations that have an outcome.
	Done     int `json:"done"`
	Rejected int `json:"rejected"`
}

// Balance is the float of a rail.
type Balance struct {
	Available contract.Amount `json:"available"`
	Low       bool            `json:"low"`
	At        time.Time       `json:"at"`
}

// Health returns the rail's state.
func (c *Configured) Health(ctx context.Context) (Health, error) {
	h := c.meter.summary()
	h.Tenant, h.ID, h.Kind, h.Balance = c.Place.Tenant, c.Place.Rail, c.Kind, c.balance.Load()
	state, err := c.pauseState(ctx)
	if state.pause != nil {
		h.State, h.Pause = "paused", state.pause
	}
	return h, err
}

// Alerts reports whether the rail is paused, and whether its float is low. It reads the engine only to see that a pause has ended.
func (c *Configured) Alerts(ctx context.Context) (paused, low bool) {
	seen, balance := c.pause.Load(), c.balance.Load()
	return seen != nil && (seen.pause != nil || seen.readAt.IsZero()) && c.Paused(ctx), balance != nil && balance.Low
}

// NeedsChecks reports whether ReadBalance or Recover can do anything.
func (c *Configured) NeedsChecks() bool {
	_, reads := c.Rail.(rail.BalanceReader)
	_, recovers := c.Rail.(rail.Recoverer)
	return reads || recovers
}

// ReadBalance asks the provider for the float.
func (c *Configured) ReadBalance(ctx context.Context) {
	reader, reads := c.Rail.(rail.BalanceReader)
	if !reads {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, callbackTimeout)
	defer cancel()
	switch available, result := reader.Balance(ctx); result.State {
	case rail.Done:
		c.setBalance(available)
	case rail.Pending, rail.None:
	default:
		c.Log.Warn("a rail's balance cannot be read", "reason", result.Reason)
	}
}

func (c *Configured) setBalance(available money.Amount) {
	threshold := c.LowBalance // one in another currency is a mistake, which must not hide an empty float
	low := threshold.IsPositive() && (available.Currency != threshold.Currency || available.Minor < threshold.Minor)
	before := c.balance.Swap(&Balance{Available: payment.Wire(available), Low: low, At: c.Now().UTC()})
	if low && (before == nil || !before.Low) {
		c.Log.Warn("a rail's balance is below its lowBalance", "available", available.String())
	}
}

const (
	window    = 200 // how many calls and outcomes are kept
	downAfter = 3
)

// meter keeps the latest calls and outcomes of a rail.
type meter struct {
	mu       sync.Mutex
	calls    []call
	outcomes []outcome
}

type call struct {
	took     time.Duration
	answered bool
}

type outcome struct {
	reference string
	done      bool
}

func keepLatest[T any](list []T, item T) []T { return append(list[max(len(list)-window+1, 0):], item) }

func (m *meter) call(took time.Duration, answered bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.calls = keepLatest(m.calls, call{took, answered})
}

// outcome counts an operation once, although a callback and a query may both report it.
func (m *meter) outcome(reference string, done bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if o := (outcome{reference, done}); !slices.Contains(m.outcomes, o) {
		m.outcomes = keepLatest(m.outcomes, o)
	}
}

func (m *meter) summary() Health {
	m.mu.Lock()
	defer m.mu.Unlock()
	h := Health{State: "idle", Calls: len(m.calls)}
	for _, o := range m.outcomes {
		if o.done {
			h.Done++
		}
	}
	h.Rejected = len(m.outcomes) - h.Done
	if h.Calls == 0 {
		return h
	}
	var millis []int64
	inARow := 0
	for _, c := range m.calls {
		millis = append(millis, c.took.Milliseconds())
		if c.answered {
			inARow = 0
			continue
		}
		h.Failures++
		inARow++
	}
	slices.Sort(millis)
	h.State, h.P50Millis, h.P99Millis = "up", millis[h.Calls/2], millis[h.Calls*99/100]
	if inARow >= downAfter {
		h.State = "down"
	}
	return h
}

// Float reads the float, and returns the last one that this node has seen. It is the zero value if there is none.
func (c *Configured) Float(ctx context.Context) money.Amount {
	c.ReadBalance(ctx)
	balance := c.balance.Load()
	if balance == nil {
		return money.Amount{}
	}
	available, _ := money.ParseSigned(balance.Available.Value, balance.Available.Currency) // it was an amount
	return available
}
