package ops

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
)

// ArchivePart is some of the rows that a reconciliation has stored. The log has them, so that a rebuilt store gets them again.
type ArchivePart struct {
	Run     string `json:"id"`
	Section string `json:"kind"`
	// Rows is gzipped JSON. It has personal data, so its name is one that every masker hides as free text.
	Rows []byte `json:"note"`
}

// archiveSection is the rows of one table that belong to a run. Names and columns are a stored format: add sections, and change none.
type archiveSection struct {
	name, table, columns string
	// where has one parameter, the run. cursor is the numeric column by which a large section is paged.
	where, cursor string
	// onConflict says what becomes of a row that an earlier run has written.
	onConflict string
}

const (
	caseColumns = "id, seq, tenant, day, run, kind, source, place, transaction_id, state, owner, inbox_key, opened_at, closed_at, " +
		"closed_by, record"
	caseUpdate = `(id) DO UPDATE SET run = excluded.run, place = excluded.place, record = excluded.record, inbox_key = excluded.inbox_key,
		state = excluded.state, closed_at = excluded.closed_at, closed_by = excluded.closed_by`
	keepFirst = "DO NOTHING"

	sectionRun       = "run"
	sectionStatement = "statement"

	archivePage = 500
	// maxArchivePart bounds a part after decompression, in bytes.
	maxArchivePart = 64 << 20
)

// archiveSections are written in this order. Rows count only once their statement is there.
var archiveSections = []archiveSection{
	{sectionRun, "reconciliations", "id, seq, tenant, day, state, created_at, attempt, lease_until, report", "id = ?", "", keepFirst},
	{"rows", "statement_rows", "run, number, key, entry, record", "run = ?", "number", keepFirst},
	{sectionStatement, "statements", "run, tenant, record", "run = ?", "", keepFirst},
	{"report", "breaks", "run, number, kind, fingerprint, inbox_key, record", "run = ?", "number", keepFirst},
	{"found", "break_cases", caseColumns, "run = ?", "seq", caseUpdate},
	{"cleared", "break_cases", caseColumns, "state = 'CLEARED' AND closed_by = ?", "seq", caseUpdate},
	{
		"layouts", "statement_layouts", "tenant, name, record", "tenant IN (SELECT tenant FROM statements WHERE run = ?)", "",
		"(tenant, name) DO UPDATE SET record = excluded.record",
	},
	{
		"figures", "day_figures", "tenant, day, read_at, record",
		"(tenant, day) IN (SELECT tenant, day FROM reconciliations WHERE id = ?)", "",
		"(tenant, day) DO UPDATE SET read_at = excluded.read_at, record = excluded.record WHERE day_figures.read_at <= excluded.read_at",
	},
}

// Archive passes on the finished runs that are not in the log yet, oldest first. A run that is interrupted is passed on again.
func (r Reconciliations) Archive(ctx context.Context, publish func(ArchivePart) error) error {
	const query = "SELECT report FROM reconciliations WHERE archived = 0 AND state <> 'RUNNING' ORDER BY created_at, seq"
	runs, err := allJSON[Reconciliation](ctx, r.store, query)
	if err != nil {
		return err
	}
	for _, run := range runs {
		for _, section := range archiveSections {
			if run.DryRun {
				break
			}
			if err := section.write(ctx, r.store, run.ID, publish); err != nil {
				return fmt.Errorf("copy the reconciliation %s into the log: %w", run.ID, err)
			}
		}
		err := r.store.update(ctx, func(t *transaction) { t.exec("UPDATE reconciliations SET archived = 1 WHERE id = ?", run.ID) })
		if err != nil {
			return err
		}
	}
	return nil
}

func (a archiveSection) write(ctx context.Context, s *Store, run string, publish func(ArchivePart) error) error {
	columns := strings.Split(a.columns, ", ")
	query, args := "SELECT "+a.columns+" FROM "+a.table+" WHERE "+a.where, []any{run}
	if a.cursor != "" {
		query, args = fmt.Sprintf("%s AND %s > ? ORDER BY %[2]s LIMIT %d", query, a.cursor, archivePage), append(args, int64(-1))
	}
	for {
		var rows [][]any
		err := s.each(ctx, query, args, func(r row) error {
			values, into := make([]any, len(columns)), make([]any, len(columns))
			for i := range values {
				into[i] = &values[i]
			}
			rows = append(rows, values)
			return r.Scan(into...)
		})
		if err != nil || len(rows) == 0 {
			return err
		}
		var packed bytes.Buffer
		w := gzip.NewWriter(&packed)
		if err := errors.Join(json.NewEncoder(w).Encode(rows), w.Close()); err != nil {
			return err
		}
		if err := publish(ArchivePart{run, a.name, packed.Bytes()}); err != nil {
			return err
		}
		if a.cursor == "" || len(rows) < archivePage {
			return nil
		}
		args[1] = rows[len(rows)-1][slices.Index(columns, a.cursor)]
	}
}

