package admin

import (
	"context"
	"errors"
	"net/url"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/clients/webhook"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/auth"
)

// WebhookEnd is the request of [Kinds.DisableWebhook].
type WebhookEnd struct {
	Reason  string `json:"reason"`
	Tenant  string `json:"-"`
	Webhook string `json:"-"`
}

// DisableWebhook ends the deliveries to a payment client's webhook.
func (k *Kinds) DisableWebhook() action.Kind[WebhookEnd] {
	return action.Kind[WebhookEnd]{
		Rules: action.Rules{
			Name: contract.ActionDisableWebhook, Needs: auth.Repair, Approval: action.UnderMakerChecker, Restore: action.Reapplied,
			Moves: action.NoMoney,
		},
		Plan:   k.planWebhookEnd,
		Effect: webhookEndEffect,
		Run:    k.stop,
	}
}

// addressSeparator stands between the creator of a webhook and its origin in the reference that the action stores.
const addressSeparator = " at "

func (k *Kinds) planWebhookEnd(ctx context.Context, _ action.Caller, r WebhookEnd) (action.Plan, error) {
	all, err := k.WebhooksOf(ctx, r.Tenant, "")
	if err != nil {
		return action.Plan{}, err
	}
	i := slices.IndexFunc(all, func(w webhook.Summary) bool { return w.ID == r.Webhook })
	if i < 0 {
		return action.Plan{}, action.NotFound("see payhub webhook list", "the tenant has no webhook %q", action.Short(r.Webhook))
	}
	return action.Plan{
		Reason: r.Reason, Targets: []contract.ActionTarget{{Tenant: r.Tenant, Webhook: r.Webhook}},
		Details: contract.ActionDetails{Reference: all[i].CreatedBy + addressSeparator + originOf(all[i].URL)},
	}, nil
}

func webhookEndEffect(_ context.Context, a contract.OperatorAction) (action.Effect, error) {
	parts := strings.Split(a.Reference, addressSeparator)
	return action.Describe("nothing more is sent to %s; the webhook cannot be enabled again", parts[len(parts)-1]), nil
}

// WebhooksOf returns a tenant's webhooks. creator may be empty.
func (k *Kinds) WebhooksOf(ctx context.Context, tenant, creator string) ([]webhook.Summary, error) {
	if err := action.CheckTenant(ctx, tenant); err != nil {
		return nil, err
	}
	if k.Webhooks == nil || !slices.Contains(k.Tenants, tenant) {
		return nil, action.NotFound("see hub.tenants", "this node serves no tenant %q", action.Short(tenant))
	}
	all, err := k.Webhooks.All(ctx, tenant)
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

func (k *Kinds) disable(ctx context.Context, a contract.OperatorAction, t contract.ActionTarget) (contract.ActionItem, error) {
	err := k.Webhooks.Disable(ctx, t.Tenant, t.Webhook, "operator:"+a.By, "an operator has ended it")
	if errors.Is(err, webhook.ErrUnknown) {
		return action.Succeeded("the webhook has been deleted"), nil
	}
	return contract.ActionItem{Done: err == nil, Detail: "the webhook is disabled"}, err
}
