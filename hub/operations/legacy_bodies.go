package operations

import (
	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/books/dayclose"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/hub/internal/orders/payroll"
	"github.com/payhub/payhub/internal/ops"
)

// These are the bodies of requests and responses as they were released. The API may send further fields.

// BatchPreview is what an approver reads. It has totals and rows only while the batch is held.
type BatchPreview struct {
	batch.Summary
	Totals []PreviewTotal `json:"totals"`
	// Rows are one page of the rows.
	Rows  []PreviewRow `json:"rows"`
	Pages int          `json:"pages"`
	// Review counts the marks of all rows, and has the payers. Notes say what was not read of the file. Each may be nil.
	Review *payroll.Review `json:"review,omitempty"`
	Notes  *batch.Notes    `json:"notes,omitempty"`
}

// PreviewTotal adds up the rows for one institution or rail, in one currency.
type PreviewTotal struct {
	PayeeFSP string       `json:"payeeFsp"`
	All      money.Amount `json:"all"`
	// New leaves out the duplicates.
	New money.Amount `json:"new"`
	// Float is absent unless a rail reports it. Short is true if it does not cover the new rows.
	Float contract.Amount `json:"float,omitzero"`
	Short bool            `json:"short,omitempty"`
	// FloatUnchecked is true if the rail was queried for its float, and has not given it.
	FloatUnchecked bool `json:"floatUnchecked,omitempty"`
}

// PreviewRow is a row with what its payee's place says. Holder and Code are empty if the place has no lookup or did not respond.
type PreviewRow struct {
	batch.HeldRow
	Holder string `json:"holder,omitempty"`
	// Code says why the place does not accept the payee.
	Code string `json:"code,omitempty"`

	Marks payroll.Marks `json:"marks,omitzero"`
}

// DayClose is the response of GET /api/v1/day-closes/{tenant}/{date}.
type DayClose struct {
	dayclose.Close
	// State is DRAFT, PENDING or SIGNED. Pending is the action that waits for the second signature; the figures are then its own.
	State   string                 `json:"state"`
	Pending *ops.Action            `json:"pending,omitempty"`
	Journal []dayclose.JournalLine `json:"journal"`
}

// DefinitionDetail is a process definition with what happens at its elements. Its model is at …/xml.
type DefinitionDetail struct {
	ops.Definition
	Elements []ops.ElementCount `json:"elements"`
}

// ErrorCode says what a code of a payment means, with the field names of Payment Hub EE.
type ErrorCode struct {
	ID          int    `json:"id"`
	Code        string `json:"errorCode"`
	Message     string `json:"errorMessage"`
	Type        string `json:"transactionType"`
	Recoverable bool   `json:"recoverable"` // the same payment may succeed later
}

// InstanceDetail is an instance with what it waits for.
type InstanceDetail struct {
	ops.Instance
	Variables     []ops.Variable     `json:"variables"`
	Incidents     []ops.Incident     `json:"incidents"`
	Jobs          []ops.Job          `json:"jobs"`
	Timers        []ops.Timer        `json:"timers"`
	Subscriptions []ops.Subscription `json:"subscriptions"`
	// Called are the instances that its call activities started.
	Called []ops.Instance `json:"called"`
}

// LedgerAccount is a customer's account in a built-in ledger.
type LedgerAccount struct {
	Account string `json:"account"`
	contract.AccountDetails
	Status    ams.Standing `json:"status"`
	Balance   string       `json:"balance"`
	Held      string       `json:"held"`
	Available string       `json:"available"`
}

// Place is the state of an account system or a rail. The backlog and a pause are those of the whole hub. The health and the last
// error are what the responding node has seen.
type Place struct {
	places.Status
	// Partial is true if the backlog may be larger: the operations store cannot be read, or has too many open payments to count.
	Partial bool `json:"partial,omitempty"`
}

// Rail is the health of a rail, with its payments that are not final. A node without an operations store counts none.
type Rail struct {
	places.Health
	Open    int `json:"open"`
	InDoubt int `json:"inDoubt"`
}

// ReconciliationRequest is the body of POST /api/v1/reconciliations.
type ReconciliationRequest struct {
	Tenant    string         `json:"tenantId"`
	Date      string         `json:"date"`
	Statement *StatementFile `json:"statement,omitempty"`
}

// StatementFile is the statement of a scheme, provider or bank.
type StatementFile struct {
	ops.StatementOptions
	// Content is base64 in JSON. Without it the statement is read from Rail.
	Content []byte `json:"content"`
}

// SubmissionFile is the file of a submission.
type SubmissionFile struct {
	Name      string `json:"name"`
	MediaType string `json:"mediaType"`
	Content   []byte `json:"content"`
	// Warning is set if the provider may already have the file.
	Warning string `json:"warning,omitempty"`
}

// TransferDetail is a payment with everything that is known about it.
type TransferDetail struct {
	ops.Transfer
	// Instances are those that work for it: its own, and those of the flows that it called.
	Instances []ops.Instance `json:"instances"`
	Incidents []ops.Incident `json:"incidents"`
	// Actions are what operators did about it.
	Actions []ops.Action `json:"actions"`
}

// Leftover is a webhook, a batch or a payment.
type Leftover struct {
	Kind   string `json:"kind"`
	ID     string `json:"id"`
	Detail string `json:"detail"`
}

// Leftovers is what the API keys of a name have set up, and what continues without them.
type Leftovers struct {
	Items []Leftover `json:"items"`
	// More is true if there are further ones, which are listed once these are stopped.
	More bool `json:"more"`
}
