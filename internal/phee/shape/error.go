package shape

import "github.com/payhub/payhub/flows/contract"

// ErrorInformation is the variable errorInformation: JSON text in the form of FSPIOP, whatever refused.
type ErrorInformation struct {
	ErrorInformation struct {
		Code        string `json:"errorCode"`
		Description string `json:"errorDescription"`
	} `json:"errorInformation"`
}

// ErrorOf makes errorInformation of FSPIOP's code and a description without personal data (at most 128 characters count).
func ErrorOf(code, description string) ErrorInformation {
	var e ErrorInformation
	e.ErrorInformation.Code = code
	if runes := []rune(description); len(runes) > 128 {
		description = string(runes[:128])
	}
	e.ErrorInformation.Description = description
	return e
}

// Side is whose account a refusal is about.
type Side int

// The sides of a payment.
const (
	PayerSide Side = iota
	PayeeSide
)

// FSPIOP is the error code of FSPIOP (API Definition 1.1, §7.6) for a code of account systems.
func FSPIOP(code contract.Code, side Side) string {
	at := func(payer, payee string) string {
		if side == PayerSide {
			return payer
		}
		return payee
	}
	switch code {
	case contract.CodePartyNotFound, contract.CodeAccountNotFound:
		return at("3203", "3204") // party not found, by role
	case contract.CodeInsufficientFunds:
		return at("4001", "5001")
	case contract.CodeAccountClosed, contract.CodeAccountFrozen:
		return at("4400", "5400")
	case contract.CodeLimitExceeded:
		return at("4200", "5200")
	case contract.CodeCurrencyMismatch:
		return at("4000", "5106")
	case contract.CodeInvalidRequest:
		return "3100"
	case contract.CodeUnsupported:
		return "2002"
	case contract.CodeTimeout:
		return "2004"
	}
	return at("4000", "5000")
}

// Refusal is errorInformation for a result that is not done.
func Refusal(r contract.Result, side Side) Text[ErrorInformation] {
	reason := r.Reason
	if reason == "" {
		reason = string(r.Outcome)
	}
	return TextOf(ErrorOf(FSPIOP(r.Code, side), reason))
}

// CodeOf is the account systems' code for one of FSPIOP's, as far as there is one.
func CodeOf(fspiop string) contract.Code {
	switch fspiop {
	case "3200", "3201", "3202", "3203", "3204":
		return contract.CodePartyNotFound
	case "4001", "5001":
		return contract.CodeInsufficientFunds
	case "4200", "5200":
		return contract.CodeLimitExceeded
	case "5106":
		return contract.CodeCurrencyMismatch
	case "5400", "4400":
		return contract.CodeAccountFrozen
	case "2004", "3300", "3301", "3302", "3303":
		return contract.CodeTimeout
	}
	return contract.CodeOther
}
