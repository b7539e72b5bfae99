package server

import (
	"context"
	"errors"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/connect/sharedtoken"
	"github.com/payhub/payhub/hub/internal/execution/ledgers"
	"github.com/payhub/payhub/hub/internal/operators/rollout"
	"github.com/payhub/payhub/hub/internal/records/deployed"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/platform/retry"
)

// generation has the parts that are built from one version of the tenants' settings: adapters, job handlers, routes and metrics.
// While two generations overlap, they are like two nodes of a cluster. See docs/adr/0047-settings.md.
type generation struct {
	*Host
	// applied is nil if the settings are those of the node's file.
	applied config.Document
	// inUse is read-locked by each request and job in flight.
	inUse sync.RWMutex
}

// document returns the settings that the generation runs.
func (g *generation) document() config.Document {
	if g.applied != nil {
		return g.applied
	}
	if rebound := g.rebound.Load(); rebound != nil {
		return g.Document().WithBindingsOf(rebound.Document())
	}
	return g.Document()
}

// generations builds a node's generations and swaps them. The follower serializes the calls that do so.
type generations struct {
	root process
	// durable owns what the generations share, and stops after them. front owns the workers and listeners, and stops before them.
	durable, front process
	store          *ops.Store // may be nil
	// wire starts the parts of a generation.
	wire     func(context.Context, *Host) error
	follower rollout.Follower
	tokens   sharedtoken.Tokens

	current atomic.Pointer[generation]
	// guardedTenants decide which starts at the engine are payments. A gateway needs them before the first generation. It may be nil.
	guardedTenants atomic.Pointer[tenant.Directory]

	keptMu sync.Mutex
	kept   map[any]any

	// subscribing guards slots and the start of workers.
	subscribing sync.Mutex
	slots       map[subscription]int

	listening map[string]bool
	retiring  sync.WaitGroup
	stopping  context.Context
}

// startGenerations starts the first generation, and follows the settings in the log.
func startGenerations(ctx context.Context, p process, store *ops.Store, wire func(context.Context, *Host) error) error {
	s := p.generations
	s.store, s.wire, s.listening, s.slots = store, wire, map[string]bool{}, map[subscription]int{}
	s.durable, s.front = p.view(), p.view()
	var stop context.CancelFunc
	s.stopping, stop = context.WithCancel(context.Background())
	p.onStop("shared parts", s.durable.stopParts)
	p.onStop("tenants' parts", func(ctx context.Context) error {
		stop()
		s.retiring.Wait()
		if g := s.current.Load(); g != nil {
			return g.stopParts(ctx)
		}
		return nil
	})
	p.onStop("workers and listeners", s.front.stopParts)
	p.onClose(p.listeners.drain) // ends the long polls, which both would wait for
	if err := s.follow(ctx); err != nil {
		return err
	}
	p.onWarnings(func() []string { return s.current.Load().listWarnings() })
	return nil
}

// view returns the process with a lifecycle of its own.
func (p process) view() process {
	n := &node{
		Loaded: p.Loaded, lifecycle: &lifecycle{parent: p.lifecycle}, options: p.options, dev: p.dev, log: p.log, telemetry: p.telemetry,
		devActuator: p.devActuator, generations: p.generations,
	}
	l, w := *p.listeners, *p.workers
	l.node, w.node = n, n
	return process{node: n, listeners: &l, cluster: p.cluster, workers: &w}
}

// keep opens a part once for all generations. open must not call keep.
func keep[T any](n *node, key any, open func(process) (T, error)) (T, error) {
	s := n.generations
	s.keptMu.Lock()
	defer s.keptMu.Unlock()
	if part, found := s.kept[key]; found {
		return part.(T), nil
	}
	part, err := open(s.durable)
	if err == nil {
		s.kept[key] = part
	}
	return part, err
}

// node returns the view of the node that has the settings in force.
func (s *generations) node() *node {
	if g := s.current.Load(); g != nil {
		return g.node
	}
	return s.root.node
}

// dormantView returns a view with other settings, whose parts have no effect on the node. applied is nil for those of the file.
func (s *generations) dormantView(ctx context.Context, applied config.Document) (process, error) {
	p := s.root.view()
	p.dormant, p.telemetry = true, p.telemetry.Fork()
	p.workers.beginGeneration()
	p.listeners.routes, p.listeners.endpoints = http.NewServeMux(), map[string]endpoint{}
	for pattern, handler := range p.listeners.common {
		p.listeners.routes.Handle(pattern, handler)
	}
	if applied == nil {
		return p, nil
	}
	if p.workers.client != nil { // a gateway alone calls no place, so it need not have the secrets
		resolved, err := s.follower.ResolveSecrets(ctx, applied)
		if err != nil {
			return p, err
		}
		applied = resolved
	}
	loaded, err := p.WithDocument(applied)
	if err != nil {
		return p, err
	}
	p.Loaded, p.options.ConfigFile = loaded, ""
	addDevRail(p.node, p.Hub.Tenants)
	return p, errors.Join(rejoinScheme(s.root, p.Hub.Tenants), ledgers.CheckFiles(loaded))
}

// build returns a dormant generation. The caller swaps it in or discards it.
func (s *generations) build(ctx context.Context, applied config.Document) (*rollout.Generation, error) {
	p, err := s.dormantView(ctx, applied)
	if err == nil && applied != nil {
		err = s.checkStoredLedgers(ctx, p.Loaded)
	}
	if err != nil {
		return nil, err
	}
	h := newHost(p, p.workers.client)
	if err := s.wire(ctx, h); err != nil {
		discard(h)
		return nil, err
	}
	return s.describe(&generation{Host: h, applied: applied}), nil
}

func discard(h *Host) {
	if err := h.stop(drainTimeout); err != nil {
		h.log.Warn("the parts of unused settings were not closed", "error", err)
	}
}

// swap gives new requests and jobs to a generation. Those in flight end on the previous one.
func (s *generations) swap(next *generation) {
	previous := s.current.Load()
	if previous != nil {
		previous.haltBackground()
	}
	next.activate()
	next.telemetry.Activate(next.TenantIDs())
	next.listeners.access.SetTenants(next.Hub.Tenants)
	if tenants, invalid := currentTenants(next.node); invalid == nil && len(next.Hub.Tenants) > 0 { // a hub reports invalid ones
		s.checkDirectStarts(next.listeners.access, tenants, deployed.New(s.store))
	}
	s.current.Store(next)
	if previous != nil {
		s.retiring.Go(func() { s.retire(previous) })
	}
}

// retireDelay covers what a part does after its request has ended, such as a callback to a scheme.
const retireDelay = time.Minute

// retire closes a generation once nothing uses it, or the node stops.
func (s *generations) retire(g *generation) {
	for retry.Sleep(s.stopping, retireDelay) {
		if g.inUse.TryLock() {
			break
		}
	}
	discard(g.Host)
}

// acquire returns the current generation, which stays open until release is called.
func (s *generations) acquire() (g *generation, release func()) {
	for {
		if g := s.current.Load(); g.inUse.TryRLock() { // it fails only for one that has been retired meanwhile
			return g, g.inUse.RUnlock
		}
	}
}
