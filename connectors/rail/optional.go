package rail

import (
	"context"
	"net/http"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

// PartyFinder is a Rail that can look up a party before money moves.
type PartyFinder interface {
	// FindParty returns the party's name with Done, or Rejected if the party cannot be paid or charged. After any other state it is
	// called again. [BankCodeOf] gives the party's bank.
	FindParty(ctx context.Context, party contract.Party) (name string, result Result)
}

// ChargeQuoter is a Rail that knows its provider's charge before money moves. It sets [Capabilities.QuotesCharge].
type ChargeQuoter interface {
	// QuoteCharge returns Done with the [Result.Charge] that the operation will have, in its currency, or Rejected if the provider would
	// reject it. After any other state it is called again. The operation has no reference yet.
	QuoteCharge(ctx context.Context, op Operation) Result
}

// Canceller is a Rail whose provider can stop a pending payout. It sets [Capabilities.Cancels].
type Canceller interface {
	// Cancel requests that the provider not execute the operation. It returns nil once the provider has the request, also if that is
	// too late. It is called again before each query, so it must be idempotent. It says nothing about the outcome: payhub releases
	// the money only if a query or a push then returns Rejected.
	Cancel(ctx context.Context, op Operation) error
}

// CallbackReader is a Rail whose provider says something in a callback that no query returns. Other rails need no such code.
type CallbackReader interface {
	// ReadCallback returns what a request to op.CallbackURL, or one segment below it, proves, and may query the provider to confirm it.
	// The request's body is in body. payhub has checked the secret in the address.
	//
	// payhub stores Done, Rejected and Mismatch, and uses them in place of a query. Done overrides the others. Of Pending it keeps the
	// provider's reference, and Unknown makes it query.
	ReadCallback(ctx context.Context, op Operation, r *http.Request, body []byte) Result
}

// Identifier is a Rail that says which system it calls. If that changes, open payments wait until an operator confirms the move,
// because another system would execute their requests again.
type Identifier interface {
	// Identity returns the provider's address, and the tenant's account there if one address serves several.
	Identity() (address, account string)
}

// Resumer is a Rail that stops some requests by itself after a result that is Halted, such as queries that would lock its credential.
type Resumer interface {
	// Resume is called on each node after an operator has resumed the rail. It must not block.
	Resume()
}

// BalanceReader is a Rail that knows the tenant's float: the money at the provider that payouts draw on.
type BalanceReader interface {
	// Balance returns the float with Done. With Pending it follows through [Hub.SetBalance], and None means that it is never known.
	Balance(ctx context.Context) (money.Amount, Result)
}

// Listener is a Rail whose provider calls payhub about something other than an operation, such as a paybill payment.
type Listener interface {
	// Listen returns the handler of the requests below [Hub.URL], with that prefix removed. payhub calls it once, before it uses the
	// rail, if the rail has incomingKeys.
	Listen(hub Hub) http.Handler
}

// Hub is what a [Listener] can ask of payhub.
type Hub interface {
	// URL is the public address of the rail's handler. It has a secret, and is empty if the hub has no public address.
	URL() string
	// Accepts reports false if the payment would go to suspense. Use it where the provider asks before it takes the customer's money.
	Accepts(ctx context.Context, payment Incoming) bool
	// Receive stores a payment durably, and credits each provider's reference once. Acknowledge the payment only if it returns nil.
	Receive(ctx context.Context, payment Incoming) error
	// SetBalance reports the float.
	SetBalance(available money.Amount)
	// Halt pauses the rail's payouts, as [Result.Halted] does without a scope.
	Halt(ctx context.Context, reason string)
}

// Incoming is money that has arrived without a request from payhub.
type Incoming struct {
	// ProviderReference is the provider's name for the payment, such as a receipt number. It must be unique for ever.
	ProviderReference string
	// Payer may be masked.
	Payer contract.Party
	// Unverified has payhub query the payment, with [Operation.Incoming], and credit it only after Done. Such a report about a collection
	// is ignored, so a rail that also collects must be a [Recoverer].
	Unverified bool
	// PayerName, PayerBankCode and Description are for screening, statements and refunds. Each may be empty.
	PayerName, PayerBankCode, Description string
	// Account is what the customer typed. If it is the [Operation.Alias] of a collection, the money is that collection's.
	Account string
	Amount  money.Amount
	// PaidAt is the provider's own time of the payment, and never that of the report. After a restore, payhub needs it to tell new money
	// from a credit that an account system without a query may already have. It is zero if the provider gives none.
	PaidAt time.Time
}

// Recoverer is a [Listener] that can list incoming payments, so that payhub finds those whose notification was lost.
type Recoverer interface {
	// Received lists the payments that arrived in a period. It may include more, because each is credited once.
	Received(ctx context.Context, from, to time.Time) ([]Incoming, error)
}

// Registrar is a [Listener] whose address must be registered with the provider. payhub calls it only on an operator's command.
type Registrar interface {
	Register(ctx context.Context) error
}
