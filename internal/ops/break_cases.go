package ops

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/payhub/payhub/flows/contract"
)

// BreakCase is a break from the run that finds it until it is resolved.
type BreakCase struct {
	// ID is the break's fingerprint.
	ID     string `json:"id"`
	Tenant string `json:"tenantId"`
	// Date is the day whose run found it first, and Run the latest run that found it.
	Date     string     `json:"date"`
	Run      string     `json:"reconciliationId"`
	State    BreakState `json:"state"`
	Owner    string     `json:"owner,omitempty"`
	OpenedAt int64      `json:"openedAt"`
	ClosedAt int64      `json:"closedAt,omitempty"`
	// ClosedBy is the operator who closed it, or the run that cleared it.
	ClosedBy string `json:"closedBy,omitempty"`
	// Break is as the latest run found it.
	Break Break `json:"break"`
	// Actions are those that fit the break now: dismiss, and compensate or refund where these would make the records agree.
	Actions []contract.InboxAction `json:"actions"`
	// Booked reports that its difference has a booking. That of a dismissed break can still get one.
	Booked bool `json:"booked"`
	// Reversed reports that the booking was reversed. The difference then has a new break.
	Reversed bool `json:"reversed,omitempty"`
	// Notes are set for a single break, oldest first.
	Notes []BreakNote `json:"notes,omitempty"`
}

// BreakState is the state of a break.
type BreakState string

// The states of a break.
const (
	BreakOpen    BreakState = "OPEN"
	BreakCleared BreakState = "CLEARED" // a later run found that the records agree
	BreakClosed  BreakState = "CLOSED"  // by an operator
)

// BreakNote is what an operator did about a break, or wrote about it.
type BreakNote struct {
	ActionID string `json:"actionId"`
	At       int64  `json:"at"`
	By       string `json:"by"`
	// What is note, assign, dismiss, compensate, refund or the kind of a booking.
	What     string `json:"what"`
	Assignee string `json:"assignee,omitempty"`
	Text     string `json:"text"`
}

// BreakCases reads the breaks of all runs.
type BreakCases struct{ store *Store }

// NewBreakCases returns the breaks of a store.
func NewBreakCases(s *Store) BreakCases { return BreakCases{s} }

var caseList = listing[BreakCase]{
	columns: "record, id, tenant, day, run, state, owner, inbox_key, opened_at, closed_at, closed_by, " +
		"EXISTS (SELECT 1 FROM bookings WHERE break_id = break_cases.id), " +
		"EXISTS (SELECT 1 FROM bookings WHERE break_id = break_cases.id AND step = 'reversal')",
	table: "break_cases", key: "seq",
	sorts: map[string]order{"openedAt": {column: "opened_at"}, "date": {"day", true}}, first: "openedAt",
	scan: func(r row, c *BreakCase) error {
		var inboxKey string
		err := scanJSON(r, &c.Break, &c.ID, &c.Tenant, &c.Date, &c.Run, &c.State, &c.Owner, &inboxKey,
			&c.OpenedAt, &c.ClosedAt, &c.ClosedBy, &c.Booked, &c.Reversed)
		c.Break.InboxKey, c.Break.Open = inboxKey, c.State == BreakOpen
		c.Actions = actionsFor(c.Break)
		return err
	},
}

// actionsFor offers to move money only through the break's entry in the exception queue, which checks the payment again.
func actionsFor(b Break) []contract.InboxAction {
	actions := []contract.InboxAction{}
	if !b.Open {
		return actions
	}
	paid := b.InboxKey != "" && b.Kind == BreakDifferentState && b.State == string(contract.Aborted)
	if paid && b.Compensable {
		actions = append(actions, contract.InboxCompensate)
	}
	if paid && b.Side == "credit" {
		actions = append(actions, contract.InboxRefund)
	}
	return append(actions, contract.InboxDismiss)
}

// BreakFilter selects breaks. Empty fields match all.
type BreakFilter struct {
	Tenant, Date, State, Kind, Source, Place, TransactionID, Owner string
	// Unassigned selects those without an owner.
	Unassigned bool
	// OpenedBefore is in ms since the epoch.
	OpenedBefore int64
}

