package watch

import (
	"context"
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/callback"
	"github.com/payhub/payhub/internal/phee/current"
	"github.com/payhub/payhub/internal/phee/observer"
	"github.com/payhub/payhub/internal/phee/reaper"
)

// checkEnded starts the check of the hold that a payment's flow has left open, or may have, unless it was started before. The periodic
// listing of holds would find that one only after the grace time, and never if the hold was not placed.
func checkEnded(ctx context.Context, engine *sdk.Client, view sdk.InstanceView) error {
	p := observer.Of(view)
	if !p.Ended || !p.HoldOpen() {
		return nil
	}
	id := p.Terms.TransactionID
	hold := contract.ForgottenHold{
		HoldKey: contract.Key(id, contract.OpHold), ReleaseKey: contract.Key(id, contract.OpRelease),
		Account: p.Reported.PayerLookup.Account, Amount: p.Terms.Amount, PlacedAt: view.CreatedAt.UTC(),
	}
	if intent := p.Intent(contract.OpHold); intent != nil && intent.Key != hold.HoldKey {
		return nil // a custom key: the check would fence a hold that does not exist, and report this one as released
	} else if intent != nil {
		hold.Amount = intent.Amount // that of the quote, with an exchange or a fee on top
	}
	_, err := engine.Lookup(ctx, sdk.OnceKey{Tenant: p.Terms.Tenant, API: contract.APIHoldCheck, Key: hold.HoldKey})
	if errors.Is(err, sdk.ErrNotFound) { // a read is cheaper than a repeated create
		_, err = current.StartHoldCheck(ctx, engine, p.Terms.Tenant, id, hold)
	}
	return err
}

// announceDispute calls back the caller of a payment that ended as COMMITTED before its provider reported another amount. It must run
// before the new status is recorded, so that a failure is repeated.
func announceDispute(ctx context.Context, engine *sdk.Client, p *observer.Payment) error {
	if p.Recorded != contract.Committed || !p.Disputed {
		return nil
	}
	ended := contract.EndedPayment{
		TransactionID: p.Terms.TransactionID, Tenant: p.Terms.Tenant, PayeeTenant: p.Terms.PayeeTenant, CorrelationID: p.Terms.CorrelationID,
	}
	return callback.Again(ctx, engine, ended, contract.ChangeAmount)
}

// Decided returns a scheme that falls back on an operator's decision about an ended payment when the outcome is unknown, or when a
// provider's late success was dismissed: the provider then keeps reporting a payout that was settled outside payhub.
// After a job that may have paid elsewhere, a scheme's "not paid" proves nothing, and the outcome is unknown.
func Decided(scheme reaper.Scheme, engine current.Engine, apis ...string) reaper.Scheme {
	return func(ctx context.Context, request contract.SchemeStateRequest) (contract.Result, error) {
		result, err := scheme(ctx, request)
		certain := err == nil && result.Outcome != contract.Unknown
		paid := certain && result.Outcome == contract.Done
		if paid && request.PayeeTenant != "" && !request.AtProvider {
			return result, nil
		}
		view, lookupErr := current.Find(ctx, engine, request.Tenant, request.TransactionID, apis)
		if errors.Is(lookupErr, sdk.ErrNotFound) {
			return result, err
		}
		if lookupErr != nil {
			return contract.Result{}, lookupErr
		}
		p := observer.Of(view)
		if certain && !paid {
			if p.UnknownPayout() == "" {
				return result, nil
			}
			result = contract.Result{Outcome: contract.Unknown, Reason: "the job " + p.UnknownPayout() + " may have paid the payee"}
		}
		if paid {
			dismissed, err := current.Dismissed(ctx, engine, request.Tenant, request.TransactionID)
			if !dismissed || p.Steps().Credit.Outcome == contract.Done { // a recorded credit blocks the release
				return result, err
			}
		}
		switch d := p.Decision; p.Decided() {
		case contract.DecideDone:
			return contract.Result{Outcome: contract.Done, Reason: d.Reason, Source: contract.SourceScheme}, nil
		case contract.DecideRejected:
			return contract.Result{Outcome: contract.Rejected, Code: contract.CodeOther, Reason: d.Reason, Source: contract.SourceOperator}, nil
		}
		return result, err
	}
}
