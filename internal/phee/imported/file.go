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
)

// Query exports a tenant's operations database, on MySQL and on PostgreSQL.
//
//go:embed export.sql
var Query string

// columns are those of [Query]. A file must have the first requiredColumns of them.
var columns = []string{
	"transaction_id", "request_id", "outcome", "completed_at",
	"started_at", "amount", "currency", "payer_type", "payer", "payee_type", "payee", "receipt",
}

const requiredColumns = 4

// File is an export: a line of headings, and then one line for each payment, separated by commas, semicolons or tabs.
type File struct {
	Content io.Reader
	// Zone is that of the times that name none.
	Zone *time.Location
	// Correct lets its rows change a final state that an earlier row has stored.
	Correct bool
}

// read visits each row, with the reason if it is invalid. It needs the memory of one line. An error of visit ends it.
func (f File) read(visit func(line int, row Row, invalid error) error) error {
	lines := bufio.NewScanner(transform.NewReader(f.Content, unicode.BOMOverride(transform.Nop)))
	var t *table
	number := 1
	for ; lines.Scan(); number++ {
		var err error
		switch line := lines.Text(); {
		case strings.Trim(line, " ,;\t") == "":
		case t == nil:
			if t, err = newTable(line, f.Zone); err != nil {
				err = fmt.Errorf("line %d: %w", number, err)
			}
		default:
			row, invalid := t.row(line)
			err = visit(number, row, invalid)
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
	return nil
}

// table reads the lines below a file's headings.
type table struct {
	separator rune
	positions map[string]int
	zone      *time.Location
	buffer    *bufio.Reader
}

func newTable(headings string, zone *time.Location) (*table, error) {
	t := &table{separator: ',', positions: map[string]int{}, zone: zone, buffer: bufio.NewReader(nil)}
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
		if _, found := t.positions[name]; !found {
			return nil, fmt.Errorf("the column %s is missing", name)
		}
	}
	return t, nil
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

// outcomes has the state of each outcome. Payment Hub EE's own status is none of them: it is COMPLETED for most failures too.
var outcomes = map[string]contract.State{"paid": contract.Committed, "failed": contract.Aborted, "": contract.InDoubt}

func (t *table) row(line string) (r Row, err error) {
	cells, err := t.split(line)
	if err != nil {
		return r, err
	}
	if len(cells) != len(t.positions) {
		return r, fmt.Errorf("it has %d cells, and there are %d headings", len(cells), len(t.positions))
	}
	cell := func(name string) string {
		i, found := t.positions[name]
		if !found || cells[i] == "NULL" || cells[i] == `\N` {
			return ""
		}
		return strings.TrimSpace(cells[i])
	}
	r = Row{
		TransactionID: cell("transaction_id"), RequestID: cell("request_id"), State: outcomes[strings.ToLower(cell("outcome"))],
		Amount: contract.Amount{Value: cell("amount"), Currency: strings.ToUpper(cell("currency"))}, Receipt: cell("receipt"),
		Payer: contract.Party{Type: cell("payer_type"), ID: cell("payer")}, Payee: contract.Party{Type: cell("payee_type"), ID: cell("payee")},
	}
	if r.State == "" {
		return r, fmt.Errorf("the outcome %.40q is not paid, failed or empty", cell("outcome"))
	}
	if r.StartedAt, err = t.millis(cell("started_at")); err != nil {
		return r, fmt.Errorf("started_at: %w", err)
	}
	if r.EndedAt, err = t.millis(cell("completed_at")); err != nil {
		return r, fmt.Errorf("completed_at: %w", err)
	}
	if r.EndedAt == 0 { // Its flow could still have paid it, or undone it.
		r.State = contract.InDoubt
	}
	return r, r.Validate()
}

// timeLayouts are those of MySQL, of PostgreSQL with a zone, and of ISO 8601. Each also reads fractions of a second.
var timeLayouts = []string{time.DateTime, time.DateTime + "Z07", time.DateTime + "Z07:00", time.RFC3339, "2006-01-02T15:04:05"}

func (t *table) millis(text string) (int64, error) {
	if text == "" {
		return 0, nil
	}
	for _, layout := range timeLayouts {
		if at, err := time.ParseInLocation(layout, text, t.zone); err == nil {
			return at.UnixMilli(), nil
		}
	}
	return 0, fmt.Errorf("%.40q is not a time such as 2030-01-31 23:59:00", text)
}
