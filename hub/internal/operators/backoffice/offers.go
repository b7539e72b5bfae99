package backoffice

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/operators/work"
	"github.com/payhub/payhub/internal/auth"
)

// Offer is a request that a client can send as it is, once it has added the inputs to the body, and a reason if that needs one.
type Offer struct {
	ID string `json:"id"`
	// Kind is that of the action. For a request that starts none, it is the id.
	Kind        string    `json:"kind"`
	Label       string    `json:"label"`
	Method      string    `json:"method"`
	Path        string    `json:"path"`
	Body        work.Body `json:"body"`
	Inputs      []string  `json:"inputs"`
	NeedsReason bool      `json:"needsReason"`
	// Approval says that a second user would have to approve it.
	Approval bool `json:"approval"`
	// Effect is empty if it depends on the inputs, or if the caller may not see personal data.
	Effect string `json:"effect,omitempty"`
	// Main marks the one offer that the evidence favours, if there is one.
	Main bool `json:"main,omitempty"`
}

// UncheckedOffer is a request whose check has failed without a verdict.
type UncheckedOffer struct {
	ID    string `json:"id"`
	Label string `json:"label"`
	Error string `json:"error"`
}

// The checks of one page share the engine with payments, and must end before the request does.
const (
	parallelOffers = 8
	offersTimeout  = 6 * time.Second
)

// withOffers checks the candidates of some items for the caller of a request.
func (a *API) withOffers(r *request, items []work.Item) []WorkItem {
	ctx, cancel := context.WithTimeout(r.Context(), offersTimeout)
	defer cancel()
	routes := map[string]actionRoute{}
	for _, route := range slices.Concat(a.kinds.engineActions(), a.kinds.storeActions()) {
		routes[anonymous(route.pattern)] = route
	}
	checker := offerChecker{api: a, list: r.WithContext(ctx), actionRoutes: routes}
	checked := make([]WorkItem, len(items))
	var checks errgroup.Group
	checks.SetLimit(parallelOffers)
	for i, item := range items {
		checks.Go(func() error { checked[i] = checker.checkItem(item); return nil })
	}
	_ = checks.Wait() // Each item has its own errors.
	return checked
}

// offerChecker passes candidates through the checks of their own routes.
type offerChecker struct {
	api *API
	// list is the request for the list, whose credentials each candidate gets.
	list         *http.Request
	actionRoutes map[string]actionRoute
}

func (c offerChecker) checkItem(item work.Item) WorkItem {
	itemErr := c.api.work.Complete(c.list.Context(), &item)
	item.Mask(func(text string) string { return c.shown(text, "") })
	checked := WorkItem{Item: item, Offers: []Offer{}}
	for _, candidate := range item.Candidates {
		var offer Offer
		err := itemErr
		if err == nil {
			err = work.Recovering(func() (err error) {
				offer, err = c.check(candidate, item.Tenant)
				return err
			})
		}
		if err == nil {
			checked.Offers = append(checked.Offers, offer)
			continue
		}
		if p := c.api.problem(c.list, err); !isVerdict(p) {
			c.api.log.Debug("an offer cannot be checked", "kind", item.Kind, "offer", candidate.ID, "error", err)
			checked.Unchecked = append(checked.Unchecked, UncheckedOffer{candidate.ID, candidate.Label, c.shown(p.What, "the check has failed")})
		}
	}
	markMain(checked.Offers, item.Favoured)
	return checked
}

func markMain(offers []Offer, favoured []string) {
	for _, id := range favoured {
		if i := slices.IndexFunc(offers, func(o Offer) bool { return o.ID == id }); i >= 0 {
			offers[i].Main = true
			return
		}
	}
}

// isVerdict reports whether a problem means that a request is not possible for its caller now.
func isVerdict(p *Problem) bool {
	verdicts := []int{
		http.StatusForbidden, http.StatusNotFound, http.StatusConflict, http.StatusUnprocessableEntity, http.StatusNotImplemented,
	}
	return slices.Contains(verdicts, p.status)
}

// shown returns free text without its secrets, or a substitute if the caller may not see personal data.
func (c offerChecker) shown(text, substitute string) string {
	if auth.Masked(c.list.Context()) {
		return substitute
	}
	return c.api.secrets.Value("text", text)
}

func (c offerChecker) check(candidate work.Candidate, tenant string) (Offer, error) {
	offer := Offer{
		ID: candidate.ID, Kind: candidate.ID, Label: candidate.Label, Method: http.MethodPost, Path: pathOf(candidate), Body: work.Body{},
		Inputs: append([]string{}, candidate.Inputs...), Effect: c.shown(candidate.Effect, ""),
	}
	maps.Copy(offer.Body, candidate.Body)
	pattern := anonymous(offer.Method + " " + candidate.Route)
	route, startsAction := c.actionRoutes[pattern]
	r, err := c.admit(pattern, offer)
	if err != nil {
		return offer, err
	}
	switch {
	case startsAction:
		return c.checkAction(r, route, candidate, offer)
	case candidate.Answers != nil:
		offer.NeedsReason = true
		waiting, err := c.api.actions.Get(r.Context(), candidate.Answers.ActionID)
		if err != nil {
			return offer, err
		}
		return offer, c.api.actions.CheckAnswer(r.Context(), c.api.caller(r), waiting, candidate.Answers.Approve)
	}
	return offer, action.CheckTenant(r.Context(), tenant)
}

func (c offerChecker) checkAction(r *request, route actionRoute, candidate work.Candidate, offer Offer) (Offer, error) {
	for i, name := range wildcard.FindAllString(route.pattern, -1) {
		r.SetPathValue(strings.Trim(name, "{}"), candidate.Values[i])
	}
	if tenant := r.PathValue("tenant"); tenant != "" {
		if err := action.CheckTenant(r.Context(), tenant); err != nil {
			return offer, err
		}
	}
	decoded, err := route.decode(r)
	if err != nil {
		return offer, err
	}
	possible, err := c.api.actions.Offer(r.Context(), c.api.caller(r), decoded)
	offer.Kind, offer.Inputs, offer.Approval = string(possible.Kind), possible.Inputs, possible.Approval
	offer.NeedsReason, offer.Effect = true, c.shown(possible.Effect, "")
	return offer, err
}

// admit returns an offer as the request that its route would get, with that route's access in place of the list's.
func (c offerChecker) admit(pattern string, offer Offer) (*request, error) {
	rule, hasRule := accessRules()[pattern]
	if !hasRule {
		return nil, fmt.Errorf("the route %s has no access rule", pattern)
	}
	ctx := c.list.Context()
	if access, authenticated := auth.FromContext(ctx); authenticated {
		if err := access.Check(rule.Action, rule.Resource); err != nil {
			return nil, action.Forbidden("contact your administrator", "%v", err)
		}
		ctx = auth.NewContext(ctx, auth.Access{Subject: access.Subject, Action: rule.Action})
	}
	body, err := json.Marshal(offer.Body)
	if err != nil {
		return nil, err
	}
	r := c.list.Clone(ctx)
	r.Method, r.Body = offer.Method, io.NopCloser(bytes.NewReader(body))
	r.Header.Set("Content-Type", "application/json")
	needs, isOwnRoute := permissionOf(pattern)
	if !isOwnRoute { // The gate does not guard /v2.
		return &request{Request: r}, nil
	}
	return c.api.enter(r, needs)
}

func pathOf(c work.Candidate) string {
	path := anonymous(c.Route)
	for _, value := range c.Values {
		path = strings.Replace(path, "{}", url.PathEscape(value), 1)
	}
	return path
}
