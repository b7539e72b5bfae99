package contract

// The job types of a Mojaloop scheme, as payer and as payee. Each reads request and answers result.
const (
	JobPartyRequest    = "mojaloop.party.request"    // PartyRequest → SchemeResult: GET /parties is sent.
	JobPartyRegister   = "mojaloop.party.register"   // PartyRequest → SchemeResult: POST /participants/{Type}/{ID} is sent.
	JobPartyRemove     = "mojaloop.party.remove"     // PartyRemoval → SchemeResult: DELETE /participants/{Type}/{ID} is sent.
	JobPartyHolder     = "mojaloop.party.holder"     // PartyRequest → SchemeResult: GET /participants/{Type}/{ID} is sent.
	JobPartiesRegister = "mojaloop.parties.register" // PartiesRequest → SchemeResult: POST /participants is sent.
	JobQuoteRequest    = "mojaloop.quote.request"    // QuoteAsk → SchemeResult: POST /quotes is sent.
	JobTransferPrepare = "mojaloop.transfer.prepare" // TransferPrepare → SchemeResult: POST /transfers is sent, once.
	JobTransferQuery   = "mojaloop.transfer.query"   // TransferQuery → SchemeResult: GET /transfers/{id} is sent.
	JobPartyAnswer     = "mojaloop.party.answer"     // PartyReply → SchemeResult: PUT /parties or /participants.
	JobQuoteAnswer     = "mojaloop.quote.answer"     // QuoteReply → SchemeResult: PUT /quotes/{id} with the terms.
	JobTransferCheck   = "mojaloop.transfer.check"   // TransferCheck → SchemeResult: does it fit its quote? A read.
	JobTransferAnswer  = "mojaloop.transfer.answer"  // TransferReply → SchemeResult: PUT /transfers/{id}.
	JobRequestAnswer   = "mojaloop.request.answer"   // RequestReply → SchemeResult: PUT /transactionRequests/{id}.
	JobErrorAnswer     = "mojaloop.error.answer"     // ErrorReply → SchemeResult: PUT …/error.

	JobBulkAnswer = "mojaloop.bulk.answer" // BulkStep → SchemeResult: starts what a bulk consists of; all answered: PUT /bulkQuotes or /bulkTransfers.
	JobBulkQuery  = "mojaloop.bulk.query"  // BulkQuery → SchemeResult: GET /bulkTransfers/{id} is sent.
	JobBulkTell   = "mojaloop.bulk.tell"   // BulkNews → SchemeResult: each transfer of a bulk hears what the scheme said of it.

	JobExchangeAsk     = "mojaloop.exchange.ask"     // ExchangeAsk → SchemeResult: GET /services/FXP or, with a provider, POST /fxQuotes is sent.
	JobExchangeReserve = "mojaloop.exchange.reserve" // ExchangeReserve → SchemeResult: POST /fxTransfers is sent.

	JobRequestSend  = "mojaloop.transactionRequest.send"  // RequestSend → SchemeResult: POST /transactionRequests is sent.
	JobRequestQuery = "mojaloop.transactionRequest.query" // RequestQuery → SchemeResult: GET /transactionRequests/{id} is sent.

	JobTransactionQuery = "mojaloop.transaction.query" // TransactionQuery → SchemeResult: GET /transactions/{id} is sent.
)

func mojaloopJobTypes() []string {
	return []string{
		JobPartyRequest, JobQuoteRequest, JobTransferPrepare, JobTransferQuery, JobPartyAnswer, JobQuoteAnswer,
		JobTransferCheck, JobTransferAnswer, JobRequestAnswer, JobErrorAnswer, JobRequestSend, JobRequestQuery,
		JobPartyRegister, JobPartyRemove, JobPartyHolder, JobPartiesRegister,
		JobBulkAnswer, JobBulkQuery, JobBulkTell, JobExchangeAsk, JobExchangeReserve,
		JobPasswordSend, JobAuthorizationAsk, JobAuthorizationAnswer, JobTransactionQuery,
	}
}

// LateCredit is the process id of the flow that finds out whether the credit of a transfer counts that a scheme brought. It is called by that
// transfer's.
const LateCredit = "mojaloop-late-credit"

