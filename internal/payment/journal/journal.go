// Package journal reads payments from the engine. It is the one entrance to package legacy for the code that serves all payments: a
// payment of a released flow is translated into legs and operations here, so its readers see one model.
package journal

import (
	"context"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/internal/legacy"
	"github.com/payhub/payhub/internal/legacy/current"
	"github.com/payhub/payhub/internal/payment"
)

// Engine finds instances by their idempotency keys; *sdk.Client is one.
type Engine = current.Engine

// Read returns a payment by its own journal or variables. What other instances did to a released flow's payment after its end is
// left out; [Load] adds it.
func Read(view sdk.InstanceView) *payment.Payment {
	released := legacy.Of(view)
	if released.Legs != nil {
		return released.Legs
	}
	p := Translate(released, released.Status())
	p.History.AcceptedAt = view.CreatedAt.UnixMilli()
	if view.Ended && p.Status().State.Final() {
		p.History.Final, p.History.ChangedAt = p.Status().State, view.EndedAt.UnixMilli()
	}
	return p
}

// Load returns a payment as it is now. tenant and transactionID are those of its idempotency key. A payment with legs costs no
// further call.
func Load(ctx context.Context, engine Engine, tenant, transactionID string, view sdk.InstanceView) (*payment.Payment, error) {
	released := legacy.Of(view)
	if released.Legs != nil {
		return released.Legs, nil
	}
	now, err := current.Status(ctx, engine, tenant, transactionID, view)
	if err != nil {
		return nil, err
	}
	if now.Charge.Value != "" {
		released.LateCharge = now.Charge
	}
	p := Translate(released, now.Status)
	p.History.AcceptedAt = view.CreatedAt.UnixMilli()
	if view.Ended && now.State.Final() {
		p.History.Final, p.History.ChangedAt = now.State, view.EndedAt.UnixMilli()
	}
	return p, nil
}

// WithLegs returns the payment of an instance whose legs the hub executes, and nil for any other instance.
func WithLegs(view sdk.InstanceView) *payment.Payment { return legacy.WithLegs(view) }

// Open returns the journal that a payment with legs starts with.
func Open(terms payment.Terms) *sdk.Journal {
	terms.Fence = terms.Rules
	return &sdk.Journal{Name: payment.EntryTerms, Variables: terms, Rules: rules}
}

var rules = func() *enginepb.JournalRules {
	r := payment.Rules()
	return &enginepb.JournalRules{
		JobVariables: r.JobVariables, Watched: r.Watched, Protected: r.Protected, Constant: r.Constant,
		Steps: &enginepb.StepRules{
			JobTypePrefix: r.Steps.JobTypePrefix, SettlementProcessId: r.Steps.Settlement, ForbiddenJobTypes: r.Steps.Forbidden,
		},
	}
}()
