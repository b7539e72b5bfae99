package webhook

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/callback"
	"github.com/payhub/payhub/hub/internal/feed"
	"github.com/payhub/payhub/hub/ops"
	"github.com/payhub/payhub/internal/payment/public"
)

const (
	// batchSize is how many requests one node has in flight to one webhook.
	batchSize = 32
	// lease outlasts the timeout of a request.
	lease = 20 * time.Second
	// maxFailures ends a delivery after about retryPeriod.
	maxFailures = 100
	retryPeriod = 72 * time.Hour
	// loggedAttempts is how many of a delivery's last attempts are kept.
	loggedAttempts = 10
	// saveInterval is how often a cursor is stored while no event is for its webhook.
	saveInterval = time.Minute
)

var (
	retryBackoff = sdk.Backoff{Min: 5 * time.Second, Max: time.Hour, Factor: 2}
	// downBackoff slows a sender whose rounds fail, so that the backlog of a dead receiver stays in the feed.
	downBackoff = sdk.Backoff{Min: time.Second, Max: time.Minute, Factor: 2}

	errDown = errors.New("the receiver has accepted none of a full batch")
)

// sender delivers to one webhook. It shares no connection with another, so a receiver that hangs delays only itself.
type sender struct {
	*Config
	webhook atomic.Pointer[webhook]
	queue   ops.WebhookQueue
	caller  *callback.Caller
	wake    signal
	stop    context.CancelFunc

	// Invariant: no event between the stored cursor skippedFrom and skippedTo is for this webhook.
	skippedFrom, skippedTo string
	savedAt                time.Time
}

func newSender(c *Config, w webhook, stop context.CancelFunc) *sender {
	s := &sender{Config: c, queue: c.queueOf(w), caller: callback.NewCaller(c.policy, c.Now, c.Network), wake: make(signal, 1), stop: stop}
	s.webhook.Store(&w)
	return s
}

func (s *sender) run(ctx context.Context) {
	defer s.caller.Close()
	for failures := 0; ctx.Err() == nil; {
		more, err := s.round(ctx, *s.webhook.Load())
		if err != nil && ctx.Err() == nil {
			failures++
			s.Log.Warn("a webhook is behind; retrying", "webhook", s.queue.Webhook, "tenant", s.queue.Tenant, "error", err)
			sleep(ctx, downBackoff.After(failures))
			continue
		}
		failures = 0
		if !more {
			select {
			case <-s.wake: // at least once in syncInterval, which starts the retries
			case <-ctx.Done():
			}
		}
	}
}

// round queues the next events, and sends one batch. It reports whether more work may be waiting.
func (s *sender) round(ctx context.Context, w webhook) (more bool, err error) {
	if obstacle := s.obstacle(w); obstacle != "" {
		return false, errors.New(obstacle)
	}
	stored, dueAt, err := s.queue.Head(ctx)
	if err != nil {
		return false, err
	}
	page, err := s.readFeed(ctx, w, stored)
	if err != nil {
		return false, err
	}
	now := s.Now()
	claim := ops.WebhookClaim{From: stored, To: page.Next.String(), Now: now, LeaseEnd: now.Add(lease), Limit: batchSize}
	for _, e := range page.Events {
		body, err := json.Marshal(e)
		if err != nil {
			return false, err
		}
		claim.New = append(claim.New, ops.WebhookDelivery{EventID: e.ID, Event: body, At: e.Timestamp})
	}
	retryIsDue := !dueAt.IsZero() && !dueAt.After(now)
	saveIsDue := claim.To != stored && now.Sub(s.savedAt) >= saveInterval
	if len(claim.New) == 0 && !retryIsDue && !saveIsDue {
		s.skippedFrom, s.skippedTo = stored, claim.To
		return page.More, nil
	}
	batch, err := s.queue.Claim(ctx, claim)
	if err != nil {
		return false, err
	}
	s.savedAt = now
	if len(batch) == 0 {
		return page.More, nil
	}
	return true, s.send(ctx, w, batch, claim.LeaseEnd)
}

