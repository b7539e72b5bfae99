package ops

import "github.com/payhub/payhub/flows/contract"

// Reconciliation is the report of one comparison of a tenant's day with its books and, optionally, with a statement.
type Reconciliation struct {
	ID     string `json:"id"`
	Tenant string `json:"tenantId"`
	// Date is the day, such as 2026-05-31, in TimeZone.
	Date     string `json:"date"`
	TimeZone string `json:"timeZone"`
	// By is the operator who started the run, or "schedule".
	By string `json:"by"`
	// DryRun reports that nothing but the report is stored.
	DryRun    bool                `json:"dryRun"`
	Statement *StatementOptions   `json:"statement,omitempty"`
	State     ReconciliationState `json:"state"`
	// Error is why the run failed.
	Error     string `json:"error,omitempty"`
	CreatedAt int64  `json:"createdAt"`
	EndedAt   int64  `json:"endedAt,omitempty"`
	// Phase is what a running reconciliation does now, and Processed how many items that phase has handled.
	Phase     string `json:"phase,omitempty"`
	Processed int64  `json:"processed,omitempty"`
	// Result is set when the state is CLEAN or BREAKS.
	Result *ReconciliationResult `json:"result,omitempty"`
	// Held is set if the run has failed only because its statement needs an operator's decision.
	Held *StatementHold `json:"held,omitempty"`
	// Accepts is the held run whose statement this one has, for an approved action.
	Accepts string `json:"accepts,omitempty"`
	// Withdraws are the runs whose statements an operator action withdraws, or replaces with this run's. Approved reports that a second
	// operator has agreed. The pointer keeps the struct comparable.
	Withdraws *[]string `json:"withdraws,omitempty"`
	Approved  bool      `json:"approved,omitempty"`
	// Withdrawn reports that its own statement has been withdrawn or replaced since.
	Withdrawn bool `json:"withdrawn,omitempty"`
}

// WithdrawnRuns returns the runs of Withdraws, if there are any.
func (r Reconciliation) WithdrawnRuns() []string {
	if r.Withdraws == nil {
		return nil
	}
	return *r.Withdraws
}

// StatementHold is why a statement was not stored.
type StatementHold struct {
	// NewAccounts are on no earlier statement of the rail, and KnownAccounts are.
	NewAccounts   []string `json:"newAccounts,omitempty"`
	KnownAccounts []string `json:"knownAccounts,omitempty"`
	// Statement is set if it needs an approval. The store keeps the file for that, unless FromRail is set.
	Statement *contract.HeldStatement `json:"statement,omitempty"`
	FromRail  bool                    `json:"fromRail,omitempty"`
	// Replaces are the statements that it would replace.
	Replaces []contract.StatementTarget `json:"replaces,omitempty"`
	// AcceptedAs is the run that has stored it since.
	AcceptedAs string `json:"acceptedAs,omitempty"`
}

// ReconciliationState is the state of a run.
type ReconciliationState string

// The states of a run. All but the first are final.
const (
	ReconciliationRunning ReconciliationState = "RUNNING"
	ReconciliationClean   ReconciliationState = "CLEAN"
	ReconciliationBreaks  ReconciliationState = "BREAKS"
	ReconciliationFailed  ReconciliationState = "FAILED"
)

