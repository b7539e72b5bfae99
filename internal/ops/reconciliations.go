package ops

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"
)

// ErrLeaseLost means that another node has taken over a reconciliation run.
var ErrLeaseLost = errors.New("operations store: another node has taken over the reconciliation")

// Reconciliations stores reconciliation runs and their breaks. A run writes them first, and the log gets a copy later. The nodes that
// share a store use it as a work queue: a run belongs to the node that holds its lease.
type Reconciliations struct{ store *Store }

// NewReconciliations returns the reconciliations of a store.
func NewReconciliations(s *Store) Reconciliations { return Reconciliations{s} }

// Lease is a node's claim on a run.
type Lease struct {
	ID string
	// Attempt counts the claims of the run, from 1.
	Attempt int64
}

// update runs write in a transaction.
func (s *Store) update(ctx context.Context, write func(*transaction)) error {
	ctx, cancel := context.WithTimeout(ctx, writeTime)
	defer cancel()
	if err := s.ready(ctx); err != nil {
		return fmt.Errorf("%w: %w", ErrUnavailable, err)
	}
	s.lock.Lock()
	defer s.lock.Unlock()
	t, err := s.begin(ctx)
	if err == nil {
		write(t)
		err = t.commit()
	}
	if err != nil && !errors.Is(err, ErrLeaseLost) {
		return fmt.Errorf("%w: %w", ErrUnavailable, err)
	}
	return err
}

// Add queues a run, unless one with its ID exists.
func (r Reconciliations) Add(ctx context.Context, run Reconciliation, statement []byte) error {
	report, err := json.Marshal(run)
	if err != nil {
		return err
	}
	return r.store.update(ctx, func(t *transaction) {
		added := false
		t.each(`INSERT INTO reconciliations (id, seq, tenant, day, state, created_at, attempt, lease_until, report)
			VALUES (?, ?, ?, ?, ?, ?, 0, 0, ?) ON CONFLICT DO NOTHING RETURNING id`,
			[]any{run.ID, rand.Int64(), run.Tenant, run.Date, string(run.State), run.CreatedAt, string(report)},
			func(row) error {
				added = true
				return nil
			})
		if added && len(statement) > 0 {
			t.exec("INSERT INTO reconciliation_files (run, content) VALUES (?, ?)", run.ID, statement)
		}
	})
}

// Claim leases the oldest unowned run of the tenants until a time, and discards the breaks of earlier attempts. It returns ErrNotFound if
// there is none.
func (r Reconciliations) Claim(ctx context.Context, tenants []string, now, until time.Time) (lease Lease, statement []byte, err error) {
	var c condition
	c.where("state = 'RUNNING' AND lease_until <= ?", now.UnixMilli())
	c.among("tenant", tenants)
	// A run must see the rows that the one before it has stored.
	c.where("tenant NOT IN (SELECT tenant FROM reconciliations WHERE state = 'RUNNING' AND lease_until > ?)", now.UnixMilli())
	const query = "SELECT id, attempt + 1, coalesce(content, statement) FROM reconciliations LEFT JOIN reconciliation_files ON run = id"
	err = r.store.one(ctx, query+c.sql()+" ORDER BY created_at, seq LIMIT 1", c.args, func(r row) error {
		return r.Scan(&lease.ID, &lease.Attempt, &statement)
	})
	if err != nil {
		return lease, nil, err
	}
	return lease, statement, r.store.update(ctx, func(t *transaction) {
		t.expectRow("UPDATE reconciliations SET attempt = attempt + 1, lease_until = ? WHERE id = ? AND attempt = ? AND state = 'RUNNING' AND lease_until <= ? RETURNING id",
			until.UnixMilli(), lease.ID, lease.Attempt-1, now.UnixMilli())
		t.exec("DELETE FROM day_items WHERE run = ?", lease.ID)
		t.exec("DELETE FROM breaks WHERE run = ?", lease.ID)
		t.exec("DELETE FROM statement_rows WHERE run = ?", lease.ID)
	})
}

