package backoffice

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"time"

	"github.com/payhub/payhub/adapters/ams/ledger"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/payments/gate"
	"github.com/payhub/payhub/hub/internal/payments/places"
	"github.com/payhub/payhub/hub/internal/payments/submission"
	"github.com/payhub/payhub/hub/ops"
	"github.com/payhub/payhub/internal/payment"
)

// Places lets operators see the tenants' account systems and rails, and confirm that one has moved.
func Places(directory *places.Directory) Option { return func(a *API) { a.directory = *directory } }

// placeSetup has the places of the hub, and the settings that define them. The zero value has none.
type placeSetup struct {
	directory   places.Directory
	rails       places.Set
	submissions *submission.Service
	bookExpired bookReturn
	ledgers     map[string]*ledger.Ledger
	settings    SettingsService
}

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

// placeAPI lists places and confirms their moves.
type placeAPI struct {
	store     *ops.Store
	directory *places.Directory
	log       *slog.Logger
	perform   performFunc
	now       func() time.Time
}

// listPlaces serves GET /api/v1/places.
func (a *placeAPI) listPlaces(r *request) (any, error) {
	if _, err := r.query("limit"); err != nil { // the list is short, and has one page
		return nil, err
	}
	backlogs, partial := a.backlogs(r.Context())
	list := ops.List[Place]{Items: []Place{}}
	for _, p := range a.directory.All {
		if checkTenant(r.Context(), p.Tenant) != nil {
			continue
		}
		status := p.Status(r.Context())
		// The node's own count stands if the store lags behind it, or cannot be read.
		if b, found := backlogs[p.Place]; found && b.Count >= status.Backlog {
			status.Backlog, status.Oldest = b.Count, &gate.Oldest{TransactionID: b.OldestID, AcceptedAt: b.OldestAcceptedAt}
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
	backlogs, partial, err := ops.Backlogs(ctx, a.store, maxCounted, a.now())
	if err != nil {
		a.log.Warn("the backlogs of the places cannot be read", "error", err)
		return nil, true
	}
	return backlogs, partial
}

// requestMove serves POST /api/v1/places/{tenant}/confirm-move. The action records the identity of the system, so that its approval
// cannot apply to one that is configured later, or on another node.
func (a *placeAPI) requestMove(r *request) (any, error) {
	var body struct {
		why
		Rail string `json:"rail"`
	}
	if err := r.read(&body); err != nil {
		return nil, err
	}
	at := a.directory.Named(r.PathValue("tenant"), body.Rail)
	place := a.directory.Find(at)
	if place == nil {
		return nil, refuse(http.StatusNotFound, "see payhub place list", "there is no place %q", short(at.String()))
	}
	identity, err := a.directory.Current(r.Context(), at)
	if err != nil {
		a.log.Warn("the identity of a place cannot be read", "place", at.String(), "error", err)
		return nil, refuse(http.StatusServiceUnavailable, "use a node that has the role connectors and reaches the place",
			"the identity of %s cannot be read", at)
	}
	return a.perform(r, plan{
		kind: contract.ActionConfirmMove, reason: body.Reason,
		targets: []contract.ActionTarget{{Tenant: at.Tenant, Rail: body.Rail}},
		details: contract.ActionDetails{Identity: identity, Reference: place.Host},
		effect: fmt.Sprintf("the open payments of %s continue at %s; "+
			"if that is not the same system, they can debit or credit the wrong customers", at, cmp.Or(place.Host, "the configured system")),
	})
}

func (a *placeAPI) confirmMove(ctx context.Context, action contract.OperatorAction, t contract.ActionTarget) (contract.ActionItem, error) {
	at := a.directory.Named(t.Tenant, t.Rail)
	if a.directory.Find(at) == nil {
		return failed("there is no place %s any more", at), nil
	}
	identity, err := a.directory.Current(ctx, at)
	if err != nil {
		return contract.ActionItem{}, err
	}
	if identity != action.Identity {
		return failed("%s is not configured as it was for the request; give all nodes the same settings, and confirm again", at), nil
	}
	if err := a.directory.ConfirmMove(ctx, at, action.ID); err != nil {
		return contract.ActionItem{}, err
	}
	return succeeded("the open payments of %s continue", at), nil
}
