package places

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/execution/gate"
	"github.com/payhub/payhub/internal/payment"
)

// Health is the state of a rail. The pause is that of all nodes, and the rest is what this node has seen.
type Health struct {
	Tenant string `json:"tenantId"`
	ID     string `json:"id"`
	Kind   string `json:"kind"`
	gate.Status
	Pause   *Pause   `json:"pause,omitempty"`
	Balance *Balance `json:"balance,omitempty"`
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
	h := Health{Status: c.Gate.Status()}
	h.Done, h.Rejected = c.meter.count()
	h.Tenant, h.ID, h.Kind, h.Balance = c.Place.Tenant, c.Place.Rail, c.Kind, c.balance.Load()
	state, err := c.pauseState(ctx)
	if state.pause != nil {
		h.State, h.Pause = gate.StatePaused, state.pause
	}
	return h, err
}

// Alerts reports whether the rail is paused, and whether its float is low. While the engine cannot be read, the last known pause stands.
func (c *Configured) Alerts(ctx context.Context) (paused, low bool) {
	state, err := c.pauseState(ctx)
	if seen := c.pause.Load(); err != nil && seen != nil {
		state = *seen
	}
	balance := c.balance.Load()
	return state.pause != nil, balance != nil && balance.Low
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
	announceResumption(ctx, c)
	switch available, result := reader.Balance(ctx); result.State {
	case rail.Done:
		c.setBalance(available)
	case rail.Pending, rail.None:
	default:
		c.Log.Warn("a rail's balance cannot be read", "state", result.State.String(), "code", result.Code)
	}
}

func (c *Configured) setBalance(available money.Amount) {
	c.Gate.SetFloat(available)
	threshold := c.LowBalance // one in another currency is a mistake, which must not hide an empty float
	low := threshold.IsPositive() && (available.Currency != threshold.Currency || available.Minor < threshold.Minor)
	before := c.balance.Swap(&Balance{Available: payment.Wire(available), Low: low, At: c.Now().UTC()})
	if low && (before == nil || !before.Low) {
		c.Log.Warn("a rail's balance is below its lowBalance", "available", available.String())
	}
}

// window is how many outcomes are kept.
const window = 200

// meter keeps the latest outcomes of a rail.
type meter struct {
	mu       sync.Mutex
	outcomes []outcome
}

type outcome struct {
	reference string
	done      bool
}

// outcome counts an operation once, although a callback and a query may both report it.
func (m *meter) outcome(reference string, done bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if o := (outcome{reference, done}); !slices.Contains(m.outcomes, o) {
		m.outcomes = append(m.outcomes[max(len(m.outcomes)-window+1, 0):], o)
	}
}

func (m *meter) count() (done, rejected int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, o := range m.outcomes {
		if o.done {
			done++
		}
	}
	return done, len(m.outcomes) - done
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
