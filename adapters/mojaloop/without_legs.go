package mojaloop

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment/railview"
	"github.com/payhub/payhub/internal/phee/current"
	"github.com/payhub/payhub/internal/phee/observer"
)

// handlersWithoutLegs serves the jobs by which flows without legs send, receive and convert. The [Rail] does that for payments with legs.
func handlersWithoutLegs(all Participants, engine JobEngine) []sdk.Handler {
	return []sdk.Handler{
		transferPrepare(all), transferQuery(all), transferCheck(all, engine), transferAnswer(all, engine),
		exchangeAsk(all, engine), exchangeReserve(all, engine),
	}
}

// stopsWithoutLegs rejects a quote while the rail is paused. A flow without legs cannot wait for the rail, and the quote is its last
// step before it holds money. The quote for a one-time password holds none.
func stopsWithoutLegs(ctx context.Context, t task) (_ sdk.Outcome[answer], stops bool) {
	paused := t.job.ProcessID != flows.MojaloopAuthorization && t.Paused != nil && t.Paused(ctx)
	why := contract.Result{
		Outcome: contract.Rejected, Code: contract.CodeOther, Source: contract.SourceScheme, Reason: "the rail " + railID + " is paused",
	}
	return sdk.Done(answer{Result: contract.SchemeResult{Result: why}}), paused
}

// journalOf is the journal of an instance that starts with these variables; nil unless it is an incoming transfer.
func journalOf(variables any) *sdk.Journal {
	s, _ := variables.(start)
	transfer, ok := s.Body.(fspiop.TransfersPost)
	if !ok {
		return nil
	}
	terms := observer.Terms{
		TransactionID: transfer.TransferID, PayeeTenant: s.Tenant, Incoming: true,
		Amount: contract.Amount{Value: transfer.Amount.Amount, Currency: transfer.Amount.Currency},
	}
	if p := partiesOf(transfer); p.Payer != nil && p.Payee != nil {
		terms.Payer, terms.Payee = *p.Payer, *p.Payee
	}
	return terms.Journal()
}

// payerAmounts completes a response whose transfer amount differs from the payment's by the payee's fee and commission, or rejects it.
// It leaves every other response as it is: the flow accepts the payment's own amount, whatever is said about fees, and no other.
func (s *Server) payerAmounts(ctx context.Context, quoteID string, terms fspiop.QuotesPut, c *callback) error {
	if terms.PayeeFSPFee == nil && terms.PayeeFSPCommission == nil {
		return nil
	}
	view, err := s.engine.Lookup(ctx, sdk.OnceKey{Tenant: s.Tenant, API: contract.APISchemeQuotesSent, Key: quoteID})
	if errors.Is(err, sdk.ErrNotFound) || errors.Is(err, sdk.ErrNotSupported) {
		return nil
	}
	if err != nil {
		return err
	}
	var v struct {
		ChannelRequest json.RawMessage `json:"channelRequest"`
		Exchange       any             `json:"exchange"`
		HookFee        any             `json:"hookFee"` // was computed from the amount before the quote
	}
	_ = json.Unmarshal(view.Variables, &v) // a custom flow may have none of them
	p, request := observer.Of(view), readChannelRequest(v.ChannelRequest)
	asked, feesOnTop := p.Terms.Amount, request.AmountType == receive
	if feesOnTop { // without a journal, the terms are variables, and the first response has changed the amount
		asked = cmp.Or(request.Amount, asked)
	}
	if v.Exchange != nil || feesOnTop && (v.HookFee != nil || p.Length > 0 && !p.Terms.FeesOnTop) { // the amounts are fixed
		return nil
	}
	debit, err := payerDebit(asked, feesOnTop, terms, cmp.Or(s.MaxFeePercent, defaultMaxFeePercent))
	if err != nil {
		c.answer.Outcome, c.answer.Code, c.answer.SchemeCode, c.answer.Reason = contract.Rejected, contract.CodeLimitExceeded, fspiop.CodePayerLimit, err.Error()
	}
	if c.charges.Debit = debit; debit.Value != "" && terms.PayeeFSPFee != nil {
		c.charges.Fee = contract.Amount{Value: terms.PayeeFSPFee.Amount, Currency: terms.PayeeFSPFee.Currency}
	}
	return nil
}

// sent reads a payment of a customer of ours, for the institution that it goes to.
func (s *Server) sent(r *request, id string) (t received, found bool, problem *fspiop.Error) {
	view, err := s.engine.Lookup(r.Context(), sdk.OnceKey{Tenant: s.Tenant, API: apiTransfer, Key: id})
	switch {
	case errors.Is(err, sdk.ErrNotFound):
		return t, false, nil
	case err != nil:
		return t, false, s.failed(string(r.Resource), err)
	}
	// The payee may still have been paid, and a requester that receives REJECTED asks the payer again.
	status, err := current.Status(r.Context(), s.engine, s.Tenant, id, view)
	if err != nil {
		return t, false, s.failed(string(r.Resource), err)
	}
	at := view.EndedAt
	if !status.Since.IsZero() {
		at = status.SettledAt
	}
	t.State = string(status.State)
	if !at.IsZero() {
		t.CompletedAt = fspiop.FormatDateTime(at)
	}
	return t, FromHub(s.HubIDs, r.Source) || asked(view.Variables) == r.Source, nil
}

// stateOf returns the state of a payment with or without legs.
func stateOf(view sdk.InstanceView) contract.State {
	if p := railview.Of(view, railID); p != nil {
		return p.Status.State
	}
	return observer.Of(view).Status().State
}
