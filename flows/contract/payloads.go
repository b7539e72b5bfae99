package contract

// Party names a person or business in a scheme's terms. The JSON names are those of partyIdInfo in the channel API.
type Party struct {
	Type  string `json:"partyIdType" required:"handler" doc:"MSISDN, EMAIL, PERSONAL_ID, BUSINESS, DEVICE, ACCOUNT_ID, IBAN or ALIAS"`
	ID    string `json:"partyIdentifier" required:"handler" doc:"e.g. 27713803912"`
	SubID string `json:"partySubIdOrType,omitempty" doc:"a sub-identifier"`
	FSP   string `json:"fspId,omitempty" doc:"the institution, if known"`
}

// Amount is money: a decimal string such as "10.50" and an ISO 4217 currency.
type Amount struct {
	Value    string `json:"amount" required:"handler" doc:"a decimal string, e.g. 10.50"`
	Currency string `json:"currency" required:"handler" doc:"ISO 4217, e.g. USD"`
}

// Outcome says what an operation came to. It is a closed set: an account system never answers with an exception.
type Outcome string

// The outcomes. A read (look-up, quote) answers Done or Rejected only: a read without an answer is simply retried. Only Done, Rejected and None let a flow decide about money; Unknown is asked for until it is known.
const (
	Done     Outcome = "done"     // it has happened, once; Reference names it in the ledger
	Rejected Outcome = "rejected" // it has definitely not happened and never will; Code says why
	Unknown  Outcome = "unknown"  // it may have happened: ask JobStatus, never assume
	None     Outcome = "none"     // answer of JobStatus only: no trace of it so far; the same key may be sent again
)

// Result is what every job of the vocabulary answers in the variable result.
type Result struct {
	Outcome   Outcome `json:"outcome" doc:"done, rejected, unknown or none"`
	Reference string  `json:"reference,omitempty" doc:"the ledger's id of the operation"`
	Code      Code    `json:"code,omitempty" doc:"rejection code"`
	Reason    string  `json:"reason,omitempty" doc:"rejection reason, without personal data"`
	Source    string  `json:"source,omitempty" doc:"operator or timer, if the ledger gave no result"`
	Charge    Amount  `json:"charge,omitzero" doc:"the charge that the account system debited in addition to a booking"`
}

// Sources of a result that no ledger gave.
const (
	SourceOperator = "operator" // a person decided, see MessageOperatorDecision
	SourceTimer    = "timer"    // the time for an answer ran out
)

// LookupRequest asks one tenant's account system for the account of a party.
type LookupRequest struct {
	Tenant   string `json:"tenant" required:"handler" doc:"tenant id"`
	Party    Party  `json:"party" required:"handler"`
	Currency string `json:"currency" doc:"a currency that the account must support"`
}

// LookupResult names the account. Rejected with CodePartyNotFound when there is none.
type LookupResult struct {
	Result
	Account string `json:"account,omitempty" doc:"the account system's id of the account"`
	Name    string `json:"name,omitempty" doc:"the holder's name (personal data)"`
	// Currency is left out if the request named one, because the account then has that currency.
	Currency string `json:"currency,omitempty" doc:"the account's currency, if the request named none"`
}

// QuoteRequest asks the payee's account system whether an amount may arrive and what it charges its customer for it.
type QuoteRequest struct {
	Tenant  string `json:"tenant" required:"handler" doc:"tenant id"`
	Key     string `json:"key" required:"handler" doc:"idempotency key"` // Key(transactionId, OpQuote)
	Account string `json:"account" required:"handler" doc:"as returned by ams.lookup"`
	Amount  Amount `json:"amount" required:"handler"`
}

// QuoteResult is the answer. The fee is between the institution and its customer: hold, credit and booking are always of the
// whole amount, so that both ledgers agree.
type QuoteResult struct {
	Result
	Fee Amount `json:"fee" doc:"the institution's fee for its customer"`
}

// HoldRequest reserves Amount on Account. Rejected with CodeInsufficientFunds when the available balance is smaller.
type HoldRequest struct {
	Tenant  string `json:"tenant" required:"handler" doc:"tenant id"`
	Key     string `json:"key" required:"handler" doc:"idempotency key"` // Key(transactionId, OpHold)
	Account string `json:"account" required:"handler" doc:"as returned by ams.lookup"`
	Amount  Amount `json:"amount" required:"handler"`
}

// CreditRequest puts Amount on Account.
type CreditRequest struct {
	Tenant  string `json:"tenant" required:"handler" doc:"tenant id"`
	Key     string `json:"key" required:"handler" doc:"idempotency key"` // Key(transactionId, OpCredit)
	Account string `json:"account" required:"handler" doc:"as returned by ams.lookup"`
	Amount  Amount `json:"amount" required:"handler"`
}

// BookRequest turns the hold named by HoldKey into a debit.
type BookRequest struct {
	Tenant  string `json:"tenant" required:"handler" doc:"tenant id"`
	Key     string `json:"key" required:"handler" doc:"idempotency key"`    // Key(transactionId, OpBook)
	HoldKey string `json:"holdKey" required:"handler" doc:"the hold's key"` // Key(transactionId, OpHold)
	Amount  Amount `json:"amount" required:"handler"`
}

// ReleaseRequest gives the hold named by HoldKey back. It is Done also when there is no such hold; from then on the
// hold key is fenced: a hold with it that arrives late is Rejected with CodeHoldReleased. Rejected with CodeHoldBooked
// when the hold was booked.
type ReleaseRequest struct {
	Tenant  string `json:"tenant" required:"handler" doc:"tenant id"`
	Key     string `json:"key" required:"handler" doc:"idempotency key"`    // Key(transactionId, OpRelease)
	HoldKey string `json:"holdKey" required:"handler" doc:"the hold's key"` // Key(transactionId, OpHold)
}

// StatusRequest asks what became of the operation that was sent with Key. The answer's Outcome is about that
// operation: Done, Rejected, None, or Unknown when even the question got no trustworthy answer.
type StatusRequest struct {
	Tenant    string    `json:"tenant" required:"handler" doc:"tenant id"`
	Operation Operation `json:"operation" required:"handler" doc:"hold, book, release, credit or reverse"`
	Key       string    `json:"key" required:"handler" doc:"the operation's key"`
}

// Request is the variable a job of the vocabulary reads. T is one of the request types.
type Request[T any] struct {
	Request T `json:"request" required:"handler"`
}

// Answer is the variable a job of the vocabulary sets. T is [Result], [LookupResult] or [QuoteResult].
type Answer[T any] struct {
	Result T `json:"result"`
}
