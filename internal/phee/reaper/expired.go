package reaper

import (
	"context"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdk/limit"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/current"
)

// mostHolds bounds how many holds one look sees.
const mostHolds = 1000

type expiredAnswer = contract.Answer[contract.HoldsExpiredResult]

// holdsExpired serves contract.JobHoldsExpired.
func holdsExpired(o Options) sdk.Handler {
	type input = contract.Request[contract.HoldsExpiredRequest]
	return sdk.HandleWith(contract.JobHoldsExpired, sdk.Handling[input, expiredAnswer]{
		Do: func(ctx context.Context, job sdk.Job[input]) sdk.Outcome[expiredAnswer] {
			return sdk.Done(expiredAnswer{Result: o.look(ctx, job.Variables.Request)})
		},
	})
}

// look starts a check for every hold that is there for too long. Whatever goes wrong is left to the next look.
func (o Options) look(ctx context.Context, request contract.HoldsExpiredRequest) contract.HoldsExpiredResult {
	unknown := func(reason string) contract.HoldsExpiredResult {
		return contract.HoldsExpiredResult{Result: contract.Result{Outcome: contract.Unknown, Reason: reason}}
	}
	system, known := o.Systems(request.Tenant)
	if !known {
		return unknown("no account system is configured for this tenant")
	}
	lister, able := system.(ams.HoldLister)
	if !able {
		return unknown("the account system cannot list its holds")
	}
	before := o.Now().Add(-time.Duration(request.Grace) * time.Second)
	listed := lister.HeldBefore(limit.Patient(ctx), before, mostHolds)
	if no, _ := listed.Rejection(); no.Code == ams.CodeUnsupported {
		return unknown("the account system cannot list its holds")
	}
	result := contract.HoldsExpiredResult{Result: contract.Result{Outcome: contract.Done}}
	holds, err := ams.FoundHolds(listed)
	if err != nil {
		o.Log.ErrorContext(ctx, "the search for stale holds failed or was incomplete", "tenant", request.Tenant, "error", err)
		result = unknown("the account system did not list all of its holds")
	}
	for _, hold := range holds {
		if !hold.Expires.IsZero() && !hold.Expires.Before(before) {
			continue
		}
		result.Found++
		created, err := o.check(ctx, request.Tenant, hold)
		if err != nil {
			result.Result = contract.Result{Outcome: contract.Unknown, Reason: "a check could not be started"}
			return result
		}
		if created {
			result.Started++
		}
	}
	return result
}

// check starts the process that finds out about a hold, unless it was started before.
func (o Options) check(ctx context.Context, tenant string, hold ams.HeldAmount) (created bool, err error) {
	id, ours := transaction(hold.Reference)
	if !ours {
		return false, nil // somebody else's
	}
	if o.Payments != nil {
		if payment, err := o.Payments(ctx, tenant, id); err != nil || payment.Reason == reasonSettling {
			return false, err
		}
	}
	return current.StartHoldCheck(ctx, o.Engine, tenant, id, contract.ForgottenHold{
		HoldKey: string(hold.Reference), ReleaseKey: contract.Key(id, contract.OpRelease), Account: string(hold.Account),
		Amount: contract.Amount{Value: hold.Amount.Decimal(), Currency: string(hold.Amount.Currency)}, PlacedAt: hold.Placed.UTC(),
	})
}
