package imported

import (
	"bufio"
	_ "embed"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/observer"
)

// Query exports a tenant's operations database, on MySQL and on PostgreSQL.
//
//go:embed export.sql
var Query string

// columns are those of [Query], and outcome, by which a file can state what its traces would prove.
// A file must have the first requiredColumns of them.
var columns = []string{
	"transaction_id", "request_id", "completed_at", "started_at", "amount", "currency", "payer_type", "payer", "payee_type", "payee",
	"receipt", "trace", "name", "value", "trace_at", "outcome",
}

const requiredColumns = 3

// File is an export: a line of headings, and then one line for each payment, separated by commas, semicolons or tabs. The lines with the
// traces of a payment follow its own.
type File struct {
	Content io.Reader
	// Zone is that of the times that name none.
	Zone *time.Location
	// Correct lets its rows change a final state that an earlier row has stored.
	Correct bool
	// Tenant ends the types of some jobs, and Jobs are its own declarations.
	Tenant string
	Jobs   []observer.Declaration
}

// visitor gets a row, with the reason if it is invalid.
type visitor func(line int, row Row, invalid error) error

// read visits each payment and each invalid line. It needs the memory of one payment. An error of visit ends it.
func (f File) read(visit visitor) error {
	lines := bufio.NewScanner(transform.NewReader(f.Content, unicode.BOMOverride(transform.Nop)))
	var t *table
	number := 1
	for ; lines.Scan(); number++ {
		var err error
		switch line := lines.Text(); {
		case strings.Trim(line, " ,;\t") == "":
		case t == nil:
			if t, err = newTable(line, f, visit); err != nil {
				err = fmt.Errorf("line %d: %w", number, err)
			}
		default:
			err = t.add(number, line)
		}
		if err != nil {
			return err
		}
	}
	if err := lines.Err(); err != nil {
		return fmt.Errorf("line %d: %w", number, err)
	}
	if t == nil {
		return errors.New("the file is empty")
	}
	return t.begin(nil)
}

// table reads the lines below a file's headings.
type table struct {
	file      File
	visit     visitor
	separator rune
	positions map[string]int
	buffer    *bufio.Reader
	current   *exported
}

func newTable(headings string, f File, visit visitor) (*table, error) {
	t := &table{file: f, visit: visit, separator: ',', positions: map[string]int{}, buffer: bufio.NewReader(nil)}
	if i := strings.IndexAny(headings, ",;\t"); i >= 0 {
		t.separator = rune(headings[i])
	}
	cells, err := t.split(headings)
	if err != nil {
		return nil, err
	}
	for i, cell := range cells {
		name := strings.ToLower(strings.TrimSpace(cell))
		if _, twice := t.positions[name]; twice || !slices.Contains(columns, name) {
			return nil, fmt.Errorf("the heading %.40q is unknown or repeated: the first line must have %s", cell, strings.Join(columns, ", "))
		}
		t.positions[name] = i
	}
	for _, name := range columns[:requiredColumns] {
		if !t.has(name) {
			return nil, fmt.Errorf("the column %s is missing", name)
		}
	}
	switch {
	case !t.has("trace") && !t.has("outcome"):
		return nil, errors.New("the column trace is missing")
	case t.has("trace") && f.Tenant == "":
		return nil, errors.New("its jobs cannot be judged without --tenant")
	}
	return t, nil
}

func (t *table) has(column string) bool {
	_, found := t.positions[column]
	return found
}

// split reads one line by itself, so that a stray quote cannot swallow the rows after it. MySQL's client separates by tabs, and never
// quotes.
func (t *table) split(line string) ([]string, error) {
	if t.separator == '\t' {
		return strings.Split(line, "\t"), nil
	}
	t.buffer.Reset(strings.NewReader(line))
	reader := csv.NewReader(t.buffer)
	reader.Comma, reader.TrimLeadingSpace = t.separator, true
	cells, err := reader.Read()
	if err != nil {
		return nil, errors.New("its quotes are not those of CSV")
	}
	return cells, nil
}

// add reads a line, which begins a payment or has a trace of the current one.
func (t *table) add(number int, line string) error {
	cell, err := t.cells(line)
	if err == nil && cell("trace") == "" {
		row, invalid := t.row(cell)
		return t.begin(&exported{line: number, row: row, invalid: invalid})
	}
	var trace observer.Trace
	if err == nil {
		trace, err = traceOf(cell)
	}
	if err != nil {
		if p := t.current; p != nil && t.has("trace") && strings.Contains(line, p.row.TransactionID) {
			p.isIncomplete = true
		}
		return t.visit(number, Row{}, err)
	}
	if id := cell("transaction_id"); t.current == nil || t.current.row.TransactionID != id {
		return t.begin(&exported{line: number, row: Row{TransactionID: id}, invalid: errors.New("its payment's own line does not come first")})
	}
	t.current.traces = append(t.current.traces, trace)
	return nil
}

// begin visits the current payment, and replaces it.
func (t *table) begin(next *exported) error {
	done := t.current
	if t.current = next; done == nil {
		return nil
	}
	row, invalid := done.judged(t.file)
	return t.visit(done.line, row, invalid)
}

// cells returns the cells of a line by their headings.
func (t *table) cells(line string) (func(name string) string, error) {
	cells, err := t.split(line)
	if err != nil {
		return nil, err
	}
	if len(cells) != len(t.positions) {
		return nil, fmt.Errorf("it has %d cells, and there are %d headings", len(cells), len(t.positions))
	}
	return func(name string) string {
		i, found := t.positions[name]
		if !found || cells[i] == "NULL" || cells[i] == `\N` {
			return ""
		}
		return strings.TrimSpace(cells[i])
	}, nil
}

// outcomes has the state of each outcome. Payment Hub EE's own status is none of them: it is COMPLETED for most failures too.
var outcomes = map[string]contract.State{"paid": contract.Committed, "failed": contract.Aborted}

func (t *table) row(cell func(string) string) (r Row, err error) {
	r = Row{
		TransactionID: cell("transaction_id"), RequestID: cell("request_id"), State: outcomes[strings.ToLower(cell("outcome"))],
		Amount: contract.Amount{Value: cell("amount"), Currency: strings.ToUpper(cell("currency"))}, Receipt: cell("receipt"),
		Payer: contract.Party{Type: cell("payer_type"), ID: cell("payer")}, Payee: contract.Party{Type: cell("payee_type"), ID: cell("payee")},
	}
	if r.State == "" && cell("outcome") != "" {
		return r, fmt.Errorf("the outcome %.40q is not paid, failed or empty", cell("outcome"))
	}
	if r.StartedAt, err = t.millis(cell("started_at")); err != nil {
		return r, fmt.Errorf("started_at: %w", err)
	}
	if r.EndedAt, err = t.millis(cell("completed_at")); err != nil {
		return r, fmt.Errorf("completed_at: %w", err)
	}
	return r, nil
}

// timeLayouts are those of MySQL, of PostgreSQL with a zone, and of ISO 8601. Each also reads fractions of a second.
var timeLayouts = []string{time.DateTime, time.DateTime + "Z07", time.DateTime + "Z07:00", time.RFC3339, "2006-01-02T15:04:05"}

func (t *table) millis(text string) (int64, error) {
	if text == "" {
		return 0, nil
	}
	for _, layout := range timeLayouts {
		if at, err := time.ParseInLocation(layout, text, t.file.Zone); err == nil {
			return at.UnixMilli(), nil
		}
	}
	return 0, fmt.Errorf("%.40q is not a time such as 2030-01-31 23:59:00", text)
}
