package statement

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/platform/schemeid"
	"github.com/payhub/payhub/internal/platform/sheet"
)

// table implements sheet.Visitor.
type table struct {
	columns
	options Options
	visit   func(Row) error
	summary Summary
	err     error

	layout Layout
	format sheet.Format
	header sheet.Row
	// names are the columns that the table has, sorted.
	names []string
	// fallback is the currency of rows that name none, and last that of the latest row.
	fallback string
	last     money.Currency
	accounts map[money.Currency]*account
	// labelled are the balances and totals outside the columns. They are read when the currency is known.
	labelled []labelled
	windows  map[string]bool
	// accountName is what the lines above the header call the account.
	accountName string
	// debitSign is the sign with which the debit column writes money out.
	debitSign int64
	order     DateOrder
	// template is the layout's for references, or nil.
	template *regexp.Regexp
	ignoring
	beside
}

func newTable(options Options, visit func(Row) error) *table {
	return &table{options: options, visit: visit, accounts: map[money.Currency]*account{}, windows: map[string]bool{}}
}

// readTable stops at the first row that it cannot read, because a skipped row would hide a break or cause one.
func readTable(content []byte, options Options, visit func(Row) error) (Summary, error) {
	t := newTable(options, visit)
	if err := t.survey(content); err != nil {
		return t.summary, err
	}
	problem := sheet.Read(content, t)
	switch own := options.Layout.Columns; {
	case problem == sheet.ErrNoHeader:
		return t.summary, fmt.Errorf("no row has the headings of an id (%s) and an amount (%s): "+
			"name the file's own headings, as in --column id=Ref",
			cmp.Or(own["id"], "such as Transfer ID"), cmp.Or(own["amount"], "such as Amount, or Debit and Credit"))
	case problem != nil:
		return t.summary, problem
	case t.err != nil:
		return t.summary, t.err
	}
	if len(t.windows) == 1 {
		t.summary.Window = cmp.Or(t.summary.Window, slices.Collect(maps.Keys(t.windows))[0])
	}
	t.summary.Window = cmp.Or(options.Window, t.summary.Window)
	err := t.finish()
	return t.summary, err
}

// layoutFor returns the caller's layout, or else the saved one that names most of a header's cells. One for that very header names all.
func (t *table) layoutFor(cells []string) Layout {
	best := t.options.Layout
	if len(best.Columns) > 0 {
		return best
	}
	best.Headings = nil
	for _, saved := range t.options.Saved {
		if len(saved.Columns)+len(saved.Headings) > len(best.Columns)+len(best.Headings) && saved.fits(cells) {
			best = saved
		}
	}
	return best
}

// IsHeader implements sheet.Visitor.
func (t *table) IsHeader(cells []string) bool { return t.layoutFor(cells).isHeader(cells) }

// Header implements sheet.Visitor.
func (t *table) Header(format sheet.Format, header sheet.Row, above []sheet.Row) bool {
	t.layout = t.layoutFor(header.Cells).with(t.options.Layout)
	if t.template, t.err = compileTemplate(t.layout.Reference); t.err != nil {
		return false
	}
	if t.layout.needsSameHeader() {
		t.summary.Headings = slices.Clone(header.Cells)
	}
	t.format, t.header, t.columns = format, header, t.layout.locate(header.Cells)
	t.summary.Format, t.summary.Layout = formatOf(header.Cells), t.layout.Name
	t.fallback = cmp.Or(t.options.Layout.Currency, t.layout.Currency, t.currency)
	for _, row := range above {
		t.readLabels(row)
		t.accountName = strings.TrimSpace(t.accountName + " " + accountIn(row))
	}
	if t.summary.Format == MPESA {
		t.fallback = cmp.Or(t.fallback, "KES")
	}
	if t.has("id") && t.has("description") && t.at["id"] == t.at["description"] {
		t.layout.Columns = maps.Clone(t.layout.Columns)
		delete(t.layout.Columns, "id")
		delete(t.at, "id")
		if t.template != nil && !t.has("reference") {
			t.at["reference"] = t.at["description"]
		}
	}
	if usual := t.options.UsualCurrency; !t.has("currency") && t.fallback == "" && usual != "" {
		t.fallback = usual
		t.summary.warn("the file names no currency, so it was read as %s like the day's payments", usual)
	}
	t.err = t.checkHeader()
	t.names = slices.Sorted(maps.Keys(t.at))
	return t.err == nil
}

// statusHeading matches the headings that may say whether a row has settled.
var statusHeading = regexp.MustCompile(`(status|state|result|outcome)$`)

