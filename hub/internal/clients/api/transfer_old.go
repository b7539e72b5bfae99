package api

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/records/archive"
	"github.com/payhub/payhub/hub/internal/records/refund"
	"github.com/payhub/payhub/internal/payment"
)

// readProblem is engineProblem for a read that may have needed the operations store.
func readProblem(ctx context.Context, err error, flow string) *Problem {
	if errors.Is(err, sdk.ErrNotFound) {
		return notFound()
	}
	if !errors.Is(err, archive.ErrUnavailable) {
		return engineProblem(ctx, err, flow)
	}
	p := problem(http.StatusServiceUnavailable, codeUnreachable, archive.ErrUnavailable.Error()+"; repeat the request")
	p.cause, p.retryAfter = err, time.Second
	return p
}

// findOld reads a payment, refund or request to pay that the engine does not have under its id.
func (a *API) findOld(ctx context.Context, caller tenant.Tenant, id string) (Transfer, *Problem) {
	t, err := a.oldPayment(ctx, caller.ID, id)
	if errors.Is(err, sdk.ErrNotFound) {
		t, err = a.oldRequest(ctx, caller.ID, id)
	}
	if err != nil {
		return Transfer{}, readProblem(ctx, err, caller.Flow())
	}
	return t, nil
}

// findOldByKey reads the latest payment of a caller's key, if the engine does not have that key's first id.
func (a *API) findOldByKey(ctx context.Context, caller tenant.Tenant, apis []string, callerID string) (Transfer, *Problem) {
	for _, api := range apis {
		first := transactionID(caller.ID, api, callerID)
		id, err := a.intake().BoundID(ctx, caller.ID, first)
		if err != nil {
			return Transfer{}, readProblem(ctx, err, caller.Flow())
		}
		if id != first {
			return a.find(ctx, caller, []string{api}, func(string) string { return id })
		}
		use, err := a.orders.Archive.LatestUse(ctx, first)
		if err != nil {
			return Transfer{}, readProblem(ctx, err, caller.Flow())
		}
		if use.ID != "" {
			return a.findAny(ctx, caller, use.ID)
		}
		if api == intake.RefundKeys { // a recovered refund may have nothing but its transfer
			return a.findOld(ctx, caller, first)
		}
	}
	return Transfer{}, notFound()
}

func (a *API) oldPayment(ctx context.Context, tenantID, id string) (Transfer, error) {
	old, err := a.orders.Archive.Payment(ctx, id, func(p *payment.Payment) bool { return p.Terms.Owner() == tenantID })
	if err != nil {
		return Transfer{}, err
	}
	p := old.Payment
	t := Transfer{TransactionID: id, TransferID: id, ClientRefID: old.ClientRef, CompletedAt: timestamp(old.CompletedAt())}
	t.State, t.Error = channelState(p.Status())
	orders := a.intake()
	statement, err := orders.Reader.Statement(ctx, orders, p, sdk.InstanceView{})
	if err == nil {
		t.TransferDetails = detailsOf(statement)
	}
	return t, err
}

// oldRequest reads a refund or a request to pay by the transfer that it led to. Without a record of the request, which a restore may
// have lost, the id of the transfer still derives from the request's.
func (a *API) oldRequest(ctx context.Context, tenantID, id string) (Transfer, error) {
	payer, transferID := tenantID, refund.TransferID(tenantID, id)
	request, err := a.orders.Archive.Request(ctx, tenantID, id)
	switch {
	case errors.Is(err, sdk.ErrNotFound):
		if payer, err = a.payerOfLostRequest(ctx, tenantID, id); err != nil {
			return Transfer{}, err
		}
		transferID = refund.TransferID(payer, id)
	case err != nil:
		return Transfer{}, err
	case request.State == string(contract.RequestRejected):
		t := Transfer{TransactionID: id, TransferID: id, ClientRefID: request.ClientRef, CompletedAt: timestamp(request.EndedAt)}
		t.State, t.Error = channelState(contract.Status{
			State: contract.Aborted, Code: contract.Code(request.Details.Code), Reason: request.Reason,
		})
		return t, nil
	case request.Details.TransferID != "":
		payer, transferID = request.Tenant, request.Details.TransferID
	}
	live, err := a.look(ctx, payer, apiTransfer, transferID)
	t := live.answer
	if errors.Is(err, sdk.ErrNotFound) {
		t, err = a.oldPayment(ctx, payer, transferID)
	}
	// The details of the transfer are its payer's, who may be another tenant.
	return Transfer{
		TransactionID: id, TransferID: id, ClientRefID: request.ClientRef, CompletedAt: t.CompletedAt, State: t.State, Error: t.Error,
	}, err
}

func timestamp(millis int64) *string {
	text := time.UnixMilli(millis).UTC().Format(time.RFC3339Nano)
	return &text
}

// payerOfLostRequest returns the other tenant that has paid a tenant's request, or else that tenant itself.
func (a *API) payerOfLostRequest(ctx context.Context, tenantID, id string) (string, error) {
	for _, other := range a.tenants.All() {
		if other.ID == tenantID {
			continue
		}
		paid, err := a.intake().Look(ctx, sdk.OnceKey{Tenant: other.ID, API: apiTransfer, Key: refund.TransferID(other.ID, id)})
		if errors.Is(err, sdk.ErrNotFound) {
			continue
		}
		if err != nil {
			return "", err
		}
		if t := paid.Payment.Terms; t.PayeeTenant == tenantID && t.RefundOf == "" {
			return other.ID, nil
		}
	}
	return tenantID, nil
}
