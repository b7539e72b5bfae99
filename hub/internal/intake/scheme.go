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

// details are the parts of a caller's request that a quote passes on to the payee's institution.
type details struct {
	AmountType      json.RawMessage `json:"amountType,omitempty"`
	TransactionType json.RawMessage `json:"transactionType,omitempty"`
	Note            json.RawMessage `json:"note,omitempty"`
	GeoCode         json.RawMessage `json:"geoCode,omitempty"`
	ExtensionList   json.RawMessage `json:"extensionList,omitempty"`
	Payer           merchant        `json:"payer,omitzero"`
	Payee           merchant        `json:"payee,omitzero"`
}

type merchant struct {
	Code string `json:"merchantClassificationCode,omitempty"`
}

// withDetails adds the details to the terms of a payout that may go over a Mojaloop scheme.
func withDetails(terms payment.Terms, variables any) payment.Terms {
	if terms.PayeeRail != tenant.SchemeMojaloop && !slices.Contains(terms.Route, tenant.SchemeMojaloop) {
		return terms
	}
	given := compatOf(variables)
	var all struct {
		details
		TransactionRequestID string `json:"transactionRequestId,omitempty"`
	}
	// The callers have validated these. A refund or a request to pay has no request of a caller.
	_ = json.Unmarshal([]byte(given.ChannelRequest), &all.details)
	if given.IsRtpRequest {
		all.TransactionRequestID = given.ClientCorrelationID
	}
	terms.Details, _ = json.Marshal(all)
	return terms
}

// compatOf reads the variables of a caller's request. Those that a payment lacks stay empty.
func compatOf(variables any) (given contract.Compat) {
	text, _ := json.Marshal(variables)
	_ = json.Unmarshal(text, &given)
	return given
}
