package shape

import "github.com/payhub/payhub/flows/contract"

// Variables is what a job or a message sets.
type Variables map[string]any

// With adds some.
func (v Variables) With(more Variables) Variables {
	for name, value := range more {
		v[name] = value
	}
	return v
}

// The names of variables of Payment Hub EE's flows that more than one worker writes.
const (
	VarError                = "errorInformation"
	VarPartyLookupFailed    = "partyLookupFailed"
	VarPartyLookupFSP       = "partyLookupFspId"
	VarPartyLookupRetries   = "partyLookupRetryCount"
	VarPayeeParty           = "payeePartyResponse"
	VarLocalQuote           = "localQuoteResponse"
	VarLocalQuoteFailed     = "localQuoteFailed"
	VarQuoteFailed          = "quoteFailed"
	VarQuoteID              = "quoteId"
	VarQuoteRetries         = "quoteRetryCount"
	VarPayeeQuote           = "payeeQuoteResponse"
	VarAccount              = "externalAccountId"
	VarTransferCode         = "transferCode"
	VarPrepareFailed        = "transferPrepareFailed"
	VarCreateFailed         = "transferCreateFailed"
	VarReleaseFailed        = "transferReleaseFailed"
	VarTransferFailed       = "transferFailed"
	VarTransferState        = "transferState"
	VarTransferRetries      = "transferRetryCount"
	VarTransactionFailed    = "transactionFailed"
	VarTransferRequest      = "switchTransferRequest"
	VarTransactionState     = "transactionState"
	VarTransactionFailedRTP = "transactionRequestFailed"
)

// States of a transfer, as Payment Hub EE and FSPIOP write them.
const (
	StateCommitted = "COMMITTED"
	StateReserved  = "RESERVED"
	StateAborted   = "ABORTED"
)

// SourceScheme marks a result that a scheme or a payment provider gave.
const SourceScheme = "scheme"

// SourceMock marks a result that no ledger stands behind: it comes from a worker that only plays one.
const SourceMock = "mock"

// Committed says what a transfer's outcome is from the variables that answers, callbacks and operators set: credit where
// it is known, else the flags. Unknown when nothing says that it went through or did not.
func Committed(credit contract.Result, failed, transactionFailed *bool, state string) contract.Result {
	yes := func(b *bool) bool { return b != nil && *b }
	no := func(b *bool) bool { return b != nil && !*b }
	switch {
	case credit.Outcome == contract.Done || credit.Outcome == contract.Rejected:
		return credit
	case yes(failed), yes(transactionFailed), state == StateAborted:
		return contract.Result{Outcome: contract.Rejected, Code: contract.CodeOther, Source: SourceScheme, Reason: "the transfer was rejected or abandoned"}
	case state == StateCommitted, no(transactionFailed):
		return contract.Result{Outcome: contract.Done, Source: SourceScheme}
	}
	return contract.Result{Outcome: contract.Unknown, Source: SourceScheme, Reason: "the transfer's outcome is not known yet"}
}
