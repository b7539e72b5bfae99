package reader

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/records/refund"
	"github.com/payhub/payhub/internal/payment/entry"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/phee/late"
)

func inDoubt(reason string) contract.Status {
	return contract.Status{State: contract.InDoubt, Step: contract.VarTransfer, Reason: reason}
}

// requestState is the state of a request to pay or a refund: that of the transfer which it led to, or why it led to none. since becomes
// that of the transfer.
func requestState(
	ctx context.Context, s *intake.Service, view sdk.InstanceView, status contract.Status, since *time.Time,
) (contract.Status, error) {
	if status.State != contract.Received && status.State != contract.Aborted {
		return status, nil // the flow moves the money itself
	}
	var v struct {
		Tenant        string `json:"tenantId"`
		TransactionID string `json:"transactionId"`
		Original      string `json:"originalTransactionId"` // of a refund: then we are the payer
		contract.Due
	}
	_ = json.Unmarshal(view.Variables, &v) // they were read before
	request := entry.RequestState(view)
	asker, _ := s.Tenants.Get(v.Tenant)
	overScheme := asker.Scheme != tenant.SchemeLocal && v.Original == ""
	if overScheme {
		// The payer may have paid without a word, or after it was given up: what came counts, not what was said.
		paid, err := requestPaid(ctx, s.Engine, v.Tenant, view.Key, v.Due, v.TransactionID, request.TransactionID)
		if !errors.Is(err, sdk.ErrNotFound) {
			return paid, err
		}
	} else {
		// The transfer may have started without the request's knowing, for example if a restore has lost the payer's consent.
		id := cmp.Or(request.TransactionID, refund.TransferID(v.Tenant, v.TransactionID))
		transfer, err := s.Look(ctx, sdk.OnceKey{Tenant: v.Tenant, API: journal.APITransfer, Key: id})
		if err == nil {
			*since = transfer.Since
		}
		if !errors.Is(err, sdk.ErrNotFound) {
			return transfer.Status, err
		}
	}
	switch {
	case request.State == contract.RequestRejected:
		return contract.Status{State: contract.Aborted, Step: status.Step, Code: request.Code, Reason: request.Reason}, nil
	case request.State != contract.RequestAccepted:
		return status, nil
	case !overScheme:
		return inDoubt("the transfer that the request started is not known here"), nil
	case view.Ended && s.Now().Sub(view.EndedAt) > schemePatience:
		return inDoubt("the payer agreed, and no payment has arrived"), nil
	}
	return contract.Status{State: contract.Received, Step: contract.VarTransfer}, nil
}

// schemePatience is how long a payment may take over a scheme after the payer agreed, before it is in doubt. Quotes and
// transfers expire within minutes.
const schemePatience = 10 * time.Minute

// requestPaid is the state of the scheme's transfer that paid a request, by any of the ids it may be known by; sdk.ErrNotFound while there
// is none. One that failed counts only when there is no other. The first id is the request's own.
func requestPaid(
	ctx context.Context, engine late.Binder, tenantID string, request int64, due contract.Due, ids ...string,
) (contract.Status, error) {
	failed, none := contract.Status{}, sdk.ErrNotFound
	for _, id := range ids {
		if id == "" {
			continue
		}
		switch last, _, err := late.LastAttempt(ctx, engine, tenantID, id); {
		case errors.Is(err, sdk.ErrNotFound):
		case err != nil:
			return contract.Status{}, err
		case last.State == contract.Aborted:
			failed, none = last.Status, nil
		case !due.Same(last.Due): // its quote named no request, so it was taken as any other payment is
			return inDoubt("the payment that the payer names is of another amount, or to another payee"), nil
		case id == ids[0]:
			return last.Status, nil
		default:
			ours, err := late.Claim(ctx, engine, sdk.OnceKey{Tenant: tenantID, API: journal.APIRequest, Key: id}, last.Instance, request)
			if err != nil || ours {
				return last.Status, err
			}
			return inDoubt("the payment that the payer names belongs to another request"), nil
		}
	}
	return failed, none
}
