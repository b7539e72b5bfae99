package api

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/internal/platform/retry"
)

// ValidationRequest is the body of POST /accounts/validate/{idName}/{idVal}.
type ValidationRequest struct {
	Primary    *Identifier   `json:"primaryIdentifier"`   // the same as the path's, if it is there
	Secondary  *Identifier   `json:"secondaryIdentifier"` // mostly the phone number
	CustomData []CustomDatum `json:"customData"`          // amount and currency, as texts
}

// Validated is the answer: whether the account is there and takes part in payments in this currency.
type Validated struct {
	TransactionID string  `json:"transactionId"`
	Institution   string  `json:"accountHoldingInstitutionId"`
	Amount        string  `json:"amount"`
	Currency      string  `json:"currency"`
	MSISDN        string  `json:"msisdn"`
	Reconciled    bool    `json:"reconciled"`
	AMSName       string  `json:"amsName"`
	Error         *Reason `json:"errorInformation,omitempty"` // why it is not reconciled
}

// validation is what the flow begins with beside the variables of every request.
type validation struct {
	intake.Variables
	// TransactionID hides the one of Variables: an instance that has it is a payment, and this one moves no money.
	TransactionID *string `json:"transactionId,omitempty"`

	PrimaryIdentifier   Identifier  `json:"primaryIdentifier"`
	SecondaryIdentifier *Identifier `json:"secondaryIdentifier,omitempty"`
	AMSName             string      `json:"amsName"`
}

// validateAccount serves POST /accounts/validate/{idName}/{idVal}. The tenant's account system is asked by the tenant's
// flow; an address that a caller names (amsUrl) is never called. The flow leaves its answer in payeeLookup.
func (a *API) validateAccount(r *http.Request) reply {
	if caller, p := a.caller(r, headerHolder); p == nil && caller.PaymentHubEE.Enabled && r.Header.Get(headerAMSURL) != "" {
		return a.validatePaybill(r, caller)
	}
	in, p := a.take(r, apiValidation, headerHolder)
	if p != nil {
		return refuse(p)
	}
	v := &in.mistakes
	if len(r.Header.Values(headerAMSURL)) > 0 {
		v.add(codeFormat, headerAMSURL, "is not accepted: the tenant's own account system is used")
	}
	if in.callback != "" {
		v.add(codeFormat, headerCallback, "is not accepted here: the response has the whole result")
	}
	primary := Identifier{r.PathValue("idName"), r.PathValue("idVal")}
	var request ValidationRequest
	var sum contract.Amount
	if decode(in.body, &request, v) {
		sum = request.validate(v, primary)
	}
	if p := v.problem(); p != nil {
		return refuse(p)
	}
	id := transactionID(in.caller.ID, apiValidation, in.callerID)
	s := validation{in.envelope().Variables(id, a.now()), nil, primary, request.Secondary, in.caller.SystemKind()}
	party := contract.Party{Type: intake.GSMAPartyTypes[strings.ToLower(primary.Key)], ID: primary.Value}
	s.Payee, s.PayeeTenant, s.PartyIDType, s.PartyID = party, in.caller.ID, party.Type, party.ID
	s.Amount, s.Currency, s.DestinationFSP = sum, sum.Currency, in.caller.ID
	begun := a.startFlow(r, in, apiValidation, tenant.PurposeAccountValidation, s, primary.Key, primary.Value)
	if begun.problem != nil {
		return begun
	}
	found, p := a.awaitLookup(r.Context(), in.caller, id)
	if p != nil {
		return refuse(p)
	}
	begun.body = Validated{
		TransactionID: id, Institution: in.caller.ID, Amount: sum.Value, Currency: sum.Currency, MSISDN: request.phone(primary),
		Reconciled: found.Outcome == contract.Done, AMSName: in.caller.SystemKind(), Error: notReconciled(found),
	}
	return begun
}

func (v ValidationRequest) validate(wrong *violations, primary Identifier) (sum contract.Amount) {
	gsmaParty(wrong, "idName", []Identifier{primary})
	v.Primary.validate(wrong, "primaryIdentifier")
	v.Secondary.validate(wrong, "secondaryIdentifier")
	if v.Primary != nil && (!strings.EqualFold(v.Primary.Key, primary.Key) || v.Primary.Value != primary.Value) {
		wrong.add(codeFormat, "primaryIdentifier", "differs from the one in the path")
	}
	validateCustomData(v.CustomData, wrong)
	for _, d := range v.CustomData {
		var value string
		if (d.Key == "amount" || d.Key == "currency") && json.Unmarshal(d.Value, &value) != nil {
			wrong.add(codeFormat, "customData."+d.Key, "must be a string")
			return sum
		}
		switch d.Key {
		case "amount":
			sum.Value = value
		case "currency":
			sum.Currency = value
		}
	}
	validateAmount(wrong, "customData", sum)
	return sum
}

// phone is the phone number among the two identifiers.
func (v ValidationRequest) phone(primary Identifier) string {
	switch {
	case strings.EqualFold(primary.Key, "msisdn"):
		return primary.Value
	case v.Secondary != nil && strings.EqualFold(v.Secondary.Key, "msisdn"):
		return v.Secondary.Value
	}
	return ""
}

// validate checks an identifier that may be left out as a whole.
func (i *Identifier) validate(v *violations, field string) {
	if i == nil {
		return
	}
	if i.Key == "" {
		v.add(codeMissing, field+".key", "is missing")
	}
	if strings.TrimSpace(i.Value) == "" {
		v.add(codeMissing, field+".value", "is missing")
	}
	text(v, field+".key", i.Key, 64)
	text(v, field+".value", i.Value, 128)
}

// awaitLookup waits until the flow has its answer.
func (a *API) awaitLookup(ctx context.Context, caller tenant.Tenant, id string) (contract.Result, *Problem) {
	for range (retry.Backoff{Min: 5 * time.Millisecond, Max: 500 * time.Millisecond}).Attempts(ctx) {
		view, err := a.engine.Lookup(ctx, sdk.OnceKey{Tenant: caller.ID, API: apiValidation, Key: id})
		if err != nil && !errors.Is(err, sdk.ErrNotFound) {
			return contract.Result{}, engineProblem(ctx, err, "")
		}
		var answer struct {
			Lookup contract.Result `json:"payeeLookup"`
		}
		if err == nil && json.Unmarshal(view.Variables, &answer) == nil && answer.Lookup.Outcome != "" {
			return answer.Lookup, nil
		}
		if err == nil && view.Ended {
			return contract.Result{}, internal("the flow ended without a result about the account")
		}
	}
	return contract.Result{}, problem(http.StatusGatewayTimeout, codeTimeOut,
		"the account system has not responded yet; repeat the same request with the same "+headerCorrelation+" for the result")
}

// notReconciled says why an account was not found.
func notReconciled(found contract.Result) *Reason {
	if found.Outcome == contract.Done {
		return nil
	}
	return &Reason{Code: ErrorCode(contract.Status{State: contract.Aborted, Code: found.Code}), Description: found.Reason}
}