// The messages that a scheme's callbacks become. Their correlation key is made by [SchemeKey] of the tenant and the resource's path
// below its name: MSISDN/27713803912, a quoteId, a transferId. Their one variable is VarAnswer, a [SchemeCallback].
const (
	MessageParties             = "mojaloop.parties"
	MessageParticipants        = "mojaloop.participants"
	MessageQuotes              = "mojaloop.quotes"
	MessageTransfers           = "mojaloop.transfers"
	MessageTransactionRequests = "mojaloop.transactionRequests"
	MessageAuthorizations      = "mojaloop.authorizations"
	MessageTransactions        = "mojaloop.transactions"
	MessageBulkTransfers       = "mojaloop.bulkTransfers"
	MessageServices            = "mojaloop.services"
	MessageFXQuotes            = "mojaloop.fxQuotes"
	MessageFXTransfers         = "mojaloop.fxTransfers"
)

// mojaloopMessages are those that a ready flow waits for; the others are for flows of users.
func mojaloopMessages() []string {
	return []string{
		MessageParties, MessageParticipants, MessageQuotes, MessageTransfers, MessageTransactionRequests, MessageBulkTransfers, MessageServices, MessageFXQuotes, MessageFXTransfers,
		MessageAuthorizations, MessagePasswordEntry, MessageTransactions,
	}
}

// SchemeKey is the correlation key of a scheme's message: two tenants of one hub may see the same id, one as payer, one as payee.
func SchemeKey(tenant, id string) string { return tenant + "/" + id }

// The idempotency APIs of what a scheme starts here; the key is the scheme's id.
const (
	APISchemeQuotes              = "mojaloop.quotes"
	APISchemeQuotesSent          = "mojaloop.quotes.sent" // of the payer: bound to the payment that asked for the quote
	APISchemeTransfers           = "mojaloop.transfers"
	APISchemeTransactionRequests = "mojaloop.transactionRequests"
	APISchemeBulkQuotes          = "mojaloop.bulkQuotes"
	APISchemeBulkTransfers       = "mojaloop.bulkTransfers"
	APISchemeAuthorizations      = "mojaloop.authorizations" // the key is an [AuthorizationKey]
	// APISchemeRequestsPaid finds the transfers that came to pay a request of ours, by the id of the request or of the payer's transaction.
	APISchemeRequestsPaid = "mojaloop.requests.paid"
)

// SourceScheme says that a scheme gave a result.
const SourceScheme = "scheme"

// SchemeResult is what every job of a scheme answers.
type SchemeResult struct {
	// Result says what became of the sending: done = the scheme has it, rejected = it refused at once, unknown = it may have it,
	// none = surely not sent. Of JobTransferCheck it says whether the transfer is acceptable.
	Result
	SchemeCode string `json:"schemeCode,omitempty"` // the FSPIOP error code of a rejection
	QuoteID    string `json:"quoteId,omitempty"`    // JobQuoteRequest, JobTransferCheck
	Account    string `json:"account,omitempty"`    // JobTransferCheck: the payee's account
	Terms      *Terms `json:"terms,omitempty"`      // JobQuoteAnswer
	At         string `json:"at,omitempty"`         // JobTransferAnswer: completedTimestamp that was sent
	FSP        string `json:"fspId,omitempty"`      // JobPartyRegister: what the scheme calls us
}

// Terms are what payer and payee agree on in a quote.
type Terms struct {
	TransferAmount Amount `json:"transferAmount"`
	Expiration     string `json:"expiration"` // FSPIOP DateTime
	ILPPacket      string `json:"ilpPacket"`
	Condition      string `json:"condition"`
	PayeeFee       Amount `json:"payeeFspFee,omitzero"`
	PayeeReceives  Amount `json:"payeeReceiveAmount,omitzero"` // if it is not the transfer amount
	// Undisclosed is true if the quote does not say what the payee receives.
	Undisclosed bool `json:"undisclosed,omitempty"`
}

