package ops

import (
	"context"
	"encoding/json"
	"time"
)

// StatementSummary says what a statement was, and what became of its rows. Rows is the sum of Matched, Carried, Reported and the
// counts of Explained.
type StatementSummary struct {
	// Format is table, mpesa, mojaloop, camt or mt940. Layout names the saved layout that was used.
	Format string `json:"format"`
	Layout string `json:"layout,omitempty"`
	Window string `json:"window,omitempty"`
	// Places are those whose payments must be on it, the one with the most rows first. With Everywhere, all others' must be too.
	Places     []string `json:"places"`
	Everywhere bool     `json:"everywhere"`
	// Directed reports that it tells money in from money out, so that directions were compared.
	Directed bool  `json:"directed"`
	Rows     int64 `json:"rows"`
	Matched  int64 `json:"matched"`
	// Repeated counts those among Rows that an earlier statement has too.
	Repeated int64 `json:"repeated"`
	// Carried counts the rows of payments in flight, which a later run compares.
	Carried  int64 `json:"carried"`
	Reported int64 `json:"reported"`
	// OtherLines counts totals, balances, headings, notes and the rows of other settlement windows.
	OtherLines int64              `json:"otherLines"`
	Explained  []ExplainedRows    `json:"explained"`
	Balances   []StatementBalance `json:"balances"`
	// NewAccounts are those of its accounts that the earlier statements of its rail do not have.
	NewAccounts []string `json:"newAccounts,omitempty"`
	// Ignored are the first rows that its layout has marked as no movements, and IgnoredCount counts all. OtherLines includes them.
	Ignored      []IgnoredRow `json:"ignored,omitempty"`
	IgnoredCount int64        `json:"ignoredCount,omitempty"`
	// Headings are set if its layout fits only files with this header.
	Headings []string `json:"headings,omitempty"`
}

// IgnoredRow is a row of a table that is no movement according to its layout.
type IgnoredRow struct {
	Line int    `json:"line"`
	Text string `json:"descriptionText"`
}

// ExplainedRows are rows of one kind that need no payment: charge, interest, sweep, reversal, unsettled or booked.
type ExplainedRows struct {
	Kind     string `json:"kind"`
	Currency string `json:"currency"`
	// Sum is negative for money that left.
	Sum
}

// StatementBalance is a statement's balance in one currency before and after its rows.
type StatementBalance struct {
	Account  string `json:"account,omitempty"`
	Currency string `json:"currency"`
	Opening  string `json:"opening"`
	Closing  string `json:"closing"`
}

// StoredStatement is a statement that was compared. Later runs use its rows.
type StoredStatement struct {
	Run  string `json:"reconciliationId"`
	Date string `json:"date"`
	Name string `json:"name,omitempty"`
	// From and To bound the time for which it is complete, in ms since the epoch. Covers is as in StatementOptions.
	From    int64            `json:"from"`
	To      int64            `json:"to"`
	Covers  []string         `json:"covers,omitempty"`
	Summary StatementSummary `json:"summary"`
	// Fees are the sums of its fee column, as negative amounts.
	Fees []ExplainedRows `json:"fees,omitempty"`
	// StoredAt is when its run began. It is 0 for a statement of data format 3, whose rows have no ids.
	StoredAt int64 `json:"storedAt,omitempty"`
	// Accounts are those that it has rows or balances of.
	Accounts []StatementAccount `json:"accounts,omitempty"`
	// List reports that it is a list of payments, and no account's statement. The next list of its day replaces it.
	List bool `json:"list,omitempty"`
	// FeesIncluded reports that the amounts of its rows include their fees.
	FeesIncluded bool `json:"feesIncluded,omitempty"`
	// FeesExtra reports that its rows have moved their fees on top of their amounts.
	FeesExtra bool `json:"feesExtra,omitempty"`
	// Replaces are the runs whose statements it has replaced.
	Replaces []string `json:"replaces,omitempty"`
	// Repeats are the runs that have stored some of its rows before.
	Repeats []string `json:"repeats,omitempty"`
}

// StatementAccount is an account at a provider. Key is its name, or empty for a place's first account in a currency: files need not
// name that one.
type StatementAccount struct {
	Name     string `json:"account"`
	Currency string `json:"currency"`
	Key      string `json:"accountId"`
}

// StatementRow is a stored row. Key is that of its payment, or else the row's own reference.
type StatementRow struct {
	Run    string
	Number int64
	Key    string
	Record json.RawMessage
	// Entry is a digest of the provider's id of the entry; empty if it has none.
	Entry string
}

// Statements stores the statements that were compared, and the layouts that tenants have saved.
type Statements struct{ store *Store }

// NewStatements returns the statements of a store.
func NewStatements(s *Store) Statements { return Statements{s} }

// List returns a tenant's statements.
func (s Statements) List(ctx context.Context, tenant string) ([]StoredStatement, error) {
	return allJSON[StoredStatement](ctx, s.store, "SELECT record FROM statements WHERE tenant = ? ORDER BY run", tenant)
}

