package api

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/rules/consent"
	"github.com/payhub/payhub/internal/callback"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
)

// Transfer is the answer of GET /channel/transfer/{transactionId}.
type Transfer struct {
	ClientRefID   string  `json:"clientRefId"`
	CompletedAt   *string `json:"completedTimestamp"` // RFC 3339, UTC; null until the payment has ended
	TransactionID string  `json:"transactionId"`
	TransferID    string  `json:"transferId"` // the scheme's id; of the local scheme it is the transactionId
	State         string  `json:"transferState"`
	Error         *Reason `json:"errorInformation,omitempty"`
	// Exchange is there once a rate is known for a payment in another currency than the payer's account has.
	Exchange *Exchange `json:"exchange,omitempty"`
	// Confirmation is there while a transfer with confirm waits for the payer's consent.
	Confirmation *Confirmation `json:"confirmation,omitempty"`
	// Authorization is there while the payer of a request to pay is to enter a one-time password.
	Authorization *Authorization `json:"authorization,omitempty"`
	*TransferDetails
}

// Reason says why a payment was aborted, or what is in doubt.
type Reason struct {
	Code        string `json:"errorCode"`
	Description string `json:"errorDescription"`
}

// showTransfer serves GET /channel/transfer/{transactionId}, for every id that a POST of the channel answered with. After
// its 200 it is never 404: it is read at the leader of the log that the POST was written to. With Prefer: wait=5 it waits for the end.
func (a *API) showTransfer(r *http.Request) (shown reply) {
	caller, p := a.caller(r)
	if p != nil {
		return refuse(p)
	}
	id := r.PathValue("transactionId")
	if !mayBeID(id) {
		return refuse(notFound())
	}
	answer, p := a.waiting(r, &shown).findAny(r.Context(), caller, id)
	if p != nil {
		return refuse(p)
	}
	shown.status, shown.body, shown.transactionID = http.StatusOK, answer, answer.TransactionID
	return shown
}

// findAny reads a payment, refund or request to pay by its id: from the engine, or else from the operations store.
func (a *API) findAny(ctx context.Context, caller tenant.Tenant, id string) (Transfer, *Problem) {
	query := journal.Search{Tenant: caller.ID, ID: id, Scope: journal.ScopeOrdered | journal.ScopeRequests}
	found, err := journal.Find(query, func(key sdk.OnceKey) (seen, error) { return a.look(ctx, key.Tenant, key.API, key.Key) })
	if errors.Is(err, sdk.ErrNotFound) {
		return a.findOld(ctx, caller, id)
	}
	if err != nil {
		return Transfer{}, readProblem(ctx, err, caller.Flow())
	}
	return found.answer, nil
}

// findForeign reads the payment that another system has made under a caller's key.
func (a *API) findForeign(ctx context.Context, caller tenant.Tenant, key string) (Transfer, *Problem) {
	p, err := a.orders.FindForeign(ctx, caller.ID, key)
	if err != nil {
		return Transfer{}, readProblem(ctx, err, caller.Flow())
	}
	return a.findAny(ctx, caller, p.Terms.TransactionID)
}

// lookUpOrder returns the instance of a payment that a tenant's caller has ordered.
func (a *API) lookUpOrder(ctx context.Context, tenantID, id string) (sdk.InstanceView, error) {
	query := journal.Search{Tenant: tenantID, ID: id, Scope: journal.ScopeOrdered}
	return journal.Find(query, func(key sdk.OnceKey) (sdk.InstanceView, error) { return a.engine.Lookup(ctx, key) })
}

// find reads one payment of a tenant, whichever of the APIs it was started by. Those of other tenants do not exist for it.
func (a *API) find(ctx context.Context, caller tenant.Tenant, apis []string, id func(api string) string) (Transfer, *Problem) {
	for _, api := range apis {
		found, err := a.look(ctx, caller.ID, api, id(api))
		if errors.Is(err, sdk.ErrNotFound) {
			continue
		}
		if err != nil {
			return Transfer{}, readProblem(ctx, err, caller.Flow())
		}
		return found.answer, nil
	}
	return Transfer{}, notFound()
}

