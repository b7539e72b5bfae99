package mojaloop

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/url"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/railview"
)

// Starter is the hub's side of the transfers that the switch offers.
type Starter interface {
	// StartIncoming starts the payment of a transfer. It returns sdk.ErrNoSteps to leave it to the [Fallback].
	StartIncoming(ctx context.Context, once sdk.Once, terms payment.Terms) (created bool, err error)
	// CheckQuote runs the payee's hooks. The result has no outcome while one is running.
	CheckQuote(ctx context.Context, id string, terms payment.Terms, payee payment.Leg) (contract.HookRun, error)
	// WithholdsPromise reports whether a quote must leave out what the payee gets.
	WithholdsPromise(ctx context.Context, tenant string, net bool) bool
}

// railServer serves the messages about payments with legs.
type railServer struct {
	*Server
	rail   *Rail
	starts Starter
}

// Serve makes a server give the rail the messages about payments with legs. Call it before the first request.
func (r *Rail) Serve(s *Server, starts Starter) {
	s.legs = &railServer{Server: s, rail: r, starts: starts}
}

// errPass is returned for a message that concerns no payment with legs, or that an operator has to see.
var errPass = errors.New("the message is not for the rail")

// dispatch offers a request to the rail first. The next handler also words the rejection of every request that is invalid.
func (s *railServer) dispatch(r *request, next handle) *fspiop.Error {
	err := errPass
	callback := r.Method == http.MethodPut || r.Method == http.MethodPatch
	switch {
	case r.Resource == fspiop.Parties && callback:
		err = s.receiveParty(r)
	case r.Resource == fspiop.Quotes && callback:
		err = s.receiveQuote(r)
	case r.Resource == fspiop.Services:
		err = s.receiveProviders(r)
	case r.Resource == fspiop.FXQuotes:
		err = s.receiveRate(r)
	case r.Resource == fspiop.FXTransfers:
		err = s.receiveReservation(r)
	case r.Resource == fspiop.Transfers && callback:
		err = s.receiveNotice(r)
	case r.Resource == fspiop.Transfers && r.Method == http.MethodPost:
		err = s.receiveOffer(r)
	case r.Resource == fspiop.Transfers:
		err = s.repeatResponse(r, r.ids[0])
	case r.Resource == fspiop.Transactions && !callback:
		err = s.reportTransaction(r)
	}
	if errors.Is(err, errPass) {
		return next(s.Server, r)
	}
	if err != nil {
		return s.failed(string(r.Resource), err)
	}
	return nil
}

// paymentAt returns the payment under the first of some keys that the engine knows, and errPass unless that has legs.
func (s *railServer) paymentAt(ctx context.Context, keys ...sdk.OnceKey) (*railview.Payment, error) {
	p, err := s.rail.payments.Find(ctx, keys...)
	if p == nil {
		return nil, cmp.Or(err, errPass)
	}
	return p, nil
}

func (s *railServer) key(api, id string) sdk.OnceKey {
	return sdk.OnceKey{Tenant: s.Tenant, API: api, Key: id}
}

// peerOf is the other institution of a payment; empty while it is not known.
func peerOf(p *railview.Payment) string {
	if o, ok := offerOf(p.Details); ok {
		return o.Source
	}
	var party foundParty
	p.Memos.Get(memoParty, &party)
	return party.FSP
}

// receiveOffer serves POST /transfers. The payment's first step validates what the packet says about the parties.
func (s *railServer) receiveOffer(r *request) error {
	body, problem := fspiop.DecodeTransfersPost(r.Headers.Version, r.body)
	if problem != nil {
		return errPass
	}
	created, err := s.startOffer(r.Context(), offer{Source: r.Source, Version: r.answerVersion(), Body: body}, r.hash())
	if errors.Is(err, errUnpayable) {
		if _, err = s.engine.Lookup(r.Context(), s.key(contract.APISchemeTransfers, body.TransferID)); errors.Is(err, sdk.ErrNotFound) {
			s.sayError(r, "/"+body.TransferID, fspiop.CodeValidation)
			return nil
		}
		return cmp.Or(err, errPass) // Its id is taken.
	}
	if errors.Is(err, sdk.ErrKeyReused) {
		return errPass
	}
	if created || err != nil && !errors.Is(err, sdk.ErrNoSteps) {
		return err
	}
	if err != nil { // the next handler starts it, or finds that it is a repeat
		return errPass
	}
	return s.repeatResponse(r, body.TransferID)
}

