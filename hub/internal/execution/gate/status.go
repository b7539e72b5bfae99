package gate

import (
	"slices"
	"time"
)

// The states of a place.
const (
	StateIdle   = "idle" // this node has not called it yet
	StateUp     = "up"
	StateDown   = "down"
	StatePaused = "paused"
)

// Status is what a node has seen of a place.
type Status struct {
	State string `json:"state"`
	// Backlog counts the payments that wait for the place.
	Backlog int     `json:"backlog"`
	Oldest  *Oldest `json:"oldestWaiting,omitempty"`
	// LastError is the cause of the last failure that was not a payment's own.
	LastError   string    `json:"lastError,omitempty"`
	LastErrorAt time.Time `json:"lastErrorAt,omitzero"`
	// Calls counts the latest calls. Failures of them got no usable response.
	Calls     int   `json:"calls"`
	Failures  int   `json:"failures"`
	P50Millis int64 `json:"p50Millis"`
	P99Millis int64 `json:"p99Millis"`
}

// Oldest is the oldest payment of a backlog.
type Oldest struct {
	TransactionID string    `json:"transactionId"`
	AcceptedAt    time.Time `json:"acceptedAt"`
}

// Status returns the state of the place.
func (g *Gate) Status() Status {
	s := Status{State: StateIdle}
	if g == nil {
		return s
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	s.Backlog, s.Oldest = g.backlog.summary(g.now())
	s.LastError, s.LastErrorAt = g.health.lastError, g.health.lastErrorAt.UTC()
	s.Calls = len(g.meter)
	if s.Calls == 0 {
		return s
	}
	var millis []int64
	for _, c := range g.meter {
		millis = append(millis, c.took.Milliseconds())
		if c.failed {
			s.Failures++
		}
	}
	slices.Sort(millis)
	s.State, s.P50Millis, s.P99Millis = StateUp, millis[s.Calls/2], millis[s.Calls*99/100]
	// A half-open place counts as down, or a quiet one that fails every send would raise no alert.
	if g.health.place.stateAt(g.now()) != closed || g.health.failingKind(g.now()) != "" {
		s.State = StateDown
	}
	return s
}

// OnlyFailingKind returns the kind of call for which a place is down, or "" if all of it is up or down.
func (g *Gate) OnlyFailingKind() (kind string) {
	g.locked(func(now time.Time) {
		if g.health.place.stateAt(now) == closed {
			kind = g.health.failingKind(now)
		}
	})
	return kind
}

// failingKind returns a kind of call whose breaker is open, or "".
func (h *health) failingKind(now time.Time) (kind string) {
	for s, b := range h.narrow {
		if s.level == oneKind && b.stateAt(now) == open {
			kind = max(kind, s.kind)
		}
	}
	return kind
}

// NoteError records a rejection that may have the tenant's own account as its cause. It holds nothing back.
func (g *Gate) NoteError(reason string) {
	g.locked(func(now time.Time) { g.health.lastError, g.health.lastErrorAt = reason, now })
}

const meteredCalls = 200

// meter has the latest calls.
type meter []metered

type metered struct {
	took   time.Duration
	failed bool
}

func (m *meter) add(response Response, took time.Duration) {
	if response == Responded || response == Failed || response == Unavailable {
		*m = keepLatest(*m, metered{took: took, failed: response != Responded}, meteredCalls)
	}
}

func keepLatest[T any](list []T, item T, limit int) []T {
	return append(list[max(len(list)-limit+1, 0):], item)
}
