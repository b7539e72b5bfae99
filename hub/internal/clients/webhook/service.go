package webhook

import (
	"context"
	"log/slog"
	"maps"
	"sync"
	"time"

	"github.com/payhub/payhub/connectors/sdk/trace"
	"github.com/payhub/payhub/hub/internal/clients/feed"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/records/register"
	"github.com/payhub/payhub/hub/internal/records/restored"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/callback"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/platform/periodic"
	"github.com/payhub/payhub/internal/platform/retry"
)

const (
	// tailInterval is how often a node with webhooks looks for the end of the feed.
	tailInterval = 100 * time.Millisecond
	// syncInterval is how long a node may overlook a change of a webhook that another node has made.
	syncInterval = 5 * time.Second
)

// Config is what a [Service] needs.
type Config struct {
	Engine  register.Engine
	Store   *ops.Store
	Feed    feed.Feed
	Tenants *tenant.Directory
	Network callback.Network
	Key     Key
	// Record exports the span of a delivery. It may be nil.
	Record trace.Recorder
	// Reach returns what a caller's API keys reach now. It fails while they cannot be read.
	Reach func(caller, tenant string) (auth.Reach, error)
	Now   func() time.Time
	Log   *slog.Logger
	Jobs  *periodic.Runner
}

// Service manages webhooks through its routes, and delivers to them while it runs.
type Service struct {
	Config
	changed    signal // by a request to this node
	dispatcher *dispatcher

	// These belong to the goroutine of Run.
	senders map[string]*sender // by the webhook's id
	read    map[string]bool    // the tenants whose registers were read
	running sync.WaitGroup
}

// signal wakes one goroutine. Signals that it has not taken yet count as one.
type signal chan struct{}

func (s signal) raise() {
	select {
	case s <- struct{}{}:
	default:
	}
}

// New returns a service that does not run yet.
func New(c Config) *Service {
	return &Service{
		Config: c, changed: make(signal, 1), dispatcher: newDispatcher(c.Feed.Log), senders: map[string]*sender{}, read: map[string]bool{},
	}
}

// Run delivers events until ctx ends.
func (s *Service) Run(ctx context.Context) {
	// A backup may have a webhook that was deleted since.
	for restored.Check(ctx, s.Engine, time.Time{}) != nil {
		if !retry.Sleep(ctx, syncInterval) {
			return
		}
	}
	defer s.running.Wait()
	s.running.Go(func() {
		s.Jobs.Run(ctx, periodic.WebhookRetention, func(ctx context.Context, _ time.Time) error { return s.prune(ctx) })
	})
	syncs := time.Tick(syncInterval)
	s.changed.raise()
	for {
		var tail <-chan time.Time
		if len(s.senders) > 0 {
			tail = time.After(tailInterval)
		} else {
			clear(s.dispatcher.ends)
		}
		select {
		case <-ctx.Done():
			return
		case <-s.changed:
			s.sync(ctx)
		case <-syncs:
			s.sync(ctx)
		case <-tail:
			_ = s.dispatcher.dispatch(ctx) // the exporter reports an outage
		}
	}
}

// sync makes the senders match the registers. A tenant without a queue is read only once, because a new webhook opens one.
func (s *Service) sync(ctx context.Context) {
	queues, err := s.Store.WebhookQueues(ctx)
	if err != nil { // the exporter reports an outage
		return
	}
	due := map[string]bool{}
	for _, t := range s.Tenants.All() {
		due[t.ID] = !s.read[t.ID]
	}
	for _, q := range queues {
		due[q.Tenant] = true
	}
	for _, sender := range s.senders {
		due[sender.queue.Tenant] = true
	}
	maps.DeleteFunc(due, func(_ string, isDue bool) bool { return !isDue })
	for tenant := range due {
		reading, cancel := context.WithTimeout(ctx, time.Second) // a partition without a leader must not stop the other tenants
		r, err := readRegistry(reading, s.Engine, tenant)
		cancel()
		s.read[tenant] = err == nil
		if err != nil {
			s.Log.Debug("a tenant's webhooks cannot be read; retrying", "tenant", tenant, "error", err)
			continue
		}
		for _, w := range r.webhooks {
			s.apply(ctx, w)
		}
		for id, sender := range s.senders {
			if sender.queue.Tenant == tenant && r.find(id) == nil { // a compaction has dropped its deletion
				s.apply(ctx, webhook{ID: id, Deleted: true})
			}
		}
	}
	s.wakeDue(ctx)
}

// wakeDue starts the retries, also those of deliveries that another node has leased and not finished.
func (s *Service) wakeDue(ctx context.Context) {
	if len(s.senders) == 0 {
		return
	}
	due, _ := s.Store.DueWebhooks(ctx, s.Now()) // the next sync repeats it
	for _, id := range due {
		if sender, runs := s.senders[id]; runs {
			sender.wake.raise()
		}
	}
}

// apply starts, updates or stops the sender of a webhook.
func (s *Service) apply(ctx context.Context, w webhook) {
	current, runs := s.senders[w.ID]
	hasEnded := w.Deleted || w.Disabled != ""
	switch {
	case runs && hasEnded:
		current.stop()
		delete(s.senders, w.ID)
	case runs:
		current.update(w)
	case !hasEnded:
		ctx, stop := context.WithCancel(ctx)
		started := newSender(s, w, stop)
		s.senders[w.ID] = started
		s.running.Go(func() { started.run(ctx) })
	}
}

func (c *Config) queueOf(w webhook) ops.WebhookQueue {
	return ops.WebhookQueue{Store: c.Store, Tenant: w.Tenant, Webhook: w.ID}
}

// policy returns a tenant's rules for the addresses of callbacks.
func (c *Config) policy(tenant string) (callback.Policy, bool) {
	t, known := c.Tenants.Get(tenant)
	return callback.Policy{Hosts: t.Callbacks.Hosts, Private: t.Callbacks.Private}, known
}

// obstacle explains why this node sends nothing to a webhook; empty if it does.
func (c *Config) obstacle(w webhook) string {
	if w.Disabled != "" {
		return "it is disabled: " + w.Disabled
	}
	if !c.Key.sealed(w) {
		return "its secret was made with another hub.key: give all nodes the same one, or rotate the secret"
	}
	if _, err := c.Key.headersOf(w); err != nil {
		return err.Error()
	}
	if _, err := c.viewerOf(w); err != nil {
		return err.Error()
	}
	return ""
}
