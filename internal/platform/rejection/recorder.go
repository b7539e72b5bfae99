package rejection

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/payhub/payhub/internal/platform/retry"
)

const (
	// A node stores its rejections at most once in each saveInterval.
	saveInterval = time.Second
	saveTimeout  = 5 * time.Second
	// These bound the rejections that wait to be stored. A caller's first one is exempt from maxPending, so that others cannot hide it.
	maxPendingOfCaller = 100
	maxPending         = 1000
)

type caller struct{ tenant, name string }

// Recorder collects rejections. It is safe for concurrent use.
type Recorder struct {
	now  func() time.Time
	wake chan struct{}

	mu      sync.Mutex
	pending map[caller][]Rejection
	count   int
}

// NewRecorder returns a recorder, whose Run must be called.
func NewRecorder(now func() time.Time) *Recorder {
	return &Recorder{now: now, wake: make(chan struct{}, 1), pending: map[caller][]Rejection{}}
}

func (c *Recorder) add(r Rejection) {
	r.At = c.now().UnixMilli()
	key := caller{r.Tenant, r.Caller}
	c.mu.Lock()
	defer c.mu.Unlock()
	own := c.pending[key]
	if len(own) >= maxPendingOfCaller || len(own) > 0 && c.count >= maxPending {
		own[len(own)-1].Omitted++
		return
	}
	c.pending[key] = append(own, r)
	c.count++
	select {
	case c.wake <- struct{}{}:
	default:
	}
}

func (c *Recorder) drain() (all []Rejection) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, own := range c.pending {
		all = append(all, own...)
	}
	c.pending, c.count = map[caller][]Rejection{}, 0
	return all
}

// Run stores the rejections until ctx ends, and then those that are left. What cannot be stored is counted in the log.
func (c *Recorder) Run(ctx context.Context, save func(context.Context, []Rejection) error, log *slog.Logger) {
	for isRunning := true; isRunning; {
		select {
		case <-c.wake:
		case <-ctx.Done():
		}
		isRunning = retry.Sleep(ctx, saveInterval)
		all := c.drain()
		if len(all) == 0 {
			continue
		}
		saving, cancel := context.WithTimeout(context.WithoutCancel(ctx), saveTimeout)
		if err := save(saving, all); err != nil {
			log.Warn("rejected requests were not recorded", "count", len(all), "error", err)
		}
		cancel()
	}
}
