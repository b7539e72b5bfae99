// Package journal reads payments from the engine. It is the one entrance to package observer for the code that serves all payments: a
// payment without legs is translated into legs and operations here, so its readers see one model.
package journal

import (
	"context"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/entry"
)

// Read returns a payment by its own journal or variables. What other instances did to a payment without legs after its end is
// left out; [Load] adds it.
func Read(view sdk.InstanceView) *payment.Payment {
	if p := WithLegs(view); p != nil {
		return p
	}
	return readObserved(view)
}

// Load returns a payment as it is now. tenant and transactionID are those of its idempotency key. A payment with legs costs no
// further call.
func Load(ctx context.Context, engine Engine, tenant, transactionID string, view sdk.InstanceView) (*payment.Payment, error) {
	if p := WithLegs(view); p != nil {
		return p, nil
	}
	return loadObserved(ctx, engine, tenant, transactionID, view)
}

// WithLegs returns the payment of an instance whose legs the hub executes, and nil for any other instance.
func WithLegs(view sdk.InstanceView) *payment.Payment { return entry.WithLegs(view) }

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
