package mojaloop

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/observer"
	"github.com/payhub/payhub/internal/phee/shape"
)

// Engine starts instances once; *sdk.Client is one.
type Engine interface {
	CreateOnce(ctx context.Context, once sdk.Once) (sdk.Instance, bool, error)
}

// Inbound turns what comes from the scheme into what Payment Hub EE's flows wait for, under their names and keys. Whoever receives
// the scheme's requests answers its 2xx when a method returns nil: the message or instance is in the log then.
type Inbound struct {
	Inbox  shape.Inbox
	Engine Engine
}

// The names of the messages, and the API names of the keys that requests start instances by.
const (
	MessagePartyLookup        = "party-lookup"
	MessageQuoteCallback      = "quote-callback"
	MessageQuoteError         = "quote-error"
	MessageTransferMessage    = "transfer-message"
	MessageTransferResponse   = "transfer-response"
	MessageTransactionRequest = "transaction-request"
	MessageAcceptQuote        = "accept-quote"

	APIParties             = "mojaloop.parties"
	APIQuotes              = "mojaloop.quotes"
	APITransactionRequests = "mojaloop.transactionRequests"
)

func (in *Inbound) send(ctx context.Context, tenant, from, name, key string, v shape.Variables, facts ...string) error {
	return shape.Send(ctx, in.Inbox, tenant, contract.ChannelMojaloop, from, name, key, v, facts...)
}

// rejected is a scheme's error as a step's result.
func rejected(e *shape.ErrorInformation) contract.Result {
	i := e.ErrorInformation
	return contract.Result{Outcome: contract.Rejected, Code: shape.CodeOf(i.Code), Source: shape.SourceScheme, Reason: "the scheme responded with " + i.Code}
}

// PartyFound is the answer to a look-up: the FSP whose customer the party is, or Error.
type PartyFound struct {
	Tenant, TransactionID string
	From                  string // who answers
	FSP                   string
	Error                 *shape.ErrorInformation
}

// PartyFound passes a look-up's answer on as party-lookup, key transactionId. It carries no facts: a look-up that is asked again may be
// answered another way.
func (in *Inbound) PartyFound(ctx context.Context, a PartyFound) error {
	v := shape.Variables{
		shape.VarPartyLookupFSP: a.FSP, shape.VarPartyLookupFailed: false, shape.VarError: nil,
		contract.VarPayeeLookup: contract.LookupResult{Result: contract.Result{Outcome: contract.Done, Source: shape.SourceScheme}},
	}
	if a.Error != nil {
		v = shape.Variables{
			shape.VarPartyLookupFailed: true, shape.VarError: shape.TextOf(*a.Error),
			contract.VarPayeeLookup: contract.LookupResult{Result: rejected(a.Error)},
		}
	}
	return in.send(ctx, a.Tenant, a.From, MessagePartyLookup, a.TransactionID, v)
}

// QuoteAnswered is the answer to a quote: the body of PUT /quotes, checked against its condition, or Error.
type QuoteAnswered struct {
	Tenant, QuoteID string
	From            string
	Quote           json.RawMessage
	Error           *shape.ErrorInformation
	Debit           contract.Amount // see contract.QuoteCharges
}

// QuoteAnswered passes a quote's answer on as quote-callback or quote-error, key quoteId.
func (in *Inbound) QuoteAnswered(ctx context.Context, a QuoteAnswered) error {
	if a.Error != nil {
		return in.send(ctx, a.Tenant, a.From, MessageQuoteError, a.QuoteID, shape.Variables{
			shape.VarQuoteFailed: true, shape.VarError: shape.TextOf(*a.Error), contract.VarQuote: contract.QuoteResult{Result: rejected(a.Error)},
		}, a.From, a.Error.ErrorInformation.Code)
	}
	quote := contract.QuoteResult{Result: contract.Result{Outcome: contract.Done, Source: shape.SourceScheme}}
	v := shape.Variables{shape.VarPayeeQuote: shape.TextOf(a.Quote), shape.VarQuoteFailed: false, contract.VarQuote: quote}
	if a.Debit.Value != "" {
		var charged observer.ChargedQuote
		if err := json.Unmarshal(a.Quote, &charged); err != nil {
			return err
		}
		charged.QuoteResult = quote
		v[contract.VarAmount], v["quoteHasCharges"], v[contract.VarQuote] = a.Debit, true, charged
	}
	return in.send(ctx, a.Tenant, a.From, MessageQuoteCallback, a.QuoteID, v, a.From, string(a.Quote))
}