// expectRow runs a statement at once, and fails with ErrLeaseLost unless it returns a row.
func (t *transaction) expectRow(text string, args ...any) {
	found := false
	t.each(text, args, func(row) error {
		found = true
		return nil
	})
	if !found {
		t.fail(ErrLeaseLost)
	}
}

// Save writes the state of a leased run, appends breaks and moves the end of the lease.
func (r Reconciliations) Save(ctx context.Context, lease Lease, until time.Time, run Reconciliation, breaks []Break) error {
	return r.store.update(ctx, func(t *transaction) { t.saveRun(lease, until, run, breaks) })
}

func (t *transaction) saveRun(lease Lease, until time.Time, run Reconciliation, breaks []Break) {
	t.expectRow("UPDATE reconciliations SET state = ?, lease_until = ?, report = ? WHERE id = ? AND attempt = ? RETURNING id",
		string(run.State), until.UnixMilli(), t.encode(run), lease.ID, lease.Attempt)
	if run.State != ReconciliationRunning {
		t.exec("UPDATE reconciliations SET statement = NULL WHERE id = ?", lease.ID)
	}
	awaitsApproval := run.Held != nil && run.Held.Statement != nil
	if run.State != ReconciliationRunning && !awaitsApproval {
		t.exec("DELETE FROM reconciliation_files WHERE run = ?", lease.ID)
	}
	// Consecutive numbers list a run's breaks in the order in which it has found them, and keep them together in the indexes.
	digest := sha256.Sum256(fmt.Append(nil, lease.ID, " ", lease.Attempt))
	first := int64(binary.BigEndian.Uint64(digest[:]) >> 2)
	for _, b := range breaks {
		record := t.encode(b)
		t.exec("INSERT INTO breaks (run, number, kind, fingerprint, inbox_key, record) VALUES (?, ?, ?, ?, ?, ?)",
			lease.ID, b.Number, string(b.Kind), b.Fingerprint, b.InboxKey, record)
		if !run.DryRun {
			t.putCase(run, b, first+int64(b.Number), record)
		}
	}
}

// Forget deletes the finished runs that were created before a time, with their statements, and the breaks that were closed before it.
func (r Reconciliations) Forget(ctx context.Context, before time.Time) error {
	const old = " FROM reconciliations WHERE created_at < ? AND state <> 'RUNNING'"
	args := []any{before.UnixMilli()}
	if n, _, err := r.store.count(ctx, "reconciliations", condition{text: []string{"created_at < ?"}, args: args}); n == 0 {
		return err
	}
	return r.store.update(ctx, func(t *transaction) {
		// An open break needs its row to be booked.
		const settled = old + " AND (tenant, day) NOT IN (SELECT tenant, day FROM break_cases WHERE state = 'OPEN' AND source = 'statement')"
		for _, table := range []string{"breaks", "statements", "statement_rows", "reconciliation_files", "day_items"} {
			t.exec("DELETE FROM "+table+" WHERE run IN (SELECT id"+settled+")", args...)
		}
		const closed = " FROM break_cases WHERE state <> 'OPEN' AND closed_at < ? AND opened_at < ?"
		t.exec("DELETE FROM break_notes WHERE break_id IN (SELECT id"+closed+")", args[0], args[0])
		t.exec("DELETE"+closed, args[0], args[0])
		t.exec("DELETE"+settled, args...)
	})
}

// scanJSON reads a column that holds JSON, and further columns.
func scanJSON(r row, into any, more ...any) error {
	var text string
	if err := r.Scan(append([]any{&text}, more...)...); err != nil {
		return err
	}
	return json.Unmarshal([]byte(text), into)
}

var reconciliationList = listing[Reconciliation]{
	columns: "report, EXISTS (SELECT 1 FROM statements WHERE statements.run = reconciliations.id)", table: "reconciliations", key: "seq",
	sorts: map[string]order{"createdAt": {column: "created_at"}, "date": {"day", true}}, first: "createdAt",
	scan: func(r row, run *Reconciliation) error {
		var stored bool
		err := scanJSON(r, run, &stored)
		run.Withdrawn = !stored && !run.DryRun && run.Result != nil && run.Result.Statement != nil
		return err
	},
}

