package ops

import (
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// Transfer is a payment, or a request for one (TransactionRequests). Amounts are decimal text. State is the truth of the
// ledgers, see flows/contract; a request's is one of contract.RequestState.
type Transfer struct {
	TransactionID string `json:"transactionId"`
	InstanceKey   int64  `json:"processInstanceKey,string"`
	ClientRef     string `json:"clientRefId"`
	CorrelationID string `json:"clientCorrelationId,omitempty"` // the caller's own id: the idempotency key
	Tenant        string `json:"tenantId"`
	PayeeTenant   string `json:"payeeTenantId"`
	Payer         string `json:"payer"` // type:id
	Payee         string `json:"payee"`
	Amount        string `json:"amount"`
	Currency      string `json:"currency"`
	// Request says that it is a request to pay, or a refund: Details.TransferID is the payment that it led to.
	Request     bool   `json:"request,omitempty"`
	State       string `json:"state"`
	Reason      string `json:"reason,omitempty"`
	HasIncident bool   `json:"hasIncident"` // its flow, or one that this has called, waits for a person
	StartedAt   int64  `json:"startedAt"`
	ChangedAt   int64  `json:"changedAt"`
	EndedAt     int64  `json:"endedAt,omitempty"`
	// Late says what has changed about it after its end; nil when nothing has. State and Reason are of now.
	Late  *Late  `json:"late,omitempty"`
	Steps []Step `json:"steps,omitempty"`
	// Details are what else is known.
	Details TransferDetails `json:"details"`
	// Payment is the payment as package journal reads it, and nil for a request. Its terms lack the callback token.
	Payment *payment.Payment `json:"-"`
	// Imported is true if another system has made the payment, so that the hub's books have nothing of it.
	Imported bool `json:"-"`
}

// HasJournal reports whether Payment is the fold of its journal. EndedAt is then when it became final. Otherwise the store has only some
// variables, so the engine knows more of the terms and of the history.
func (t *Transfer) HasJournal() bool { return t.Payment != nil && t.Payment.History.Length > 0 }

// TransferDetails is what is known of a payment beside its head line.
type TransferDetails struct {
	Payer TransferParty `json:"payer"`
	Payee TransferParty `json:"payee"`
	// Debit is what the payment costs its payer, fees included. It is absent if the flow does not record that.
	Debit contract.Amount `json:"debit,omitzero"`
	// Legs are the debits and credits of a payment with legs.
	Legs []payment.Line `json:"legs,omitempty"`
	// Code says why it was rejected: one of contract.Codes.
	Code string `json:"code,omitempty"`
	// Movements are what was asked of ledgers, with the keys and references there, in the order of a payment.
	Movements []Movement `json:"movements,omitempty"`
	// QuoteID is the scheme's, of the quote.
	QuoteID string `json:"quoteId,omitempty"`
	// FailedAttempts counts attempts of workers that failed.
	FailedAttempts int64 `json:"failedAttempts"`

	Initiator     string `json:"initiator,omitempty"`
	InitiatorType string `json:"initiatorType,omitempty"`
	Scenario      string `json:"scenario,omitempty"`
	AuthType      string `json:"authType,omitempty"`
	Note          string `json:"note,omitempty"`
	BatchID       string `json:"batchId,omitempty"`
	BatchRow      int    `json:"batchRow,omitempty"` // of the file, from 1, when a batch started it
	Institution   string `json:"registeringInstitutionId,omitempty"`
	// Original is the payment that a refund gives back.
	Original string `json:"originalTransactionId,omitempty"`
	// TransferID is the payment that a request led to.
	TransferID string `json:"transferId,omitempty"`
	Lineage
	// Summary is nil in a [PaymentRecord].
	Summary *TransferSummary `json:"summary,omitempty"`
}

// Lineage says where a payment with legs comes from, and what its rail has undone since.
type Lineage struct {
	// Kind says what a payment with legs is for, and CreatedBy names the key, user or rail that ordered it.
	Kind      string `json:"kind,omitempty"`
	CreatedBy string `json:"createdBy,omitempty"`
	// StartedBy is the payment whose flow has started this one, and Grant the named grant under which it did.
	StartedBy string `json:"startedBy,omitempty"`
	Grant     string `json:"grant,omitempty"`
	// Granted are the payments that its flow and its hooks have started under named grants.
	Granted []string `json:"granted,omitempty"`
	// RequestID is the X-Request-Id of the response that has accepted the payment, and TraceID is that of its trace.
	RequestID string `json:"requestId,omitempty"`
	TraceID   string `json:"traceId,omitempty"`

	Returns []payment.ReturnLine `json:"returns,omitempty"`
	// ReturnOf is the payment that a return undoes.
	ReturnOf string `json:"returnOf,omitempty"`
	// Suspense is set by [Store.AddSuspense].
	Suspense []Suspense `json:"suspense,omitempty"`
}

// TransferParty is one side of a payment. The fee is between a party and its own institution.
type TransferParty struct {
	Type        string `json:"partyIdType"`
	ID          string `json:"partyId"`
	FSP         string `json:"dfspId"`
	Account     string `json:"account,omitempty"`
	Fee         string `json:"fee,omitempty"`
	FeeCurrency string `json:"feeCurrency,omitempty"`
	Name        string `json:"name,omitempty"`
	BankCode    string `json:"bankCode,omitempty"`
}

// Movement is an operation at a ledger.
type Movement struct {
	Operation contract.Operation `json:"operation"`
	Tenant    string             `json:"tenantId"` // whose ledger
	Key       string             `json:"key"`      // the idempotency key that it was sent with
	contract.Result
	// Leg, Rail and State are set for a payment with legs. An atomic transfer executes all legs, and names none.
	Leg   string `json:"leg,omitempty"`
	Rail  string `json:"rail,omitempty"`
	State string `json:"state,omitempty"`
	// Resendable is true if an operator can decide resend.
	Resendable bool `json:"resendable,omitempty"`
}

// OperationOf returns the operation that the hub has admitted for a movement. It is nil if only a flow has reported the movement.
func (t *Transfer) OperationOf(m Movement) *payment.Operation {
	if t.Payment == nil {
		return nil
	}
	return t.Payment.AdmittedOperation(m.Key)
}
