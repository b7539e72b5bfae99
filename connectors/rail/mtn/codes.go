package mtn

import (
	"encoding/json"
	"fmt"
	"net/http"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/rail/internal/scalar"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/platform/providertext"
	"github.com/payhub/payhub/internal/wire"
)

type meaning struct {
	code     contract.Code
	inPayout rail.Scope
}

// refusals is the allow-list of codes that reject a request, even with HTTP 500. In a payout the tenant is the payer, so the codes
// with a scope are no fault of the payment.
var refusals = map[string]meaning{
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

// reasons explain the status FAILED. In a response to a request they prove nothing.
var reasons = map[string]meaning{
	"COULD_NOT_PERFORM_TRANSACTION": {contract.CodeTimeout, ""}, // The payer has not answered the prompt.
	"PAYEE_LIMIT_REACHED":           {contract.CodeLimitExceeded, ""},
	"PAYMENT_NOT_APPROVED":          {contract.CodePayerRejected, ""},
	"SENDER_ACCOUNT_NOT_ACTIVE":     {contract.CodeAccountFrozen, rail.ScopeKind},
	"TRANSACTION_CANCELED":          {contract.CodePayerRejected, ""},

	"LOW_BALANCE_OR_PAYEE_LIMIT_REACHED_OR_NOT_ALLOWED": {contract.CodeInsufficientFunds, rail.ScopeAmount},
}

// rejection returns the result of an operation that has failed with a code, and whether that code alone proves the failure.
func rejection(kind rail.Kind, p problem) (result rail.Result, listed bool) {
	refusal, listed := refusals[p.Code]
	if !listed {
		refusal = reasons[p.Code]
	}
	result = rail.Result{State: rail.Rejected, Code: refusal.code, Reason: p.explain(fmt.Sprintf("MTN rejected it with %.64s", p.Code))}
	if kind == rail.Payout && refusal.inPayout != "" {
		result.Code, result.Halted, result.Scope = contract.CodeOther, true, refusal.inPayout
	}
	return result, listed
}

// problem is MTN's error object.
type problem struct {
	Code    string
	Message scalar.Text
}

func problemOf(reply wire.Reply) (p problem) {
	_ = json.Unmarshal(reply.Body, &p) // it then has no code
	return p
}

func (p problem) explain(reason string) string { return providertext.Append(reason, string(p.Message)) }

func unlisted(reply wire.Reply) rail.Result {
	p := problemOf(reply)
	reason := p.explain(fmt.Sprintf("MTN returned HTTP %d with the code %.40q", reply.Status, p.Code))
	if reply.Status == http.StatusOK && p.Code == "" {
		reason = "MTN returned HTTP 200 with a body that is not its API's"
	}
	return rail.Result{Scope: rail.ScopeOfStatus(reply.Status), Busy: reply.Status == http.StatusTooManyRequests, Reason: reason}
}

// reason is a code, or an object with one.
type reason problem

// UnmarshalJSON implements json.Unmarshaler.
func (r *reason) UnmarshalJSON(text []byte) error {
	if json.Unmarshal(text, &r.Code) != nil {
		*r = reason(problemOf(wire.Reply{Body: text}))
	}
	return nil
}
