package api

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/tenant"
	"github.com/payhub/payhub/internal/payment"
)

// defaultConsentTime is how long a payer may think about a request to pay.
const defaultConsentTime = contract.Span(time.Hour)

// longestConsentTime bounds the time that a request gives its payer by expiresAt.
const longestConsentTime = 366 * 24 * time.Hour

// requestTransaction serves POST /channel/transactionRequest: the caller is the payee's institution and asks the payer's for
// money. Nothing moves before the payer agrees.
func (a *API) requestTransaction(r *http.Request) reply {
	in, p := a.take(r, apiRequest)
	if p != nil {
		return refuse(p)
	}
	request := parseTransfer(in.body, &in.mistakes)
	in.instruction = readInstruction(in.body, &in.mistakes)
	request.exchanged(&in.mistakes, false)
	if request.Confirm {
		in.mistakes.add(codeFormat, "confirm", "must be absent: the payer of a request to pay consents anyway")
	}
	switch {
	case request.AuthenticationType == "":
	case request.AuthenticationType != authenticationOTP:
		in.mistakes.add(codeFormat, "authenticationType", "must be %s, or empty", authenticationOTP)
	case in.caller.Scheme != tenant.SchemeMojaloop:
		in.mistakes.add(codeFormat, "authenticationType", "must be empty: one-time passwords are requested over a Mojaloop scheme only")
	}
	if p := in.mistakes.problem(); p != nil {
		return refuse(p)
	}
	if fsp := request.Payee.PartyIDInfo.FSP; fsp != "" && fsp != in.caller.ID {
		return refuse(problem(http.StatusBadRequest, codePayeeFSPID,
			"payee.partyIdInfo.fspId is not the tenant that sends the request").at("payee.partyIdInfo.fspId"))
	}
	first := repeat{api: apiRequest, named: request.Payer.PartyIDInfo.FSP, answer: Created{in.id}}
	return first.or(r.Context(), a.engine, in, routeRequest(a, r, in, request))
}

// routeRequest sends a valid request to pay to the payer's institution.
func routeRequest(a *API, r *http.Request, in posted, request TransferRequest) reply {
	payer, err := a.tenants.Payee(in.caller, request.Payer.PartyIDInfo.FSP) // the other institution, here the payer's
	if err != nil {
		return refuse(problem(http.StatusBadRequest, codePayerFSPID,
			"the payer's institution is not known here: name it as payer.partyIdInfo.fspId").at("payer.partyIdInfo.fspId"))
	}
	flow, p := flowFor(in.caller, tenant.PurposeTransactionRequest)
	if p != nil {
		return refuse(p)
	}
	id := in.id
	s := a.starting(in, id)
	s.describe(request)
	s.IsRtpRequest, s.AuthenticationType = true, request.AuthenticationType
	s.Ordered = &s.instruction
	s.ConsentTime = cmp.Or(in.caller.Times.Consent, defaultConsentTime)
	if in.caller.Scheme == tenant.SchemeLocal {
		s.Tenant = payer.ID // whose ledger the flow asks first
	}
	s.PayeeTenant, s.DestinationFSP = in.caller.ID, payer.ID
	s.PartyIDType, s.PartyID = request.Payer.PartyIDInfo.Type, request.Payer.PartyIDInfo.ID
	if at := in.instruction.ExpiresAt; at != 0 {
		left := time.UnixMilli(at).Sub(a.now()).Truncate(time.Second)
		s.ConsentTime = contract.Span(min(max(left, time.Second), longestConsentTime))
	}
	terms := s.terms()
	terms.Kind, terms.CorrelationID, terms.ConfirmMillis = payment.KindRequest, "", time.Duration(s.ConsentTime).Milliseconds()
	if in.caller.Scheme != tenant.SchemeLocal {
		terms.PayerRail = in.caller.Scheme
	}
	expires, _ := request.expires() // it was validated
	return a.begin(r.Context(), in, work{
		api: apiRequest, flow: flow, id: id, hash: in.hash(payer.ID), variables: s, answer: Created{id}, with: payer.ID, expires: expires,
		request: &terms,
	})
}

// requestState is the state of a request to pay or a refund: that of the transfer which it led to, or why it led to none. since becomes
// that of the transfer.
func (a *API) requestState(ctx context.Context, view sdk.InstanceView, status contract.Status, since *time.Time) (contract.Status, error) {
	if status.State != contract.Received && status.State != contract.Aborted {
		return status, nil // the flow moves the money itself
	}
	var v struct {
		Tenant        string `json:"tenantId"`
		TransactionID string `json:"transactionId"`
		Original      string `json:"originalTransactionId"` // of a refund: then we are the payer
		contract.Due
	}
	_ = json.Unmarshal(view.Variables, &v) // they were read before
	request := contract.RequestStateOf(view.Variables)
	asker, _ := a.tenants.Get(v.Tenant)
	overScheme := asker.Scheme != tenant.SchemeLocal && v.Original == ""
	if overScheme {
		// The payer may have paid without a word, or after it was given up: what came counts, not what was said.
		paid, err := a.requestPaid(ctx, v.Tenant, view.Key, v.Due, v.TransactionID, request.TransactionID)
		if !errors.Is(err, sdk.ErrNotFound) {
			return paid, err
		}
	}
	switch {
	case request.State == contract.RequestRejected:
		return contract.Status{State: contract.Aborted, Step: status.Step, Code: request.Code, Reason: request.Reason}, nil
	case request.State != contract.RequestAccepted:
		return status, nil
	case !overScheme:
		transfer, err := a.look(ctx, v.Tenant, apiTransfer, request.TransactionID)
		if errors.Is(err, sdk.ErrNotFound) {
			return contract.Status{State: contract.InDoubt, Step: contract.VarTransfer, Reason: "the transfer that the request started is not known here"}, nil
		}
		if err == nil {
			*since = transfer.since
		}
		return transfer.status, err
	case view.Ended && a.now().Sub(view.EndedAt) > schemePatience:
		return contract.Status{State: contract.InDoubt, Step: contract.VarTransfer, Reason: "the payer agreed, and no payment has arrived"}, nil
	}
	return contract.Status{State: contract.Received, Step: contract.VarTransfer}, nil
}

// schemePatience is how long a payment may take over a scheme after the payer agreed, before somebody should ask: quote and transfer
// expire within minutes.
const schemePatience = 10 * time.Minute
