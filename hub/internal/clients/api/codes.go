package api

// Categories of problems, as in Payment Hub EE's PaymentHubErrorCategory.
const (
	categoryValidation = "Validation"
	categoryRule       = "BusinessRule"
	categoryInterop    = "Interop"
	categorySystem     = "System"
)

// Codes of problems: those of Payment Hub EE's PaymentHubError that this API answers with, and two of our own;
// codes of reasons why a payment was aborted are in the same table.
const (
	codeMissing      = "MandatoryValueNotSupplied"
	codeFormat       = "FormatError"
	codeNegative     = "NegativeValue"
	codeSameParties  = "SamePartiesError"
	codeSyntax       = "SyntaxError"
	codeExists       = "TransactionExists"
	codeExpired      = "TransferExpired"
	codeSignature    = "InvalidJsonWebSignature"
	codePayerFSP     = "PayerFspNotConfigured"
	codePayeeFSP     = "PayeeFspNotConfigured"
	codePayerFSPID   = "PayerFSPIdNotFound"
	codePayeeFSPID   = "PayeeFSPIdNotFound"
	codeNoTransfer   = "TransactionIdNotFound"
	codeIDNotFound   = "IdNotFound"
	codeNotThere     = "NotImplemented"
	codeDenied       = "ServiceDenied"
	codeUnreachable  = "CommunicationError"
	codeTimeOut      = "TimeOut"
	codeInternal     = "ExtInternalServerError"
	codeForbidden    = "Forbidden"
	codePayerUnknown = "PayerNotFound"
	codePayeeUnknown = "PayeeNotFound"
	codeDebitCap     = "PayerFspDebitCapReached"
)

// categories is the one table of codes. A code that is not in it is a mistake of the program, which a test finds.
var categories = map[string]string{
	codeFormat: categoryValidation, codeNegative: categoryValidation, codeMissing: categoryValidation,
	codeSignature: categoryValidation, "InvalidPublicKeyConfigured": categoryValidation, codeExists: categoryValidation,

	codeSameParties: categoryRule, "PARTY_CHANGED": categoryRule,

	codeUnreachable: categoryInterop, "DestinationCommunicationError": categoryInterop, "ExtGenericServerError": categoryInterop,
	codeInternal: categoryInterop, codeNotThere: categoryInterop, codeDenied: categoryInterop, codeTimeOut: categoryInterop,
	"ConnectionReset": categoryInterop, "GenericClientError": categoryInterop, "UnknownURL": categoryInterop,
	"AddPartyError": categoryInterop, "ExtValidationError": categoryInterop, codeSyntax: categoryInterop,
	"RequiredElement": categoryInterop, codeIDNotFound: categoryInterop, codePayerFSPID: categoryInterop,
	codePayeeFSPID: categoryInterop, codePayerUnknown: categoryInterop, codePayeeUnknown: categoryInterop,
	"CurrencyPairNotFound": categoryInterop, codeNoTransfer: categoryInterop, "TransferIdNotFound": categoryInterop,
	"InactiveAccountStatus": categoryInterop, codeExpired: categoryInterop, "PayerCurrencyInvalid": categoryInterop,
	"GenericPayerError": categoryInterop, "PayerFSPTransactionTypeInvalid": categoryInterop,
	"PayerInsufficientBalance": categoryInterop, "PayeeCurrencyInvalid": categoryInterop, "PayeeUnauthorized": categoryInterop,
	"PayeeFSPTransactionTypeInvalid": categoryInterop, codePayerFSP: categoryInterop, codePayeeFSP: categoryInterop,
	codeDebitCap: categoryInterop,

	"JWSVerificationServerError": categorySystem, codeForbidden: categorySystem,
}

// rank orders mistakes as Payment Hub EE's GSMA checks do: what is missing, then what is malformed, then amounts that are
// not above zero, then parties that are the same.
func rank(code string) int {
	switch code {
	case codeMissing:
		return 0
	case codeNegative:
		return 2
	case codeSameParties:
		return 3
	}
	return 1
}
