package contract

import "encoding/json"

// ActionBook accounts for the rows of statements that have a break. Each target has a [Booking].
const ActionBook ActionKind = "book"

// MessageReconciliationArchive carries what a reconciliation has stored into the log. No flow waits for it.
const MessageReconciliationArchive = "payhub-reconciliation"

// BookingKind says what the row of a statement is.
type BookingKind string

// The kinds of bookings.
const (
	BookMatch    BookingKind = "match"     // the row is that of an existing payment
	BookCredit   BookingKind = "credit"    // it is an incoming payment whose notification was lost
	BookDebit    BookingKind = "debit"     // it is a customer's payout that was made outside the hub
	BookReturn   BookingKind = "return"    // it undoes a payment
	BookCharge   BookingKind = "charge"    // it is the provider's charge, or a tax
	BookTransfer BookingKind = "transfer"  // it is a top-up, a sweep, interest or a payment made outside the hub
	BookWriteOff BookingKind = "write-off" // it is a loss or a gain
	BookEndRule  BookingKind = "end-rule"  // the rule that was made with the break books no later statement
	BookReversal BookingKind = "reversal"  // the booking of the break was wrong, and no longer counts
)

// NamesPayment reports whether the row becomes that of a payment. The other kinds are entries of the day's journal.
func (k BookingKind) NamesPayment() bool {
	return k == BookMatch || k == BookCredit || k == BookDebit || k == BookReturn
}

// Booking is what an operator has decided about one difference to a statement.
type Booking struct {
	Kind BookingKind `json:"kind"`
	// Row is the id of the row, and empty if the difference is that a row is missing. Key is the reference that it is stored under.
	Row string `json:"id,omitempty"`
	Key string `json:"key,omitempty"`
	// Place and Day are those of the position. Amount is negative for money that has left it.
	Place  string `json:"place,omitempty"`
	Day    string `json:"day,omitempty"`
	Amount Amount `json:"amount,omitzero"`
	// Text is the row's description.
	Text string `json:"descriptionText,omitempty"`
	// Reference finds the payment: its id for a match or a debit, its receipt for a credit, and the provider's id for a return.
	Reference string       `json:"reference,omitempty"`
	Rule      *BookingRule `json:"rule,omitempty"`
	// Reverses is the kind of the booking that a reversal undoes. The other fields are then that booking's.
	Reverses BookingKind `json:"reverses,omitempty"`
	// Reversals counts the bookings of the difference that were reversed before its break opened.
	Reversals int `json:"reversals,omitempty"`
	// Set is the break's part in a match of several rows and payments. Such a booking has no Reference.
	Set *MatchSet `json:"set,omitempty"`
}

// MatchSet is one break's part in a match. The rows of all parts add up to their payments, less the charge.
type MatchSet struct {
	// ID is the same in all parts, and Breaks is their number. The match counts only while each part is booked.
	ID     string       `json:"id"`
	Breaks int          `json:"breaks"`
	Rows   []MatchedRow `json:"rows"`
	// Payments and Charge are in the first part. Charge is what the provider has kept, as a positive decimal.
	Payments []MatchedPayment `json:"payments,omitempty"`
	Charge   string           `json:"charge,omitempty"`
}

// MatchedRow is a row in a [MatchSet]. Its fields are those of a [Booking].
type MatchedRow struct {
	ID     string `json:"id"`
	Key    string `json:"key"`
	Day    string `json:"day"`
	Amount string `json:"amount"`
}

// MatchedPayment is a payment in a [MatchSet]. Amount is negative for money that has left the position.
type MatchedPayment struct {
	TransactionID string `json:"transactionId"`
	Amount        string `json:"amount"`
}

// BookingRule books later rows in the same way, if they have the same place, currency and direction.
type BookingRule struct {
	// Text must be part of the description, in any case. Limit is the largest amount of one row.
	Text  string `json:"descriptionText"`
	Limit string `json:"limit"`
}

// The actions on statements. Each target has a [StatementTarget].
const (
	// ActionWithdrawStatement takes a statement out of the reconciliation.
	ActionWithdrawStatement ActionKind = "withdraw-statement"
	// ActionAcceptStatement reconciles a day with the held statement of its first target. Further targets are those that it replaces.
	ActionAcceptStatement ActionKind = "accept-statement"
)

// StatementTarget is a statement that is accepted, replaced or withdrawn.
type StatementTarget struct {
	// Run is the reconciliation that holds it or has stored it, and Name that of its file.
	Run  string `json:"reconciliationId"`
	Name string `json:"name,omitempty"`
	// Held is set for the one that is accepted.
	Held *HeldStatement `json:"held,omitempty"`
	// OpenBreaks counts those that it had at the request. Breaks are the first of them.
	OpenBreaks int              `json:"openBreaks"`
	Breaks     []StatementBreak `json:"breaks,omitempty"`
}

// StatementBreak is an open break that a withdrawal may clear.
type StatementBreak struct {
	ID     string `json:"breakId"`
	Kind   string `json:"kind"`
	Amount Amount `json:"amount"`
}

// HeldStatement is what an approver compares with the provider's own records.
type HeldStatement struct {
	// By is who has sent it. Checksum is the SHA-256 of the file, and empty if the statement is read from its rail.
	By       string `json:"by"`
	Checksum string `json:"checksum,omitempty"`
	// Options are those that it was sent with, and Layout is the saved layout that it is read with. Each is a JSON object.
	Options json.RawMessage `json:"options"`
	Layout  json.RawMessage `json:"layout,omitempty"`
	Rows    int64           `json:"rows"`
	// Totals are the sums of its positive rows and of its negative rows, for each currency.
	Totals   []Amount      `json:"totals,omitempty"`
	Balances []HeldBalance `json:"balances,omitempty"`
	// NewAccounts are on no earlier statement of its rail.
	NewAccounts []string `json:"newAccounts,omitempty"`
}

// HeldBalance is the balance of an account before and after the rows of a held statement.
type HeldBalance struct {
	Account string `json:"account,omitempty"`
	Opening Amount `json:"opening"`
	Closing Amount `json:"closing"`
}
