package mojaloop

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"strings"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/adapters/mojaloop/ilp"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment/railview"
)

// sender is the institution that has sent a callback, and empty for the switch.
func (s *railServer) sender(r *request) string {
	if FromHub(s.HubIDs, r.Source) {
		return ""
	}
	return r.Source
}

// errorCode returns the code of a callback to …/error.
func (r *request) errorCode() (string, error) {
	body, problem := fspiop.DecodeError(r.Headers.Version, r.body)
	if problem != nil {
		return "", errPass
	}
	return body.ErrorInformation.ErrorCode, nil
}

// receiveParty gives PUT /parties to a lookup of this node. An institution responds for its own customers only.
func (s *railServer) receiveParty(r *request) (err error) {
	response := contract.SchemeAnswer{Outcome: contract.Rejected, Source: r.Source}
	if r.IsError {
		response.SchemeCode, err = r.errorCode()
	} else {
		body, problem := fspiop.DecodePartiesPut(r.Headers.Version, r.body)
		response.Outcome, response.FSP, response.Name = contract.Done, cmp.Or(body.Party.PartyIDInfo.FSPID, s.sender(r)), nameOf(body.Party)
		if problem != nil || s.sender(r) != "" && response.FSP != r.Source {
			err = errPass
		}
	}
	if err != nil || !s.rail.parties.give(strings.Join(r.ids, "/"), response) {
		s.mixedLookups.Store(true) // a worker on another node may send lookups too
		return errPass
	}
	return nil
}

// receiveQuote stores the first response to a quote. One that comes after its payment's end needs nobody, and is dropped.
func (s *railServer) receiveQuote(r *request) (err error) {
	var response quoteResponse
	if r.IsError {
		response.Error, err = r.errorCode()
	} else if terms, problem := fspiop.DecodeQuotesPut(r.Headers.Version, r.body); problem == nil {
		response.Terms, response.Echo = &terms, r.echo
	}
	if err != nil || response.Terms == nil && response.Error == "" {
		return errPass
	}
	id, sender := r.ids[0], s.sender(r)
	name := responseMemo(id, sender)
	if open, known := s.rail.quotes.take(id, sender); known {
		s.rail.quotes.answered(open.sentAt, s.Now())
		return s.rail.payments.Store(r.Context(), open.journal, railview.Memo{Name: name, Value: response})
	}
	p, err := s.paymentAt(r.Context(), s.key(apiTransfer, quoteIDOf(id, 0)), s.key(contract.APISchemeQuotesSent, id))
	if err != nil {
		return err
	}
	if peer := peerOf(p); sender != "" && peer != "" && sender != peer {
		return errPass
	}
	_, repeated := responseTo(p.Memos, id, cmp.Or(sender, peerOf(p)))
	if repeated || p.Final != "" || p.Full {
		return nil
	}
	if sentAt, sent := p.Memos.Get(requestMemo(id), nil); sent {
		s.rail.quotes.answered(sentAt, s.Now())
	}
	return s.rail.payments.Store(r.Context(), p.Key, railview.Memo{Name: name, Value: response})
}

// report is what a callback says about a transfer: a state or the code of an error.
type report struct {
	id, source, sender      string
	state, fulfilment, code string
}

// receiveNotice stores what PUT, PATCH or an error says about a transfer.
func (s *railServer) receiveNotice(r *request) (err error) {
	said := report{id: r.ids[0], source: r.Source, sender: s.sender(r)}
	keys := []sdk.OnceKey{
		s.key(apiTransfer, said.id), s.key(contract.APISchemeTransfers, said.id), s.key(contract.APISchemeQuotesSent, said.id),
	}
	var problem *fspiop.Error
	switch {
	case r.IsError:
		said.code, err = r.errorCode()
	case r.Method == http.MethodPatch:
		var body fspiop.TransfersPatch
		body, problem = fspiop.DecodeTransfersPatch(r.Headers.Version, r.body)
		said.state, keys = body.TransferState, keys[1:2]
	default:
		var body fspiop.TransfersPut
		body, problem = fspiop.DecodeTransfersPut(r.Headers.Version, r.body)
		said.state, said.fulfilment = body.TransferState, body.Fulfilment
	}
	if err != nil || problem != nil {
		return errPass
	}
	p, err := s.paymentAt(r.Context(), keys...)
	if err != nil {
		return err
	}
	err = s.storeNotice(r.Context(), p, said)
	if err != nil || p.Incoming || peerOf(p) != s.FSPID || said.sender != "" {
		return err
	}
	// Both parties are our customers, so the transfer is two payments.
	if p, err = s.paymentAt(r.Context(), s.key(contract.APISchemeTransfers, said.id)); err == nil {
		err = s.storeNotice(r.Context(), p, said)
	}
	if errors.Is(err, errPass) {
		return nil
	}
	return err
}

