package api

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/payment/public"
)

// Confirmation is what a payer sees before a payment with confirm goes on. Nothing is held meanwhile.
type Confirmation struct {
	// PayeeName is empty if the payee's rail has no name lookup.
	PayeeName string `json:"payeeName"`
	// Total is what the payer pays, and PayeeAmount what the payee gets, both with fees.
	Total       contract.Amount `json:"total"`
	PayeeAmount contract.Amount `json:"payeeAmount"`
	Expiration  string          `json:"expiration"` // RFC 3339
}

// confirmationOf returns nil unless the payment waits for its caller.
func confirmationOf(p *payment.Payment) *Confirmation {
	if !payment.AwaitsConfirmation(p) {
		return nil
	}
	quote := public.QuoteOf(p)
	return &Confirmation{
		PayeeName: quote.PayeeName, Total: quote.Total, PayeeAmount: quote.PayeeAmount,
		Expiration: time.UnixMilli(payment.ConfirmBy(p)).UTC().Format(time.RFC3339),
	}
}

// confirmTransfer takes a caller's response for a payment with legs. isOwn is false for any other payment.
func (a *API) confirmTransfer(ctx context.Context, caller tenant.Tenant, id string, accept bool) (answer reply, isOwn bool) {
	if len(id) != 36 || !printable(id, 36) {
		return reply{}, false
	}
	for appended := false; ; appended = true {
		view, err := a.engine.Lookup(ctx, sdk.OnceKey{Tenant: caller.ID, API: apiTransfer, Key: id})
		if errors.Is(err, sdk.ErrNotFound) {
			view, err = a.engine.Lookup(ctx, sdk.OnceKey{Tenant: caller.ID, API: apiCollection, Key: id})
		}
		if err != nil && !errors.Is(err, sdk.ErrNotFound) {
			return refuse(engineProblem(ctx, err, "")), true
		}
		p := journal.WithLegs(view)
		if p == nil {
			return reply{}, false
		}
		if given := confirmationGiven(p); given != "" {
			answer = consented(accept, given)
			if appended {
				answer.header = nil // it is no replay
			}
			return answer, true
		}
		if appended || !payment.AwaitsConfirmation(p) {
			idle := problem(http.StatusConflict, codeNoTransfer, "nothing waits for the payer's consent now; query the state")
			return refuse(idle.at("transactionId")), true
		}
		signal := payment.Signal{Confirmation: &payment.Confirmation{Accept: accept, Version: p.Draft.Version}}
		_, _, err = a.engine.AppendJournal(ctx, sdk.Append{Instance: view.Key, Name: payment.SignalConfirmation, Variables: signal, Signal: true})
		if err != nil {
			return refuse(engineProblem(ctx, err, "")), true
		}
	}
}

// confirmationGiven is the response that counts; empty if there is none.
func confirmationGiven(p *payment.Payment) contract.Outcome {
	if p.Draft.Confirmed {
		return contract.Done
	}
	if p.Draft.AskedAt != 0 && p.Failure != nil && p.Failure.Code == contract.CodePayerRejected {
		return contract.Rejected
	}
	return ""
}
