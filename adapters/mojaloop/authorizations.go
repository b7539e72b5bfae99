package mojaloop

import (
	"crypto/subtle"
	"encoding/json"
	"errors"
	"strconv"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// mostQuestions bounds how often a payer's institution may ask for the password of one request.
const mostQuestions = 20

// getAuthorization serves GET /authorizations/{ID} (API §6.6.3.1): the institution of a payer whom our customer has asked for money wants the
// payer's one-time password, which is entered at our customer's device. The same question again while nobody has answered it is let be:
// it has no id of its own.
func (s *Server) getAuthorization(r *request) *fspiop.Error {
	id, problem := r.id()
	if problem != nil {
		return problem
	}
	if s.Flows.PasswordEntry == "" {
		return fspiop.NewError(fspiop.CodeNotImplemented, "one-time passwords are not available here")
	}
	query, problem := fspiop.CheckAuthorizationsQuery(r.Headers.Version, r.URL.Query())
	if problem != nil {
		return problem
	}
	if query.AuthenticationType != fspiop.AuthenticationOTP {
		return fspiop.NewError(fspiop.CodeValidation, "query authenticationType: only OTP can be entered here")
	}
	ours, err := s.engine.Lookup(r.Context(), sdk.OnceKey{Tenant: s.Tenant, API: apiTransactionRequest, Key: id})
	switch {
	case errors.Is(err, sdk.ErrNotFound):
		s.sayError(r, "/"+id, fspiop.CodeTransactionRequestNotFound)
		return nil
	case err != nil:
		return s.failed(string(r.Resource), err)
	case !wantsPassword(ours.Variables) || !FromHub(s.HubIDs, r.Source) && asked(ours.Variables) != r.Source:
		s.sayError(r, "/"+id, fspiop.CodeTransactionRequestNotFound)
		return nil
	}
	retries, _ := strconv.Atoi(query.RetriesLeft) // its form was checked
	question := contract.PasswordQuestion{RequestID: id, RetriesLeft: retries, Amount: contract.Amount{Value: query.Amount.Amount, Currency: query.Amount.Currency}}
	return s.askForPassword(r, question)
}

// wantsPassword tells whether a request to pay of ours is one that its payer agrees to by a one-time password.
func wantsPassword(variables []byte) bool {
	var v struct {
		Type string `json:"authenticationType"`
	}
	return json.Unmarshal(variables, &v) == nil && v.Type == fspiop.AuthenticationOTP
}

// askForPassword starts the flow that has a password entered, unless one waits for that already.
func (s *Server) askForPassword(r *request, q contract.PasswordQuestion) *fspiop.Error {
	for n := range mostQuestions {
		key := sdk.OnceKey{Tenant: s.Tenant, API: contract.APISchemeAuthorizations, Key: contract.AuthorizationKey(q.RequestID, n)}
		before, err := s.engine.Lookup(r.Context(), key)
		if errors.Is(err, sdk.ErrNotFound) {
			_, _, err = s.engine.CreateOnce(r.Context(), sdk.Once{OnceKey: key, BodyHash: r.hash(), ProcessID: s.Flows.PasswordEntry, Variables: s.start(r, q)})
			if err != nil && !errors.Is(err, sdk.ErrKeyReused) {
				return s.failed(string(r.Resource), err)
			}
			return nil
		}
		if err != nil {
			return s.failed(string(r.Resource), err)
		}
		if !contract.PasswordEntered(before.Variables) && !before.Ended {
			return nil
		}
	}
	s.sayError(r, "/"+q.RequestID, fspiop.CodePayeeError)
	return nil
}

// putAuthorization serves PUT /authorizations/{ID} (§6.6.4.1). Only whether the payer entered the right password is passed on. A password for
// a request that is not known here costs no try: nobody can say whether it is right.
func (s *Server) putAuthorization(r *request) *fspiop.Error {
	id, problem := r.id()
	if problem != nil {
		return problem
	}
	body, problem := fspiop.DecodeAuthorizationsPut(r.Headers.Version, r.body)
	if problem != nil {
		return problem
	}
	answer := contract.SchemeAnswer{State: body.ResponseType}
	if info := body.AuthenticationInfo; body.ResponseType == fspiop.ResponseEntered && info != nil {
		right, err := s.otp(r.Context(), s.engine, id)
		switch {
		case errors.Is(err, sdk.ErrNotFound):
			return fspiop.NewError(fspiop.CodeTransactionRequestNotFound, "no one-time password is pending under this id")
		case err != nil:
			return s.failed(string(r.Resource), err)
		}
		answer.Authorized = info.Authentication == fspiop.AuthenticationOTP && subtle.ConstantTimeCompare([]byte(right), []byte(info.AuthenticationValue)) == 1
	}
	if answer.Authorized && s.PasswordAccepted != nil {
		if err := s.PasswordAccepted(r.Context(), id); err != nil {
			return s.failed(string(r.Resource), err)
		}
	}
	return s.receive(r, callback{key: id, unique: true, secret: true, answer: answer})
}