// StatementOptions describe a scheme's or provider's statement file.
type StatementOptions struct {
	// Name is the file's name.
	Name string `json:"name,omitempty"`
	// Layout names a saved layout, which the other options change.
	Layout string `json:"layout,omitempty"`
	// Columns maps names such as id, amount and status to the file's headings, or to positions such as #9. Common headings need no entry.
	Columns map[string]string `json:"columns,omitempty"`
	// Currency is that of rows which name none.
	Currency string `json:"currency,omitempty"`
	// Directions maps the file's direction marks, such as S and H, to in or out. DateOrder is dmy or mdy.
	Directions map[string]string `json:"directions,omitempty"`
	DateOrder  string            `json:"dateOrder,omitempty"`
	// Reference is a template such as IMPS-{ref}-*, which marks the part of a cell that is the payment's reference.
	Reference string `json:"reference,omitempty"`
	// Ignore and End are beginnings of cells. They mark the rows that are no movements, and the first row below the table.
	Ignore []string `json:"ignore,omitempty"`
	End    string   `json:"end,omitempty"`
	// Headings are those of the file that a layout was saved from, if it fits only files with the same header.
	Headings []string `json:"headings,omitempty"`
	TableNotation
	// Covers narrows the payments that must be on the statement: incoming, outgoing, external.
	Covers []string `json:"covers,omitempty"`
	// Rail is the id of the one rail whose payments must be on it. Without it, that follows from the payments that its rows match.
	Rail string `json:"rail,omitempty"`
	// Account names the rail's account at its provider. In a file with several accounts, it selects one.
	Account string `json:"account,omitempty"`
	// KnownAccountsOnly holds a file that would add an account to its rail.
	KnownAccountsOnly bool `json:"knownAccountsOnly,omitempty"`
	// NewAccount lets a file add an account to its rail where uploads need an approval.
	NewAccount bool `json:"newAccount,omitempty"`
	// Replace withdraws the day's earlier statements of the same account, for a file that corrects them.
	Replace bool `json:"replace,omitempty"`
	// Window selects the rows of one settlement window.
	Window string `json:"window,omitempty"`
	// SaveAs saves the options from Columns to Rail under a name. They then apply to the tenant's later files with these headings.
	SaveAs string `json:"saveAs,omitempty"`
}

// ReconciliationResult sums up a finished run.
type ReconciliationResult struct {
	// Payments counts the tenant's payments that started on the day.
	Payments int64 `json:"payments"`
	// InFlight counts those that were not compared because they are not final.
	InFlight int64 `json:"inFlight"`
	// AtCutoff counts those that are not on the statement, and may be on that of an adjacent day.
	AtCutoff int64               `json:"atCutoff"`
	Breaks   int64               `json:"breaks"`
	ByKind   map[BreakKind]int64 `json:"breaksByKind"`
	// Raised counts the breaks that this run put into the exception queue.
	Raised int64            `json:"raised"`
	Totals []CurrencyTotals `json:"totals"`
	// Carried counts the payments of earlier days that ended on the day and were compared, and Cleared the open breaks that the run closed.
	Carried int64 `json:"carried"`
	Cleared int64 `json:"cleared"`
	// Uncovered counts the day's committed payments with other institutions that the run's statement is not about, and that no other has.
	// It is zero on a day without any statement.
	Uncovered int64 `json:"uncovered"`
	// Statement is set if the run had one.
	Statement *StatementSummary `json:"statement,omitempty"`
	// Warnings name what could not be checked.
	Warnings []string `json:"warnings"`
}

// CurrencyTotals are the totals of a day in one currency. Debits and credits are those of the tenant's customers, net of reversals.
type CurrencyTotals struct {
	Currency     string `json:"currency"`
	HubDebits    Sum    `json:"hubDebits"`
	HubCredits   Sum    `json:"hubCredits"`
	BooksDebits  Sum    `json:"booksDebits"`
	BooksCredits Sum    `json:"booksCredits"`
	// BooksFees is the net of the fees that flows posted; negative when customers paid them.
	BooksFees     Sum `json:"booksFees"`
	Statement     Sum `json:"statement"`
	StatementFees Sum `json:"statementFees"`
}

// Sum is a number of movements and their amount as decimal text.
type Sum struct {
	Count  int64  `json:"count"`
	Amount string `json:"amount"`
}

// BreakKind classifies a break.
type BreakKind string

// The kinds of breaks.
const (
	BreakMissingInBooks     BreakKind = "missing-in-books"
	BreakMissingInStatement BreakKind = "missing-in-statement"
	BreakMissingInHub       BreakKind = "missing-in-hub"
	BreakDuplicate          BreakKind = "duplicate"
	BreakDifferentAmount    BreakKind = "different-amount"
	BreakDifferentAccount   BreakKind = "different-account"
	BreakDifferentState     BreakKind = "different-state"
	BreakStaleHold          BreakKind = "stale-hold"
	BreakDifferentDirection BreakKind = "different-direction"
	BreakWrongTotal         BreakKind = "wrong-total"
	BreakBalanceGap         BreakKind = "balance-gap"
	BreakSuspense           BreakKind = "suspense-difference"
)