func (s *railServer) storeNotice(ctx context.Context, p *railview.Payment, said report) error {
	if said.sender != "" && (p.Incoming || said.sender != peerOf(p)) { // only the switch speaks to a payee, and the payee too to a payer
		return errPass
	}
	o := operationOf(p, said.id)
	kind := classify(p, said)
	_, committed := p.Memos.Get(noticeCommitted.memo(said.id), nil)
	_, repeated := p.Memos.Get(kind.memo(said.id), nil)
	commits := kind == noticeCommitted || kind == noticeUnproved
	failed := p.Final == contract.Aborted && (o == nil || !o.Unconfirmed)
	abortsACommit := committed && kind == noticeAborted && said.sender == ""
	commitsNothingSent := commits && o == nil && !p.Restored
	isRepeat := committed || repeated && kind != noticeAbsent
	switch {
	case abortsACommit, commitsNothingSent, failed && kind == noticeUnproved:
		return errPass // it contradicts our books, and no query can resolve that
	case kind == "", isRepeat, failed && !commits:
		return nil
	case kind == noticeAbsent && p.Full:
		return nil
	}
	var why contract.SchemeResult
	switch {
	case said.code == "":
	case p.Converts: // its transfer counts against the provider's net debit cap, and not against ours
		why = Rejection(said.code)
	default:
		why = s.rejectionIn(fspiop.Transfers, said.source, said.code)
	}
	memo := railview.Memo{Name: kind.memo(said.id), Value: why, Replaces: kind == noticeAbsent}
	if o != nil {
		memo.Reference = o.Reference
	}
	return s.rail.payments.Store(ctx, p.Key, memo)
}

// operationOf returns the operation of a transfer; nil if the payment has none.
func operationOf(p *railview.Payment, transferID string) *railview.Operation {
	for _, o := range p.Operations {
		if p.Incoming || transferIDOf(p.ID, o.Attempt) == transferID {
			return &o
		}
	}
	return nil
}

// classify returns what a callback proves; empty if it says nothing new.
func classify(p *railview.Payment, said report) notice {
	switch {
	case said.state == fspiop.StateCommitted && proves(p, said):
		return noticeCommitted
	case said.state == fspiop.StateCommitted:
		return noticeUnproved
	case said.state == fspiop.StateAborted:
		return noticeAborted
	case said.code == "", said.code == fspiop.CodeModifiedRequest: // 3106 is about a repeat, also of a committed transfer
		return ""
	case said.code == fspiop.CodeTransferNotFound && said.sender == "":
		return noticeAbsent
	case final(said.code):
		return noticeAborted
	}
	return noticeError
}

// proves reports whether a COMMITTED is about the terms of the payment.
func proves(p *railview.Payment, said report) bool {
	if o, incoming := offerOf(p.Details); incoming { // a PATCH has no fulfilment
		return said.fulfilment == "" || ilp.VerifyFulfilment(o.Body.Condition, said.fulfilment) == nil
	}
	for round := range maxRounds {
		response, _ := responseTo(p.Memos, quoteIDOf(said.id, round), peerOf(p))
		if response.Terms != nil && ilp.VerifyFulfilment(response.Terms.Condition, said.fulfilment) == nil {
			return true
		}
	}
	// A restore may have lost the quote. The switch has checked the fulfilment itself.
	_, sent := p.Memos.Get(sentMemo(said.id), nil)
	o := operationOf(p, said.id)
	lost := p.Restored && !sent && (o == nil || p.Auditing)
	return lost && said.sender == ""
}
