package api

import (
	"errors"
	"net/http"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/rules/consent"
	"github.com/payhub/payhub/internal/auth"
)

// AuthorizationRequest is the body of POST /channel/transactionRequest/{transactionId}/authorization: what the payer did at the payee's
// device.
type AuthorizationRequest struct {
	Response string `json:"response"`
	OTP      string `json:"otp"` // with ENTERED
}

var passwordResponses = []string{consent.Entered, consent.Rejected, consent.Resend}

func (r AuthorizationRequest) validate(v *violations) {
	switch {
	case r.Response == "":
		v.add(codeMissing, "response", "is missing: %s", strings.Join(passwordResponses, ", "))
	case !slices.Contains(passwordResponses, r.Response):
		v.add(codeFormat, "response", "must be one of %s", strings.Join(passwordResponses, ", "))
	case r.Response != consent.Entered && r.OTP != "":
		v.add(codeFormat, "otp", "is only there with the response %s", consent.Entered)
	case r.Response == consent.Entered && r.OTP == "":
		v.add(codeMissing, "otp", "is missing: it is the password that the payer entered")
	case r.Response == consent.Entered && !consent.PasswordForm.MatchString(r.OTP):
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
	key := sdk.OnceKey{Tenant: caller.ID, API: apiRequest, Key: id}
	if _, err := a.engine.Lookup(r.Context(), key); errors.Is(err, sdk.ErrNotFound) {
		return refuse(notFound())
	} else if err != nil {
		return refuse(engineProblem(r.Context(), err, ""))
	}
	entry := contract.PasswordEntry{Response: request.Response, Password: request.OTP}
	switch err := consent.RespondToPrompt(r.Context(), a.engine, key, entry); {
	case errors.Is(err, consent.ErrNoPrompt):
		return refuse(problem(http.StatusConflict, codeNoTransfer, err.Error()).at("transactionId"))
	case err != nil:
		return refuse(engineProblem(r.Context(), err, ""))
	}
	auth.NoteEffect(r.Context(), "payment %s gets the authorization %s", id, request.Response)
	return ok(Acted{Outcome: sdk.Correlated.String()})
}

// Authorization says that the payer's institution asks for a one-time password.
type Authorization struct {
	RetriesLeft int             `json:"retriesLeft"` // 1: it is the last try
	Amount      contract.Amount `json:"amount"`      // what leaves the payer's account
}
