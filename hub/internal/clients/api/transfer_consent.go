package api

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/public"
)

// Exchange is what a payment in another currency takes and gives. Before Agreed no money moves.
type Exchange struct {
	Source     contract.Amount `json:"source"`     // what leaves the payer's account
	Target     contract.Amount `json:"target"`     // what the payee gets
	Rate       string          `json:"rate"`       // of the target's currency for one of the source's
	Expiration string          `json:"expiration"` // RFC 3339: until then it can be agreed to
	Agreed     bool            `json:"agreed"`
}

// exchangeOf returns the exchange that a payment's flow has made itself; nil if there is none.
func exchangeOf(s intake.Statement) *Exchange {
	x := s.Exchange
	if x == nil {
		return nil
	}
	return &Exchange{Source: x.Source, Target: x.Target, Rate: x.Rate, Expiration: x.Expiration, Agreed: s.IsAgreed}
}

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

// consentTransfer serves POST /channel/transfer/{transactionId}/consent: the payer agrees to the rate of a payment in another currency,
// or to a payment with confirm, or does not.
func (a *API) consentTransfer(r *http.Request) reply {
	caller, accept, p := a.readConsent(r)
	if p != nil {
		return refuse(p)
	}
	return noteConsent(r, accept, a.confirmTransfer(r, caller, accept))
}

// transferAsked finds a payment of a tenant and says what was answered: empty when nothing yet.
func (a *API) transferAsked(ctx context.Context, payer tenant.Tenant, id string) (contract.Outcome, *Problem) {
	view, err := a.engine.Lookup(ctx, sdk.OnceKey{Tenant: payer.ID, API: apiTransfer, Key: id})
	if errors.Is(err, sdk.ErrNotFound) {
		return "", notFound()
	}
	if err != nil {
		return "", engineProblem(ctx, err, "")
	}
	var payment struct {
		Consent contract.Result `json:"consent"`
	}
	if json.Unmarshal(view.Variables, &payment) != nil {
		return "", notFound()
	}
	return payment.Consent.Outcome, nil
}
