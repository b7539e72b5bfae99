package mobile

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/sendings"
)

// Inbox stores a message for the flow that waits for it; package hub/internal/orders/inbox has one.
type Inbox interface {
	Receive(ctx context.Context, in contract.Inbound) (contract.Receipt, error)
}

// Rails serves the jobs and callbacks of the retired mobile money flows.
type Rails struct {
	// Wallets and MPESA return a tenant's provider, and false if it has none.
	Wallets func(tenant string) (Wallets, bool)
	MPESA   func(tenant string) (MPESA, bool)
	Engine  sendings.Engine
	Inbox   Inbox
}

// WalletHandlers serves the job types of flows/mobile that need Wallets.
func (r Rails) WalletHandlers() []sdk.Handler {
	return []sdk.Handler{r.checkWallet(), r.serve(contract.JobWalletTransfer, r.transferring)}
}

// MPESAHandlers serves those that need MPESA.
func (r Rails) MPESAHandlers() []sdk.Handler {
	return []sdk.Handler{r.serve(contract.JobCollect, r.collecting)}
}

type response = contract.Answer[contract.Result]

// progress is what a provider has said about a payment so far.
type progress struct {
	contract.Result
	pending   bool   // the provider has the request and is working on it
	reference string // by which the flow names the request from now on
}

// rail is one payment at its provider.
type rail struct {
	log sendings.Log
	// advance sends the payment if it may be sent, and otherwise queries it. After an error nothing was sent.
	advance func(ctx context.Context, job sdk.JobInfo) (progress, error)
	// abandoned is the result of an operator's rejection, given what the provider says.
	abandoned func(progress) contract.Result
	deliver   func(ctx context.Context, result contract.Result) error
}

// quietQueries is how often a pending payment is queried before it counts as in doubt: for 105 s by default. A customer has about a
// minute to enter the PIN.
const quietQueries = 3

// serve makes the handler of a job that brings a payment one step on. A final result of the provider reaches the flow as a message,
// like that of a callback, so that the inbox recognises the second of the two as a duplicate.
func (r Rails) serve(jobType string, of func(contract.ProviderRequest) (rail, error)) sdk.Handler {
	type request = contract.Request[contract.ProviderRequest]
	do := func(ctx context.Context, job sdk.Job[request]) sdk.Outcome[response] {
		in := job.Variables.Request
		payment, err := of(in)
		if err != nil {
			return sdk.Fatal[response](err)
		}
		result, err := r.step(ctx, job.JobInfo, in, payment)
		switch {
		case err == nil:
		case job.Retries > 1 || sdk.IsBusy(err):
			return sdk.NotSent[response](err)
		default:
			result = giveUp(ctx, payment.log, job.ProcessInstanceKey)
			job.Log.Warn("the mobile money provider was not reached", "outcome", result.Outcome, "error", err)
		}
		if result.Reference == "" {
			result.Reference = in.Reference
		}
		return sdk.Done(response{Result: result})
	}
	return sdk.HandleWith(jobType, sdk.Handling[request, response]{Do: do, Calls: func(in request) string { return in.Request.Tenant }})
}

func (r Rails) step(ctx context.Context, job sdk.JobInfo, in contract.ProviderRequest, payment rail) (contract.Result, error) {
	var err error
	switch {
	case in.Abandon:
		err = payment.log.Close(ctx, job.ProcessInstanceKey)
	case in.Queries == 0:
		_, err = r.Engine.Claim(ctx, ownKey(in.Tenant, in.TransactionID), job.ProcessInstanceKey)
	}
	if err != nil {
		return contract.Result{}, &sdk.Busy{Cause: err}
	}
	now, err := payment.advance(ctx, job)
	result := contract.Result{Outcome: contract.None, Reference: now.reference}
	switch {
	case err != nil:
		return result, err
	case Final(now.Result):
		if err := payment.deliver(ctx, now.Result); err != nil {
			return result, &sdk.Busy{Cause: err}
		}
	case in.Abandon:
		result = payment.abandoned(now)
	case !now.pending || in.Queries >= quietQueries:
		result = now.Result
	}
	result.Reference = now.reference
	return result, nil
}

// giveUp ends a payment that could not be sent, if no request of it can have any effect.
func giveUp(ctx context.Context, log sendings.Log, instance int64) contract.Result {
	void, err := log.AllVoid(ctx)
	if void {
		if err = log.Close(ctx, instance); err == nil {
			void, err = log.AllVoid(ctx) // another worker may have sent meanwhile
		}
	}
	if void && err == nil {
		return rejected(contract.CodeTimeout, "the provider was not reached")
	}
	return unknown("the provider was not reached, and an earlier request may have arrived")
}

// ownKey marks a payment whose callbacks are for the built-in flows and not for those of Payment Hub EE.
func ownKey(tenant, transactionID string) sdk.OnceKey {
	return sdk.OnceKey{Tenant: tenant, API: "mobile.payments", Key: transactionID}
}

// Owns reports whether a payment was sent by the jobs of this package.
func (r Rails) Owns(ctx context.Context, tenant, transactionID string) (bool, error) {
	_, err := r.Engine.Lookup(ctx, ownKey(tenant, transactionID))
	if errors.Is(err, sdk.ErrNotFound) || errors.Is(err, sdk.ErrNotSupported) {
		return false, nil
	}
	return err == nil, err
}

// messageTTL is for how many seconds a result is buffered for a flow that does not wait yet.
const messageTTL = 600

var errUnconfirmed = errors.New("the provider has not confirmed the callback yet")

// deliver hands a final result to the inbox.
func (r Rails) deliver(ctx context.Context, log sendings.Log, name string, result contract.Result) error {
	if !Final(result) {
		return errUnconfirmed
	}
	variables, err := json.Marshal(response{Result: result})
	if err != nil {
		return err
	}
	own := ownKey(log.Tenant, log.Payment)
	_, err = r.Inbox.Receive(ctx, contract.Inbound{
		Tenant: log.Tenant, Channel: log.Channel, Source: "provider", Name: name, Key: log.Payment, Variables: variables,
		ID: fmt.Sprint(name, " ", log.Payment, " ", result.Outcome), Aliases: []contract.Alias{{API: own.API, Key: own.Key}}, PatienceSeconds: messageTTL,
		Facts: contract.Facts{State: string(result.Outcome), Collected: log.Channel == contract.ChannelMPESA},
	})
	return err
}
