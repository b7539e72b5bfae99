package server

import (
	"context"
	"crypto/tls"
	"errors"
	"net/http"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/operators/rollout"
)

// The listeners and the job streams stay open across a swap, and pass each request and job to the current generation.

// endpoint is what a generation serves on one listener.
type endpoint struct {
	handler  http.Handler
	security *tls.Config
}

// subscription names the jobs of one type at one worker.
type subscription struct{ worker, jobType string }

// workerOperators runs even on outdated settings, because a rollback is an operator's action.
const workerOperators = "operators"

// openFront starts the workers and the listeners that the current generation needs, and that do not run yet.
func (s *generations) openFront() {
	s.subscribing.Lock()
	defer s.subscribing.Unlock()
	g := s.current.Load()
	for _, name := range g.workers.names {
		if !s.follower.IsBehind() || name == workerOperators {
			s.subscribe(name, g.workers.handlers[name])
		}
	}
	for name, e := range g.listeners.endpoints {
		if !s.listening[name] {
			s.listening[name] = true
			s.front.listeners.serveTLS(name, s.dispatch(name), e.security)
		}
	}
}

// subscribe starts a worker for the job types that are new, and for the further slots that new places need.
func (s *generations) subscribe(worker string, handlers []sdk.Handler) {
	var added []sdk.Handler
	for _, h := range handlers {
		key := subscription{worker, h.Type()}
		if missing := h.MaxJobs() - s.slots[key]; missing > 0 {
			added = append(added, h.With(sdk.MaxJobs(missing)).Delegate(func() (sdk.Handler, func()) { return s.handler(key) }))
		}
	}
	for _, h := range added {
		s.slots[subscription{worker, h.Type()}] += h.MaxJobs()
	}
	if len(added) > 0 {
		s.front.workers.run(worker, added)
	}
}

func (s *generations) handler(key subscription) (_ sdk.Handler, release func()) {
	g, release := s.acquire()
	if h, served := g.workers.served[key]; served {
		return h(), release
	}
	return postpone(key.jobType, errors.New("no tenant's settings serve this job any more")), release
}

// postpone returns a handler that gives its jobs back without using up a retry.
func postpone(jobType string, cause error) sdk.Handler {
	busy := &sdk.Busy{After: rollout.RebuildInterval, Cause: cause}
	never := func(context.Context, sdk.Job[struct{}]) sdk.Outcome[struct{}] { return sdk.NotSent[struct{}](busy) }
	// The guard keeps the mark of an unknown outcome, which NotSent would clear.
	return sdk.Handle(jobType, never).Guard(func(context.Context, int64) error { return busy })
}

func (s *generations) dispatch(listener string) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		g, release := s.acquire()
		defer release()
		if e, served := g.listeners.endpoints[listener]; served {
			e.handler.ServeHTTP(w, r)
		} else {
			notFound(w, r)
		}
	})
}