// numericColumns are those of the sections that hold no text.
var numericColumns = []string{"seq", "created_at", "attempt", "lease_until", "number", "opened_at", "closed_at", "read_at"}

// unpack returns the rows of a part, and checks that the table can take them.
func (a archiveSection) unpack(packed []byte) (rows [][]any, err error) {
	r, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		return nil, err
	}
	decoder := json.NewDecoder(io.LimitReader(r, maxArchivePart))
	decoder.UseNumber()
	if err := decoder.Decode(&rows); err != nil {
		return nil, err
	}
	columns := strings.Split(a.columns, ", ")
	for _, values := range rows {
		if len(values) != len(columns) {
			return nil, fmt.Errorf("a row has %d values for %d columns", len(values), len(columns))
		}
		for i, value := range values {
			text := fmt.Sprint(value)
			if !slices.Contains(numericColumns, columns[i]) {
				values[i] = text
			} else if values[i], err = json.Number(text).Int64(); err != nil {
				return nil, err
			}
		}
	}
	return rows, nil
}

// restoreArchive writes the parts of the runs that were not made in this store.
func restoreArchive(t *transaction, messages []json.RawMessage) {
	for _, message := range messages {
		var part ArchivePart
		err := json.Unmarshal(message, &part) // a masked part still names its run
		own := false
		t.each("SELECT 1 FROM reconciliations WHERE id = ? AND archived <> 2", []any{storable(part.Run)}, func(row) error {
			own = true
			return nil
		})
		if own {
			continue
		}
		if err == nil {
			err = part.restore(t)
		}
		if err != nil {
			t.store.options.log.Warn("a part of a reconciliation was not restored, and may be masked", "run", part.Run, "error", err)
		}
	}
}

func (p ArchivePart) restore(t *transaction) error {
	i := slices.IndexFunc(archiveSections, func(a archiveSection) bool { return a.name == p.Section })
	if i < 0 {
		return fmt.Errorf("its section %.40q is unknown", p.Section)
	}
	a := archiveSections[i]
	rows, err := a.unpack(p.Rows)
	if err != nil || len(rows) == 0 {
		return err
	}
	insert := fmt.Sprintf("INSERT INTO %s (%s) VALUES (?%s) ON CONFLICT %s",
		a.table, a.columns, strings.Repeat(", ?", len(rows[0])-1), a.onConflict)
	for _, values := range rows {
		t.exec(insert, values...)
	}
	switch {
	case a.name == sectionRun:
		t.exec("UPDATE reconciliations SET archived = 2 WHERE id = ?", p.Run)
		var run Reconciliation
		if err = json.Unmarshal(fmt.Append(nil, rows[0][len(rows[0])-1]), &run); run.Result != nil && run.Statement == nil {
			deleteStatements(t, run.WithdrawnRuns())
		}
	case a.name == sectionStatement:
		var s StoredStatement
		err = json.Unmarshal(fmt.Append(nil, rows[0][2]), &s)
		deleteStatements(t, s.Replaces)
	case a.table == "break_cases":
		t.flush()
		repeatDecisions(t, p.Run, rows[0][1], rows[len(rows)-1][1])
	}
	return err
}

// repeatDecisions applies what operators have done to the restored breaks in a range of seq. Their actions may be in a partition that
// the store has read first.
func repeatDecisions(t *transaction, run string, first, last any) {
	const restored = " WHERE c.run = ? AND c.seq BETWEEN ? AND ?"
	args := []any{storable(run), first, last}
	var writes []func() // a connection cannot write while it reads
	t.each("SELECT n.record, c.id FROM break_cases AS c JOIN break_notes AS n ON n.break_id = c.id"+restored+" ORDER BY noted_at", args,
		func(r row) error {
			var note BreakNote
			var id string
			writes = append(writes, func() { note.apply(t, id) })
			return scanJSON(r, &note, &id)
		})
	t.each("SELECT m.status FROM break_cases AS c JOIN inbound AS m ON m.key = c.inbox_key AND c.inbox_key <> ''"+restored, args,
		func(r row) error {
			var status contract.InboundStatus
			err := scanJSON(r, &status)
			if !status.Resolved.IsZero() {
				writes = append(writes, func() { t.closeCaseOfMessage(status) })
			}
			return err
		})
	for _, write := range writes {
		write()
	}
}