// seen is a payment as it is now, with its response.
type seen struct {
	intake.Seen
	answer Transfer
}

// look reads one payment.
func (a *API) look(ctx context.Context, tenantID, api, id string) (seen, error) {
	orders, key := a.intake(), sdk.OnceKey{Tenant: tenantID, API: api, Key: id}
	s, err := orders.Look(ctx, key)
	if err != nil {
		return seen{}, err
	}
	t := Transfer{TransactionID: s.ID, TransferID: s.ID, ClientRefID: intake.NamesOf(s.View).Reference}
	t.State, t.Error = channelState(s.Status)
	if !s.EndedAt.IsZero() {
		t.CompletedAt = new(s.EndedAt.UTC().Format(time.RFC3339Nano))
	}
	statement, err := orders.Reader.Statement(ctx, orders, s.Payment, s.View)
	if err != nil {
		return seen{}, err
	}
	t.TransferDetails, t.Confirmation = detailsOf(statement), confirmationOf(s.Payment)
	t.Exchange = cmp.Or(conversionOf(s.Payment), exchangeOf(statement))
	if api != apiRequest {
		return seen{s, t}, nil
	}
	prompt, err := consent.OpenPrompt(ctx, a.engine, key, s.View)
	if prompt != nil {
		t.Authorization = &Authorization{RetriesLeft: prompt.RetriesLeft, Amount: prompt.Amount}
	}
	return seen{s, t}, err
}

// Status is a payment as a callback tells it; sdk.ErrNotFound when there is none. It implements [callback.Payments].
func (a *API) Status(ctx context.Context, tenantID, api, key string) (callback.Status, error) {
	s, err := a.look(ctx, tenantID, api, key)
	if err != nil {
		return callback.Status{}, err
	}
	return callback.Status{State: s.Status.State, Ended: s.Ended, Answer: s.answer, Since: s.Since}, nil
}

func notFound() *Problem {
	return problem(http.StatusNotFound, codeNoTransfer, "this tenant has no such transfer")
}

// channelState puts a state into the four words of Payment Hub EE: what is in doubt shows as RESERVED, with the reason.
func channelState(s contract.Status) (string, *Reason) {
	switch s.State {
	case contract.InDoubt:
		return string(contract.Reserved), &Reason{Code: string(contract.InDoubt), Description: s.Reason}
	case contract.Aborted:
		return string(s.State), &Reason{Code: ErrorCode(s), Description: s.Reason}
	}
	return string(s.State), nil
}

// ErrorCode is the channel's word for why a payment was aborted.
func ErrorCode(s contract.Status) string {
	if s.Step == payment.StepFlow && !slices.Contains(contract.Codes(), s.Code) {
		return string(s.Code)
	}
	payer := s.Step == contract.VarPayerLookup || s.Step == contract.VarHold
	side := func(atPayer, atPayee string) string {
		if payer {
			return atPayer
		}
		return atPayee
	}
	switch s.Code {
	case contract.CodePartyNotFound, contract.CodeAccountNotFound:
		return side("PayerNotFound", "PayeeNotFound")
	case contract.CodeOriginalNotFound:
		return codeNoTransfer
	case contract.CodeInsufficientFunds:
		return "PayerInsufficientBalance"
	case contract.CodeCurrencyMismatch:
		return side("PayerCurrencyInvalid", "PayeeCurrencyInvalid")
	case contract.CodeAccountClosed, contract.CodeAccountFrozen:
		return "InactiveAccountStatus"
	case contract.CodePayerRejected:
		return "GenericPayerError"
	case contract.CodeLimitExceeded:
		return "ServiceDenied"
	case contract.CodeTimeout:
		return "TimeOut"
	case contract.CodePayeeRejected:
		return string(contract.CodePayeeRejected) // the same as from a hook of a payee on this hub
	case contract.CodePartyChanged:
		return string(contract.CodePartyChanged)
	case contract.CodePayeeUnreachable:
		return "DestinationCommunicationError"
	case contract.CodeInvalidSignature:
		return codeSignature
	case contract.CodeDebitCapReached:
		return codeDebitCap
	}
	return side("GenericPayerError", "ExtGenericServerError")
}
