package backoffice

import (
	"context"
	"fmt"
	"net/http"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/payments/places"
	"github.com/payhub/payhub/hub/ops"
	"github.com/payhub/payhub/internal/payment"
)

// Rails lets operators see, pause and resume the tenants' rails.
func Rails(all places.Set) Option { return func(a *API) { a.rails = all } }

// Rail is the health of a rail, with its payments that are not final. A node without an operations store counts none.
type Rail struct {
	places.Health
	Open    int `json:"open"`
	InDoubt int `json:"inDoubt"`
}

// railAPI lists, pauses, resumes and registers rails.
type railAPI struct {
	store   *ops.Store
	rails   places.Set
	perform performFunc

	submissions *submissionAPI
}

// listRails serves GET /api/v1/rails.
func (a *railAPI) listRails(r *request) (any, error) {
	if _, err := r.query("limit"); err != nil { // the list is short, and has one page
		return nil, err
	}
	var open map[payment.Place]ops.OpenCount
	if a.store != nil {
		var err error
		open, err = ops.OpenByRail(r.Context(), a.store)
		if err != nil {
			return nil, err
		}
	}
	list := ops.List[Rail]{Items: []Rail{}}
	for _, c := range a.rails {
		if checkTenant(r.Context(), c.Place.Tenant) != nil {
			continue
		}
		health, err := c.Health(r.Context())
		if err != nil {
			return nil, err
		}
		list.Items = append(list.Items, Rail{Health: health, Open: open[c.Place].Open, InDoubt: open[c.Place].InDoubt})
	}
	return list, nil
}

var railEffects = map[contract.ActionKind]string{
	contract.ActionPauseRail:    "nothing more is sent on the rail; payouts take their next rail, or wait with their money held",
	contract.ActionResumeRail:   "the rail sends again, and the payouts that have waited follow within a minute",
	contract.ActionRegisterRail: "the provider gets the hub's addresses; in production it may accept them only once",
}

// railAction serves POST /api/v1/rails/{tenant}/{rail}/pause, /resume and /register.
func (a *railAPI) railAction(kind contract.ActionKind) func(*request) (any, error) {
	return func(r *request) (any, error) {
		var body why
		if err := r.read(&body); err != nil {
			return nil, err
		}
		target := contract.ActionTarget{Tenant: r.PathValue("tenant"), Rail: r.PathValue("rail")}
		if a.rails.Find(target.Tenant, target.Rail) == nil {
			return nil, refuse(http.StatusNotFound, "see payhub rail list", "tenant %q has no rail %q", short(target.Tenant), short(target.Rail))
		}
		return a.perform(r, plan{kind: kind, reason: body.Reason, effect: railEffects[kind], targets: []contract.ActionTarget{target}})
	}
}

func (a *railAPI) changeRail(ctx context.Context, action contract.OperatorAction, t contract.ActionTarget) (contract.ActionItem, error) {
	c := a.rails.Find(t.Tenant, t.Rail)
	if c == nil {
		return failed("tenant %s has no rail %q any more", t.Tenant, t.Rail), nil
	}
	if action.Kind == contract.ActionRegisterRail {
		if err := c.Register(ctx); err != nil {
			return failed("%v", err), nil
		}
		return succeeded("the provider has the hub's addresses"), nil
	}
	paused := action.Kind == contract.ActionPauseRail
	err := c.SetPause(ctx, action.ID, paused, places.Pause{By: action.By, Reason: action.Reason})
	return contract.ActionItem{Done: err == nil, Detail: fmt.Sprintf("the rail %s: %s", t.Rail, railEffects[action.Kind])}, err
}
