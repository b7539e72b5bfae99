package mojaloop

import (
	"context"
	"encoding/json"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/shape"
)

// Scheme is a Mojaloop scheme as a DFSP sees it. A nil error says that the scheme has accepted the request; its answer comes as a
// callback. A *Refusal says that it never will. Any other error says nothing: the same request may be sent again, because
// every one has an id of its own.
type Scheme interface {
	// RequestParty asks whose customer a party is: GET /parties.
	RequestParty(ctx context.Context, r PartyRequest) error
	// AnswerParty answers GET /parties: PUT /parties, or its /error.
	AnswerParty(ctx context.Context, a PartyAnswer) error
	// RequestQuote sends POST /quotes.
	RequestQuote(ctx context.Context, r QuoteRequest) error
	// AnswerQuote answers POST /quotes: PUT /quotes with packet and condition, or its /error. said has the terms or the error's code, where
	// they may have to be said again.
	AnswerQuote(ctx context.Context, a QuoteAnswer) (said contract.SchemeResult, err error)
	// PrepareTransfer sends POST /transfers with the packet and condition of the quote.
	PrepareTransfer(ctx context.Context, r TransferRequest) error
	// AnswerTransfer answers POST /transfers: PUT /transfers with the fulfilment, or its /error.
	AnswerTransfer(ctx context.Context, a TransferAnswer) error
	// AskTransfer finds out what became of a transfer (GET /transfers): Done is COMMITTED with the right fulfilment, Rejected is
	// surely aborted, None says that the scheme has no trace of it, anything else is Unknown.
	AskTransfer(ctx context.Context, tenant, transferID string) contract.Result
	// RequestTransaction sends POST /transactionRequests.
	RequestTransaction(ctx context.Context, r TransactionRequest) error
	// AnswerTransaction answers POST /transactionRequests: PUT /transactionRequests with a state, or its /error.
	AnswerTransaction(ctx context.Context, a TransactionAnswer) error
	// RegisterParty tells the scheme's directory that a party is the tenant's: POST /participants.
	RegisterParty(ctx context.Context, tenant string, party contract.Party, currency string) error
}

// Refusal is a definite no of the scheme to a request, given at once.
type Refusal struct{ Information shape.ErrorInformation }

// Error gives FSPIOP's code and words.
func (r *Refusal) Error() string {
	e := r.Information.ErrorInformation
	return "the scheme rejected the request: " + e.Code + " " + e.Description
}

// PartyRequest is a look-up of the payee.
type PartyRequest struct {
	Tenant, TransactionID string
	InstanceKey           int64 // of the instance that waits for the answer
	Party                 contract.Party
}

// PartyAnswer is the answer to another DFSP's look-up: Party, an object of FSPIOP, or Error.
type PartyAnswer struct {
	Tenant      string
	To          string // the FSP that asked
	Version     string // of FSPIOP, that the answer is wanted in; empty is the tenant's
	ID          contract.Party
	Party       json.RawMessage
	Error       *shape.ErrorInformation
	CallbackURL string // where the flow was told to answer; mostly empty
}

// QuoteRequest asks the payee's DFSP for its terms.
type QuoteRequest struct {
	Tenant, QuoteID, TransactionID string
	InstanceKey                    int64  // of the instance that waits for the answer
	To                             string // the payee's FSP
	Payer, Payee                   contract.Party
	Amount                         contract.Amount
	Type                           shape.TransactionType
	Note                           string
	ChannelRequest                 string // the caller's JSON, with amountType, geoCode and extensionList
}

// QuoteAnswer is the answer to another DFSP's quote: the charges, or Error.
type QuoteAnswer struct {
	Tenant          string
	Request         json.RawMessage // the body of POST /quotes
	Version         string          // of FSPIOP, that the answer is wanted in; empty is the tenant's
	Fee, Commission contract.Amount
	Error           *shape.ErrorInformation
}

// TransferRequest is a transfer under the terms of a quote.
type TransferRequest struct {
	Tenant, TransferID string
	To                 string          // the payee's FSP
	Amount             contract.Amount // what is held of the payer's money
	Quote              json.RawMessage // the body of PUT /quotes
}

// TransferAnswer is the answer to another DFSP's transfer: committed, or Error.
type TransferAnswer struct {
	Tenant      string
	Request     json.RawMessage // the body of POST /transfers
	Quote       json.RawMessage // the body of POST /quotes that it belongs to
	Error       *shape.ErrorInformation
	InstanceKey int64  // of the flow that answers
	Version     string // of FSPIOP, that the answer is wanted in; empty is the tenant's
}

// TransactionRequest asks a payer's DFSP to pay.
type TransactionRequest struct {
	Tenant, TransactionID string
	To                    string // the payer's FSP
	Payer, Payee          contract.Party
	Amount                contract.Amount
	Type                  shape.TransactionType
}

// TransactionAnswer is the answer to another DFSP's request to pay: a state (RECEIVED, ACCEPTED, REJECTED), or Error.
type TransactionAnswer struct {
	Tenant, TransactionID string
	To                    string
	State                 string
	Error                 *shape.ErrorInformation
}
