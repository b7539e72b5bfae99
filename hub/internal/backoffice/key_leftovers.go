package backoffice

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/batch"
	"github.com/payhub/payhub/hub/internal/v1/rest"
	"github.com/payhub/payhub/hub/internal/webhook"
	"github.com/payhub/payhub/hub/ops"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/public"
)

// Leftovers is what the API keys of a name have set up, and what continues without them.
type Leftovers struct {
	Items []Leftover `json:"items"`
	// More is true if there are further ones, which are listed once these are stopped.
	More bool `json:"more"`
}

// Leftover is a webhook, a batch or a payment.
type Leftover struct {
	Kind   string `json:"kind"`
	ID     string `json:"id"`
	Detail string `json:"detail"`

	target contract.ActionTarget
}

// listLeftovers serves GET /api/v1/api-keys/{tenant}/{key}/leftovers.
func (a *clientAPI) listLeftovers(r *request) (any, error) {
	if _, err := r.query(); err != nil {
		return nil, err
	}
	return a.leftovers(r.Context(), r.PathValue("tenant"), auth.KeyOrigin(r.PathValue("key")))
}

func (a *clientAPI) leftovers(ctx context.Context, tenant, creator string) (Leftovers, error) {
	all := []Leftover{}
	webhooks, err := a.webhooksOf(ctx, tenant, creator)
	if err != nil {
		return Leftovers{}, err
	}
	for _, w := range webhooks {
		if w.State != webhook.Disabled {
			all = append(all, Leftover{"webhook", w.ID, w.State + ", to " + w.URL, contract.ActionTarget{Tenant: tenant, Webhook: w.ID}})
		}
	}
	batches, err := a.openBatches(ctx, tenant, creator)
	if err != nil {
		return Leftovers{}, err
	}
	payments, err := a.orders.Waiting(ctx, tenant, creator, maxTargets+1)
	all = append(all, batches...)
	for _, p := range payments {
		detail := fmt.Sprintf("%s %s, %s", p.Amount, p.Currency, waitOf(p, a.orders.Now()))
		all = append(all, Leftover{"payment", p.ID, detail, contract.ActionTarget{Tenant: tenant, TransactionID: p.ID}})
	}
	return Leftovers{Items: all[:min(len(all), maxTargets)], More: len(all) > maxTargets}, err
}

func waitOf(p public.Payment, now time.Time) string {
	switch {
	case p.ExecuteAt.After(now):
		return "scheduled for " + p.ExecuteAt.Format(time.RFC3339)
	case p.NextAction != nil, p.Kind == payment.KindRequest:
		return "waits for a confirmation"
	}
	return "not sent yet"
}

// openBatches returns a creator's batches that are scheduled, running or held.
func (a *clientAPI) openBatches(ctx context.Context, tenant, creator string) (all []Leftover, err error) {
	stored := ops.NewBatches(a.store)
	running := func(ctx context.Context, tenant string, p ops.Page) (ops.List[ops.Batch], error) {
		return stored.List(ctx, ops.BatchFilter{Tenant: tenant, State: string(ops.BatchRunning)}, p)
	}
	for _, list := range []func(context.Context, string, ops.Page) (ops.List[ops.Batch], error){running, stored.Unstarted} {
		for page, more := (ops.Page{Limit: 200}), true; more; more = page.After != "" {
			found, err := list(ctx, tenant, page)
			if err != nil {
				return nil, err
			}
			for _, b := range found.Items {
				if b.Order.CreatedBy != creator {
					continue
				}
				s, err := batch.Find(ctx, a.orders.Engine, nil, tenant, b.Order.ID)
				if err != nil && !errors.Is(err, sdk.ErrNotFound) {
					return nil, err
				}
				if s.Status == batch.Held || s.Status == batch.InProgress {
					all = append(all, leftoverBatch(tenant, s, a.orders.Now()))
				}
			}
			page.After = found.Next
		}
	}
	return all, nil
}

func leftoverBatch(tenant string, s batch.Summary, now time.Time) Leftover {
	state := "running"
	switch executeAt := time.UnixMilli(s.ExecuteAt).UTC(); {
	case s.Status == batch.Held:
		state = "held for an approval"
	case executeAt.After(now):
		state = "scheduled for " + executeAt.Format(time.RFC3339)
	}
	return Leftover{"batch", s.BatchID, fmt.Sprintf("%d rows, %s", s.Total, state), contract.ActionTarget{Tenant: tenant, Batch: s.BatchID}}
}

// stopKey serves POST /api/v1/api-keys/{tenant}/{key}/stop. The action names each target, so it stops only what its approver has seen.
func (a *clientAPI) stopKey(r *request) (any, error) {
	var body why
	if err := r.read(&body); err != nil {
		return nil, err
	}
	creator := auth.KeyOrigin(r.PathValue("key"))
	left, err := a.leftovers(r.Context(), r.PathValue("tenant"), creator)
	if err != nil {
		return nil, err
	}
	p := plan{
		kind: contract.ActionStopKey, reason: body.Reason, details: contract.ActionDetails{Reference: creator},
		effect: "the key's webhooks are disabled, and its payments and the rows of its batches are cancelled unless they have been sent",
	}
	for _, item := range left.Items {
		p.targets = append(p.targets, item.target)
	}
	return a.perform(r, p)
}

// stop disables a webhook, or cancels a batch or a payment.
func (a *clientAPI) stop(ctx context.Context, action contract.OperatorAction, t contract.ActionTarget) (contract.ActionItem, error) {
	switch {
	case a.webhooks == nil:
		return failed("the node that got the action serves no tenants"), nil
	case t.Webhook != "":
		return a.disable(ctx, action, t)
	case t.Batch != "":
		return a.cancelBatch(ctx, action, t)
	}
	err := a.orders.Cancel(ctx, t.Tenant, t.TransactionID, action.By)
	if problem, ok := errors.AsType[*rest.Problem](err); ok {
		return failed("%s", problem.Detail), nil
	}
	return contract.ActionItem{Done: err == nil, Detail: "the payment is cancelled"}, err
}

func (a *clientAPI) cancelBatch(ctx context.Context, action contract.OperatorAction, t contract.ActionTarget) (contract.ActionItem, error) {
	if err := batch.Withdraw(ctx, a.orders.Engine, t.Tenant, t.Batch, action.By); err != nil {
		return contract.ActionItem{}, err
	}
	s, err := batch.Find(ctx, a.orders.Engine, nil, t.Tenant, t.Batch)
	switch {
	case err != nil:
		return contract.ActionItem{}, err
	case s.Status == batch.Completed:
		return failed("the batch has been completed"), nil
	}
	return succeeded("the batch is cancelled; rows that were sent continue"), nil
}
