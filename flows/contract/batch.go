package contract

import "github.com/payhub/payhub/flows/contract/money"

// JobBatchPay brings a batch of payments on by one step: BatchStep → BatchProgress. It is served by hub/internal/orders/batch.
const JobBatchPay = "hub.batch.pay"

// JobBatchPayers stores the accounts of a batch's payers. It takes a BatchPayersRequest and has no result. It is served by
// hub/internal/orders/batch.
const JobBatchPayers = "hub.batch.payers"

// BatchPayersRequest is the request of JobBatchPayers.
type BatchPayersRequest struct {
	Tenant string     `json:"tenant"`
	Batch  BatchOrder `json:"batch"`
}

// The variables of the flow batch, beside VarTenant. It has no transactionId: its rows are payments, it is none.
const (
	VarBatch    = "batch"    // BatchOrder
	VarProgress = "progress" // BatchProgress
)

// VarBatchRow is the row of the file that a payment comes from, from 1. Only payments that a batch started have it.
const VarBatchRow = "batchRow"

// BatchPart is how many rows one instance of batch-part holds.
const BatchPart = 100

// BatchOrder is what a batch was asked for. It never changes. The rows are in instances of batch-part.
type BatchOrder struct {
	ID            string         `json:"id"`            // derives from the tenant and the caller's id
	CorrelationID string         `json:"correlationId"` // the caller's own id: the idempotency key
	File          string         `json:"file"`          // names the rows: a hash of them
	FileName      string         `json:"fileName"`
	Purpose       string         `json:"purpose"`
	Institution   string         `json:"institution"` // X-Registering-Institution-ID
	Program       string         `json:"program"`     // X-Program-ID
	CallbackURL   string         `json:"callbackUrl"`
	Payments      int            `json:"payments"` // rows
	Amounts       []money.Amount `json:"amounts"`  // what the rows come to, one for each currency
	TakenAt       int64          `json:"takenAt"`  // ms since 1970 UTC

	// Checksum is a hash of the file as it was sent. Unlike File, it does not depend on the tenant's routes.
	Checksum string `json:"checksum,omitempty"`
	// CreatedBy is the key or user that sent the file.
	CreatedBy string `json:"createdBy,omitempty"`
	// ExecuteAt is when the first row may start, in ms since 1970 UTC; 0 means at once.
	ExecuteAt int64 `json:"executeAt,omitempty"`
	// Draft is true if an operator has prepared the batch. It is held until a second user approves it.
	Draft bool `json:"draft,omitempty"`
	// Retry is set if the rows have failed in another batch. They keep their numbers.
	Retry *BatchRetry `json:"retry,omitempty"`

	Labels BatchLabels `json:"callerLabels,omitzero"`

	// Submitted is the whole file if only its new rows were approved. File, Payments and Amounts are then those of the new rows,
	// which keep their numbers.
	Submitted *BatchFile `json:"submitted,omitempty"`
}

// BatchLabels are the caller's own values. Exports mask them as they do those of a payment.
type BatchLabels struct {
	Metadata map[string]string `json:"metadata,omitempty"`
}

// BatchRetry links a retry to the batches in which its rows have failed.
type BatchRetry struct {
	// Of has the id of the file's own batch first, and that of the last attempt last.
	Of []string `json:"of"`
	// Since is when the file was accepted, in ms since 1970 UTC.
	Since int64 `json:"since"`
	// Risks are the earlier attempts in spite of which an approver has the rows paid again.
	Risks []BatchRisk `json:"risks,omitempty"`
}

// BatchRisk is an attempt at a row whose payee may keep some of the money, or may still get it.
type BatchRisk struct {
	Row int `json:"row"`
	// Attempt is the id of the payment. Outcome is unconfirmed or returnedInPart.
	Attempt string `json:"attempt"`
	Outcome string `json:"outcome"`
}

// BatchFile has the fields of a [BatchOrder] that describe its rows.
type BatchFile struct {
	File     string         `json:"file"`
	Payments int            `json:"payments"`
	Amounts  []money.Amount `json:"amounts"`
}