// Rows returns the rows of any tenant and run that have one of up to a few thousand keys.
func (s Statements) Rows(ctx context.Context, keys []string) ([]StatementRow, error) {
	if len(keys) == 0 {
		return nil, nil
	}
	var c condition
	c.among("key", keys)
	return s.rows(ctx, c.sql(), c.args...)
}

// Entries is like Rows, for the digests of entries.
func (s Statements) Entries(ctx context.Context, entries []string) ([]StatementRow, error) {
	if len(entries) == 0 {
		return nil, nil
	}
	var c condition
	c.where("entry <> ''")
	c.among("entry", entries)
	return s.rows(ctx, c.sql(), c.args...)
}

// RowsOf returns the next rows that a run has stored after a number.
func (s Statements) RowsOf(ctx context.Context, run string, after int64) ([]StatementRow, error) {
	return s.rows(ctx, " WHERE run = ? AND number > ? ORDER BY number LIMIT 500", run, after)
}

func (s Statements) rows(ctx context.Context, where string, args ...any) (rows []StatementRow, err error) {
	err = s.store.each(ctx, "SELECT run, number, key, entry, record FROM statement_rows"+where, args, func(r row) error {
		var found StatementRow
		var record string
		err := r.Scan(&found.Run, &found.Number, &found.Key, &found.Entry, &record)
		found.Record = json.RawMessage(record)
		rows = append(rows, found)
		return err
	})
	return rows, err
}

// AddRows stores rows of a leased run. They count once the run has finished.
func (s Statements) AddRows(ctx context.Context, lease Lease, rows []StatementRow) error {
	return s.store.update(ctx, func(t *transaction) {
		t.expectRow("UPDATE reconciliations SET attempt = attempt WHERE id = ? AND attempt = ? RETURNING id", lease.ID, lease.Attempt)
		for _, r := range rows {
			t.exec("INSERT INTO statement_rows (run, number, key, entry, record) VALUES (?, ?, ?, ?, ?)",
				lease.ID, r.Number, r.Key, r.Entry, string(r.Record))
		}
	})
}

// RunOutcome is what a finished run leaves for later runs and for the day close.
type RunOutcome struct {
	Figures DayFigures
	// Statement is nil if the run had none. Replaced are the runs whose statements it replaces or withdraws.
	Statement *StoredStatement
	Replaced  []string
	// Cleared are the open breaks whose records agree now.
	Cleared []string
}

// Finish stores the result of a leased run together with its outcome.
func (r Reconciliations) Finish(ctx context.Context, lease Lease, run Reconciliation, breaks []Break, outcome RunOutcome) error {
	return r.store.update(ctx, func(t *transaction) {
		t.saveRun(lease, time.UnixMilli(0), run, breaks)
		for _, id := range outcome.Cleared {
			// Its entry in the exception queue is dismissed, and the break gets a new one if it opens again.
			t.exec("UPDATE break_cases SET state = 'CLEARED', closed_at = ?, closed_by = ?, inbox_key = '' WHERE id = ? AND state = 'OPEN'",
				run.EndedAt, run.ID, id)
		}
		if run.Accepts != "" {
			endHold(t, run.Accepts, run.ID)
		}
		deleteStatements(t, outcome.Replaced)
		t.exec(`DELETE FROM day_items WHERE run IN
			(SELECT id FROM reconciliations WHERE tenant = ? AND day = ? AND id <> ? AND state <> 'RUNNING')`, run.Tenant, run.Date, run.ID)
		if outcome.Statement != nil {
			t.exec("INSERT INTO statements (run, tenant, record) VALUES (?, ?, ?)", run.ID, run.Tenant, t.encode(outcome.Statement))
		}
		if s := run.Statement; s != nil && s.SaveAs != "" {
			layout := s.AsLayout()
			if layout.Headings = nil; outcome.Statement != nil {
				layout.Headings = outcome.Statement.Summary.Headings
			}
			t.saveLayout(run.Tenant, layout)
		}
		t.exec(`INSERT INTO day_figures (tenant, day, read_at, record) VALUES (?, ?, ?, ?) ON CONFLICT (tenant, day)
			DO UPDATE SET read_at = excluded.read_at, record = excluded.record WHERE day_figures.read_at <= excluded.read_at`,
			run.Tenant, run.Date, outcome.Figures.ReadAt, t.encode(outcome.Figures))
	})
}

func deleteStatements(t *transaction, runs []string) {
	for _, run := range runs {
		t.exec("DELETE FROM statements WHERE run = ?", run)
		t.exec("DELETE FROM statement_rows WHERE run = ?", run)
	}
}

// encode returns a value as JSON, or fails the transaction.
func (t *transaction) encode(value any) string {
	text, err := json.Marshal(value)
	t.fail(err)
	return string(text)
}
