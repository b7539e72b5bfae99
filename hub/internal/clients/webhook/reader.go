package webhook

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"hash/crc32"
	"slices"
	"time"

	"github.com/payhub/payhub/hub/internal/clients/feed"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment/public"
)

const (
	// saveInterval is how often a cursor is stored while no event is for its webhook.
	saveInterval = time.Minute
	// An idle webhook reads the feed after one to two refreshIntervals. That keeps its cursor ahead of the shortest retention, and
	// finds an alias that has moved to another account.
	refreshInterval = 10 * time.Minute

	// A read costs several round trips, whatever its size. Sellers get smaller pages, because thousands may have a backlog at once.
	tenantPage, sellerPage = 1024, 64
)

// reader is a sender's consumer of the feed.
type reader struct {
	*Config
	dispatcher *dispatcher
	wake       signal
	// scope identifies the accounts that the subscription is for.
	scope        string
	isSubscribed bool
	isUnresolved bool

	// Invariant: no event between the stored cursor skippedFrom and skippedTo is for this webhook.
	skippedFrom, skippedTo string
	savedAt                time.Time

	// end is the cursor at which the last read found no further event. It is empty once there may be one.
	end string
}

// read adds the events behind the stored cursor to a claim. It returns how long the sender may wait for the dispatcher.
func (r *reader) read(ctx context.Context, w webhook, viewer public.Viewer, claim *ops.WebhookClaim) (wait time.Duration, err error) {
	if r.isAtEnd(claim.From, viewer) {
		return idleWait(w), nil
	}
	r.end = ""
	if scope := scopeOf(viewer); !r.isSubscribed || scope != r.scope {
		// Until a read has resolved the aliases, any event of the tenant may be the viewer's.
		r.dispatcher.subscribe(r.wake, public.Viewer{Tenant: w.Tenant}.Topics())
		r.scope, r.isSubscribed = scope, true
	}
	page, err := r.readPage(ctx, w, viewer, claim.From)
	if err != nil {
		return 0, err
	}
	claim.To = page.Next.String()
	for _, e := range page.Events {
		body, err := json.Marshal(e)
		if err != nil {
			return 0, err
		}
		claim.New = append(claim.New, ops.WebhookDelivery{
			EventID: e.ID, Event: body, At: cmp.Or(e.RepeatedAt, e.Timestamp), Scope: r.scope, TraceParent: e.TraceParent,
		})
	}
	if page.Topics != nil {
		r.isUnresolved = page.Unresolved
		page.More = r.dispatcher.subscribe(r.wake, page.Topics) || page.More
	}
	switch {
	case page.More:
		return 0, nil
	case r.isUnresolved: // the alias's future account has no topic yet
		return syncInterval, nil
	}
	r.end = claim.To
	return idleWait(w), nil
}

// isAtEnd reports whether a read would find nothing, as after most results of deliveries.
func (r *reader) isAtEnd(stored string, viewer public.Viewer) bool {
	select {
	case <-r.wake:
		return false
	default:
	}
	return r.end != "" && r.end == r.unskipped(stored) && r.isSubscribed && r.scope == scopeOf(viewer)
}

// unskipped returns the cursor at which a read continues.
func (r *reader) unskipped(stored string) string {
	if stored == r.skippedFrom {
		return r.skippedTo
	}
	return stored
}

func idleWait(w webhook) time.Duration {
	spread := time.Duration(crc32.ChecksumIEEE([]byte(w.ID))) * time.Millisecond % refreshInterval
	return refreshInterval + spread
}

func (r *reader) unsubscribe() {
	r.dispatcher.subscribe(r.wake, nil)
	r.isSubscribed = false
}

// skip reports whether a claim without events need not be stored yet, and then remembers its cursor.
func (r *reader) skip(claim ops.WebhookClaim) bool {
	if claim.To != claim.From && claim.Now.Sub(r.savedAt) >= saveInterval {
		r.savedAt = claim.Now
		return false
	}
	r.skippedFrom, r.skippedTo = claim.From, claim.To
	return true
}

func (r *reader) readPage(ctx context.Context, w webhook, viewer public.Viewer, stored string) (feed.Page, error) {
	query := feed.Query{Viewer: viewer, Keep: w.wants, Limit: tenantPage}
	if w.Owner != "" {
		query.Limit = sellerPage
	}
	if cursor, err := feed.ParseCursor(r.unskipped(stored)); err == nil {
		page, err := r.Feed.Read(ctx, cursor, query)
		if errors.Is(err, feed.ErrGone) {
			if cursor, err = r.Feed.Resume(ctx, cursor); err == nil {
				page, err = r.Feed.Read(ctx, cursor, query)
			}
		}
		if !errors.Is(err, feed.ErrGone) {
			return page, err
		}
		r.Log.Error("a webhook may have missed events, and continues with those of the last three days", "webhook", w.ID, "error", err)
	}
	// The webhook is new, or the store is. The queue ignores the events that it has had.
	since := slices.MaxFunc([]time.Time{w.CreatedAt, r.Now().Add(-retryPeriod)}, time.Time.Compare)
	cursor, err := r.Feed.Start(ctx, since)
	if err != nil {
		return feed.Page{}, err
	}
	return r.Feed.Read(ctx, cursor, query)
}
