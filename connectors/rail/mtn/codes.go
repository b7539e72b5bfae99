package mtn

import (
	"encoding/json"
	"fmt"

	"github.com/payhub/payhub/adapters/ams/wire"
	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
)

// refusals is the allow-list of codes that reject a request, even with HTTP 500. In a payout the tenant is the payer, so the codes
// that are marked as the payer's halt the rail.
var refusals = map[string]struct {
	code   contract.Code
	payers bool
}{
	"APPROVAL_REJECTED":              {contract.CodePayerRejected, false},
	"EXPIRED":                        {contract.CodeTimeout, false},
	"INVALID_CALLBACK_URL_HOST":      {contract.CodeInvalidRequest, true},
	"INVALID_CURRENCY":               {contract.CodeCurrencyMismatch, false},
	"NOT_ALLOWED":                    {contract.CodeOther, true},
	"NOT_ALLOWED_TARGET_ENVIRONMENT": {contract.CodeInvalidRequest, true},
	"NOT_ENOUGH_FUNDS":               {contract.CodeInsufficientFunds, true},
	"PAYEE_NOT_ALLOWED_TO_RECEIVE":   {contract.CodeAccountFrozen, false},
	"PAYEE_NOT_FOUND":                {contract.CodePartyNotFound, false},
	"PAYER_LIMIT_REACHED":            {contract.CodeLimitExceeded, true},
	"PAYER_NOT_FOUND":                {contract.CodePartyNotFound, true},
}

// rejection returns the result of an operation that has failed with a code, and whether that code alone proves the failure.
func rejection(kind rail.Kind, code string) (result rail.Result, listed bool) {
	refusal, listed := refusals[code]
	result = rail.Result{State: rail.Rejected, Code: refusal.code, Reason: fmt.Sprintf("MTN rejected it with %.40s", code)}
	if kind == rail.Payout && refusal.payers {
		result.Code, result.Halted = contract.CodeOther, true
	}
	return result, listed
}

func errorCode(reply wire.Reply) string {
	var body struct{ Code string }
	_ = json.Unmarshal(reply.Body, &body) // it then has no code
	return body.Code
}

func unlisted(reply wire.Reply) rail.Result {
	return rail.Result{Reason: fmt.Sprintf("MTN returned HTTP %d with the code %.40q", reply.Status, errorCode(reply))}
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