// errUnpayable means that a transfer's packet is none that we have issued, or that its amount does not fit its currency.
var errUnpayable = errors.New("the transfer has no valid parties or amount")

// startOffer starts the payment of a transfer once. It returns sdk.ErrNoSteps to leave it to the [Fallback].
func (s *railServer) startOffer(ctx context.Context, o offer, hash []byte) (created bool, err error) {
	quote := unpack(o.Body.ILPPacket)
	terms, payable := incomingTerms(s.Tenant, quote.QuotesPost, o.Body)
	if !payable {
		return false, errUnpayable
	}
	o.Commit, terms.QuotedFee = s.NeverReserve, cmp.Or(quote.Tariff, "0")
	terms.Promised, _ = money.Parse(cmp.Or(quote.Promised, terms.Amount.Value), terms.Amount.Currency) // "0" promises nothing
	if terms.Details, err = json.Marshal(o); err != nil {
		return false, err
	}
	labels := struct {
		fspiop.TransactionType
		Note string `json:"note"`
	}{quote.TransactionType, quote.Note}
	once := sdk.Once{OnceKey: s.key(contract.APISchemeTransfers, o.Body.TransferID), BodyHash: hash, Variables: labels}
	return s.starts.StartIncoming(ctx, once, terms)
}

// repeatResponse serves GET /transfers and a repeated POST. A transfer that has no response yet will get one.
func (s *railServer) repeatResponse(r *request, id string) error {
	p, err := s.paymentAt(r.Context(), s.key(contract.APISchemeTransfers, id))
	if err != nil {
		return err
	}
	o, _ := offerOf(p.Details)
	if o.Source != r.Source {
		return errPass
	}
	if r.Method == http.MethodGet {
		o.Version = r.answerVersion()
	}
	status := p.Status
	if status.State == contract.Aborted {
		s.sayAgain(s.rail.declining(o, p.Memos, status.Code))
		return nil
	}
	if collection := operationOf(p, id); collection == nil || !collection.Sent {
		return nil
	}
	m, err := s.rail.fulfilling(o, p.AcceptedAt)
	if err == nil {
		s.sayAgain(m)
	}
	return err
}

// reportTransaction serves GET /transactions for the other institution of a payment.
func (s *railServer) reportTransaction(r *request) error {
	id := r.ids[0]
	p, err := s.paymentAt(r.Context(), s.key(contract.APISchemeTransfers, id), s.key(apiTransfer, id))
	if errors.Is(err, errPass) || err == nil && p.Final == contract.Aborted { // a transfer with another id may have paid it
		if other, failure := transactionAttempts(s.Tenant, r.Source, id).last(r.Context(), s.engine); other != nil || failure != nil {
			p, err = other, failure
		}
	}
	if err != nil {
		return err
	}
	if peerOf(p) != r.Source && !FromHub(s.HubIDs, r.Source) {
		return errPass
	}
	body := fspiop.TransactionsPut{TransactionState: fspiop.StatePending}
	switch p.Final {
	case contract.Committed:
		body.TransactionState, body.CompletedTimestamp = fspiop.StateCompleted, fspiop.FormatDateTime(p.ChangedAt)
	case contract.Aborted:
		body.TransactionState = fspiop.StateRejected
	}
	s.sayAgain(message{
		method: http.MethodPut, resource: fspiop.Transactions, path: "/" + url.PathEscape(id),
		version: s.version(r.answerVersion()), destination: r.Source, body: body,
	})
	return nil
}