// BreakKinds lists every kind.
func BreakKinds() []BreakKind {
	return []BreakKind{
		BreakMissingInBooks, BreakMissingInStatement, BreakMissingInHub, BreakDuplicate, BreakDifferentAmount, BreakDifferentAccount,
		BreakDifferentState, BreakStaleHold, BreakDifferentDirection, BreakWrongTotal, BreakBalanceGap, BreakSuspense,
	}
}

// Break is a disagreement between the hub and the books or a statement.
type Break struct {
	// Number is its position in the report, from 1.
	Number int64     `json:"number"`
	Kind   BreakKind `json:"kind"`
	// Source is what the hub was compared with: books or statement.
	Source string `json:"source"`
	// Side is debit, credit, fee or hold for the books, and empty for a statement.
	Side string `json:"side,omitempty"`
	// TransactionID is the payment's, or the id that the source gives to a payment that the hub does not have.
	TransactionID string `json:"transactionId"`
	InstanceKey   int64  `json:"processInstanceKey,string,omitempty"`
	// State, Amount and Currency are the hub's; FoundAmount and FoundCurrency are the source's.
	State         string `json:"state,omitempty"`
	Amount        string `json:"amount,omitempty"`
	Currency      string `json:"currency,omitempty"`
	FoundAmount   string `json:"foundAmount,omitempty"`
	FoundCurrency string `json:"foundCurrency,omitempty"`
	// Place is the books, or the rail or tenant that a statement is about.
	Place string `json:"place,omitempty"`
	// Compensable reports that the payee of an ABORTED payment was paid, and that the payer can still be debited for it.
	Compensable bool `json:"compensable,omitempty"`
	// Account is the one in the books.
	Account string `json:"account,omitempty"`
	// Evidence locates the postings, the hold or the lines of the statement.
	Evidence string `json:"evidence,omitempty"`
	Detail   string `json:"detail"`
	// Item is set for a difference to a statement that can be booked.
	Item *BreakItem `json:"item,omitempty"`
	// Fingerprint is the same in every run that finds this break.
	Fingerprint string `json:"fingerprint"`
	// InboxKey is its entry in the exception queue, and Open reports whether the break waits for an operator.
	InboxKey string `json:"inboxKey,omitempty"`
	Open     bool   `json:"open"`
}

// BreakItem is the row that a break is about, or the lack of one.
type BreakItem struct {
	// Row is the row's id, and Key the reference that it is stored under. Place and Day are those of the position.
	Row   string `json:"id,omitempty"`
	Key   string `json:"key"`
	Place string `json:"place"`
	Day   string `json:"day"`
	// Amount is what the provider has beyond the hub. Direction is the row's: in, out, or empty if its statement does not say.
	Amount    string `json:"amount"`
	Currency  string `json:"currency"`
	Direction string `json:"direction,omitempty"`
	// Date, Text, Account and Receipt are as the statement has them.
	Date    string `json:"date,omitempty"`
	Text    string `json:"descriptionText,omitempty"`
	Account string `json:"account,omitempty"`
	Receipt string `json:"reference,omitempty"`
	// Bookings are those that fit, the likeliest first.
	Bookings []contract.BookingKind `json:"bookings"`
	// OpenRows are those of the break's payment that it does not explain. LacksRow reports that none of its rows is its movement.
	OpenRows []contract.MatchedRow `json:"openRows,omitempty"`
	LacksRow bool                  `json:"lacksRow,omitempty"`
	// StaleBooking is the break whose booking has become wrong, and must be reversed.
	StaleBooking string `json:"staleBooking,omitempty"`
	// NamedOriginal is the payment that the row of a return names, although the return is booked on another one.
	NamedOriginal string `json:"namedOriginal,omitempty"`
	// Reversals counts the earlier bookings of the difference that were reversed.
	Reversals int `json:"reversals,omitempty"`
}

// BreakSource is the Source of the messages by which breaks enter the exception queue.
const BreakSource = "reconciliation"