// TransferAnswered is the answer to a transfer: a state, or Error. COMMITTED is said only when the fulfilment is right; what is
// neither final nor right is no answer, and is not passed on.
type TransferAnswered struct {
	Tenant, TransferID string
	From               string
	State              string
	Error              *shape.ErrorInformation
}

// TransferAnswered passes a transfer's answer on as transfer-response, key transactionId. RESERVED is kept back: the flow takes
// everything that is not COMMITTED for a failure and would give the payer's money back.
func (in *Inbound) TransferAnswered(ctx context.Context, a TransferAnswered) error {
	v := shape.Variables{shape.VarTransferFailed: false, shape.VarTransferState: a.State, shape.VarError: nil}
	switch {
	case a.Error != nil:
		v = shape.Variables{
			shape.VarTransferFailed: true, shape.VarTransferState: shape.StateAborted, shape.VarError: shape.TextOf(*a.Error), contract.VarCredit: rejected(a.Error),
		}
	case a.State == shape.StateCommitted:
		v[contract.VarCredit] = contract.Result{Outcome: contract.Done, Reference: a.TransferID, Source: shape.SourceScheme}
	case a.State == shape.StateAborted:
		e := shape.ErrorOf("5000", "the scheme aborted the transfer")
		v[shape.VarTransferFailed], v[shape.VarError], v[contract.VarCredit] = true, shape.TextOf(e), rejected(&e)
	default:
		return nil
	}
	return in.send(ctx, a.Tenant, a.From, MessageTransferResponse, a.TransferID, v, fmt.Sprint(v[shape.VarTransferState]))
}

// TransactionAnswered is the answer to a request to pay: a state, or Error.
type TransactionAnswered struct {
	Tenant, TransactionID string
	From                  string
	State                 string
	Error                 *shape.ErrorInformation
}

// TransactionAnswered passes it on as transaction-request, key transactionId.
func (in *Inbound) TransactionAnswered(ctx context.Context, a TransactionAnswered) error {
	v := shape.Variables{shape.VarTransactionFailedRTP: false, shape.VarTransactionState: a.State}
	code := ""
	if a.Error != nil {
		code = a.Error.ErrorInformation.Code
		v = shape.Variables{shape.VarTransactionFailedRTP: true, shape.VarError: shape.TextOf(*a.Error)}
	}
	return in.send(ctx, a.Tenant, a.From, MessageTransactionRequest, a.TransactionID, v, a.State, code)
}

// PartyAsked is another DFSP's look-up of a party of the tenant. ID is what makes it one request, e.g. the hash of its headers.
type PartyAsked struct {
	Tenant, ID  string
	From        string // the FSP that asks
	Version     string // of FSPIOP, that the answer is wanted in; empty is the tenant's
	Party       contract.Party
	CallbackURL string
}

// PartyAsked starts PayeePartyLookup-{tenant}, once per ID.
func (in *Inbound) PartyAsked(ctx context.Context, a PartyAsked) error {
	return in.start(ctx, sdk.OnceKey{Tenant: a.Tenant, API: APIParties, Key: a.ID}, "PayeePartyLookup-"+a.Tenant, nil, shape.Variables{
		contract.VarTenant: a.Tenant, contract.VarTransactionID: a.ID, "partyIdType": a.Party.Type, "partyId": a.Party.ID,
		"initiatorFspId": a.From, "X-Lookup-Callback-Url": a.CallbackURL, contract.VarVersion: a.Version,
	})
}

// QuoteAsked is another DFSP's quote. Body is that of POST /quotes.
type QuoteAsked struct {
	Tenant, QuoteID, TransactionID string
	From                           string
	Version                        string // of FSPIOP, that the answer is wanted in; empty is the tenant's
	Body                           json.RawMessage
}

// QuoteAsked starts PayeeQuoteTransfer-{tenant}, once per quoteId. sdk.ErrKeyReused says that the id came with another body (3106).
func (in *Inbound) QuoteAsked(ctx context.Context, a QuoteAsked) error {
	hash := sha256.Sum256(a.Body)
	_, _, err := in.QuoteAskedOnce(ctx, a, hash[:])
	return err
}

