package gsma

import "github.com/payhub/payhub/flows/contract"

// AccountID is one identifier of an account, e.g. {msisdn 27713803912}.
type AccountID struct {
	Key   string `json:"key"`
	Value string `json:"value"`
}

// Transaction is the resource of that name, as far as it is used. Its status is free text; Completed and Failed are what
// providers agree on, everything else is on its way.
type Transaction struct {
	Reference    string      `json:"transactionReference,omitempty"`
	Requesting   string      `json:"requestingOrganisationTransactionReference,omitempty"`
	Status       string      `json:"transactionStatus,omitempty"`
	Amount       string      `json:"amount"`
	Currency     string      `json:"currency"`
	Type         string      `json:"type,omitempty"`
	DebitParty   []AccountID `json:"debitParty"`
	CreditParty  []AccountID `json:"creditParty"`
	Description  string      `json:"descriptionText,omitempty"`
	CreationDate string      `json:"creationDate,omitempty"`
}

// The states of a request and of a transaction.
const (
	Pending   = "pending"
	Completed = "completed"
	Failed    = "failed"
)

// RequestState is what a provider says of a request that it deals with asynchronously.
type RequestState struct {
	ServerCorrelationID string `json:"serverCorrelationId"`
	Status              string `json:"status"`
	NotificationMethod  string `json:"notificationMethod,omitempty"` // callback or polling
	ObjectReference     string `json:"objectReference,omitempty"`    // of what came out of it
	PollLimit           int    `json:"pollLimit,omitempty"`          // how often the state may be asked for; 0 is no limit
	Error               *Error `json:"error,omitempty"`
}

// Error is the error object of the API. It is an error.
type Error struct {
	Category    string `json:"errorCategory"`
	Code        string `json:"errorCode"`
	Description string `json:"errorDescription,omitempty"`
}

// Error gives category, code and description.
func (e *Error) Error() string { return "gsma: " + e.Category + ": " + e.Code + ": " + e.Description }

// CodeDuplicate is the error code of a request whose correlation id was used before.
const CodeDuplicate = "duplicateRequest"

// link is the answer of responses/{clientCorrelationId}.
type link struct {
	Link string `json:"link"`
}

// AccountStatus is whether an account takes part in transactions.
type AccountStatus struct {
	Status    string `json:"accountStatus"` // available, unavailable, unregistered
	SubStatus string `json:"subStatus,omitempty"`
}

// Available is the status of an account that takes transactions.
const Available = "available"

// Answer is what is known of a transaction: Done (completed), Rejected (it failed, and will not happen), None (the provider has no
// trace of the request; the same may be sent again), or Unknown. Accepted says that the provider has it and is not done.
type Answer struct {
	contract.Result
	Accepted            bool
	ServerCorrelationID string
	PollLimit           int
	// Declined says that this one request was refused, and that the provider shows no trace of it (Rejected) or could not be asked for one
	// (Unknown). A repeat may be taken.
	Declined bool
	// Moved is the amount of a completed or reversed transaction, as the provider reports it.
	Moved contract.Amount
	// Reversed goes with Rejected if the money had moved, under the reference Receipt, and has come back.
	Reversed bool
	Receipt  string
	// Cause is why the outcome is unknown. It may be nil.
	Cause error `json:"-"`
}

// judge says what a transaction's status means.
func judge(t Transaction) Answer {
	switch t.Status {
	case Completed:
		done := contract.Result{Outcome: contract.Done, Reference: t.Reference, Source: "scheme"}
		return Answer{Result: done, Moved: contract.Amount{Value: t.Amount, Currency: t.Currency}}
	case "reversed":
		undone := contract.Result{Outcome: contract.Rejected, Code: contract.CodeOther, Source: "scheme"}
		undone.Reason = "the provider has the transaction as reversed"
		return Answer{Result: undone, Reversed: true, Receipt: t.Reference, Moved: contract.Amount{Value: t.Amount, Currency: t.Currency}}
	case Failed, "declined":
		return Answer{Result: contract.Result{Outcome: contract.Rejected, Code: contract.CodeOther, Source: "scheme", Reason: "the provider has the transaction as " + t.Status}}
	}
	return Answer{Result: pendingResult, Accepted: true}
}

var pendingResult = contract.Result{Outcome: contract.Unknown, Source: "scheme", Reason: "the transaction is still pending at the provider"}
