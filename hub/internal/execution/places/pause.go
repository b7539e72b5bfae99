package places

import (
	"context"
	"encoding/json"
	"strings"
	"sync/atomic"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/records/register"
)

// Pause says why a rail sends nothing. Queries, callbacks and incoming payments go on.
type Pause struct {
	// By is the operator. It is empty if the rail has paused itself, which stops payouts only.
	By          string    `json:"by,omitempty"`
	Reason      string    `json:"reason"`
	PayoutsOnly bool      `json:"payoutsOnly,omitempty"`
	At          time.Time `json:"at,omitzero"`
}

// The names of the entries. Those of operators are followed by the id of the action.
const (
	entryPaused  = "paused "
	entryResumed = "resumed "
	entryHalted  = "halted"
)

// pauseTTL is how long a node may go on sending after another node has paused the rail. It spares each payout a read.
const pauseTTL = 10 * time.Second

type cachedPause struct {
	pause             *Pause
	resumedAt, readAt time.Time
}

func (c *Configured) register() register.Register {
	return register.Register{Engine: c.Engine, Key: sdk.OnceKey{Tenant: c.Place.Tenant, API: "rail.pause", Key: c.Place.Rail}}
}

func (c *Configured) pauseState(ctx context.Context) (cachedPause, error) {
	if cached := c.pause.Load(); cached != nil && c.Now().Sub(cached.readAt) < pauseTTL {
		return *cached, nil
	}
	return c.readPause(ctx)
}

func (c *Configured) readPause(ctx context.Context) (cachedPause, error) {
	before := c.pause.Load()
	entries, err := c.register().Read(ctx)
	if err != nil {
		return cachedPause{}, err
	}
	state := cachedPause{readAt: c.Now()}
	for _, e := range entries {
		switch {
		case strings.HasPrefix(e.Name, entryResumed):
			state.pause, state.resumedAt = nil, e.At
		case strings.HasPrefix(e.Name, entryPaused), e.Name == entryHalted && state.pause == nil:
			state.pause = &Pause{At: e.At}
			_ = json.Unmarshal(e.Variables, state.pause) // the rail is paused, whatever the details are
		}
	}
	c.Gate.Resumed(state.resumedAt)
	c.pause.CompareAndSwap(before, &state) // a change that this node has made meanwhile is newer
	return state, nil
}

// pauseCache is what this node has last read of a rail's pause.
type pauseCache struct {
	atomic.Pointer[cachedPause]
	// announced is the time of the last resumption that the rail knows of, in ms since the epoch.
	announced atomic.Int64
}

// announceResumption calls a rail.Resumer once for each resumption. If the pause cannot be read, a later call does it.
func announceResumption(ctx context.Context, c *Configured) {
	resumer, listens := c.Rail.(rail.Resumer)
	if !listens {
		return
	}
	state, err := c.pauseState(ctx)
	if err != nil || state.pause != nil {
		return
	}
	if at := state.resumedAt.UnixMilli(); c.pause.announced.Swap(at) != at {
		resumer.Resume()
	}
}

// Paused reports whether payouts must wait. They do if that is not known.
func (c *Configured) Paused(ctx context.Context) bool {
	state, err := c.pauseState(ctx)
	return err != nil || state.pause != nil
}

// KnownToBePaused is like Paused, but false if the pause cannot be read. An engine without journals, such as Zeebe, cannot store one.
func (c *Configured) KnownToBePaused(ctx context.Context) bool {
	state, err := c.pauseState(ctx)
	return err == nil && state.pause != nil
}

// SetPause pauses or resumes the rail on all nodes, once for each action.
func (c *Configured) SetPause(ctx context.Context, action string, paused bool, why Pause) error {
	name := entryResumed
	if paused {
		name = entryPaused
	}
	err := c.register().Append(ctx, register.Pin(), sdk.Append{Name: name + action, Variables: why, Unique: true})
	c.pause.Store(&cachedPause{}) // it has expired
	return err
}

// halt pauses the payouts because of a request that was sent at a time. A result from before the last resumption is old news.
func (c *Configured) halt(ctx context.Context, reason string, sent time.Time) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), callbackTimeout)
	defer cancel()
	state, err := c.readPause(ctx)
	if err == nil && (state.pause != nil || sent.Before(state.resumedAt)) {
		c.pause.announced.Store(0) // the rail has read the result too, and may have stopped its queries again
		return
	}
	pause := Pause{Reason: reason, PayoutsOnly: true, At: c.Now()}
	err = c.register().Append(ctx, register.Pin(), sdk.Append{Name: entryHalted, Variables: pause})
	c.pause.Store(&cachedPause{pause: &pause, readAt: c.Now()})
	c.Log.Warn("a rail's payouts are paused until an operator resumes it; payhub rail list has the cause", "error", err)
}