// readFeed returns the webhook's events behind its stored cursor.
func (s *sender) readFeed(ctx context.Context, w webhook, stored string) (feed.Page, error) {
	query := feed.Query{Viewer: public.Viewer{Tenant: w.Tenant, Caller: w.Owner}, Keep: w.wants, Limit: batchSize}
	if w.Owner != "" {
		if query.Viewer.Accounts = s.Accounts(w.Owner, w.Tenant); len(query.Viewer.Accounts) == 0 {
			return feed.Page{}, errors.New("its owner's key has just ended") // no accounts would mean all
		}
	}
	if stored == s.skippedFrom {
		stored = s.skippedTo
	}
	if cursor, err := feed.ParseCursor(stored); err == nil {
		page, err := s.Feed.Read(ctx, cursor, query)
		if !errors.Is(err, feed.ErrGone) {
			return page, err
		}
		s.Log.Error("a webhook may have missed events, and continues with those of the last three days", "webhook", w.ID, "error", err)
	}
	// The webhook is new, or the store is. The queue ignores the events that it has had.
	since := slices.MaxFunc([]time.Time{w.CreatedAt, s.Now().Add(-retryPeriod)}, time.Time.Compare)
	cursor, err := s.Feed.Start(ctx, since)
	if err != nil {
		return feed.Page{}, err
	}
	return s.Feed.Read(ctx, cursor, query)
}

func (s *sender) send(ctx context.Context, w webhook, batch []ops.WebhookDelivery, leaseEnd time.Time) error {
	var requests sync.WaitGroup
	for i := range batch {
		requests.Go(func() { s.attempt(ctx, w, &batch[i]) })
	}
	requests.Wait()
	if err := s.queue.Finish(ctx, leaseEnd, batch); err != nil {
		return err
	}
	succeeded := func(d ops.WebhookDelivery) bool { return d.State == ops.DeliverySucceeded }
	if len(batch) == batchSize && !slices.ContainsFunc(batch, succeeded) {
		return errDown
	}
	return nil
}

// attempt sends one request, and records its result in d.
func (s *sender) attempt(ctx context.Context, w webhook, d *ops.WebhookDelivery) {
	began := s.Now()
	status, err := s.caller.Post(ctx, w.Tenant, w.URL, s.Key.sign(w, d.EventID, d.Event, began), d.Event)
	d.Attempts = append(d.Attempts, ops.WebhookAttempt{At: began.UTC(), Status: status, Error: explain(err)})
	d.Attempts, d.DueAt = d.Attempts[max(0, len(d.Attempts)-loggedAttempts):], s.Now()
	if err == nil {
		d.State = ops.DeliverySucceeded
		return
	}
	if d.Failures++; d.Failures >= maxFailures {
		d.State = ops.DeliveryFailed
		s.Log.Warn("a webhook's delivery has failed for the last time", "webhook", w.ID, "event", d.EventID, "error", err)
		return
	}
	backoff := retryBackoff.After(d.Failures)
	if refused, ok := errors.AsType[*callback.Refused](err); ok {
		backoff = max(backoff, refused.RetryAfter)
	}
	d.DueAt = d.DueAt.Add(backoff)
}

// explain describes a failure to the webhook's owner. The error's own text may have addresses of the hub's network.
func explain(err error) string {
	switch {
	case err == nil:
		return ""
	case errors.As(err, new(*callback.Refused)):
		return "the status is not 2xx"
	case errors.Is(err, callback.ErrForbidden):
		return "the address is not allowed"
	case errors.Is(err, context.DeadlineExceeded):
		return "the request timed out"
	case errors.As(err, new(*tls.CertificateVerificationError)):
		return "the receiver's certificate is not valid"
	}
	return "the receiver cannot be reached"
}
