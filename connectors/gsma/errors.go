package gsma

import (
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/platform/providertext"
)

// rejections is the allow-list of error codes that reject a request, in lower case: the specification writes them in both camel
// cases. Beside the codes of version 1.2 it has some that providers use.
var rejections = func() map[string]contract.Code {
	byCode := map[string]contract.Code{}
	for ours, theirs := range map[contract.Code]string{
		contract.CodeInsufficientFunds: "insufficientFunds",
		contract.CodeAccountNotFound:   "identifierError accountNotFound",
		contract.CodeAccountFrozen:     "incorrectState accountInactive accountBarred accountStatusError",
		contract.CodeCurrencyMismatch:  "currencyNotSupported currencyMismatch",
		contract.CodeInvalidRequest:    "formatError mandatoryValueNotSupplied negativeValue lengthError samePartiesError transactionTypeError",
		contract.CodeLimitExceeded: `dailyVolumeLimitExceeded dailyValueLimitExceeded weeklyVolumeLimitExceeded weeklyValueLimitExceeded
			monthlyVolumeLimitExceeded monthlyValueLimitExceeded accountMaxTotalVolumeExceeded accountMaxTotalValueExceeded
			lessThanTransactionMinValue greaterThanTransactionMaxValue maxBalanceExceeded
			amountLimitExceeded lessThanTransactionAmountLimit greaterThanTransactionAmountLimit maximumBalanceExceeded`,
		contract.CodeOther: `requestDeclined underPaymentNotAllowed overPaymentNotAllowed noMandateAuthority linkViolation quoteHasExpired
			countryOfOriginNotPermitted nationalityNotPermitted idDocumentNotSupported issuingCountryNotSupported`,
	} {
		for code := range strings.FieldsSeq(strings.ToLower(theirs)) {
			byCode[code] = ours
		}
	}
	return byCode
}()

func (e *Error) is(code string) bool { return strings.EqualFold(e.Code, code) }

// rejects reports whether the error means that the request was not executed. genericError exists in every category.
func (e *Error) rejects() bool {
	if e.is("genericError") {
		return strings.EqualFold(e.Category, "businessRule") || strings.EqualFold(e.Category, "validation")
	}
	_, listed := rejections[strings.ToLower(e.Code)]
	return listed
}

// refusal is an error of the API as a result.
func refusal(e *Error) contract.Result {
	code, listed := rejections[strings.ToLower(e.Code)]
	if !listed {
		code = contract.CodeOther
	}
	reason := providertext.Append("the provider rejected the request: "+e.Code, e.Description)
	return contract.Result{Outcome: contract.Rejected, Code: code, Source: "scheme", Reason: reason}
}
