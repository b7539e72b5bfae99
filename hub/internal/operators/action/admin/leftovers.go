package admin

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/clients/webhook"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/public"
)

// Leftovers is what the API keys of a name have set up, and what continues without them.
type Leftovers struct {
	Items []Leftover `json:"items"`
	// More is true if there are further ones, which are listed once these are stopped.
	More bool `json:"more"`
}

// Leftover is a webhook, a batch, an agreement or a payment.
type Leftover struct {
	Kind string `json:"kind"`
	ID   string `json:"id"`
	// Detail says in English what the fields below say.
	Detail string `json:"detail"`
	State  string `json:"state"`
	// Name is a webhook's address, or an agreement's process.
	Name      string          `json:"name,omitempty"`
	Amount    contract.Amount `json:"amount,omitzero"`
	Rows      int             `json:"rows,omitempty"`
	ExecuteAt time.Time       `json:"executeAt,omitzero"`

	target contract.ActionTarget
}

// Leftovers returns what a creator, such as an API key, has set up for a tenant.
func (k *Kinds) Leftovers(ctx context.Context, tenant, creator string) (Leftovers, error) {
	all := []Leftover{}
	webhooks, err := k.WebhooksOf(ctx, tenant, creator)
	if err != nil {
		return Leftovers{}, err
	}
	for _, w := range webhooks {
		if w.State != webhook.Disabled {
			all = append(all, Leftover{
				Kind: "webhook", ID: w.ID, Detail: w.State + ", to " + w.URL, State: w.State, Name: w.URL,
				target: contract.ActionTarget{Tenant: tenant, Webhook: w.ID},
			})
		}
	}
	batches, err := k.openBatches(ctx, tenant, creator)
	if err != nil {
		return Leftovers{}, err
	}
	agreements, err := k.activeAgreements(ctx, tenant, creator)
	if err != nil {
		return Leftovers{}, err
	}
	payments, err := k.Orders.Waiting(ctx, tenant, creator, action.MaxTargets+1)
	all = append(append(all, batches...), agreements...)
	for _, p := range payments {
		all = append(all, leftoverPayment(tenant, p, k.Orders.Now()))
	}
	return Leftovers{Items: all[:min(len(all), action.MaxTargets)], More: len(all) > action.MaxTargets}, err
}

func leftoverPayment(tenant string, p public.Payment, now time.Time) Leftover {
	left := Leftover{
		Kind: "payment", ID: p.ID, State: "unsent", Amount: contract.Amount{Value: p.Amount, Currency: p.Currency},
		target: contract.ActionTarget{Tenant: tenant, TransactionID: p.ID},
	}
	wait := "not sent yet"
	switch {
	case p.ExecuteAt.After(now):
		left.State, left.ExecuteAt, wait = "scheduled", p.ExecuteAt, "scheduled for "+p.ExecuteAt.Format(time.RFC3339)
	case p.NextAction != nil, p.Kind == payment.KindRequest:
		left.State, wait = "unconfirmed", "waits for a confirmation"
	}
	left.Detail = fmt.Sprintf("%s %s, %s", p.Amount, p.Currency, wait)
	return left
}

// openBatches returns a creator's batches that are scheduled, running or held.
func (k *Kinds) openBatches(ctx context.Context, tenant, creator string) (all []Leftover, err error) {
	stored := ops.NewBatches(k.Actions.Store)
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
				s, err := batch.Find(ctx, k.Orders.Engine, nil, tenant, b.Order.ID)
				if err != nil && !errors.Is(err, sdk.ErrNotFound) {
					return nil, err
				}
				if s.Status == batch.Held || s.Status == batch.InProgress {
					all = append(all, leftoverBatch(tenant, s, k.Orders.Now()))
				}
			}
			page.After = found.Next
		}
	}
	return all, nil
}

func leftoverBatch(tenant string, s batch.Summary, now time.Time) Leftover {
	left := Leftover{
		Kind: "batch", ID: s.BatchID, State: "running", Rows: s.Total, target: contract.ActionTarget{Tenant: tenant, Batch: s.BatchID},
	}
	wait := "running"
	switch executeAt := time.UnixMilli(s.ExecuteAt).UTC(); {
	case s.Status == batch.Held:
		left.State, wait = "held", "held for an approval"
	case executeAt.After(now):
		left.State, left.ExecuteAt, wait = "scheduled", executeAt, "scheduled for "+executeAt.Format(time.RFC3339)
	}
	left.Detail = fmt.Sprintf("%d rows, %s", s.Total, wait)
	return left
}