// SchemeAnswer is a callback of a scheme, as flows see it.
type SchemeAnswer struct {
	Outcome    Outcome `json:"outcome"` // done, or rejected for PUT …/error
	Code       Code    `json:"code,omitempty"`
	SchemeCode string  `json:"schemeCode,omitempty"`
	Reason     string  `json:"reason,omitempty"` // one sentence of our own: the other side's words may be personal
	Source     string  `json:"source"`           // who sent it, an fspId

	FSP  string `json:"fspId,omitempty"` // of parties and participants: whose customer it is; of services: who exchanges currencies
	Name string `json:"name,omitempty"`  // of parties: personal data

	TransferAmount Amount `json:"transferAmount,omitzero"` // of quotes; of fxQuotes what the exchange gives
	SourceAmount   Amount `json:"sourceAmount,omitzero"`   // of fxQuotes: what it takes
	Rate           string `json:"rate,omitempty"`          // of fxQuotes: how many of the one are given for one of the other
	Expiration     string `json:"expiration,omitempty"`    // of quotes
	ILPPacket      string `json:"ilpPacket,omitempty"`     // of quotes
	// Condition of a quote; of a transfer the one that its fulfilment proves, empty without a fulfilment.
	Condition string `json:"condition,omitempty"`

	State string `json:"state,omitempty"` // of transfers, transactionRequests, transactions, authorizations
	// TransactionID of transactionRequests is the payer's name for the payment.
	TransactionID string `json:"transactionId,omitempty"`
	// Authorized tells that an authorization has the right one-time password. The password itself is not passed on.
	Authorized bool `json:"authorized,omitempty"`
	// Parties are those of a registration of many.
	Parties []RegisteredParty `json:"parties,omitempty"`
	// Transfers are those of a bulk, each as the scheme has it.
	Transfers []BulkTransferState `json:"transfers,omitempty"`
	// Final tells that an error ends the transfer whichever request it answers; else it may be about a GET only.
	Final bool `json:"final,omitempty"`
	// NotFound tells that the other side does not know the id: final once the transfer has surely expired.
	NotFound bool `json:"notFound,omitempty"`
}

// QuoteCharges are set beside the [SchemeAnswer] of a quote whose transfer amount differs from the payment's amount by the payee's fee
// and commission.
type QuoteCharges struct {
	Debit Amount `json:"debit,omitzero"` // what the payer pays
	Fee   Amount `json:"fee,omitzero"`
}

// SchemeCallback is the whole value of VarAnswer.
type SchemeCallback struct {
	SchemeAnswer
	QuoteCharges
}

// BulkTransferState says how one transfer of a bulk ended at the scheme.
type BulkTransferState struct {
	TransferID string `json:"transferId"`
	State      string `json:"state"` // COMMITTED or ABORTED
}

// Exchange are the terms on which a payment is made in another currency than the payer's account has.
type Exchange struct {
	Provider   string `json:"provider"` // an fspId
	Source     Amount `json:"source"`   // what leaves the payer's account
	Target     Amount `json:"target"`   // what the payee's institution gets
	Rate       string `json:"rate"`     // how many of the target's currency are given for one of the source's
	Condition  string `json:"condition"`
	Expiration string `json:"expiration"` // FSPIOP DateTime: until then it can be agreed to
}

// ExchangeAsk asks who exchanges currencies or, when Provider is set, that institution for its rate.
type ExchangeAsk struct {
	Tenant        string `json:"tenant"`
	TransactionID string `json:"transactionId"`
	Provider      string `json:"provider"`
	PayerCurrency string `json:"payerCurrency"`
	Amount        Amount `json:"amount"` // what the payee is to get
	Until         string `json:"until"`  // how long the rate should hold, as FEEL writes it
}

// ExchangeReserve has an exchange reserved. From the second attempt on it is asked about too.
type ExchangeReserve struct {
	Tenant        string   `json:"tenant"`
	TransactionID string   `json:"transactionId"`
	Exchange      Exchange `json:"exchange"`
	Expiration    string   `json:"expiration"` // of the transfer, as FEEL writes it
	Attempt       int      `json:"attempt"`    // how often it was sent before
}

// BulkStep brings the answer to a bulk on: until each part of it has its own, the result is none, and the step is to be done again.
type BulkStep struct {
	Tenant   string `json:"tenant"`
	Resource string `json:"resource"` // bulkQuotes or bulkTransfers
	BulkID   string `json:"bulkId"`
}

// BulkQuery asks the scheme what became of a bulk of transfers.
type BulkQuery struct {
	Tenant      string `json:"tenant"`
	BulkID      string `json:"bulkId"`
	Destination string `json:"destination"`
}

// BulkNews tells the transfers of a bulk how they ended.
type BulkNews struct {
	Tenant    string              `json:"tenant"`
	BulkID    string              `json:"bulkId"`
	Source    string              `json:"source"` // who said so, an fspId
	Transfers []BulkTransferState `json:"transfers"`
}

