package payment

import (
	"encoding/json"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

// Entry is one entry of a journal. The kinds are those of package record.
type Entry struct {
	Sequence  int32           `json:"sequence"`
	At        int64           `json:"at"` // ms since the epoch
	Kind      string          `json:"kind"`
	Name      string          `json:"name"`
	Ref       int32           `json:"ref"`
	Variables json.RawMessage `json:"variables"`
}

// EntryTerms is the name of the first entry, which has the [Terms].
const EntryTerms = "terms"

// Opens reports whether an entry is the first one of a payment's journal.
func (e Entry) Opens() bool {
	return e.Sequence == 1 && e.Kind == record.JournalClient && e.Name == EntryTerms
}

// The variables in which a flow states why it rejected a payment.
const (
	VarErrorCode    = "errorCode"
	VarErrorMessage = "errorMessage"
)

// Report is what a worker has found out in one delivery.
type Report struct {
	// Step is the entry of the delivery, and Closed is [Payment.Closed] after the report. With Owner, the key of the journal, the report
	// is appended even if its job is gone. The engine reads these three.
	Step   int32 `json:"step"`
	Closed bool  `json:"closed,omitempty"`
	Owner  int64 `json:"owner,omitempty"`

	Payer   *Payer   `json:"payerAtAcceptance,omitempty"`
	Due     *Due     `json:"due,omitempty"`
	Lookup  *Lookup  `json:"lookup,omitempty"`
	Results []Result `json:"results,omitempty"`
	// Audited is true if Results have every operation that ran before the restore.
	Audited bool `json:"audited,omitempty"`
	// ConfirmedVersion is the [Draft.Version] for whose amounts the places have confirmed Results. See [MayConfirmLegs].
	ConfirmedVersion *int `json:"confirmedVersion,omitempty"`
	// Expiry fails a payment that has waited too long for that audit. What the audit then finds is still completed.
	Expiry Rejection `json:"expiry,omitzero"`
	// Screening follows [Plan.Screen].
	Screening Screening `json:"screening,omitzero"`
	// Suspense sends credit legs to suspense accounts, by the leg's id.
	Suspense map[string]string `json:"suspense,omitempty"`
	Debts
	Asking
	Starts Starts `json:"starts,omitzero"`
	// Returns have their bookings.
	Returns []Return `json:"returns,omitempty"`
	// RefundReported follows [Plan.ReportRefund].
	RefundReported bool `json:"refundReported,omitempty"`
	// Claims follow [Plan.Claim].
	Claims []Claim `json:"claims,omitempty"`
	// Blocked is why the executor cannot continue without an operator.
	Blocked string `json:"blocked,omitempty"`
	Memos   []Memo `json:"memos,omitempty"`
}

// Debts is the part of a [Report] about money that accounts cannot pay.
type Debts struct {
	// Receivables has the ids of the debit legs that become receivables. CollectionEnded is true once none needs a further collection.
	Receivables     []string `json:"receivables,omitempty"`
	CollectionEnded bool     `json:"collectionEnded,omitempty"`
	// Stands stops the unwinding of a payment for which [CannotUnwind] holds.
	Stands bool `json:"stands,omitempty"`
	// Uncovered is the part of a late refund that its account no longer has. It becomes a receivable.
	Uncovered money.Amount `json:"uncovered,omitzero"`
	// UncoveredShares has the same for its further debits, by their ids.
	UncoveredShares map[string]money.Amount `json:"uncoveredShares,omitempty"`
}

// Lookup is what the places have said about the legs of one version of the draft.
type Lookup struct {
	Version   int                    `json:"version,omitempty"`
	Legs      map[string]LookedUpLeg `json:"legs,omitempty"`
	Atomic    bool                   `json:"atomic,omitempty"`
	Rejection *Rejection             `json:"rejection,omitempty"`
	// Identities and Attributes are as in [Lookups].
	Identities map[string]string            `json:"identities,omitempty"`
	Attributes map[string]map[string]string `json:"attributes,omitempty"`
	// AccountAttributes is as in [Lookups].
	AccountAttributes map[string]map[string]string `json:"accountAttributes,omitempty"`
	// Systems has the further account system of each unplaced leg, by its id. The other unplaced legs are at the default one.
	Systems map[string]string `json:"systems,omitempty"`
	// Partial is true if the lookup continues with the other legs.
	Partial bool `json:"partial,omitempty"`
}

// LookedUpLeg is what a place has said about one leg. A leg that is rejected has an account if its party was found.
type LookedUpLeg struct {
	Account  string       `json:"account,omitempty"`
	Name     string       `json:"name,omitempty"`
	Quoted   money.Amount `json:"quoted,omitzero"`
	Route    string       `json:"routeWithAccountNumber,omitempty"`
	Rejected bool         `json:"rejected,omitempty"`
	// Rail is the first one of a route that has found the party.
	Rail string `json:"rail,omitempty"`
	// RailCharge, Institution and Markup are as in [Leg]. Deferred is true if the quote follows the hooks.
	RailCharge  money.Amount `json:"railCharge,omitzero"`
	Institution string       `json:"institution,omitempty"`
	Markup      money.Amount `json:"markup,omitzero"`
	Deferred    bool         `json:"deferred,omitempty"`
	// CentsAccount gets a negative Markup that has rounded a loan's payout down. Its key is one that exports mask.
	CentsAccount string `json:"centsAccountNumber,omitempty"`
	// Submits is true if the payee's rail takes submissions.
	Submits bool `json:"submits,omitempty"`
	// Disbursement and Escrow are as in [Leg].
	Disbursement bool `json:"disbursement,omitempty"`
	Escrow       bool `json:"escrow,omitempty"`
	// Cost prices a [Conversion].
	Cost money.Amount `json:"cost,omitzero"`
}

// Result is news about one operation.
type Result struct {
	Reference string  `json:"reference"`
	Finding   Finding `json:"finding"`
	Outcome
	// Return goes with FoundDone, if the place has undone the operation since.
	Return *Return `json:"return,omitempty"`
	// Busy goes with FoundParked, if the place works and has no capacity.
	Busy bool `json:"busy,omitempty"`
	// Rechecked goes with FoundResumed or FoundJoined, if the parties were looked up again.
	Rechecked bool `json:"rechecked,omitempty"`
	// Step goes with FoundWithdrawn, and is that of the payment's [Rejection].
	Step string `json:"step,omitempty"`
	// Receipt goes with FoundPending in a notice. It becomes the provider's reference once the operation is done.
	Receipt string `json:"receipt,omitempty"`
	// Submission goes with FoundJoined and FoundSuspect.
	Submission string `json:"submission,omitempty"`
}

// Finding is the kind of news about an operation.
type Finding string

// The findings.
const (
	FoundDone     Finding = "done"
	FoundRejected Finding = "rejected"
	FoundPending  Finding = "pending"
	// FoundNotSent means that this delivery provably sent nothing.
	FoundNotSent Finding = "notSent"
	// FoundParked is FoundNotSent for an operation that waits for its place. FoundResumed ends that wait.
	FoundParked  Finding = "parked"
	FoundResumed Finding = "resumed"
	// FoundWithdrawn means that the operation is not at its place and must not be sent any more.
	FoundWithdrawn Finding = "withdrawn"
	// FoundLost means that the place has no trace of the operation, and that every request for it is past its deadline.
	FoundLost Finding = "lost"
	// FoundThrottled means that a rate limit has met the first request, whose outcome is unknown.
	FoundThrottled Finding = "throttled"
	// FoundOverdue means that the outcome is still unknown after the deadline.
	FoundOverdue Finding = "overdue"
	// FoundMissing means that an operator has decided done, and that the place has no trace of the operation.
	FoundMissing Finding = "missing"
	// FoundJoined means that a waiting payout is offered to a submission. FoundSuspect is the finding of an audit that it may have
	// gone out in one. See [Membership].
	FoundJoined  Finding = "joined"
	FoundSuspect Finding = "suspect"
	// FoundUnchanged means that the place does not contradict a resolved operation.
	FoundUnchanged Finding = "unchanged"
)

// The names of the signals.
const (
	// SignalCallback means that a place has news about an operation. It makes the executor query, and decides nothing.
	SignalCallback = "callback"
	// SignalDecision, followed by the id of the operator's action, is a [Decision].
	SignalDecision = "decision "
	// SignalRecovered brings what an operations store or an audit stream knows of the time after a backup.
	SignalRecovered = "recovered"
)

// Signal is the content of a signal entry.
type Signal struct {
	Reference string    `json:"reference,omitempty"`
	Decision  *Decision `json:"decision,omitempty"`
	// WhilePending is true if the decision was approved for an operation on which the provider is still working.
	WhilePending bool `json:"whilePending,omitempty"`
	// Revises is true if the decision is about a final payment. See [Revisable].
	Revises bool `json:"revises,omitempty"`
	// Notice is what a callback has proved to its rail. The executor uses it in place of a query.
	Notice       *Result       `json:"notice,omitempty"`
	Confirmation *Confirmation `json:"confirmation,omitempty"`
	// By is the operator who cancels the payment in its caller's place.
	By string `json:"by,omitempty"`
	// Action replaces that of a pending collection, after its payer has entered a one-time password.
	Action *Action `json:"action,omitempty"`
	// Returns are reports of what a rail has undone. Requery has the settlement query a done operation, which may have been returned.
	Returns []Return `json:"returns,omitempty"`
	Requery bool     `json:"requery,omitempty"`
	// Submission is news from the submission of a payout.
	Submission *SubmissionUpdate `json:"submissionUpdate,omitempty"`
	// Granted goes with [SignalGranted]. It is a signal so that the engine starts the settlement, whatever a worker has reported before.
	Granted *Granted `json:"granted,omitempty"`
	// Recovered is the payment as it was last seen before a restore.
	Recovered *Payment `json:"recovered,omitempty"`
	// Memos are what a callback has said to a rail that interprets it in its next call.
	Memos []Memo `json:"memos,omitempty"`
}

// Decision is an operator's word about an operation whose outcome is unknown.
type Decision = contract.OperatorDecision
