package intake

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/payments/hooks"
	"github.com/payhub/payhub/hub/tenant"
	"github.com/payhub/payhub/internal/payment"
)

// StartIncoming starts the payment of a transfer that a Mojaloop scheme offers. It returns sdk.ErrNoSteps if the released flow has to
// take the transfer instead.
func (s *Starter) StartIncoming(ctx context.Context, once sdk.Once, terms payment.Terms) (created bool, err error) {
	owner, _ := s.tenants.Get(terms.Owner())
	once.ProcessID, err = s.incomingFlow(ctx, owner)
	if errors.Is(err, sdk.ErrNoSteps) {
		return false, s.leaveToReleasedFlow(ctx, once, terms)
	}
	if err != nil {
		return false, err
	}
	terms.CreatedBy = payment.CreatedByRail(terms.PayerRail)
	_, created, err = s.Start(ctx, Request{Once: once, Terms: terms, callerFallsBack: true})
	return created, err
}

// incomingFlow returns the flow of the transfers that a tenant receives, or sdk.ErrNoSteps.
func (s *Starter) incomingFlow(ctx context.Context, owner tenant.Tenant) (string, error) {
	flow, bound := owner.FlowFor(tenant.PurposeIncomingTransfer)
	if !bound {
		return "", sdk.ErrNoSteps
	}
	if flow == contract.PaymentCollection && s.Defaults != nil {
		if legs, err := s.Defaults.HasLegs(ctx, owner); !legs {
			return "", cmp.Or(err, sdk.ErrNoSteps)
		}
	}
	return flow, nil
}

// CheckQuote runs the payee's hooks for a quote of a Mojaloop scheme. The result has no outcome while a hook is running. A tenant on
// the released flows runs its hooks only for the transfer.
func (s *Starter) CheckQuote(ctx context.Context, id string, terms payment.Terms, payee payment.Leg) (contract.HookRun, error) {
	passed := contract.HookRun{Result: contract.Result{Outcome: contract.Done}}
	owner, _ := s.tenants.Get(terms.Owner())
	calls := hooks.Bind(new(sdk.Once), hooks.Parties{Payee: owner, Owner: owner.ID, Currency: terms.Amount.Currency, Legs: true})
	if len(calls) == 0 {
		return passed, nil
	}
	_, err := s.incomingFlow(ctx, owner)
	if errors.Is(err, sdk.ErrNoSteps) {
		return passed, nil
	}
	if err != nil {
		return contract.HookRun{}, err
	}
	return hooks.Screener{Engine: s.Client, Evaluate: hooks.EvaluateAt(s.Client)}.Quote(ctx, id, calls, terms, payee)
}

// WithholdsPromise reports whether a quote must leave out what the payee gets, because the flow of the tenant's incoming transfers may
// change the credit. net is true if the payer has ordered that amount. Strict checks then promise it, and reject a flow that lowers it.
func (s *Starter) WithholdsPromise(ctx context.Context, tenantID string, net bool) bool {
	owner, _ := s.tenants.Get(tenantID)
	flow, bound := owner.FlowFor(tenant.PurposeIncomingTransfer)
	mustPromise := net && owner.Checks.Strict
	if !bound || mustPromise {
		return false
	}
	if adds, known := s.models.AddsLegs(ctx, flow); known {
		return adds
	}
	return !owner.Checks.Strict || flow != contract.PaymentCollection // a changed copy may have the default flow's id
}

// withDetails returns the terms, with the details if the payment may go over a Mojaloop scheme.
func withDetails(r Request) payment.Terms {
	if r.Terms.PayeeRail == tenant.SchemeMojaloop || slices.Contains(r.Terms.Route, tenant.SchemeMojaloop) {
		r.Terms.Details, _ = json.Marshal(struct { // it has only strings
			Details
			RequestID string `json:"transactionRequestId,omitempty"`
		}{r.Details, r.RequestID})
	}
	return r.Terms
}
