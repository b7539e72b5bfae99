package backoffice

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	v1 "github.com/payhub/payhub/hub/internal/v1"
	"github.com/payhub/payhub/hub/internal/webhook"
	"github.com/payhub/payhub/hub/ops"
	"github.com/payhub/payhub/internal/auth"
)

// Clients lets operators see and stop what payment clients have set up.
func Clients(webhooks *webhook.Service, orders *v1.API) Option {
	return func(a *API) { a.clients = clientSetup{webhooks, orders} }
}

// clientSetup is empty on a node without tenants.
type clientSetup struct {
	webhooks *webhook.Service
	orders   *v1.API
}

// clientAPI lists and stops the webhooks and the waiting orders of payment clients.
type clientAPI struct {
	clientSetup
	store   *ops.Store
	tenants []string
	perform performFunc
}

// listWebhooks serves GET /api/v1/webhooks.
func (a *clientAPI) listWebhooks(r *request) (any, error) {
	q, err := r.query("tenant", "createdBy", "limit") // the list has one page
	if err != nil {
		return nil, err
	}
	tenants := slices.DeleteFunc(slices.Clone(a.tenants), func(id string) bool { return checkTenant(r.Context(), id) != nil })
	if id := q.Get("tenant"); id != "" {
		tenants = []string{id}
	}
	list := ops.List[webhook.Summary]{Items: []webhook.Summary{}}
	for _, tenant := range tenants {
		found, err := a.webhooksOf(r.Context(), tenant, q.Get("createdBy"))
		if err != nil {
			return nil, err
		}
		list.Items = append(list.Items, found...)
	}
	return list, nil
}

// webhooksOf returns a tenant's webhooks. creator may be empty.
func (a *clientAPI) webhooksOf(ctx context.Context, tenant, creator string) ([]webhook.Summary, error) {
	if err := checkTenant(ctx, tenant); err != nil {
		return nil, err
	}
	if a.webhooks == nil || !slices.Contains(a.tenants, tenant) {
		return nil, refuse(http.StatusNotFound, "see hub.tenants", "this node serves no tenant %q", short(tenant))
	}
	all, err := a.webhooks.All(ctx, tenant)
	all = slices.DeleteFunc(all, func(w webhook.Summary) bool { return creator != "" && w.CreatedBy != creator })
	if auth.Masked(ctx) {
		for i := range all {
			all[i].URL = originOf(all[i].URL)
		}
	}
	return all, err
}

// originOf leaves out the path and the query of an address, which may have a secret.
func originOf(address string) string {
	parsed, err := url.Parse(address)
	if err != nil {
		return ""
	}
	return parsed.Scheme + "://" + parsed.Host
}

// disableWebhook serves POST /api/v1/webhooks/{tenant}/{id}/disable.
func (a *clientAPI) disableWebhook(r *request) (any, error) {
	var body why
	if err := r.read(&body); err != nil {
		return nil, err
	}
	target := contract.ActionTarget{Tenant: r.PathValue("tenant"), Webhook: r.PathValue("id")}
	all, err := a.webhooksOf(r.Context(), target.Tenant, "")
	if err != nil {
		return nil, err
	}
	i := slices.IndexFunc(all, func(w webhook.Summary) bool { return w.ID == target.Webhook })
	if i < 0 {
		return nil, refuse(http.StatusNotFound, "see payhub webhook list", "the tenant has no webhook %q", short(target.Webhook))
	}
	return a.perform(r, plan{
		kind: contract.ActionDisableWebhook, reason: body.Reason, targets: []contract.ActionTarget{target},
		details: contract.ActionDetails{Reference: all[i].CreatedBy + " at " + originOf(all[i].URL)},
		effect:  "nothing more is sent to " + originOf(all[i].URL) + "; the webhook cannot be enabled again",
	})
}

func (a *clientAPI) disable(ctx context.Context, action contract.OperatorAction, t contract.ActionTarget) (contract.ActionItem, error) {
	err := a.webhooks.Disable(ctx, t.Tenant, t.Webhook, "operator:"+action.By, "an operator has ended it")
	if errors.Is(err, webhook.ErrUnknown) {
		return succeeded("the webhook has been deleted"), nil
	}
	return contract.ActionItem{Done: err == nil, Detail: "the webhook is disabled"}, err
}
