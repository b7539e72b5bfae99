package api

import (
	"context"
	"errors"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/late" //lint:ignore SA1019 This code reads flows without legs.
	"github.com/payhub/payhub/internal/legacy"
	"github.com/payhub/payhub/internal/legacy/current"
	"github.com/payhub/payhub/internal/payment/journal"
)

// lookWithoutLegs reads a request to pay, a refund's request, or the payment of a flow without legs.
func (a *API) lookWithoutLegs(ctx context.Context, tenantID, api, id string, view sdk.InstanceView) (_ seen, err error) {
	paid := legacy.Of(view)
	status, ended, since := paid.Status(), view.Ended, view.CreatedAt
	if api == apiRequest || api == apiRefund {
		if status, err = a.requestState(ctx, view, legacy.FromVariables(view.Variables, false).Status(), &since); err != nil {
			return seen{}, err
		}
		// A request that ended well goes on as the transfer that it started.
		if ended = ended && (status.State.Final() || contract.RequestStateOf(view.Variables).State != contract.RequestAccepted); ended {
			status = status.Ended()
		} else if view.Stuck {
			status = status.Stuck()
		}
	}
	endedAt := view.EndedAt
	if view.Ended && (status.State == contract.Aborted || status.State == contract.InDoubt) {
		now, err := late.Read(ctx, a.engine, tenantID, id, status)
		switch {
		case err == nil: // while that is in doubt it is not over
			status, ended, since = now.Status, now.State.Final(), now.Since
			paid.LateCharge = now.Charge
			if status.State == contract.Committed || !now.SettledAt.IsZero() {
				endedAt = now.SettledAt
			}
		case !errors.Is(err, sdk.ErrNotFound):
			return seen{}, err
		case paid.Resolved.State != "":
			status = paid.Resolved
		}
	}
	theirs := callersOwn(view.Variables)
	t := Transfer{TransactionID: id, TransferID: id, ClientRefID: theirs.Reference}
	t.State, t.Error = channelState(status)
	t.Exchange = exchangeOf(view.Variables)
	t.TransferDetails = detailsOf(journal.Translate(paid, status))
	if t.Refunds, err = legacyRefunds(ctx, a.engine, paid.Refunds); err != nil {
		return seen{}, err
	}
	if api == apiRequest {
		if t.Authorization, err = a.passwordWanted(ctx, tenantID, id, view); err != nil {
			return seen{}, err
		}
	}
	if status.State.Final() && !endedAt.IsZero() {
		at := endedAt.UTC().Format(time.RFC3339Nano)
		t.CompletedAt = &at
	}
	return seen{t, status, ended, since, theirs.ID}, nil
}

// requestPaid is the state of the scheme's transfer that paid a request, by any of the ids it may be known by; sdk.ErrNotFound while there
// is none. One that failed counts only when there is no other. The first id is the request's own.
func (a *API) requestPaid(ctx context.Context, tenantID string, request int64, due contract.Due, ids ...string) (contract.Status, error) {
	failed, none := contract.Status{}, sdk.ErrNotFound
	for _, id := range ids {
		if id == "" {
			continue
		}
		switch last, _, err := late.LastAttempt(ctx, a.engine, tenantID, id); {
		case errors.Is(err, sdk.ErrNotFound):
		case err != nil:
			return contract.Status{}, err
		case last.State == contract.Aborted:
			failed, none = last.Status, nil
		case !due.Same(last.Due): // its quote named no request, so it was taken as any other payment is
			return contract.Status{State: contract.InDoubt, Step: contract.VarTransfer, Reason: "the payment that the payer names is of another amount, or to another payee"}, nil
		case id == ids[0]:
			return last.Status, nil
		default:
			ours, err := late.Claim(ctx, a.engine, sdk.OnceKey{Tenant: tenantID, API: apiRequest, Key: id}, last.Instance, request)
			if err != nil || ours {
				return last.Status, err
			}
			return contract.Status{State: contract.InDoubt, Step: contract.VarTransfer, Reason: "the payment that the payer names belongs to another request"}, nil
		}
	}
	return failed, none
}

func legacyRefunds(ctx context.Context, engine Engine, refunds []legacy.Refund) (states []RefundState, _ error) {
	for _, r := range refunds {
		status, err := current.RefundStatus(ctx, engine, r)
		if errors.Is(err, sdk.ErrNotFound) {
			continue
		}
		if err != nil {
			return nil, err
		}
		state, _ := channelState(status)
		states = append(states, RefundState{r.TransactionID, r.Amount, state})
	}
	return states, nil
}
