// Package rail is the contract between payhub and a rail: a scheme or provider that moves money to or from parties outside the hub.
//
// The author of a [Rail] supplies messages and a table of codes. payhub supplies idempotency, retries, polling, deadlines and the status:
//
//   - It calls Send once for each operation. After any result but Done, Rejected or NotSent, it calls Query until it knows the outcome.
//   - It calls Send again only if the rail is idempotent, or if Query returns None after the deadline of the earlier request.
//   - While the provider is down or busy, operations wait unsent. payhub probes it with a Query for a reference that it never sent.
//   - A callback makes it call Query at once.
//
// The one rule for the author: return Rejected only for a code that is known to mean that no money moved and none will. Return
// Unknown for silence, a timeout and every code that is not listed.
//
// A Rail is safe for concurrent use, and keeps no state about operations. It may also be a [PartyFinder], a [CallbackReader], a
// [BalanceReader], a [StatementReader], a [Listener], a [Recoverer], a [Registrar], an [Identifier], an [Authorizer], a [ChargeQuoter],
// a [Resumer], a [RuleDeclarer], a [Quoter], a [Canceller] and a [Submitter].
package rail

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

// Rail moves money to or from a party outside the hub.
type Rail interface {
	// Capabilities says what the rail can do. After an error it is called again.
	Capabilities(ctx context.Context) (Capabilities, error)
	// Send submits an operation. It must not send anything after the operation's deadline, at which ctx ends.
	Send(ctx context.Context, op Operation) Result
	// Query returns the outcome of an operation. It moves no money, and may be called for an operation that was never sent.
	Query(ctx context.Context, op Operation) Result
}

// Capabilities say what a rail can do. What is not listed is absent.
type Capabilities struct {
	Operations []Kind
	// Idempotent is true if the provider executes a reference at most once, however often it is sent.
	Idempotent bool
	// NeverNone is true if the provider cannot say that it has no such operation. After a restore, a payout that may have been sent is
	// then put in doubt, so that a callback or an operator can settle it.
	NeverNone bool
	// NoQuery is true if the provider has no status query, so that Query is always Unknown and each outcome is a [Push]. Set NeverNone too.
	NoQuery bool
	// QuotesCharge is true if the rail is a [ChargeQuoter].
	QuotesCharge bool
	// BankCodes names the list that the provider's bank codes come from, such as "BIC". A payment with a bank code falls back only to a
	// rail with the same list.
	BankCodes string
	// ListsFrom is the time from which a [Recoverer] lists every incoming payment. Unless it is zero, payhub checks that it does.
	ListsFrom time.Time
	// Statement is true if the rail is a [StatementReader], and this provider serves statements.
	Statement bool
	// Quotes is true if the rail is a [Quoter].
	Quotes bool
	// Cancels is true if the rail is a [Canceller].
	Cancels bool
	// Submissions is set if the rail is a [Submitter]. Its payouts then go out in submissions, but see [SubmissionRules.SinglePayouts].
	Submissions *SubmissionRules
	// Issuer names the provider that assigns references to incoming payments, such as "mpesa". A rail that reports them needs one.
	// A tenant is credited once for each issuer and reference, whatever its rails are called, so the name must never change. If the
	// provider's references are unique only within one account, include that account.
	Issuer string
	// Requires lists, by kind, the fields that the provider needs. payhub rejects a request or a batch that lacks one.
	// A refund needs those of a payout, unless there is an entry for [Refund].
	Requires map[Kind][]Field
	// PollEvery is the time between the first queries of a pending operation. payhub lengthens it as the operation gets older.
	// Zero means 5 seconds.
	PollEvery time.Duration
	// MaxPending is how long an operation may be pending before its payment is in doubt. Zero means 24 hours.
	MaxPending time.Duration
}

// Supports reports whether the rail has a kind of operation.
func (c Capabilities) Supports(kind Kind) bool { return slices.Contains(c.Operations, kind) }

