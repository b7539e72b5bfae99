package ops

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// WorkPage selects up to Limit rows, oldest first, that follow the row with some At and Seq.
type WorkPage struct {
	At, Seq int64
	Limit   int
}

// WorkRow is something that waits for an operator. At is when it arose, and Seq orders the rows of one list that have the same At.
type WorkRow[T any] struct {
	Row     T
	At, Seq int64
}

// The conditions that the counts and the lists of open work share.
const (
	isDoubt        = "kind = 'TRANSFER' AND state = 'IN_DOUBT'"
	isException    = "open = 1 AND source <> '" + BreakSource + "'"
	isOpenBreak    = "state = 'OPEN'"
	isOpenTask     = "state NOT IN ('COMPLETED', 'CANCELED')"
	isOpenIncident = "resolved_at = 0"
)

// DoubtRows lists what [OpenWork.Doubts] counts.
func (o OpenWork) DoubtRows(ctx context.Context, p WorkPage) ([]WorkRow[Transfer], error) {
	return oldest(ctx, o.store, transferList, "started_at", p, isDoubt)
}

// ExceptionRows lists what [OpenWork.Exceptions] counts, with the messages. If names are given, it lists only those messages.
func (o OpenWork) ExceptionRows(ctx context.Context, p WorkPage, names ...string) ([]WorkRow[Inbound], error) {
	var c condition
	c.where(isException)
	c.among("name", names)
	return oldest(ctx, o.store, inboundList, "since", p, strings.Join(c.text, " AND "), c.args...)
}

// BreakRows lists what [OpenWork.Breaks] counts.
func (o OpenWork) BreakRows(ctx context.Context, p WorkPage) ([]WorkRow[BreakCase], error) {
	return oldest(ctx, o.store, caseList, "opened_at", p, isOpenBreak)
}

// TaskRows lists what [OpenWork.Tasks] counts.
func (o OpenWork) TaskRows(ctx context.Context, p WorkPage) ([]WorkRow[UserTask], error) {
	return oldest(ctx, o.store, userTaskList, "created_at", p, isOpenTask)
}

// IncidentRows lists what [OpenWork.Incidents] counts.
func (o OpenWork) IncidentRows(ctx context.Context, p WorkPage) ([]WorkRow[Incident], error) {
	return oldest(ctx, o.store, incidentList, "created_at", p, isOpenIncident)
}

// ApprovalRows lists the actions that wait for a second operator.
func (o OpenWork) ApprovalRows(ctx context.Context, p WorkPage) ([]WorkRow[Action], error) {
	return oldest(ctx, o.store, actionList, "started_at", p, "state = 'WAITING'")
}

// HeldStatements returns the runs whose statement needs an approval, and has been neither accepted nor refused. A rebuilt store
// lacks the uploaded files, and nothing can accept those.
func (o OpenWork) HeldStatements(ctx context.Context) (held []Reconciliation, err error) {
	var c condition
	c.where(`state = 'FAILED' AND report LIKE '%"held":%' AND report NOT LIKE '%"acceptedAs":%'`)
	c.where(`(report LIKE '%"fromRail":true%' OR id IN (SELECT run FROM reconciliation_files))`)
	everyTenant := context.WithValue(ctx, tenantsKey{}, nil) // An action names its tenant only on a hub with authentication.
	err = eachPage(ctx, o.store, reconciliationList, c, "", func(run *Reconciliation) error {
		if run.Held == nil || run.Held.Statement == nil {
			return nil
		}
		const refusals = `SELECT 1 FROM actions WHERE kind = 'accept-statement' AND state = 'REFUSED'
			AND instance_key IN (SELECT instance_key FROM action_targets WHERE name = ?)`
		n, err := o.store.countUpTo(everyTenant, refusals, []any{run.ID}, 1)
		if n == 0 {
			held = append(held, *run)
		}
		return err
	})
	return held, err
}

// SuspenseFilter lets [OpenWork.SuspenseRows] skip the payments that an earlier call has found settled. The zero value skips none.
type SuspenseFilter struct {
	// Of the payments that started before this time, only those with the instance keys in Open are read.
	Before int64
	Open   []int64
}

// SuspenseRows lists the payments that still have money in suspense, or whose flow has ended with money in escrow.
func (o OpenWork) SuspenseRows(ctx context.Context, f SuspenseFilter, p WorkPage) (open []WorkRow[Transfer], err error) {
	keys := []byte("0")
	for _, key := range f.Open {
		keys = strconv.AppendInt(append(keys, ','), key, 10)
	}
	known := "SELECT value FROM json_each('[' || ? || ']')"
	if o.store.server {
		known = "SELECT CAST(unnest(string_to_array(?, ',')) AS BIGINT)"
	}
	// The plus keeps the planner on the index payments_suspended, which is in the order of the list.
	candidates := "(started_at >= ? OR +instance_key IN (" + known + ")) AND " + maySuspend
	rows, err := openMoney[Transfer]{o.store, candidates, ifAwaitingOperator}.rows(ctx, p, f.Before, string(keys))
	for _, r := range rows {
		open = append(open, WorkRow[Transfer]{Row: r.Row[0], At: r.At, Seq: r.Seq})
	}
	return open, err
}

// oldest reads a page of a listing in the order of a column of times.
func oldest[T any](
	ctx context.Context, s *Store, l listing[T], at string, p WorkPage, where string, args ...any,
) (rows []WorkRow[T], err error) {
	order := at + ", " + l.key
	query := fmt.Sprintf("SELECT %s, %s FROM %s WHERE %s AND (%[2]s) > (?, ?) ORDER BY %[2]s", l.columns, order, l.table, where)
	err = s.each(ctx, query+limitClause(p.Limit), append(slices.Clone(args), p.At, p.Seq), func(r row) error {
		var found WorkRow[T]
		if err := l.scan(extended{r, []any{&found.At, &found.Seq}}, &found.Row); err != nil {
			return err
		}
		if t, isPayment := any(&found.Row).(*Transfer); isPayment {
			t.narrow(ctx)
		}
		rows = append(rows, found)
		return nil
	})
	return rows, err
}

// extended is a row with further columns at its end.
type extended struct {
	row  row
	more []any
}

// Scan implements row.
func (e extended) Scan(into ...any) error { return e.row.Scan(append(into, e.more...)...) }