// PartyRequest asks the scheme for a party.
type PartyRequest struct {
	Tenant string `json:"tenant"`
	Party  Party  `json:"party"`
}

// QuoteAsk asks the payee's institution for a quote.
type QuoteAsk struct {
	Tenant        string `json:"tenant"`
	TransactionID string `json:"transactionId"`
	Payer         Party  `json:"payer"`
	Payee         Party  `json:"payee"`
	PayeeFSP      string `json:"payeeFsp"`
	Amount        Amount `json:"amount"`
	// TransactionRequestID is the payee's request that the payment follows, if it follows one.
	TransactionRequestID string `json:"transactionRequestId,omitempty"`
	// RefundOf is the transaction that the payment gives back, if it gives one back.
	RefundOf string `json:"refundOf,omitempty"`
}

// TransferPrepare sends a transfer to the payee's institution.
type TransferPrepare struct {
	Tenant     string `json:"tenant"`
	TransferID string `json:"transferId"`
	PayeeFSP   string `json:"payeeFsp"`
	Amount     Amount `json:"amount"`
	ILPPacket  string `json:"ilpPacket"`
	Condition  string `json:"condition"`
	Expiration string `json:"expiration"` // as FEEL writes a point in time
}

// TransferQuery asks the scheme what became of a transfer.
type TransferQuery struct {
	Tenant      string `json:"tenant"`
	TransferID  string `json:"transferId"`
	Destination string `json:"destination"`
}

// PartyReply answers who a party is, or whose customer.
type PartyReply struct {
	Tenant      string `json:"tenant"`
	Resource    string `json:"resource"` // parties or participants
	Party       Party  `json:"party"`
	Name        string `json:"name"`
	Destination string `json:"destination"`
	Version     string `json:"version"` // that was asked for, e.g. 1.1
}

// QuoteReply answers a quote. Body is that of POST /quotes; Now is when the quote was made, as FEEL writes it: a retry has the same.
// Without a destination nothing is sent, as with TransferReply and ErrorReply: the quote is part of a bulk, whose answer holds its own.
type QuoteReply struct {
	Tenant      string `json:"tenant"`
	Body        any    `json:"body"`
	Fee         Amount `json:"fee"`
	Now         string `json:"now"`
	Destination string `json:"destination"`
	Version     string `json:"version"`
}

// TransferCheck checks a transfer, the body of POST /transfers, against its quote.
type TransferCheck struct {
	Tenant string `json:"tenant"`
	Source string `json:"source"`
	Body   any    `json:"body"`
}

// TransferReply answers a transfer. The fulfilment is made of its packet and the tenant's secret.
type TransferReply struct {
	Tenant      string `json:"tenant"`
	TransferID  string `json:"transferId"`
	ILPPacket   string `json:"ilpPacket"`
	State       string `json:"state"` // RESERVED or COMMITTED
	At          string `json:"at"`    // when, as FEEL writes it
	Destination string `json:"destination"`
	Version     string `json:"version"`
}

// RequestReply answers a request to pay.
type RequestReply struct {
	Tenant        string `json:"tenant"`
	RequestID     string `json:"requestId"`
	State         string `json:"state"`         // RECEIVED, ACCEPTED or REJECTED
	TransactionID string `json:"transactionId"` // of the payment, with ACCEPTED
	Destination   string `json:"destination"`
	Version       string `json:"version"`
}

// RequestSend asks a payer elsewhere for money.
type RequestSend struct {
	Tenant     string `json:"tenant"`
	RequestID  string `json:"requestId"` // a UUID: sent again it is the same request
	Payer      Party  `json:"payer"`
	PayerFSP   string `json:"payerFsp"`
	Payee      Party  `json:"payee"`
	Amount     Amount `json:"amount"`
	Expiration string `json:"expiration"` // as FEEL writes a point in time
	// AuthenticationType is OTP when the payer is to agree by a one-time password at the payee's device; else empty.
	AuthenticationType string `json:"authenticationType"`
}

// RequestQuery asks the scheme what became of a request to pay.
type RequestQuery struct {
	Tenant      string `json:"tenant"`
	RequestID   string `json:"requestId"`
	Destination string `json:"destination"`
}

