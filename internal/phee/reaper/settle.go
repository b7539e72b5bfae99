package reaper

import (
	"context"
	"encoding/json"
	"errors"
	"strconv"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/current"
	"github.com/payhub/payhub/internal/phee/observer"
)

// Settle has the payer's books follow a transfer that was committed after its payment had ended: an answer of contract.JobHoldSettle.
type Settle func(ctx context.Context, tenant, transactionID string) (contract.Result, error)

// holdSettle serves contract.JobHoldSettle.
func holdSettle(settle Settle) sdk.Handler {
	type input = contract.Request[contract.HoldPaymentRequest]
	return sdk.HandleWith(contract.JobHoldSettle, sdk.Handling[input, schemeAnswer]{
		Do: func(ctx context.Context, job sdk.Job[input]) sdk.Outcome[schemeAnswer] {
			result, err := settle(ctx, job.Variables.Request.Tenant, job.Variables.Request.TransactionID)
			if err != nil { // the flow asks again
				result = contract.Result{Outcome: contract.Unknown, Reason: "the booking could not be started"}
			}
			return sdk.Done(schemeAnswer{Result: result})
		},
	})
}

// LateBookings starts the flow that books late successes, for payments under these namespaces. A person or a policy that decides about the same
// success starts the same, so that it happens once.
func LateBookings(engine Engine, changed Changed, apis ...string) Settle {
	return func(ctx context.Context, tenant, transactionID string) (contract.Result, error) {
		view, err := current.Find(ctx, engine, tenant, transactionID, apis)
		if errors.Is(err, sdk.ErrNotFound) {
			return contract.Result{Outcome: contract.None, Reason: "the engine has no such payment"}, nil
		}
		if err != nil {
			return contract.Result{}, err
		}
		dismissed, err := current.Dismissed(ctx, engine, tenant, transactionID)
		if err != nil || dismissed && observer.Of(view).Decision.Decision != contract.DecideDone {
			return contract.Result{Outcome: contract.Unknown, Reason: "the late success was dismissed: an operator must decide the payment"}, err
		}
		result, err := bookLate(ctx, engine, tenant, transactionID, view)
		if err != nil || result.Outcome != contract.Done {
			return result, err
		}
		return result, changed.tell(ctx, view)
	}
}

// bookLate starts the flow for one payment, unless it was started before. One that somebody has cancelled books nothing any more.
func bookLate(ctx context.Context, engine Engine, tenant, transactionID string, view sdk.InstanceView) (contract.Result, error) {
	var variables map[string]json.RawMessage
	if err := json.Unmarshal(view.Variables, &variables); err != nil {
		return contract.Result{}, err
	}
	variables[contract.VarInstance] = strconv.AppendInt(nil, view.Key, 10)
	key := sdk.OnceKey{Tenant: tenant, API: contract.APILateSettled, Key: transactionID}
	_, created, err := engine.CreateOnce(ctx, sdk.Once{
		OnceKey: key, BodyHash: contract.SettlementHash(contract.InboxCompensate), ProcessID: contract.LateBooking,
		Variables: map[string]any{contract.VarLate: variables, contract.VarDecision: contract.InboxDecision{
			Action: contract.InboxCompensate, By: processCheck, Note: "the scheme reported the transfer as committed",
		}},
	})
	switch {
	case errors.Is(err, sdk.ErrKeyReused):
		return contract.Result{Outcome: contract.Rejected, Reason: "the payment is already being settled in another way"}, nil
	case err != nil:
		return contract.Result{}, err
	case created:
		return contract.Result{Outcome: contract.Done}, nil
	}
	booking, err := engine.Lookup(ctx, key)
	if err != nil {
		return contract.Result{}, err
	}
	if booking.Ended && !booking.Completed {
		return contract.Result{Outcome: contract.Unknown, Reason: "the booking was cancelled: an operator must check the hold"}, nil
	}
	return contract.Result{Outcome: contract.Done}, nil
}
