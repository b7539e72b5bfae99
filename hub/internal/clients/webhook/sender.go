package webhook

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/payhub/payhub/internal/callback"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/platform/retry"
)

const (
	// lease outlasts the timeout of a request.
	lease = 20 * time.Second
	// reservation is how long the other nodes leave a webhook to one that has worked on it. Racing for the cursor, each would read the
	// same events.
	reservation = 5 * time.Second
	// callerConnections is the most connections that a [callback.Caller] opens to a host.
	callerConnections = 32
)

// sender delivers to one webhook. It shares no connection with another, so a receiver that hangs delays only itself. Each request has
// a slot of its own, so an event that hangs delays no other.
type sender struct {
	*Service
	webhook atomic.Pointer[webhook]
	queue   ops.WebhookQueue
	callers []*callback.Caller
	wake    signal
	stop    context.CancelFunc
	// access is what the creator's keys allowed at the last update. It belongs to the goroutine of [Service.Run].
	access string

	results  chan result
	requests sync.WaitGroup

	// These belong to the goroutine of run.
	reader   reader
	pace     pace
	inFlight int
	// slots has a caller for each request that may yet start. The last is used first, so that few connections serve a low rate.
	slots []*callback.Caller
	// reservedUntil is the end of another node's reservation, and reservedAt is when this one last tried to reserve.
	reservedUntil time.Time
	reservedAt    time.Time
	finished      []result // not stored yet
	isGone        bool     // the receiver has ended the webhook with a 410
	// hadKey is true once this node has known a valid key of the creator. Before that, its key file may be older than the webhook.
	hadKey bool
	// hasBacklog is true if the queue may have deliveries that were never attempted. Further events then stay in the feed.
	hasBacklog bool
}

func newSender(service *Service, w webhook, stop context.CancelFunc) *sender {
	s := &sender{
		Service: service, queue: service.queueOf(w),
		wake: make(signal, 1), stop: stop, results: make(chan result, maxInFlight), pace: pace{window: initialWindow},
	}
	s.reader = reader{Config: &service.Config, dispatcher: service.dispatcher, wake: s.wake}
	s.update(w)
	return s
}

// update gives the sender the current state of its webhook, and wakes it if that or its creator's keys have changed.
func (s *sender) update(w webhook) {
	viewer, err := s.viewerOf(w) // the sender reports the error
	access := fmt.Sprint(scopeOf(viewer), err)
	previous := s.webhook.Swap(&w)
	if previous != nil && (previous.Serial != w.Serial || s.access != access) {
		s.wake.raise()
	}
	s.access = access
}

func (s *sender) run(ctx context.Context) {
	defer s.closeCallers()
	defer s.dispatcher.subscribe(s.wake, nil)
	defer s.requests.Wait()
	for failures := 0; ctx.Err() == nil; {
		wait, err := s.round(ctx, *s.webhook.Load())
		if err != nil && ctx.Err() == nil {
			failures++
			s.Log.Warn("a webhook is behind; retrying", "webhook", s.queue.Webhook, "tenant", s.queue.Tenant, "error", err)
			retry.Sleep(ctx, pauseBackoff.After(failures))
			continue
		}
		failures = 0
		if wait > 0 {
			s.await(ctx, wait)
		}
	}
}

// await returns when there may be work.
func (s *sender) await(ctx context.Context, wait time.Duration) {
	select {
	case r := <-s.results:
		s.observe(r)
	case <-s.wake:
		s.reader.end = ""
	case <-time.After(wait):
		s.reader.end = ""
	case <-ctx.Done():
	}
}

func (s *sender) observe(r result) {
	s.inFlight, s.finished = s.inFlight-1, append(s.finished, r)
	s.slots = append(s.slots, r.caller)
	s.isGone = s.isGone || r.status == http.StatusGone && s.webhook.Load().StopOnGone
	if s.pace.observe(r, s.Now()) {
		s.Log.Warn("a webhook's receiver is down or overloaded; pausing", "webhook", s.queue.Webhook, "tenant", s.queue.Tenant,
			"status", r.status)
	}
}

