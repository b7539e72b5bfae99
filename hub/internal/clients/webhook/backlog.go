package webhook

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/payhub/payhub/internal/ops"
)

// failingAfter is how long an event may stay undelivered before its webhook counts as failing. A receiver's restart takes less.
const failingAfter = 5 * time.Minute

// backlogs has the time of the oldest event whose delivery has failed and is still retried, by the id of each failing webhook.
type backlogs map[string]time.Time

const oldestRetried = `SELECT webhook, coalesce((SELECT min(event_at) FROM webhook_deliveries AS d
	WHERE d.webhook = c.webhook AND state = 'pending' AND failures > 0), 0) FROM webhook_cursors AS c WHERE tenant = ?`

// readBacklogs returns none while the store is down, so that webhooks can still be listed and disabled. The exporter reports the outage.
func (s *Service) readBacklogs(ctx context.Context, tenant string) backlogs {
	found := backlogs{}
	if s.Store == nil {
		return found
	}
	ctx, cancel := context.WithTimeout(ctx, syncInterval)
	defer cancel()
	err := s.Store.Each(ctx, oldestRetried, []any{tenant}, func(r ops.Row) error {
		var id string
		var millis int64
		err := r.Scan(&id, &millis)
		if oldest := time.UnixMilli(millis).UTC(); millis > 0 && s.Now().Sub(oldest) >= failingAfter {
			found[id] = oldest
		}
		return err
	})
	if err != nil {
		s.Log.Warn("the backlogs of a tenant's webhooks cannot be read", "tenant", tenant, "error", err)
	}
	return found
}

// problem explains why a webhook's events do not arrive. It is empty if they do.
func (s *Service) problem(w webhook, failing backlogs) string {
	oldest, isFailing := failing[w.ID]
	if obstacle := s.obstacle(w); obstacle != "" || !isFailing {
		return obstacle
	}
	const text = "its receiver has not accepted an event of %s, and each is dropped after three days: see its pending deliveries"
	return fmt.Sprintf(text, oldest.Format(time.RFC3339))
}

// Troubled returns the webhooks that are failing or paused, of the tenants that include accepts.
func (s *Service) Troubled(ctx context.Context, include func(tenant string) bool) (troubled []Summary, failure error) {
	if s.Store == nil {
		return nil, nil
	}
	queues, err := s.Store.WebhookQueues(ctx)
	if err != nil {
		return nil, err
	}
	seen := map[string]bool{}
	for _, q := range queues {
		if seen[q.Tenant] || !include(q.Tenant) {
			continue
		}
		seen[q.Tenant] = true
		all, err := s.All(ctx, q.Tenant)
		troubled, failure = append(troubled, all...), errors.Join(failure, err)
	}
	return slices.DeleteFunc(troubled, func(w Summary) bool { return w.State != Failing && w.State != Paused }), failure
}
