package mojaloop

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// postQuote serves POST /quotes (API §6.5.3.2).
func (s *Server) postQuote(r *request) *fspiop.Error {
	body, problem := fspiop.DecodeQuotesPost(r.Headers.Version, r.body)
	if problem != nil {
		return problem
	}
	return s.startOnce(r, contract.APISchemeQuotes, body.QuoteID, s.Flows.Quote, s.start(r, body), func(view sdk.InstanceView) {
		var q quoted
		if json.Unmarshal(view.Variables, &q) == nil {
			s.sayQuote(r, body.QuoteID, q, view.Ended)
		}
	})
}

// getQuote serves GET /quotes/{ID} (§6.5.3.1): the callback of before, again.
func (s *Server) getQuote(r *request) *fspiop.Error {
	id, problem := r.id()
	if problem != nil {
		return problem
	}
	var q quoted
	view, found, problem := s.find(r, contract.APISchemeQuotes, id, &q)
	switch {
	case problem != nil:
		return problem
	case !found:
		s.sayError(r, "/"+id, fspiop.CodeQuoteNotFound)
	default:
		s.sayQuote(r, id, q, view.Ended)
	}
	return nil
}

// sayQuote says the answer to a quote again; one that has none yet is on its way.
func (s *Server) sayQuote(r *request, id string, q quoted, ended bool) {
	switch {
	case q.Terms != nil:
		s.sayAgain(s.quoteMessage(id, *q.Terms, r.answerVersion(), r.Source).repeating(q.echoed))
	case q.Refusal.SchemeCode != "":
		s.sayError(r, "/"+id, q.Refusal.SchemeCode)
	case ended: // the job that makes the terms has rejected it
		s.sayError(r, "/"+id, fspiop.CodePayeeFSPRejectedQuote)
	}
}

// putQuote serves PUT /quotes/{ID} (§6.5.4.1).
func (s *Server) putQuote(r *request) *fspiop.Error {
	id, problem := r.id()
	if problem != nil {
		return problem
	}
	body, problem := fspiop.DecodeQuotesPut(r.Headers.Version, r.body)
	if problem != nil {
		return problem
	}
	amount := contract.Amount{Value: body.TransferAmount.Amount, Currency: body.TransferAmount.Currency}
	c := callback{key: id, unique: true, facts: contract.Facts{Amount: amount}}
	c.answer = contract.SchemeAnswer{TransferAmount: amount, Expiration: body.Expiration, ILPPacket: body.ILPPacket, Condition: body.Condition}
	if err := s.payerAmounts(r.Context(), id, body, &c); err != nil {
		return s.failed(string(r.Resource), err)
	}
	return s.receive(r, c)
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
	asked, feesOnTop, isOpen := s.Fallback.QuotedAmount(view)
	if !isOpen {
		return nil
	}
	debit, err := payerDebit(asked, feesOnTop, terms, cmp.Or(s.MaxFeePercent, defaultMaxFeePercent))
	if err != nil {
		c.answer.Outcome, c.answer.Code = contract.Rejected, contract.CodeLimitExceeded
		c.answer.SchemeCode, c.answer.Reason = fspiop.CodePayerLimit, err.Error()
	}
	if c.charges.Debit = debit; debit.Value != "" && terms.PayeeFSPFee != nil {
		c.charges.Fee = contract.Amount{Value: terms.PayeeFSPFee.Amount, Currency: terms.PayeeFSPFee.Currency}
	}
	return nil
}

// id is the one in the path, in the form of any version.
func (r *request) id() (string, *fspiop.Error) {
	if !fspiop.IsCorrelationID(fspiop.V2_0, r.ids[0]) {
		return "", fspiop.NewError(fspiop.CodeValidation, "path ID: is neither a UUID nor a ULID")
	}
	return r.ids[0], nil
}
