package mojaloop

import (
	"errors"
	"net/http"
	"net/url"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// getTransaction serves GET /transactions/{ID} (API §6.8.3.1) for transactions whose transfer has the same id, as most payers give it: those
// to customers of ours, and those of our own customers, about which the payee's institution may ask.
func (s *Server) getTransaction(r *request) *fspiop.Error {
	id, problem := r.id()
	if problem != nil {
		return problem
	}
	var t received
	_, found, problem := s.find(r, contract.APISchemeTransfers, id, &t)
	if problem == nil && !found {
		t, found, problem = s.sent(r, id)
	}
	if problem != nil {
		return problem
	}
	if !found {
		s.sayError(r, "/"+id, fspiop.CodeTransactionNotFound)
		return nil
	}
	body := fspiop.TransactionsPut{TransactionState: fspiop.StatePending}
	switch t.State {
	case fspiop.StateCommitted:
		body.TransactionState, body.CompletedTimestamp = fspiop.StateCompleted, t.CompletedAt
	case fspiop.StateAborted:
		body.TransactionState = fspiop.StateRejected
	}
	s.sayAgain(message{
		method: http.MethodPut, resource: fspiop.Transactions, path: "/" + url.PathEscape(id), version: s.version(r.answerVersion()), destination: r.Source, body: body,
	})
	return nil
}

// sent reads a payment of a customer of ours, for the institution that it goes to.
func (s *Server) sent(r *request, id string) (t received, found bool, problem *fspiop.Error) {
	key := sdk.OnceKey{Tenant: s.Tenant, API: apiTransfer, Key: id}
	view, err := s.engine.Lookup(r.Context(), key)
	switch {
	case errors.Is(err, sdk.ErrNotFound):
		return t, false, nil
	case err != nil:
		return t, false, s.failed(string(r.Resource), err)
	}
	// The payee may still have been paid, and a requester that receives REJECTED asks the payer again.
	state, at, err := s.Fallback.State(r.Context(), s.engine, key, view)
	if err != nil {
		return t, false, s.failed(string(r.Resource), err)
	}
	t.State = string(state)
	if !at.IsZero() {
		t.CompletedAt = fspiop.FormatDateTime(at)
	}
	return t, FromHub(s.HubIDs, r.Source) || asked(view.Variables) == r.Source, nil
}

// putTransaction serves PUT /transactions/{ID} (§6.8.4.1).
func (s *Server) putTransaction(r *request) *fspiop.Error {
	id, problem := r.id()
	if problem != nil {
		return problem
	}
	body, problem := fspiop.DecodeTransactionsPut(r.Headers.Version, r.body)
	if problem != nil {
		return problem
	}
	return s.receive(r, callback{key: id, unique: true, answer: contract.SchemeAnswer{State: body.TransactionState}})
}
