package dfsp

import (
	"context"
	"errors"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop"
	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/platform/retry"
)

const (
	// confirmationWait is how long one attempt of the job waits for the switch. It is below the lease.
	confirmationWait = 3 * time.Second
	// maxConfirmationBackoff bounds the time between two queries.
	maxConfirmationBackoff = 30 * time.Second
)

var errUnconfirmed = errors.New("the switch has not yet reported whether it has committed the transfer")

// fulfilAndConfirm serves the fulfilment's job for a flow that does not wait for the switch. HTTP 200 only means that the fulfilment
// is queued, so the job stays open, resends it and queries the switch, until the inbox has a final response.
//
// After an abort the job sets the flow's credit to unknown, on which copies of the retired flow call mojaloop-late-credit and so reverse
// it. If a flow ends anyway, the abort becomes a late message: the payment is IN_DOUBT and in the exception queue.
func fulfilAndConfirm(
	ctx context.Context, t task, reply contract.TransferReply, engine mojaloop.Lookup, condition string, at time.Time,
) sdk.Outcome[answer] {
	verdict := func() (string, error) {
		return unclaimedState(ctx, engine, t.Tenant, reply.TransferID, condition)
	}
	state, err := verdict()
	if err == nil && state == "" {
		if err := t.Fulfil(ctx, reply, at).Err; err != nil {
			t.Log.Warn("the switch did not accept a fulfilment", "transferId", reply.TransferID, "error", err)
		}
		if t.Now().Sub(at) > confirmationWait {
			_ = t.SayTransferQuery(ctx, reply.TransferID, reply.Destination) // the next attempt queries again
		}
		state, err = awaitState(ctx, verdict)
	}
	done := answer{Result: contract.SchemeResult{Result: contract.Result{Outcome: contract.Done}, At: fspiop.FormatDateTime(at)}}
	switch state {
	case fspiop.StateCommitted:
		return sdk.Done(done)
	case fspiop.StateAborted:
		done.Credit = &contract.Result{Outcome: contract.Unknown, Source: contract.SourceScheme, Reason: "the scheme aborted the transfer"}
		return sdk.Done(done)
	}
	after := min(max(t.Now().Sub(at)/2, time.Second), maxConfirmationBackoff)
	return sdk.NotSent[answer](&sdk.Busy{After: after, Cause: errors.Join(errUnconfirmed, err)})
}

// awaitState polls until there is a state or an error, for confirmationWait at most.
func awaitState(ctx context.Context, read func() (string, error)) (state string, err error) {
	for range (retry.Backoff{Min: 20 * time.Millisecond, StopAt: confirmationWait / 2}).Polls(ctx) {
		if state, err = read(); state != "" || err != nil {
			return state, err
		}
	}
	return "", ctx.Err()
}

// unclaimedState returns the final state of a transfer that the inbox has and no flow waited for, or "". A commit outranks an abort.
func unclaimedState(ctx context.Context, engine mojaloop.Lookup, tenant, transferID, condition string) (string, error) {
	for _, final := range []struct{ state, key string }{
		{fspiop.StateCommitted, contract.CommittedKey(transferID, condition)},
		{fspiop.StateAborted, contract.AbortedKey(transferID)},
	} {
		_, err := engine.Lookup(ctx, sdk.OnceKey{Tenant: tenant, API: contract.APIUnclaimed, Key: final.key})
		if err == nil {
			return final.state, nil
		}
		if !errors.Is(err, sdk.ErrNotFound) {
			return "", err
		}
	}
	return "", nil
}