// List lists breaks, sorted by openedAt or date.
func (b BreakCases) List(ctx context.Context, f BreakFilter, p Page) (List[BreakCase], error) {
	states := []BreakState{BreakOpen, BreakCleared, BreakClosed}
	if f.State != "" && !slices.Contains(states, BreakState(f.State)) {
		return List[BreakCase]{}, fmt.Errorf("%w: the state of a break is one of %v, not %q", ErrFilter, states, f.State)
	}
	if f.Kind != "" && !slices.Contains(BreakKinds(), BreakKind(f.Kind)) {
		return List[BreakCase]{}, fmt.Errorf("%w: the kind of a break is one of %v, not %q", ErrFilter, BreakKinds(), f.Kind)
	}
	var c condition
	c.equal("tenant", f.Tenant)
	c.equal("day", f.Date)
	c.equal("state", f.State)
	c.equal("kind", f.Kind)
	c.equal("source", f.Source)
	c.equal("place", f.Place)
	c.equal("transaction_id", f.TransactionID)
	c.equal("owner", f.Owner)
	c.within("opened_at", Period{To: f.OpenedBefore})
	if f.Unassigned {
		c.where("owner = ''")
	}
	return list(ctx, b.store, caseList, c, p)
}

// Find returns those of up to 1000 breaks that exist, without their notes.
func (b BreakCases) Find(ctx context.Context, ids []string) ([]BreakCase, error) {
	if len(ids) == 0 {
		return nil, nil
	}
	var c condition
	c.among("id", ids)
	found, err := list(ctx, b.store, caseList, c, Page{Limit: mostRows, Ascending: true})
	return found.Items, err
}

// Get returns a break with its notes, or ErrNotFound.
func (b BreakCases) Get(ctx context.Context, id string) (c BreakCase, err error) {
	err = b.store.one(ctx, "SELECT "+caseList.columns+" FROM break_cases WHERE id = ?", []any{id}, func(r row) error {
		return caseList.scan(r, &c)
	})
	if err != nil {
		return c, err
	}
	c.Notes, err = allJSON[BreakNote](ctx, b.store, "SELECT record FROM break_notes WHERE break_id = ? ORDER BY noted_at, action_id", id)
	return c, err
}

// allJSON reads a column that holds JSON.
func allJSON[T any](ctx context.Context, s *Store, query string, args ...any) (all []T, err error) {
	err = s.each(ctx, query, args, func(r row) error {
		all = append(all, *new(T))
		return scanJSON(r, &all[len(all)-1])
	})
	return all, err
}

// EachOpen visits a tenant's open breaks. It leaves out those of other runs that have not ended, whose statement is not stored yet.
func (b BreakCases) EachOpen(ctx context.Context, tenant, run string, visit func(*BreakCase) error) error {
	var c condition
	c.where("state = 'OPEN' AND tenant = ?", tenant)
	c.where("NOT EXISTS (SELECT 1 FROM reconciliations AS r WHERE r.id = break_cases.run AND r.state = 'RUNNING' AND r.id <> ?)", run)
	return eachPage(ctx, b.store, caseList, c, "", visit)
}

// CountOpen counts a tenant's open breaks of a day and of earlier days.
func (b BreakCases) CountOpen(ctx context.Context, tenant, date string) (n int64, err error) {
	const query = "SELECT count(*) FROM break_cases WHERE state = 'OPEN' AND tenant = ? AND day <= ?"
	err = b.store.one(ctx, query, []any{tenant, date}, func(r row) error { return r.Scan(&n) })
	return n, err
}

// OpenOnStatements counts a tenant's open differences to statements, by day.
func (b BreakCases) OpenOnStatements(ctx context.Context, tenant string) (map[string]int64, error) {
	const query = "SELECT day, count(*) FROM break_cases WHERE state = 'OPEN' AND tenant = ? AND source = 'statement' GROUP BY day"
	return b.store.countBy(ctx, query, tenant)
}

// PaymentsWithoutRows returns the ids of the payments that the statements of a place lack, also if their breaks were dismissed.
func (b BreakCases) PaymentsWithoutRows(ctx context.Context, tenant, place string) (map[string]bool, error) {
	const query = "SELECT transaction_id FROM break_cases WHERE state <> 'CLEARED' AND tenant = ? AND place = ? AND kind = ?"
	return b.store.setOf(ctx, query, tenant, place, string(BreakMissingInStatement))
}