// AsSubmitted returns the order with the duplicates that were skipped.
func (o BatchOrder) AsSubmitted() BatchOrder {
	if f := o.Submitted; f != nil {
		o.File, o.Payments, o.Amounts, o.Submitted = f.File, f.Payments, f.Amounts, nil
	}
	return o
}

// BatchRow is one payment of a batch.
type BatchRow struct {
	Row         int    `json:"row"`       // in the file, from 1, without the line of names
	RequestID   string `json:"requestId"` // the caller's, unique in the file
	Payer       Party  `json:"payer"`
	Payee       Party  `json:"payee"`
	PayeeTenant string `json:"payeeTenant"`
	Amount      Amount `json:"amount"`
	Note        string `json:"note,omitempty"`
	PayerName   string `json:"payerName,omitempty"`
	PayeeName   string `json:"payeeName,omitempty"`
	BankCode    string `json:"bankCode,omitempty"` // of the payee's bank, on a rail
	// PayeeAddress has the JSON name that masks cover.
	PayeeAddress Address `json:"address,omitzero"`
	// NamesDefault is true if PayeeTenant is a Mojaloop tenant's default payee, and the file has named it.
	NamesDefault bool `json:"namesDefault,omitempty"`
	// ResolvedFrom is set if the tenant's directory has given the payer or the payee.
	ResolvedFrom ResolvedFrom `json:"resolvedFrom,omitzero"`
	// SupersededBy is the id of a failed payment that the row repeats, and that has succeeded late. The row's own payment must then
	// move no money. It is set when the row starts, and is not stored.
	SupersededBy string `json:"-"`
	// PayerAtAcceptance is set when a row starts whose payer was found earlier, and is not stored with the row.
	PayerAtAcceptance *BatchPayer `json:"-"`
	// PayeeAtAcceptance is the same for the holder of the payee. It is the zero value if none was found.
	PayeeAtAcceptance BatchPayer `json:"-"`
}

// BatchPayer is the account that a row's payer had when the batch was accepted. It is the zero value if the payer had none.
type BatchPayer struct {
	Account string `json:"account,omitempty"`
	Name    string `json:"name,omitempty"`
}

// BatchProgress is how far a batch has come.
type BatchProgress struct {
	Started int        `json:"started"` // rows whose payments are started: the first so many
	Open    []int      `json:"open"`    // those of them whose payments have not ended, and are not in Pending
	Sums    []BatchSum `json:"sums"`    // of those that have
	Pause   int        `json:"pause"`   // seconds until the next step; 0 goes on at once
	Over    bool       `json:"over"`    // every payment has ended

	// Unpaid are the first rows that ended in another state than COMMITTED. They spare a search for duplicates the reading of the others.
	Unpaid []int `json:"unpaid,omitempty"`

	// Pending are the rows that a rail has accepted, and whose end no step has seen. Each run of consecutive rows is two varints: its
	// distance from the last run, and its length. It is empty before data format 5.
	Pending []byte `json:"pending,omitempty"`
	// Samples counts the steps that have read some of the pending rows, so that each step reads others.
	Samples int `json:"samples,omitempty"`
}

// BatchSum is what the payments in one state and currency come to.
type BatchSum struct {
	State    State        `json:"state"`
	Payments int          `json:"payments"`
	Amount   money.Amount `json:"amount"`
}

// BatchStep asks for the next step of a batch.
type BatchStep struct {
	Tenant   string        `json:"tenant"`
	Batch    BatchOrder    `json:"batch"`
	Progress BatchProgress `json:"progress"`
}

// BatchStart is what the hub sets when it starts the flow batch.
type BatchStart struct {
	Tenant   string        `json:"tenantId"`
	Batch    BatchOrder    `json:"batch"`
	Progress BatchProgress `json:"progress"`
}

// BatchRows is what an instance of batch-part holds.
type BatchRows struct {
	Rows []BatchRow `json:"rows"`
}

// BatchNews is what the hub sets when it starts batch-news, which tells a caller how far a batch is.
type BatchNews struct {
	Tenant   string        `json:"tenantId"`
	Callback CallbackOrder `json:"callback"`
	News     CallbackNews  `json:"news"`
}