// round stores the results that have come, and fills the free slots. It returns how long the sender may sleep.
func (s *sender) round(ctx context.Context, w webhook) (wait time.Duration, err error) {
	if err := s.finish(ctx); err != nil {
		return 0, err
	}
	if s.isGone {
		return syncInterval, s.Disable(ctx, w.Tenant, w.ID, "receiver", "its receiver has responded with 410")
	}
	obstacle := s.obstacle(w)
	if s.hadKey && obstacle == errKeyRevoked.Error() { // A pause would end with the next key of that name, and the receiver may be a thief's.
		return syncInterval, s.Disable(ctx, w.Tenant, w.ID, "revocation", obstacle)
	}
	if obstacle != "" {
		s.Log.Warn("a webhook is paused", "webhook", w.ID, "tenant", w.Tenant, "error", obstacle)
		s.reader.unsubscribe()
		s.awaitUpdate(ctx, w, obstacle)
		return 0, nil
	}
	s.hadKey = true
	if pause := s.pace.resumeAt.Sub(s.Now()); pause > 0 {
		return pause, nil
	}
	if pause := s.reservedUntil.Sub(s.Now()); pause > 0 {
		return min(pause, reservation), nil
	}
	if s.inFlight >= s.pace.window {
		return lease, nil
	}
	return s.fill(ctx, w)
}

// awaitUpdate waits until the obstacle of a paused webhook has changed, or a result has come.
func (s *sender) awaitUpdate(ctx context.Context, w webhook, obstacle string) {
	for ctx.Err() == nil && len(s.finished) == 0 && s.obstacle(w) == obstacle {
		s.await(ctx, time.Minute)
		w = *s.webhook.Load()
	}
}

// finish stores the results of the attempts that have ended.
func (s *sender) finish(ctx context.Context) error {
	for len(s.results) > 0 {
		s.observe(<-s.results)
	}
	byLease := map[int64][]ops.WebhookDelivery{}
	for _, r := range s.finished {
		byLease[r.leaseEnd.UnixMilli()] = append(byLease[r.leaseEnd.UnixMilli()], r.WebhookDelivery)
	}
	var err error
	for leaseEnd, deliveries := range byLease {
		err = errors.Join(err, s.queue.Finish(ctx, time.UnixMilli(leaseEnd), deliveries))
	}
	if err == nil {
		s.finished = nil
	}
	return err
}

// fill queues the next events, and starts as many attempts as the window has room for.
func (s *sender) fill(ctx context.Context, w webhook) (wait time.Duration, err error) {
	viewer, err := s.viewerOf(w)
	if err != nil {
		return 0, err
	}
	head, err := s.reserve(ctx)
	if err != nil {
		return 0, err
	}
	if s.reservedUntil = head.ReservedUntil; s.reservedUntil.After(s.Now()) {
		return 0, nil
	}
	claim := ops.WebhookClaim{From: head.Cursor, To: head.Cursor, Limit: s.pace.window - s.inFlight}
	if !s.hasBacklog {
		if wait, err = s.reader.read(ctx, w, viewer, &claim); err != nil {
			return 0, err
		}
	}
	now := s.Now()
	claim.Now, claim.LeaseEnd, s.hasBacklog = now, now.Add(lease), false
	retryIsDue := !head.DueAt.IsZero() && !head.DueAt.After(now)
	if len(claim.New) == 0 && !retryIsDue && s.reader.skip(claim) {
		return wait, nil
	}
	batch, err := s.queue.Claim(ctx, claim)
	if err != nil {
		return 0, err
	}
	if len(batch) == 0 && len(claim.New) > 0 { // another node has moved the cursor, perhaps not as far
		return 0, nil
	}
	isRetry := func(d ops.WebhookDelivery) bool { return d.Failures > 0 }
	s.hasBacklog = len(batch) == claim.Limit && !slices.ContainsFunc(batch, isRetry)
	s.inFlight += len(batch)
	for _, d := range batch {
		caller := s.takeSlot()
		s.requests.Go(func() { s.results <- s.attempt(ctx, caller, w, viewer, d) })
	}
	return wait, nil
}

// reserve renews this node's reservation, and returns the head of the queue. A backlog is due and needs no cursor, so that round trip
// is then made only as often as the reservation needs it.
func (s *sender) reserve(ctx context.Context) (ops.QueueHead, error) {
	now := s.Now()
	if s.hasBacklog && now.Sub(s.reservedAt).Abs() < reservation/4 {
		return ops.QueueHead{DueAt: now}, nil
	}
	s.reservedAt = now
	return ops.ReserveQueue(ctx, s.queue, now, reservation)
}

// takeSlot returns a caller that has a connection to spare, so that no request spends its timeout in a queue.
func (s *sender) takeSlot() *callback.Caller {
	if len(s.slots) == 0 {
		added := callback.NewCaller(s.policy, s.Now, s.Network)
		s.callers, s.slots = append(s.callers, added), slices.Repeat([]*callback.Caller{added}, callerConnections)
	}
	last := len(s.slots) - 1
	caller := s.slots[last]
	s.slots = s.slots[:last]
	return caller
}

func (s *sender) closeCallers() {
	for _, caller := range s.callers {
		caller.Close()
	}
}
