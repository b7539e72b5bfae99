package backoffice

import (
	"net/http"
	"strconv"

	"github.com/payhub/payhub/flows/contract"
)

// ErrorCode says what a code of a payment means, with the field names of Payment Hub EE.
type ErrorCode struct {
	ID          int    `json:"id"`
	Code        string `json:"errorCode"`
	Message     string `json:"errorMessage"`
	Type        string `json:"transactionType"`
	Recoverable bool   `json:"recoverable"` // the same payment may succeed later
}

// errorTexts says what each code means, and whether another try may succeed.
var errorTexts = map[contract.Code]struct {
	text        string
	recoverable bool
}{
	contract.CodePartyNotFound:     {"no account has this identifier", false},
	contract.CodeAccountNotFound:   {"the account does not exist", false},
	contract.CodeAccountClosed:     {"the account is closed", false},
	contract.CodeAccountFrozen:     {"the account is blocked", true},
	contract.CodeCurrencyMismatch:  {"the account or the hold is in another currency", false},
	contract.CodeInsufficientFunds: {"insufficient funds", true},
	contract.CodeHoldNotFound:      {"the ledger has no such hold", false},
	contract.CodeHoldBooked:        {"the hold was booked and cannot be released", false},
	contract.CodeHoldReleased:      {"the hold was released, or its release arrived first", false},
	contract.CodeAmountOverHold:    {"the amount to book exceeds the hold", false},
	contract.CodeOriginalNotFound:  {"the payment to refund was not found", false},
	contract.CodeAlreadyReversed:   {"the payment was already refunded", false},
	contract.CodeNotReversible:     {"the payment moved no money, so it cannot be refunded", false},
	contract.CodeReferenceConflict: {"the reference was already used for a different request", false},
	contract.CodeInvalidRequest:    {"the request is invalid", false},
	contract.CodeLimitExceeded:     {"a rule or limit of the tenant forbids it", true},
	contract.CodeUnsupported:       {"the account system does not support this operation", false},
	contract.CodeUnknownTenant:     {"no account system is configured for this tenant", false},
	contract.CodeTimeout:           {"the operation timed out and can no longer take effect", true},
	contract.CodePayerRejected:     {"the payer declined", false},
	contract.CodePayeeUnreachable:  {"the scheme could not reach the payee's institution", true},
	contract.CodeInvalidSignature:  {"the scheme or the other institution rejected the tenant's signature", true},
	contract.CodePartyChanged:      {"a party's account or name changed after it was checked", false},
	contract.CodeDebitCapReached:   {"the tenant's net debit cap or liquidity at the scheme is used up", true},
	contract.CodeOther:             {"see the payment's reason", false},
}

func errorCodes() []ErrorCode {
	all := []ErrorCode{}
	for i, code := range contract.Codes() {
		all = append(all, ErrorCode{i + 1, string(code), errorTexts[code].text, "TRANSFER", errorTexts[code].recoverable})
	}
	return all
}

// listErrorCodes serves GET /api/v1/errorcode, and …/errorcode/filter?by=…&value=….
func (a *API) listErrorCodes(r *request) (any, error) {
	q, err := r.query("by", "value")
	if err != nil {
		return nil, err
	}
	fits := func(c ErrorCode) string { return "" }
	switch q.Get("by") {
	case "":
	case "errorCode":
		fits = func(c ErrorCode) string { return c.Code }
	case "recoverable":
		fits = func(c ErrorCode) string { return strconv.FormatBool(c.Recoverable) }
	case "transactionType":
		fits = func(c ErrorCode) string { return c.Type }
	default:
		return nil, wrong("by must be errorCode, recoverable or transactionType")
	}
	found := []ErrorCode{}
	for _, c := range errorCodes() {
		if fits(c) == q.Get("value") {
			found = append(found, c)
		}
	}
	return found, nil
}

// showErrorCode serves GET /api/v1/errorcode/{id}: by its number, or by the code itself.
func (a *API) showErrorCode(r *request) (any, error) {
	if err := r.plain(); err != nil {
		return nil, err
	}
	for _, c := range errorCodes() {
		if id := r.PathValue("id"); id == strconv.Itoa(c.ID) || id == c.Code {
			return c, nil
		}
	}
	return nil, refuse(http.StatusNotFound, "see GET /api/v1/errorcode", "unknown error code")
}