// TransactionQuery asks a payer's institution what became of a payment that was agreed to.
type TransactionQuery struct {
	Tenant        string `json:"tenant"`
	TransactionID string `json:"transactionId"` // the payer's name for the payment
	Destination   string `json:"destination"`
}

// ErrorReply answers with an error: SchemeCode when it is set, else what Code means in the resource.
type ErrorReply struct {
	Tenant      string `json:"tenant"`
	Resource    string `json:"resource"`
	ID          string `json:"id"` // the path below the resource
	Destination string `json:"destination"`
	Version     string `json:"version"`
	Code        Code   `json:"code"`
	SchemeCode  string `json:"schemeCode"`
}

// The variables of the flows over a Mojaloop scheme. Limits are in seconds.
const (
	VarAnswer        = "answer"       // SchemeAnswer, of a message
	VarTerms         = "terms"        // Terms
	VarQuoteID       = "quoteId"      // derived from the transaction
	VarQuoteAttempt  = "quoteAttempt" // how often the quote was asked for
	VarExpiration    = "expiration"   // when the transfer expires
	VarQueries       = "queries"      // how often the scheme was asked what became of the transfer
	VarAttempt       = "attempt"
	VarParty         = "party"    // Party: of a look-up
	VarResource      = "resource" // parties or participants
	VarSource        = "source"   // the fspId that asked
	VarVersion       = "version"  // the FSPIOP version it wants the answer in
	VarBody          = "body"     // of the request that started the instance
	VarRefusal       = "refusal"  // SchemeResult of the error that was sent
	VarCheck         = "check"    // SchemeResult of JobTransferCheck
	VarAccount       = "account"
	VarReserve       = "reserve"       // true: RESERVED first, credit after PATCH
	VarBulkID        = "bulkId"        // of a bulk, and of each quote and transfer that came in it
	VarPayerCurrency = "payerCurrency" // of the payer's account, when it is not the amount's
	VarExchange      = "exchange"      // Exchange
	VarProvider      = "provider"      // who exchanges currencies
	VarUntil         = "until"         // how long a rate should hold
	VarState         = "transferState" // what was answered last
	VarCompletedAt   = "completedAt"   // completedTimestamp of that answer
	VarAnswered      = "answered"      // SchemeResult of that answer
	VarAsked         = "asked"         // how often no PATCH came
	VarRequestState  = "requestState"  // of a request to pay: what was answered last

	VarAgreeTime       = "agreeTime"       // for the payer to agree to a rate, an ISO 8601 duration; default 5 minutes
	VarPartyTimeout    = "partyTimeout"    // for an answer about a party; default 10
	VarQuoteTimeout    = "quoteTimeout"    // for a quote; default 10
	VarExchangeTimeout = "exchangeTimeout" // for an answer about an exchange of currencies; default 5
	VarRequestTimeout  = "requestTimeout"  // until the scheme is first asked what became of a request to pay; default 10
	// VarIsRequestToPay and VarClientCorrelationID are those of [Compat]: a payment that follows a request names it in its quote.
	VarIsRequestToPay      = "isRtpRequest"
	VarClientCorrelationID = "clientCorrelationId"
	VarTransferTimeout     = "transferTimeout" // until the scheme is asked what became of the transfer; default 15
	VarExpirySeconds       = "expirySeconds"   // of the transfer; default 30
	VarGraceSeconds        = "graceSeconds"    // after its expiry, until "not found" is believed; default 30
	VarPatchTimeout        = "patchTimeout"    // for the PATCH after RESERVED; default 15
)

func mojaloopVariables() []string {
	return append(append(registrationVariables(), authorizationVariables()...),
		VarAnswer, VarTerms, VarQuoteID, VarQuoteAttempt, VarExpiration, VarQueries, VarAttempt, VarParty, VarResource, VarSource,
		VarVersion, VarBody, VarRefusal, VarCheck, VarAccount, VarReserve, VarState, VarCompletedAt, VarAnswered, VarAsked, VarRequestState,
		VarPartyTimeout, VarQuoteTimeout, VarTransferTimeout, VarExpirySeconds, VarGraceSeconds, VarPatchTimeout,
		VarRequestTimeout, VarIsRequestToPay, VarClientCorrelationID, VarBulkID, VarPayerCurrency, VarExchange, VarProvider, VarUntil,
		VarAgreeTime, VarExchangeTimeout,
	)
}
