package backoffice

import (
	"context"
	"log/slog"
	"time"

	"github.com/payhub/payhub/hub/internal/execution/gate"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/hub/internal/operators/action"
	placeactions "github.com/payhub/payhub/hub/internal/operators/action/places"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
)

// Place is the state of an account system or a rail. The backlog and a pause are those of the whole hub. The health and the last
// error are what the responding node has seen.
type Place struct {
	places.Status
	// Partial is true if the backlog may be larger: the operations store cannot be read, or has too many open payments to count.
	Partial bool `json:"partial,omitempty"`
}

const (
	// maxCounted bounds the open payments that one request decodes.
	maxCounted = 10_000
	// backlogTimeout keeps the list usable during an outage that has also hit the operations store.
	backlogTimeout = 3 * time.Second
)

// placeAPI shows the tenants' account systems and rails, with their accounts and submissions.
type placeAPI struct {
	store *ops.Store
	log   *slog.Logger
	now   func() time.Time
	kinds *placeactions.Kinds
}

// listPlaces serves GET /api/v1/places.
func (a *placeAPI) listPlaces(r *request) (any, error) {
	if _, err := r.query("limit"); err != nil { // the list is short, and has one page
		return nil, err
	}
	backlogs, partial := a.backlogs(r.Context())
	list := ops.List[Place]{Items: []Place{}}
	for _, p := range a.kinds.Directory.All {
		if action.CheckTenant(r.Context(), p.Tenant) != nil {
			continue
		}
		status := p.Status(r.Context())
		// The node's own count stands if the store lags behind it, or cannot be read. A store that lags may still have the oldest payment.
		if b, found := backlogs[p.Place]; found && (b.Count >= status.Backlog || b.OldestAcceptedAt.Before(status.Oldest.AcceptedAt)) {
			status.Oldest = &gate.Oldest{TransactionID: b.OldestID, AcceptedAt: b.OldestAcceptedAt}
			status.Backlog = max(status.Backlog, b.Count)
		}
		list.Items = append(list.Items, Place{Status: status, Partial: partial})
	}
	return list, nil
}

func (a *placeAPI) backlogs(ctx context.Context) (_ map[payment.Place]ops.Backlog, partial bool) {
	if a.store == nil {
		return nil, true
	}
	ctx, cancel := context.WithTimeout(ctx, backlogTimeout)
	defer cancel()
	backlogs, partial, err := a.store.Backlogs(ctx, maxCounted, a.now())
	if err != nil {
		a.log.Warn("the backlogs of the places cannot be read", "error", err)
		return nil, true
	}
	return backlogs, partial
}
