package api

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/intake"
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

// consentTransfer serves POST /channel/transfer/{transactionId}/consent: the payer agrees to the rate of a payment in another currency,
// or to a payment with confirm, or does not.
func (a *API) consentTransfer(r *http.Request) reply {
	caller, accept, p := a.readConsent(r)
	if p != nil {
		return refuse(p)
	}
	if answer, hasLegs := a.confirmTransfer(r.Context(), caller, r.PathValue("transactionId"), accept); hasLegs {
		return noteConsent(r, accept, answer)
	}
	return noteConsent(r, accept, a.passConsent(r, caller, accept, a.transferAsked))
}

// transferAsked finds a payment of a tenant and says what was answered: empty when nothing yet.
func (a *API) transferAsked(ctx context.Context, payer tenant.Tenant, id string) (contract.Outcome, *Problem) {
	if len(id) != 36 || !printable(id, 36) {
		return "", notFound()
	}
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
