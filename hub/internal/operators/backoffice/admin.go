package backoffice

import (
	"errors"
	"slices"

	"github.com/payhub/payhub/hub/internal/clients/webhook"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/operators/action/admin"
	"github.com/payhub/payhub/hub/internal/records/apikeys"
	"github.com/payhub/payhub/hub/internal/records/settings"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/ops"
)

// adminAPI lists the versions of the tenants' settings, and what payment clients have set up.
type adminAPI struct{ kinds *admin.Kinds }

// listVersions serves GET /api/v1/settings, newest first.
func (a *adminAPI) listVersions(r *request) (any, error) {
	if _, err := r.query("limit"); err != nil { // the list has one page
		return nil, err
	}
	if a.kinds.Settings == nil {
		return ops.List[settings.Version]{Items: settings.History{}}, nil
	}
	history, err := a.kinds.Settings.History(r.Context())
	slices.Reverse(history)
	return ops.List[settings.Version]{Items: history}, err
}

// listWebhooks serves GET /api/v1/webhooks.
func (a *adminAPI) listWebhooks(r *request) (any, error) {
	q, err := r.query("tenant", "createdBy", "limit") // the list has one page
	if err != nil {
		return nil, err
	}
	tenants := slices.DeleteFunc(slices.Clone(a.kinds.Tenants), func(id string) bool { return action.CheckTenant(r.Context(), id) != nil })
	if id := q.Get("tenant"); id != "" {
		tenants = []string{id}
	}
	list := ops.List[webhook.Summary]{Items: []webhook.Summary{}}
	for _, tenant := range tenants {
		found, err := a.kinds.WebhooksOf(r.Context(), tenant, q.Get("createdBy"))
		if err != nil {
			return nil, err
		}
		list.Items = append(list.Items, found...)
	}
	return list, nil
}

// listDeliveries serves GET /api/v1/webhooks/{tenant}/{id}/deliveries.
func (a *adminAPI) listDeliveries(r *request) (any, error) {
	q, err := r.query("state", "event", "after", "limit")
	if err != nil {
		return nil, err
	}
	filter := webhook.DeliveryFilter{State: q.Get("state"), Event: q.Get("event"), After: q.Get("after"), Masked: auth.Masked(r.Context())}
	if filter.Limit, err = q.number("limit", 50, 200); err != nil {
		return nil, err
	}
	w, err := a.namedWebhook(r)
	if err != nil {
		return nil, err
	}
	return a.kinds.Webhooks.Deliveries(r.Context(), w.Tenant, w.ID, filter)
}

// resend serves POST /api/v1/webhooks/{tenant}/{id}/deliveries/{event}/resend. It is no action, because a receiver must expect repeats.
func (a *adminAPI) resend(r *request) (any, error) {
	if err := r.plain(); err != nil {
		return nil, err
	}
	event, err := r.text("event")
	if err != nil {
		return nil, err
	}
	w, err := a.namedWebhook(r)
	if err != nil {
		return nil, err
	}
	if w.State == webhook.Disabled {
		return nil, action.Conflict("its client can read the events at /v1/events", "the webhook is disabled")
	}
	delivery, err := a.kinds.Webhooks.Resend(r.Context(), w.Tenant, w.ID, event, auth.Masked(r.Context()))
	if errors.Is(err, ops.ErrNotFound) {
		return nil, action.NotFound("see the webhook's deliveries", "the webhook's log has no event %q", action.Short(event))
	}
	if err != nil {
		return nil, err
	}
	auth.NoteEffect(r.Context(), "webhook %s of %s gets the event %s again", w.ID, w.Tenant, event)
	return delivery, nil
}

// namedWebhook returns the webhook of a request's path.
func (a *adminAPI) namedWebhook(r *request) (webhook.Summary, error) {
	all, err := a.kinds.WebhooksOf(r.Context(), r.PathValue("tenant"), "")
	if err != nil {
		return webhook.Summary{}, err
	}
	i := slices.IndexFunc(all, func(w webhook.Summary) bool { return w.ID == r.PathValue("id") })
	if i < 0 {
		return webhook.Summary{}, action.NotFound("see payhub webhook list", "the tenant has no webhook %q", action.Short(r.PathValue("id")))
	}
	return all[i], nil
}

// listKeys serves GET /api/v1/api-keys.
func (a *adminAPI) listKeys(r *request) (any, error) {
	q, err := r.query("tenant", "limit") // the list has one page
	if err != nil {
		return nil, err
	}
	tenant := q.Get("tenant")
	if _, err := forTenant(r.Context(), tenant); err != nil {
		return nil, err
	}
	all, err := a.kinds.ClientKeys(r.Context())
	list := ops.List[apikeys.Listed]{Items: []apikeys.Listed{}}
	for _, key := range all {
		if tenant != "" && tenant != key.Tenant || action.CheckTenant(r.Context(), key.Tenant) != nil {
			continue
		}
		if auth.Masked(r.Context()) {
			key.Accounts = slices.Repeat([]string{"masked"}, len(key.Accounts))
		}
		list.Items = append(list.Items, key)
	}
	return list, err
}

// listLeftovers serves GET /api/v1/api-keys/{tenant}/{key}/leftovers.
func (a *adminAPI) listLeftovers(r *request) (any, error) {
	if _, err := r.query(); err != nil {
		return nil, err
	}
	creator, err := a.kinds.CreatorOf(r.Context(), r.PathValue("key"))
	if err != nil {
		return nil, err
	}
	return a.kinds.Leftovers(r.Context(), r.PathValue("tenant"), creator)
}
