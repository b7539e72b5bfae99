package api

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/auth"
)

// AuthorizationRequest is the body of POST /channel/transactionRequest/{transactionId}/authorization: what the payer did at the payee's
// device.
type AuthorizationRequest struct {
	Response string `json:"response"`
	OTP      string `json:"otp"` // with ENTERED
}

// authenticationOTP is the authentication of a payer by a one-time password.
const authenticationOTP = "OTP"

// The answers of a payer who was asked for a one-time password, in the words of schemes.
const passwordEntered = "ENTERED"

var (
	passwordResponses = []string{passwordEntered, "REJECTED", "RESEND"}
	oneTimePassword   = regexp.MustCompile(`^[0-9]{3,10}$`)
)

func (r AuthorizationRequest) validate(v *violations) {
	switch {
	case r.Response == "":
		v.add(codeMissing, "response", "is missing: %s", strings.Join(passwordResponses, ", "))
	case !slices.Contains(passwordResponses, r.Response):
		v.add(codeFormat, "response", "must be one of %s", strings.Join(passwordResponses, ", "))
	case r.Response != passwordEntered && r.OTP != "":
		v.add(codeFormat, "otp", "is only there with the response %s", passwordEntered)
	case r.Response == passwordEntered && r.OTP == "":
		v.add(codeMissing, "otp", "is missing: it is the password that the payer entered")
	case r.Response == passwordEntered && !oneTimePassword.MatchString(r.OTP):
		v.add(codeFormat, "otp", "must be a one-time password of 3 to 10 digits")
	}
}

// authorizeRequest serves POST /channel/transactionRequest/{transactionId}/authorization: the payer's one-time password goes from the
// payee's device to the payer's institution, which has asked for it.
func (a *API) authorizeRequest(r *http.Request) reply {
	caller, body, p := a.takeAnswer(r)
	if p != nil {
		return refuse(p)
	}
	var v violations
	var request AuthorizationRequest
	if decode(body, &request, &v) {
		request.validate(&v)
	}
	if p := v.problem(); p != nil {
		return refuse(p)
	}
	id := r.PathValue("transactionId")
	if _, err := a.engine.Lookup(r.Context(), sdk.OnceKey{Tenant: caller.ID, API: apiRequest, Key: id}); errors.Is(err, sdk.ErrNotFound) {
		return refuse(notFound())
	} else if err != nil {
		return refuse(engineProblem(r.Context(), err, ""))
	}
	outcome, err := a.engine.PublishWithOutcome(r.Context(), sdk.Message{
		Name: contract.MessagePasswordEntry, CorrelationKey: contract.SchemeKey(caller.ID, id),
		Variables: contract.PasswordEntryMessage{Entry: contract.PasswordEntry{Response: request.Response, Password: request.OTP}},
	})
	switch {
	case err != nil:
		return refuse(engineProblem(r.Context(), err, ""))
	case outcome.Outcome != sdk.Correlated:
		return refuse(problem(http.StatusConflict, codeNoTransfer,
			"the payer's institution is not requesting a one-time password now: the state of the request shows when it is").at("transactionId"))
	}
	auth.NoteEffect(r.Context(), "payment %s gets the authorization %s", id, request.Response)
	return ok(Acted{Outcome: outcome.Outcome.String()})
}

// Authorization says that the payer's institution asks for a one-time password.
type Authorization struct {
	RetriesLeft int             `json:"retriesLeft"` // 1: it is the last try
	Amount      contract.Amount `json:"amount"`      // what leaves the payer's account
}

// passwordWanted is the question for a password that a request to pay waits with; nil when nobody asks.
func (a *API) passwordWanted(ctx context.Context, tenantID, id string, request sdk.InstanceView) (*Authorization, error) {
	var asked struct {
		Type string `json:"authenticationType"`
	}
	if json.Unmarshal(request.Variables, &asked) != nil || asked.Type != authenticationOTP || request.Ended {
		return nil, nil
	}
	var last *Authorization
	for n := 0; ; n++ {
		view, err := a.engine.Lookup(ctx, sdk.OnceKey{Tenant: tenantID, API: contract.APISchemeAuthorizations, Key: contract.AuthorizationKey(id, n)})
		if errors.Is(err, sdk.ErrNotFound) {
			return last, nil
		}
		if err != nil {
			return nil, err
		}
		var question struct {
			Body contract.PasswordQuestion `json:"body"`
		}
		if last = nil; !view.Ended && !contract.PasswordEntered(view.Variables) && json.Unmarshal(view.Variables, &question) == nil {
			last = &Authorization{RetriesLeft: question.Body.RetriesLeft, Amount: question.Body.Amount}
		}
	}
}
