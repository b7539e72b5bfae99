package webhook

import (
	"context"
	"errors"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
)

// ErrUnknown means that a tenant has no webhook with some id.
var ErrUnknown = errors.New("the tenant has no such webhook")

// Summary is a webhook as staff see it.
type Summary struct {
	ID     string   `json:"id"`
	Tenant string   `json:"tenantId"`
	URL    string   `json:"url"`
	Types  []string `json:"types,omitempty"`
	// Limited is true if the webhook gets only the events of its creator's accounts.
	Limited   bool      `json:"limited"`
	CreatedBy string    `json:"createdBy"`
	CreatedAt time.Time `json:"createdAt"`
	ChangedBy string    `json:"changedBy"`
	// State is active, failing, paused or disabled, and Problem explains the last three.
	State   string `json:"state"`
	Problem string `json:"problem,omitempty"`
	// OldestUndelivered is the time of the oldest event that is being retried, if that is more than five minutes ago.
	OldestUndelivered time.Time `json:"oldestUndeliveredAt,omitzero"`
}

// The states of a [Summary].
const (
	Active   = "active"
	Failing  = "failing"
	Paused   = "paused"
	Disabled = "disabled"
)

// All returns the webhooks of a tenant and of its keys, oldest first.
func (s *Service) All(ctx context.Context, tenant string) (all []Summary, err error) {
	r, err := readRegistry(ctx, s.Engine, tenant)
	if err != nil {
		return nil, err
	}
	failing := s.readBacklogs(ctx, tenant)
	for _, w := range r.webhooks {
		if w.Deleted {
			continue
		}
		summary := Summary{
			ID: w.ID, Tenant: w.Tenant, URL: w.URL, Types: w.Types, Limited: w.Owner != "",
			CreatedBy: w.CreatedBy, CreatedAt: w.CreatedAt.UTC(), ChangedBy: w.By, State: Active, Problem: s.problem(w, failing),
			OldestUndelivered: failing[w.ID],
		}
		switch {
		case w.Disabled != "":
			summary.State = Disabled
		case s.obstacle(w) != "":
			summary.State = Paused
		case summary.Problem != "":
			summary.State = Failing
		}
		all = append(all, summary)
	}
	return all, nil
}

// Disable ends a webhook's deliveries for good. Its owner can read why. It is idempotent.
func (s *Service) Disable(ctx context.Context, tenant, id, by, why string) error {
	defer s.changed.raise()
	for {
		r, err := readRegistry(ctx, s.Engine, tenant)
		if err != nil {
			return err
		}
		current := r.find(id)
		switch {
		case current == nil, current.Deleted:
			return ErrUnknown
		case current.Disabled != "":
			return nil
		}
		w := *current
		// A node of an earlier release ignores Disabled, but it sends nothing without the seal.
		w.Disabled, w.Seal, w.By = why, "", by
		if err := r.append(ctx, w); !errors.Is(err, sdk.ErrJournalMoved) {
			return err
		}
	}
}
