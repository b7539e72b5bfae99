package mojaloop

import (
	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/flows/contract"
)

// schemeCode is the FSPIOP code by which a payee's institution says why it refuses.
func schemeCode(code contract.Code, resource fspiop.Resource) string {
	switch code {
	case contract.CodePartyNotFound, contract.CodeAccountNotFound:
		return fspiop.CodePartyNotFound
	case contract.CodeAccountClosed, contract.CodeAccountFrozen:
		return fspiop.CodePayeeBlocked
	case contract.CodeCurrencyMismatch:
		return fspiop.CodePayeeCurrencyUnsupported
	case contract.CodeLimitExceeded:
		return fspiop.CodePayeeLimit
	case contract.CodeUnknownTenant, contract.CodeTimeout:
		return fspiop.CodeServiceUnavailable
	case contract.CodeInvalidRequest:
		return fspiop.CodeValidation
	}
	switch resource {
	case fspiop.Quotes:
		return fspiop.CodePayeeFSPRejectedQuote
	case fspiop.Transfers:
		return fspiop.CodePayeeFSPRejectedTransaction
	}
	return fspiop.CodePayeeError
}

// contractCode is what an FSPIOP code means to our flows and the payer's caller.
func contractCode(code string) contract.Code {
	switch code {
	case fspiop.CodePartyNotFound, fspiop.CodeIDNotFound, fspiop.CodePayeeFSPNotFound, fspiop.CodeDestinationFSP:
		return contract.CodePartyNotFound
	case fspiop.CodePayeeCurrencyUnsupported, fspiop.CodePayerCurrencyUnsupported:
		return contract.CodeCurrencyMismatch
	case fspiop.CodePayeeBlocked, fspiop.CodePayerBlocked:
		return contract.CodeAccountFrozen
	case fspiop.CodePayerRejectedRequest:
		return contract.CodePayerRejected
	case fspiop.CodeExpired, fspiop.CodeQuoteExpired, fspiop.CodeTransferExpired, fspiop.CodeServerTimedOut:
		return contract.CodeTimeout
	case fspiop.CodeCommunicationError, fspiop.CodeDestinationCommunication:
		return contract.CodePayeeUnreachable
	case fspiop.CodeInvalidSignature:
		return contract.CodeInvalidSignature
	}
	switch {
	case len(code) != 4:
		return contract.CodeOther
	case code[:2] == "42", code[:2] == "52":
		return contract.CodeLimitExceeded
	case code[0] == '5':
		return contract.CodePayeeRejected
	}
	return contract.CodeOther
}

// reasonOf puts a scheme's error into words of ours: the other side's description may hold personal data.
func reasonOf(code string) string {
	return "the scheme responded with error " + code + ": " + fspiop.Lookup(code).Text
}

// Rejection is a scheme's error as a result.
func Rejection(code string) contract.SchemeResult {
	return contract.SchemeResult{
		Result:     contract.Result{Outcome: contract.Rejected, Code: contractCode(code), Reason: reasonOf(code), Source: contract.SourceScheme},
		SchemeCode: code,
	}
}

// rejections interprets a participant's error callbacks.
type rejections struct {
	hubIDs []string
	// DebitCapReached is called for each transfer that the switch rejects for the tenant's net debit cap or liquidity. It may be nil.
	// Set it before the participant is used.
	DebitCapReached func()
}

// rejectionIn is rejection for an error callback, whose meaning also depends on its resource and sender. It counts those that report
// the tenant's net debit cap.
func (r *rejections) rejectionIn(resource fspiop.Resource, source, code string) contract.SchemeResult {
	why := Rejection(code)
	reserves := resource == fspiop.Transfers || resource == fspiop.FXTransfers
	position := code == fspiop.CodePayerLimit || code == fspiop.CodePayerLiquidity
	if reserves && position && FromHub(r.hubIDs, source) {
		why.Code = contract.CodeDebitCapReached
		why.Reason = "the scheme responded with error " + code + ": this institution's net debit cap or liquidity at the scheme is used up"
		if r.DebitCapReached != nil {
			r.DebitCapReached()
		}
	}
	return why
}

// final says whether an error ends a transfer whichever request it answers: expired, or refused by payer or payee.
func final(code string) bool {
	return len(code) == 4 && (code[:2] == "33" || code[0] == '4' || code[0] == '5')
}