// QuoteAskedOnce is QuoteAsked for callers that have their own hash of the body, and want to know whether the quote is new.
func (in *Inbound) QuoteAskedOnce(ctx context.Context, a QuoteAsked, hash []byte) (sdk.Instance, bool, error) {
	return in.Engine.CreateOnce(ctx, sdk.Once{
		OnceKey: sdk.OnceKey{Tenant: a.Tenant, API: APIQuotes, Key: a.QuoteID}, BodyHash: hash, ProcessID: "PayeeQuoteTransfer-" + a.Tenant,
		Journal: a.terms().Journal(),
		Variables: shape.Variables{
			contract.VarTenant: a.Tenant, contract.VarTransactionID: a.TransactionID, shape.VarQuoteID: a.QuoteID,
			"initiatorFspId": a.From, "source": a.From, "quoteSwitchRequest": shape.TextOf(a.Body), contract.VarVersion: a.Version,
		},
	})
}

// terms are those of the payment that the quote is for.
func (a QuoteAsked) terms() observer.Terms {
	type party struct {
		PartyIDInfo contract.Party `json:"partyIdInfo"`
	}
	var quote struct {
		Payer, Payee party
		Amount       contract.Amount
	}
	_ = json.Unmarshal(a.Body, &quote) // the flow rejects a quote that cannot be read
	return observer.Terms{
		TransactionID: a.TransactionID, PayeeTenant: a.Tenant, FromQuote: true,
		Payer: quote.Payer.PartyIDInfo, Payee: quote.Payee.PartyIDInfo, Amount: quote.Amount,
	}
}

// TransferAsked is another DFSP's transfer. TransactionID is the one in its packet, Body that of POST /transfers.
type TransferAsked struct {
	Tenant, TransferID, TransactionID string
	From                              string
	Version                           string // of FSPIOP, that the answer is wanted in; empty is the tenant's
	Body                              json.RawMessage
	Payee                             contract.Party // whom its packet names; zero where the scheme has no packets
	Life                              time.Duration  // until it expires; 0 when it does not
}

// TransferAsked passes it on as transfer-message, key transactionId. The scheme holds the payer's money from here on. It is kept no longer than
// it lives: a later quote of the same transaction would take it.
func (in *Inbound) TransferAsked(ctx context.Context, a TransferAsked) error {
	m, err := shape.Message(a.Tenant, contract.ChannelMojaloop, a.From, MessageTransferMessage, a.TransactionID, shape.Variables{
		shape.VarTransferRequest: shape.TextOf(a.Body), contract.VarIncomingTransferID: a.TransferID, contract.VarPayee: a.Payee,
		contract.VarHold: contract.Result{Outcome: contract.Done, Source: shape.SourceScheme}, contract.VarVersion: a.Version,
	}, a.TransferID)
	if err != nil {
		return err
	}
	if a.Life > 0 {
		m.PatienceSeconds = min(m.PatienceSeconds, int(a.Life/time.Second))
	}
	_, err = in.Inbox.Receive(ctx, m)
	return err
}

// TransactionAsked is another DFSP's request to pay. Body is that of POST /transactionRequests.
type TransactionAsked struct {
	Tenant, TransactionID string
	From                  string
	Body                  json.RawMessage
}

// TransactionAsked starts PayerTransactionRequest-{tenant}, once per transactionRequestId.
func (in *Inbound) TransactionAsked(ctx context.Context, a TransactionAsked) error {
	return in.start(ctx, sdk.OnceKey{Tenant: a.Tenant, API: APITransactionRequests, Key: a.TransactionID}, "PayerTransactionRequest-"+a.Tenant, a.Body, shape.Variables{
		contract.VarTenant: a.Tenant, contract.VarTransactionID: a.TransactionID, "initiatorFspId": a.From, "transactionRequest": shape.TextOf(a.Body),
	})
}

func (in *Inbound) start(ctx context.Context, key sdk.OnceKey, process string, body []byte, v shape.Variables) error {
	hash := sha256.Sum256(body)
	_, _, err := in.Engine.CreateOnce(ctx, sdk.Once{OnceKey: key, BodyHash: hash[:], ProcessID: process, Variables: v})
	return err
}
