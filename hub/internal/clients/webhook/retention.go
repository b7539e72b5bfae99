package webhook

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/payhub/payhub/internal/ops"
)

const (
	// logRetention is how long a delivery is kept after its last attempt, and an address after its webhook's deletion.
	logRetention = 7 * 24 * time.Hour
	// disabledRetention is how long a disabled webhook is listed. Its creator may have no key left to delete it with.
	disabledRetention = 30 * 24 * time.Hour
)

// prune deletes what has expired.
func (s *Service) prune(ctx context.Context) error {
	queues, err := s.Store.WebhookQueues(ctx)
	byTenant := map[string][]ops.WebhookQueue{}
	for _, q := range queues {
		byTenant[q.Tenant] = append(byTenant[q.Tenant], q)
	}
	for tenant, queues := range byTenant {
		err = errors.Join(err, s.pruneQueues(ctx, tenant, queues))
	}
	return errors.Join(err, s.forgetAddresses(ctx))
}

// pruneQueues deletes old deliveries, the queues of deleted webhooks, and at most one disabled webhook that has expired.
func (s *Service) pruneQueues(ctx context.Context, tenant string, queues []ops.WebhookQueue) error {
	r, err := readRegistry(ctx, s.Engine, tenant)
	if err != nil {
		return err
	}
	before := s.Now().Add(-logRetention)
	for _, q := range queues {
		switch w := r.find(q.Webhook); {
		case w == nil, w.Deleted:
			err = errors.Join(err, q.Drop(ctx))
		case s.isAbandoned(*w):
			err = errors.Join(err, q.Prune(ctx, before), q.PrunePending(ctx, before))
		default:
			err = errors.Join(err, q.Prune(ctx, before))
		}
	}
	hasExpired := func(w webhook) bool { return w.Disabled != "" && s.Now().Sub(w.ChangedAt) > disabledRetention }
	if i := slices.IndexFunc(r.webhooks, hasExpired); i >= 0 {
		err = errors.Join(err, r.append(ctx, r.webhooks[i].tombstone("retention")))
	}
	return err
}

// isAbandoned reports whether a webhook's waiting deliveries expire. They do not while its key may be valid, and only cannot be read.
func (s *Service) isAbandoned(w webhook) bool {
	obstacle := s.obstacle(w)
	return obstacle != "" && obstacle != errKeysUnreadable.Error()
}

// forgetAddresses removes the addresses of long-deleted webhooks from their registers, and then from the store's copy of those.
func (s *Service) forgetAddresses(ctx context.Context) error {
	entries, err := s.Store.WebhookChanges(ctx)
	if err != nil {
		return err
	}
	var recorded registry
	if err := recorded.fold(entries); err != nil {
		return err
	}
	for _, w := range recorded.webhooks {
		if w.Deleted && s.Now().Sub(w.ChangedAt) > logRetention && recorded.hasAddress(w.ID) {
			err = errors.Join(err, s.forgetAddress(ctx, w))
		}
	}
	return err
}

func (s *Service) forgetAddress(ctx context.Context, w webhook) error {
	r, err := readRegistry(ctx, s.Engine, w.Tenant)
	if err == nil && r.hasAddress(w.ID) {
		err = r.compact(ctx)
	}
	if err != nil {
		return err
	}
	return s.Store.ForgetWebhook(ctx, w.ID)
}

func (r *registry) hasAddress(id string) bool {
	return slices.ContainsFunc(r.changes, func(w webhook) bool { return w.ID == id && w.URL != "" })
}
