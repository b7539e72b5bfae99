package mojaloop

import (
	"strings"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment/railview"
)

// receiveProviders gives PUT /services/FXP to a lookup of this node.
func (s *railServer) receiveProviders(r *request) error {
	var response contract.SchemeAnswer
	body, problem := fspiop.DecodeServicesFXPPut(r.Headers.Version, r.body)
	if len(body.Providers) > 0 {
		response.FSP = body.Providers[0]
	}
	valid := r.IsError || problem == nil
	if !valid || s.sender(r) != "" || !s.rail.parties.give(strings.Join(r.ids, "/"), response) {
		return errPass
	}
	return nil
}

// receiveRate stores the first response to POST /fxQuotes.
func (s *railServer) receiveRate(r *request) (err error) {
	var response quoteResponse
	if r.IsError {
		response.Error, err = r.errorCode()
	} else if body, problem := fspiop.DecodeFXQuotesPut(r.Headers.Version, r.body); problem == nil && body.Condition != "" {
		response.Rate = &body
	}
	if err != nil || response.Rate == nil && response.Error == "" {
		return errPass
	}
	p, err := s.conversionOf(r)
	if err != nil || p.Final != "" || p.Full {
		return err
	}
	return s.rail.payments.Store(r.Context(), p.Key, railview.Memo{Name: responseMemo(r.ids[0], s.sender(r)), Value: response})
}

// receiveReservation stores the first response that reserves or rejects a conversion.
func (s *railServer) receiveReservation(r *request) error {
	p, err := s.conversionOf(r)
	if err != nil {
		return err
	}
	name := reservationMemo(r.ids[0])
	if _, decided := p.Memos.Get(name, nil); decided || p.Final != "" {
		return nil
	}
	response, err := s.reservationIn(r)
	if err != nil || response.Fulfilment == "" && response.Rejection.Reason == "" {
		return err
	}
	return s.rail.payments.Store(r.Context(), p.Key, railview.Memo{Name: name, Value: response})
}

// reservationIn returns the zero value for a callback that decides nothing, such as the state of a conversion that awaits its provider.
func (s *railServer) reservationIn(r *request) (response reservation, _ error) {
	if r.IsError {
		code, err := r.errorCode()
		aboutRepeat := code == fspiop.CodeTransferNotFound || code == fspiop.CodeModifiedRequest
		if err == nil && !aboutRepeat {
			response.Rejection = s.rejectionIn(fspiop.FXTransfers, r.Source, code)
		}
		return response, err
	}
	switch body, problem := fspiop.DecodeFXTransfersPut(r.Headers.Version, r.body); {
	case problem != nil:
		return response, errPass
	case body.ConversionState == fspiop.StateAborted:
		response.Rejection.Reason = "the scheme aborted the conversion"
	default:
		response.Fulfilment = body.Fulfilment
	}
	return response, nil
}

// conversionOf returns the payment of a callback from its provider or the switch. A rate may arrive before the provider's memo.
func (s *railServer) conversionOf(r *request) (*railview.Payment, error) {
	p, err := s.paymentAt(r.Context(), s.key(contract.APISchemeQuotesSent, r.ids[0]))
	if err != nil {
		return nil, err
	}
	var provider string
	_, chosen := p.Memos.Get(memoProvider, &provider)
	stranger := chosen && s.sender(r) != "" && s.sender(r) != provider
	if stranger || !p.Converts {
		return nil, errPass
	}
	return p, nil
}