func (t *table) checkHeader() error {
	cells, line := t.header.Cells, t.header.Line
	for _, name := range slices.Sorted(maps.Keys(headings)) {
		i, found := t.at[name]
		_, isByPosition := t.layout.positionOf(name, cells)
		switch {
		case !found && t.layout.Columns[name] != "":
			return fmt.Errorf("line %d has no heading %q", line, t.layout.Columns[name])
		case found && !isByPosition && slices.ContainsFunc(cells[i+1:], func(cell string) bool { return fold(cell) == fold(cells[i]) }):
			return fmt.Errorf("line %d has the heading %q twice: name one by its position, as in --column %s=#%d", line, cells[i], name, i+1)
		}
	}
	if t.template != nil && !t.has("id") && !t.has("reference") {
		return errors.New("the template of the reference needs a column: name it with --column reference=…")
	}
	if !t.has("currency") && t.fallback == "" {
		return errors.New("it has no currency column: name its heading (--column currency=…), or the currency of all rows (--currency)")
	}
	if t.options.Window != "" && !t.has("window") && t.summary.Window != "" && t.summary.Window != t.options.Window {
		return fmt.Errorf("it is the report of settlement window %.40q, not of %.40q", t.summary.Window, t.options.Window)
	}
	if t.has("status") {
		return nil
	}
	// Without its status a failed row would count as settled, so any heading that may be the status is read as that.
	for i, cell := range cells {
		if !statusHeading.MatchString(fold(cell)) {
			continue
		}
		if t.has("status") {
			return fmt.Errorf("line %d: both %q and %q may be the status: name one with --column status=…", line, cells[t.at["status"]], cell)
		}
		t.at["status"] = i
	}
	if !t.has("status") && fold(t.cell(t.header, "id")) == "hubtxnid" {
		return fmt.Errorf("line %d has no heading status, and Mojaloop's reconciliation report lists failed transfers too", line)
	}
	return nil
}

// Row implements sheet.Visitor.
func (t *table) Row(row sheet.Row) bool {
	if err := t.readRow(row); err != nil {
		t.err = fmt.Errorf("line %d: %w", row.Line, err)
	}
	return t.err == nil
}

func (t *table) readRow(row sheet.Row) error {
	if len(t.labelled) > maxLabelled {
		return fmt.Errorf("the file has more than %d totals and balances: split it", maxLabelled)
	}
	if t.hasSwallowedRow(row) {
		return errors.New(`a cell in quotes contains what looks like further rows: write each " that belongs to a text twice`)
	}
	if t.isIgnored(row) {
		return t.readIgnored(row)
	}
	if skipped, err := t.readDecoration(row); skipped || err != nil {
		t.summary.Skipped++
		return err
	}
	for _, name := range t.names {
		if err := row.Check(t.at[name], slices.Contains(amountColumns, name)); err != nil {
			return fmt.Errorf("the %s %w", name, err)
		}
	}
	if strings.Join(row.Cells, "") == "" { // it has only formulas, in columns that are not read
		return nil
	}
	r, err := t.parse(row)
	if err != nil {
		return err
	}
	t.last = r.Amount.Currency
	if r.Amount.Minor == 0 && r.Status == Settled { // it moves nothing
		t.summary.Skipped++
		t.watchBalance(row)
		return nil
	}
	if err := t.count(row, r); err != nil {
		return err
	}
	t.watchUnused(row, r)
	window := t.cell(row, "window")
	if t.options.Window != "" && t.has("window") && window != t.options.Window {
		t.summary.Skipped++
		return nil
	}
	if r.Status == Settled && len(t.windows) < 2 {
		t.windows[window] = true
	}
	return t.visit(r)
}

// hasSwallowedRow reports whether a cell of several lines has a line with as many cells as a row. Two stray quotes make such a cell.
func (t *table) hasSwallowedRow(row sheet.Row) bool {
	if t.format.Separator == 0 {
		return false
	}
	return slices.ContainsFunc(row.Cells, func(cell string) bool {
		return strings.Contains(cell, "\n") && strings.Count(cell, string(t.format.Separator)) >= max(len(t.header.Cells)-1, 2) &&
			amountInText.MatchString(strings.ReplaceAll(cell, string(t.format.Separator), " "))
	})
}

// Elsewhere implements sheet.Visitor. Rows that continue on another worksheet would be missing from the statement.
func (t *table) Elsewhere(worksheet string, _ bool, row sheet.Row) bool {
	if t.err != nil {
		return false
	}
	if label, _ := t.labelOf(row); label != noLabel {
		return true
	}
	_, err := t.parse(row)
	filled := filledCells(row)
	hasAmount := slices.ContainsFunc(filled, plainNumber.MatchString)
	hasReference := slices.ContainsFunc(filled, func(cell string) bool { return referenceLike.FindString(cell) == cell })
	if err == nil || hasAmount && hasReference && len(filled) > 2 {
		t.err = fmt.Errorf("worksheet %.40q, line %d looks like a row of the statement: move all rows to one worksheet", worksheet, row.Line)
	}
	return t.err == nil
}

