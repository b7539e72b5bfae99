package server

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/platform/transient"
)

// A job stream costs goroutines and polls at every partition. Job types that exist once for each tenant therefore get their streams only
// when the engine has such a job. The jobs decide, and not the deployed flows: an expression can compute a job type, and a running
// instance can outlive its definition. A stream then stays open until the node stops.

const (
	// demandInterval is the longest that the first job of a group waits for its stream.
	demandInterval = time.Second
	// demandTimeout exceeds the time for which the gateway waits for a partition.
	demandTimeout = 10 * time.Second
)

// handlerGroup has handlers that start together, so that a flow waits only at its first job.
type handlerGroup struct {
	worker   string
	handlers func() []sdk.Handler
}

// serveOnDemand is serve for a group of handlers that few hubs need. Their health checks are not run. It keeps only their job types, and
// builds them again for their first job, because each has schemas of several kilobytes.
func (w *workers) serveOnDemand(name string, build func() []sdk.Handler) {
	group := &handlerGroup{worker: name, handlers: sync.OnceValue(func() []sdk.Handler { return w.enabled(build()) })}
	for _, h := range w.enabled(build()) {
		w.served[subscription{name, h.Type()}], w.onDemand[h.Type()] = group.lookup(h.Type()), group
	}
}

func (g *handlerGroup) lookup(jobType string) func() sdk.Handler {
	return func() sdk.Handler {
		all := g.handlers()
		return all[slices.IndexFunc(all, func(h sdk.Handler) bool { return h.Type() == jobType })]
	}
}

// subscribeOnDemand starts the groups of the current generation that have jobs. If the engine cannot tell which do, it starts all.
func (s *generations) subscribeOnDemand(ctx context.Context) {
	w := s.current.Load().workers
	if len(w.onDemand) == 0 || s.follower.IsBehind() {
		return
	}
	reading, cancel := context.WithTimeout(ctx, demandTimeout)
	defer cancel()
	inUse, err := sdk.JobTypesInUse(reading, w.polling)
	if ctx.Err() != nil || transient.Is(err) { // The open job streams warn of an engine that stays unavailable.
		return
	}
	if err != nil {
		w.node.log.Warn("the engine does not list the job types in use, as during an upgrade; all job streams are opened", "error", err)
		inUse = slices.Collect(maps.Keys(w.onDemand))
	}
	s.subscribing.Lock()
	defer s.subscribing.Unlock()
	for _, jobType := range inUse {
		if group := w.onDemand[jobType]; group != nil {
			s.subscribe(group.worker, group.handlers())
			for _, h := range group.handlers() {
				delete(w.onDemand, h.Type())
			}
		}
	}
}