// Kind says which way an operation moves money.
type Kind string

// The kinds.
const (
	Payout  Kind = "payout"  // pays the party
	Collect Kind = "collect" // takes money from the party
)

// Operation is one instruction to a rail.
type Operation struct {
	// Reference is payhub's name for the operation, of at most 128 bytes. It is the same in every call. See also [ShortReference].
	Reference string
	Kind      Kind
	Party     contract.Party
	Amount    money.Amount
	// Name and BankCode are those of Party, and Description is for its statement. Each may be empty.
	Name, BankCode, Description string
	// Instruction has both parties, the purpose and the attributes. It is nil outside a payment, as in a test.
	Instruction *contract.Instruction
	// SentAt is when payhub began to send it. Deadline is the time after which a request must not be sent or executed.
	SentAt, Deadline time.Time
	// CallbackURL makes payhub query the operation when it gets a POST. It is empty if the hub has no public address.
	CallbackURL string
	// ProviderReference is that of an earlier result, if there was one.
	ProviderReference string
	// ProviderRequestID is that of an earlier result with NoReceipt. It stays when a receipt replaces ProviderReference.
	ProviderRequestID string
	// Alias names a collection in at most 12 letters and digits. If the provider also reports the collection as an incoming payment,
	// send it as the account that is paid: payhub then credits the money once.
	Alias string
	// Incoming is true in the query that verifies an incoming payment by its ProviderReference. It is never sent.
	Incoming bool
	// Halts counts the attempts at a payout that this rail has rejected with Halted and ScopeOperation. A rail that only suspects a
	// passing cause can give up after a few.
	Halts int
	// Refunds is set in a payout that returns money which arrived on this rail. A rail may use its provider's refund for it.
	Refunds *Original
	// TransactionID is the id of its payment, for logs. It is empty outside a payment.
	TransactionID string
	// Payment is set for a [Quoter].
	Payment *Payment
}

// Original is a collection or an incoming payment. An incoming payment has no Reference.
type Original struct {
	Reference, ProviderReference string
	Amount                       money.Amount
}

// State is what a rail knows about an operation.
type State int

// The states. The zero value is Unknown, so that a forgotten case moves no money.
const (
	// Unknown means that the operation may or may not have been executed.
	Unknown State = iota
	// Done means that the money has moved.
	Done
	// Rejected means that no money has moved, and none will.
	Rejected
	// Pending means that the provider has accepted the operation and has not finished it.
	Pending
	// None is a result of Query: the provider has no such operation.
	None
	// NotSent is a result of Send: the request provably did not reach the provider.
	NotSent
	// Mismatch means that the provider reports something other than the operation, such as another amount. An operator has to decide it.
	Mismatch
	// Returned means that the money had moved, and that the provider has undone that in whole or in part. [Result.Return] says how.
	Returned
)

// String is the name of the state in the HTTP contract and in logs.
func (s State) String() string {
	names := map[State]string{
		Done: "done", Rejected: "rejected", Pending: "pending", None: "none", NotSent: "notSent", Mismatch: "mismatch", Returned: "returned",
	}
	if name, ok := names[s]; ok {
		return name
	}
	return "unknown"
}

