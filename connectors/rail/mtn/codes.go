package mtn

import (
	"encoding/json"
	"fmt"

	"github.com/payhub/payhub/adapters/ams/wire"
	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
)

// refusals is the allow-list of codes that reject a request, even with HTTP 500. In a payout the tenant is the payer, so the codes
// with a scope are no fault of the payment.
var refusals = map[string]struct {
	code     contract.Code
	inPayout rail.Scope
}{
	"APPROVAL_REJECTED":              {contract.CodePayerRejected, ""},
	"EXPIRED":                        {contract.CodeTimeout, ""},
	"INVALID_CALLBACK_URL_HOST":      {contract.CodeInvalidRequest, rail.ScopeKind},
	"INVALID_CURRENCY":               {contract.CodeCurrencyMismatch, ""},
	"NOT_ALLOWED":                    {contract.CodeOther, rail.ScopeOperation},
	"NOT_ALLOWED_TARGET_ENVIRONMENT": {contract.CodeInvalidRequest, rail.ScopeKind},
	"NOT_ENOUGH_FUNDS":               {contract.CodeInsufficientFunds, rail.ScopeAmount},
	"PAYEE_NOT_ALLOWED_TO_RECEIVE":   {contract.CodeAccountFrozen, ""},
	"PAYEE_NOT_FOUND":                {contract.CodePartyNotFound, ""},
	"PAYER_LIMIT_REACHED":            {contract.CodeLimitExceeded, rail.ScopeAmount},
	"PAYER_NOT_FOUND":                {contract.CodePartyNotFound, rail.ScopeKind},
}

// rejection returns the result of an operation that has failed with a code, and whether that code alone proves the failure.
func rejection(kind rail.Kind, code string) (result rail.Result, listed bool) {
	refusal, listed := refusals[code]
	result = rail.Result{State: rail.Rejected, Code: refusal.code, Reason: fmt.Sprintf("MTN rejected it with %.40s", code)}
	if kind == rail.Payout && refusal.inPayout != "" {
		result.Code, result.Halted, result.Scope = contract.CodeOther, true, refusal.inPayout
	}
	return result, listed
}

func errorCode(reply wire.Reply) string {
	var body struct{ Code string }
	_ = json.Unmarshal(reply.Body, &body) // it then has no code
	return body.Code
}

func unlisted(reply wire.Reply) rail.Result {
	reason := fmt.Sprintf("MTN returned HTTP %d with the code %.40q", reply.Status, errorCode(reply))
	return rail.Result{Scope: rail.ScopeOfStatus(reply.Status), Reason: reason}
}

// reason is a code, or an object with one.
type reason string

// UnmarshalJSON implements json.Unmarshaler.
func (r *reason) UnmarshalJSON(text []byte) error {
	if json.Unmarshal(text, (*string)(r)) != nil {
		*r = reason(errorCode(wire.Reply{Body: text}))
	}
	return nil
}