// setOf reads a query for ids.
func (s *Store) setOf(ctx context.Context, query string, args ...any) (map[string]bool, error) {
	ids := map[string]bool{}
	return ids, s.each(ctx, query, args, func(r row) error {
		var id string
		err := r.Scan(&id)
		ids[id] = true
		return err
	})
}

// countBy reads a query for a text and a count.
func (s *Store) countBy(ctx context.Context, query string, args ...any) (map[string]int64, error) {
	counts := map[string]int64{}
	return counts, s.each(ctx, query, args, func(r row) error {
		var name string
		var n int64
		err := r.Scan(&name, &n)
		counts[name] = n
		return err
	})
}

// putCase opens a break that a run has found. One that was cleared opens again, and one that an operator has closed stays closed.
// seq orders the breaks that were opened at the same time.
func (t *transaction) putCase(run Reconciliation, b Break, seq int64, record string) {
	t.exec(`INSERT INTO break_cases (id, seq, tenant, day, run, kind, source, place, transaction_id, state, owner, inbox_key, opened_at,
		closed_at, closed_by, record) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, 'OPEN', '', ?, ?, 0, '', ?)
		ON CONFLICT (id) DO UPDATE SET run = excluded.run, place = excluded.place, record = excluded.record, inbox_key = excluded.inbox_key,
		state = 'OPEN', closed_at = 0, closed_by = '' WHERE break_cases.state <> 'CLOSED'`,
		b.Fingerprint, seq, run.Tenant, run.Date, run.ID, string(b.Kind), b.Source, b.Place, b.TransactionID, b.InboxKey,
		run.CreatedAt, record)
	if b.Item != nil && !b.Open { // a dismissed break can still be booked, so its difference must be current
		t.exec("UPDATE break_cases SET run = ?, record = ? WHERE id = ?", run.ID, record, b.Fingerprint)
	}
}

// closeCaseOfMessage closes the break whose entry has left the exception queue.
func (t *transaction) closeCaseOfMessage(status contract.InboundStatus) {
	by := ""
	for _, step := range status.Steps {
		by = firstOf(step.By, by)
	}
	if by == BreakSource { // the run that dismissed the entry clears the break
		return
	}
	t.exec("UPDATE break_cases SET state = 'CLOSED', closed_at = ?, closed_by = ? WHERE inbox_key <> '' AND inbox_key = ? AND state = 'OPEN'",
		status.Resolved.UnixMilli(), by, status.Key)
}

// noteAction applies what an action has done to breaks.
func (t *transaction) noteAction(record contract.ActionRecord, at int64) {
	action := record.Action
	for _, item := range record.Result.Items {
		if !item.Done || item.Break == "" {
			continue
		}
		note := BreakNote{ActionID: action.ID, At: at, By: action.By, What: "note", Text: action.Reason}
		switch {
		case action.Kind == contract.ActionAssignBreak:
			note.What, note.Assignee = "assign", action.Assignee
		case action.Kind == contract.ActionSettle:
			note.What = string(action.Settle)
		case action.Kind == contract.ActionBook && item.Booking != nil:
			note.What = string(item.Booking.Kind)
			putBooking(t, action, item.ActionTarget, at)
		}
		note.apply(t, item.Break)
		text, _ := json.Marshal(note) // strings and numbers only
		t.exec("INSERT INTO break_notes (break_id, action_id, noted_at, record) VALUES (?, ?, ?, ?) ON CONFLICT DO NOTHING",
			item.Break, action.ID, at, string(text))
	}
}

// apply changes a break as the note says.
func (n BreakNote) apply(t *transaction, id string) {
	switch n.What {
	case "note":
	case "assign":
		t.exec("UPDATE break_cases SET owner = ? WHERE id = ?", n.Assignee, id)
	default:
		t.exec("UPDATE break_cases SET state = 'CLOSED', closed_at = ?, closed_by = ? WHERE id = ? AND state = 'OPEN'", n.At, n.By, id)
	}
}