// Result is what a rail says about an operation.
type Result struct {
	State State
	// Code says why an operation was rejected. Prefer the codes of package contract, which the payment API translates.
	Code contract.Code
	// Reason explains a rejection, or why the state is Unknown or NotSent. Callers and operators read it, so it has no personal data.
	Reason string
	// ProviderReference is the provider's own name for the operation, such as a receipt number.
	ProviderReference string
	// NoReceipt is true if ProviderReference names only the request, as the id of a prompt does. Account systems do not get it.
	NoReceipt bool
	// Charge is what the provider took by itself beside the amount.
	Charge money.Amount
	// Halted is set if the cause of a failure is the tenant's own account at the provider, and not the payment. payhub then sends the
	// payout again, on the next rail or later. Without a Scope it pauses all payouts until an operator resumes the rail, which is right
	// only for a credential that further requests would lock.
	Halted bool
	// Busy is set if a rate limit is the cause, and makes payhub slow down. It goes with NotSent only for the provider's own code. A bare
	// 429 is Unknown, because a gateway may send one after the provider has executed the request.
	Busy bool
	// Scope says what a failure concerns.
	Scope Scope
	// ResendFor goes with Unknown from Query, at a rail that is not idempotent in general. It is how long after SentAt the provider
	// surely drops a copy of this request. payhub sends copies within that time, and takes only Pending or Done from them.
	ResendFor time.Duration
	// Receipt goes with Pending from a callback that reports a success which no query confirms yet. It replaces ProviderReference
	// once the operation is done.
	Receipt string
	// Return goes with Returned.
	Return *Return
	// Action goes with Pending, from Send or Query of a collection.
	Action Action
	// ExpectedBy goes with Pending, from Send or Query. It is when the provider will have finished, such as its next banking day.
	// Until then payhub queries only after a callback or a cancellation, and [Capabilities.MaxPending] begins then. It counts up to
	// [MaxExpectation] after the sending, and a later result can postpone it by an hour or more.
	ExpectedBy time.Time
}

// MaxExpectation bounds [Result.ExpectedBy].
const MaxExpectation = 14 * 24 * time.Hour

// Return is a provider's undoing of an operation. payhub books it as a payment of its own, and the original stays COMMITTED.
type Return struct {
	// ID is the provider's name for the return, which payhub books once. Without one, an operation can have only one return.
	ID string
	// Amount is what came back, after any charge. A return without a valid amount goes to an operator.
	Amount money.Amount
	// Reason is for callers and operators, so it has no personal data.
	Reason string
	// Code is the provider's own code for the cause, such as AC04. It may be empty.
	Code string
	// Receipt is a reference that cannot be the ID, because other reports of the same return may have another. payhub uses it to
	// recognize a return that an operator has booked. It may be empty.
	Receipt string
}

// Scope says what a failure concerns. The zero value declares nothing.
type Scope string

// The scopes.
const (
	// ScopeOperation means that the provider works, and that no other operation is concerned.
	ScopeOperation Scope = "operation"
	// ScopeAmount goes with Halted, for a low float or a debit cap. Operations of the same kind and at least this amount wait for a
	// top-up or a backoff.
	ScopeAmount Scope = "amount"
	// ScopeKind goes with Halted, for a missing permission. Operations of the same kind wait for a backoff. A refund is a kind of its own.
	ScopeKind Scope = "kind"
	// ScopePlace means that the provider is unavailable, or rejects the credentials. Three such failures in a row make the rail down.
	ScopePlace Scope = "place"
)

// ScopeOfStatus returns ScopePlace for the HTTP statuses of an outage or a rejected credential. It declares nothing for the others.
func ScopeOfStatus(status int) Scope {
	switch status {
	case http.StatusUnauthorized, http.StatusServiceUnavailable, http.StatusGatewayTimeout:
		return ScopePlace
	}
	return ""
}

// Unanswered turns the failure of a query's own request into its result. That the query was not sent says nothing about the operation.
func Unanswered(failure Result) Result {
	return Result{Reason: failure.Reason, Scope: failure.Scope, Busy: failure.Busy}
}

// Executed is the result of an operation that the provider reports as executed for an amount: Done, or Mismatch if that is not the
// operation's. Pass the zero value for an amount that cannot be read.
func Executed(op Operation, providerReference string, moved money.Amount) Result {
	if moved == op.Amount {
		return Result{State: Done, ProviderReference: providerReference}
	}
	reported := moved.String()
	if moved.Currency == "" {
		reported = "an invalid amount"
	}
	reason := fmt.Sprintf("the provider reports %s, and the payment is for %s", reported, op.Amount)
	return Result{State: Mismatch, Reason: reason, ProviderReference: providerReference}
}
