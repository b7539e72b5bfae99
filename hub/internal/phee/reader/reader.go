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
	"github.com/payhub/payhub/hub/internal/records/refund"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/entry"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/phee/late"
	"github.com/payhub/payhub/internal/phee/observer"
)

// Seen is the present state of what an order has started. Numbered refunds depend on it, and the APIs show it.
type Seen struct {
	ID, CallerKey string
	Status        contract.Status
	Ended         bool
	// Since is when it was accepted, or changed after its end.
	Since, EndedAt time.Time
	View           sdk.InstanceView
	// One of WithLegs and WithoutLegs is set. A request to pay and a refund's request have no legs.
	WithLegs    *payment.Payment
	WithoutLegs *observer.Payment
}

// Look reads a payment, a refund or a request to pay from the engine; sdk.ErrNotFound if there is none.
func (s *Service) Look(ctx context.Context, key sdk.OnceKey) (Seen, error) {
	view, err := s.Engine.Lookup(ctx, key)
	if err != nil {
		return Seen{}, err
	}
	if IsPlaceholder(view) {
		return s.lookBehind(ctx, key, view)
	}
	p := journal.WithLegs(view)
	if p == nil {
		return s.lookWithoutLegs(ctx, key, view)
	}
	seen := Seen{
		ID: p.Terms.TransactionID, CallerKey: p.Terms.CorrelationID, Status: p.Status(), Ended: p.History.Final != "", Since: view.CreatedAt,
		View: view, WithLegs: p,
	}
	changedAt := time.UnixMilli(p.History.CompletedAt()).UTC()
	if seen.Ended {
		seen.EndedAt = changedAt
	}
	if p.History.Reopened > 0 {
		seen.Since = changedAt
	}
	return seen, nil
}

func (s *Service) lookWithoutLegs(ctx context.Context, key sdk.OnceKey, view sdk.InstanceView) (_ Seen, err error) {
	paid := observer.Of(view)
	status, ended, since := paid.Status(), view.Ended, view.CreatedAt
	if key.API == journal.APIRequest || key.API == journal.APIRefund {
		if status, err = s.requestState(ctx, view, observer.FromVariables(view.Variables, false).Status(), &since); err != nil {
			return Seen{}, err
		}
		// A request that ended well goes on as the transfer that it started.
		if ended = ended && (status.State.Final() || entry.RequestState(view).State != contract.RequestAccepted); ended {
			status = status.Ended()
		} else if view.Stuck {
			status = status.Stuck()
		}
	}
	endedAt := view.EndedAt
	if view.Ended && (status.State == contract.Aborted || status.State == contract.InDoubt) {
		now, err := late.Read(ctx, s.Engine, key.Tenant, key.Key, status)
		switch {
		case err == nil: // while that is in doubt it is not over
			status, ended, since = now.Status, now.State.Final(), now.Since
			paid.LateCharge = now.Charge
			if status.State == contract.Committed || !now.SettledAt.IsZero() {
				endedAt = now.SettledAt
			}
		case !errors.Is(err, sdk.ErrNotFound):
			return Seen{}, err
		case paid.Resolved.State != "":
			status = paid.Resolved
		}
	}
	if !status.State.Final() {
		endedAt = time.Time{}
	}
	return Seen{
		ID: key.Key, CallerKey: NamesOf(view).Key, Status: status, Ended: ended, Since: since, EndedAt: endedAt, View: view, WithoutLegs: paid,
	}, nil
}

func inDoubt(reason string) contract.Status {
	return contract.Status{State: contract.InDoubt, Step: contract.VarTransfer, Reason: reason}
}

// requestState is the state of a request to pay or a refund: that of the transfer which it led to, or why it led to none. since becomes
// that of the transfer.
func (s *Service) requestState(
	ctx context.Context, view sdk.InstanceView, status contract.Status, since *time.Time,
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
		paid, err := s.requestPaid(ctx, v.Tenant, view.Key, v.Due, v.TransactionID, request.TransactionID)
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
func (s *Service) requestPaid(
	ctx context.Context, tenantID string, request int64, due contract.Due, ids ...string,
) (contract.Status, error) {
	failed, none := contract.Status{}, sdk.ErrNotFound
	for _, id := range ids {
		if id == "" {
			continue
		}
		switch last, _, err := late.LastAttempt(ctx, s.Engine, tenantID, id); {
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
			ours, err := late.Claim(ctx, s.Engine, sdk.OnceKey{Tenant: tenantID, API: journal.APIRequest, Key: id}, last.Instance, request)
			if err != nil || ours {
				return last.Status, err
			}
			return inDoubt("the payment that the payer names belongs to another request"), nil
		}
	}
	return failed, none
}