// Get returns a run, or ErrNotFound.
func (r Reconciliations) Get(ctx context.Context, id string) (run Reconciliation, err error) {
	query := "SELECT " + reconciliationList.columns + " FROM reconciliations WHERE id = ?"
	err = r.store.one(ctx, query, []any{id}, func(r row) error { return reconciliationList.scan(r, &run) })
	return run, err
}

// HeldFile returns the statement of a run that waits for an approval, or ErrNotFound.
func (r Reconciliations) HeldFile(ctx context.Context, id string) (content []byte, err error) {
	err = r.store.one(ctx, "SELECT content FROM reconciliation_files WHERE run = ?", []any{id}, func(r row) error { return r.Scan(&content) })
	return content, err
}

// endHold links a held run to the one that has stored its statement, and deletes its file.
func endHold(t *transaction, id, acceptedAs string) {
	var run Reconciliation
	t.each("SELECT report FROM reconciliations WHERE id = ?", []any{id}, func(r row) error { return scanJSON(r, &run) })
	if run.Held == nil { // its retention has ended
		return
	}
	run.Held.AcceptedAs = acceptedAs
	t.exec("UPDATE reconciliations SET report = ? WHERE id = ?", t.encode(run), id)
	t.exec("DELETE FROM reconciliation_files WHERE run = ?", id)
}

// ReconciliationFilter selects runs. Empty fields match all.
type ReconciliationFilter struct{ Tenant, Date, State string }

// List lists runs, sorted by createdAt or date.
func (r Reconciliations) List(ctx context.Context, f ReconciliationFilter, p Page) (List[Reconciliation], error) {
	states := []ReconciliationState{ReconciliationRunning, ReconciliationClean, ReconciliationBreaks, ReconciliationFailed}
	if f.State != "" && !slices.Contains(states, ReconciliationState(f.State)) {
		return List[Reconciliation]{}, fmt.Errorf("%w: the state of a reconciliation is one of %v, not %q", ErrFilter, states, f.State)
	}
	var c condition
	c.equal("tenant", f.Tenant)
	c.equal("day", f.Date)
	c.equal("state", f.State)
	return list(ctx, r.store, reconciliationList, c, p)
}

var breakList = listing[Break]{
	columns: "record, EXISTS (SELECT 1 FROM break_cases WHERE id = fingerprint AND state = 'OPEN')", table: "breaks", key: "number",
	sorts: map[string]order{"number": {column: "number"}}, first: "number",
	scan: func(r row, b *Break) error {
		var open bool
		err := scanJSON(r, b, &open)
		b.Open = open
		return err
	},
}

// Breaks lists the breaks of a run, all or those of one kind.
func (r Reconciliations) Breaks(ctx context.Context, id string, kind BreakKind, p Page) (List[Break], error) {
	if kind != "" && !slices.Contains(BreakKinds(), kind) {
		return List[Break]{}, fmt.Errorf("%w: the kind of a break is one of %v, not %q", ErrFilter, BreakKinds(), kind)
	}
	var c condition
	c.where("run = ?", id)
	c.equal("kind", string(kind))
	return list(ctx, r.store, breakList, c, p)
}

// InboxKey returns the key under which a run has put a break into the exception queue, or "".
func (r Reconciliations) InboxKey(ctx context.Context, fingerprint string) (key string, err error) {
	err = r.store.each(ctx, "SELECT inbox_key FROM break_cases WHERE id = ?", []any{fingerprint}, func(r row) error {
		return r.Scan(&key)
	})
	return key, err
}

// OpenBreaks counts the breaks that wait for an operator. One in the exception queue counts for the tenant that it is listed under.
func (r Reconciliations) OpenBreaks(ctx context.Context) (byTenant map[string]int64, err error) {
	return r.store.countBy(ctx, `SELECT
		coalesce((SELECT min(m.tenant) FROM inbound AS m WHERE m.key = inbox_key AND inbox_key <> ''), tenant), count(*)
		FROM break_cases WHERE state = 'OPEN' GROUP BY 1`)
}