var plainNumber = regexp.MustCompile(`^-?\d[\d.,]*$`)

func filledCells(row sheet.Row) []string {
	return slices.DeleteFunc(slices.Clone(row.Cells), func(cell string) bool { return cell == "" })
}

func (t *table) cell(row sheet.Row, name string) string {
	if i, ok := t.at[name]; ok && i < len(row.Cells) {
		return row.Cells[i]
	}
	return ""
}

// date returns the date of a row as a spreadsheet shows it.
func (t *table) date(row sheet.Row) string {
	if row.Shown != nil && t.cell(row, "date") != "" {
		return row.Shown[t.at["date"]]
	}
	return t.cell(row, "date")
}

func (t *table) currencyOf(row sheet.Row) (money.Currency, error) {
	return money.ParseCurrency(strings.ToUpper(cmp.Or(t.cell(row, "currency"), t.fallback)))
}

func (t *table) parse(row sheet.Row) (r Row, err error) {
	r = Row{Line: row.Line, Date: t.date(row), origin: origin{order: t.order}}
	r.Sender, r.Receiver = t.cell(row, "sender"), t.cell(row, "receiver")
	beyond := row.Cells[min(len(row.Cells), len(t.header.Cells)):]
	if t.format.Separator != 0 && strings.Join(beyond, "") != "" {
		return r, errors.New("it has more cells than the header: put values that contain the separator into quotes")
	}
	id, err := t.identifier(row, "id")
	if err != nil {
		return r, err
	}
	description, kind := t.cell(row, "description"), t.cell(row, "type")
	if id+description+kind+t.cell(row, "reference") == "" {
		return r, errors.New("the id is empty, and the line is not a total, a balance or a note of several words")
	}
	if r.Status, err = t.status(row); err != nil {
		return r, err
	}
	if r.Amount.Currency, err = t.currencyOf(row); err != nil {
		return r, err
	}
	if err := t.readAmounts(row, &r); err != nil {
		return r, err
	}
	r.Account, r.Receipt, r.Kind = t.accountName, firstReference(id), cmp.Or(r.Kind, kindOf(t.summary.Format, kind, r.Amount))
	r.suggest(kindOf(t.summary.Format, description, r.Amount))
	if t.summary.Format != Table { // these providers write the description of their own movements themselves
		r.Kind, r.EntryID, r.Described = cmp.Or(r.Kind, r.Hint), r.Receipt, false
	}
	r.Linked = firstReference(t.cell(row, "linked"))
	if r.Kind != Payment || r.Hint != Payment {
		linked, err := t.identifier(row, "linked")
		if err != nil {
			return r, err
		}
		r.addReferences(linked)
		r.Described = r.Described && linked == ""
	}
	r.addReferences(schemeid.FromULID(id)) // a scheme that uses ISO 20022 knows our payments by their ULIDs
	for i, heading := range t.header.Cells[:min(len(row.Cells), len(t.header.Cells))] {
		if row.Cells[i] != id && row.Cells[i] != "" && slices.Contains(furtherReferences, fold(heading)) {
			r.addReferences(row.Cells[i])
		}
	}
	if err := t.addDeclaredReference(row, id, &r); err != nil {
		return r, err
	}
	r.Text = description
	if t.summary.Format == Table { // providers have a column for the reference, and quote the payer in the text
		r.addText(description)
	}
	return r, nil
}

// furtherReferences are the headings of columns that may name the payment too. A bare ID beside another id is often a row number.
var furtherReferences = headings["id"][:len(headings["id"])-1]

func (t *table) identifier(row sheet.Row, name string) (string, error) {
	if t.cell(row, name) == "" {
		return "", nil
	}
	id, err := row.Identifier(t.at[name])
	if err != nil {
		return "", fmt.Errorf("the %s %w", name, err)
	}
	if len(id) > maxReferenceBytes || strings.ContainsFunc(id, func(r rune) bool { return r < ' ' }) {
		return "", fmt.Errorf("the %s must be printable text of at most %d bytes", name, maxReferenceBytes)
	}
	return id, nil
}

func (t *table) status(row sheet.Row) (Status, error) {
	if !t.has("status") {
		return Settled, nil
	}
	word := fold(t.cell(row, "status"))
	for status, words := range statusWords {
		if slices.Contains(words, word) {
			return status, nil
		}
	}
	return "", fmt.Errorf("the status %.40q is unknown: use a word such as completed, failed, pending or reversed", t.cell(row, "status"))
}
