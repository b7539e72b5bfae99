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

// plan is a layout that leaves nothing out. It is all that the reader of a table follows.
type plan struct {
	Layout
	columns
	source   sheet.Dialect
	header   sheet.Row
	provider Format
	// furtherIDs are the positions of other columns that may name the payment.
	furtherIDs []int
	// isSaved reports that the layout was chosen by its headings, and isDeclared that it says more than the usual headings do.
	isSaved, isDeclared bool
	// hiddenBalance is the heading of the usual balance column, if the layout names another.
	hiddenBalance string
	warnings      []string
}

// columns are the positions of a table's columns.
type columns struct {
	at map[string]int
	// currency is the one that a heading such as "Amount (USD)" names.
	currency string
}

func (c columns) has(name string) bool {
	_, ok := c.at[name]
	return ok
}

// table reads the rows of a plan. It implements sheet.Visitor.
type table struct {
	*plan
	options Options
	visit   func(Row) error
	summary Summary
	err     error

	format sheet.Format
	// fallback is the currency of rows that name none, and last that of the latest row.
	fallback string
	last     money.Currency
	accounts map[money.Currency]*account
	// labelled are the balances and totals outside the columns. They are read when the currency is known.
	labelled []labelled
	// summaryHeadings are those of a summary whose figures are in the next line.
	summaryHeadings []string
	windows         map[string]bool
	// accountName is what the lines above the header call the account.
	accountName string
	// template and dateFormat are the layout's, or nil.
	template, dateFormat *regexp.Regexp
	// open is the latest row, which further lines may continue.
	open *Row
	ignoring
}

func newTable(p *plan, options Options, visit func(Row) error) *table {
	t := &table{plan: p, options: options, visit: visit, accounts: map[money.Currency]*account{}, windows: map[string]bool{}}
	t.summary = Summary{Format: p.provider, Layout: p.Name, Headings: p.Headings, Warnings: slices.Clone(p.warnings)}
	return t
}

// read stops at the first row that it cannot read, because a skipped row would hide a break or cause one.
func (t *table) read(content []byte) (Summary, error) {
	if problem := t.source.Read(content, t); problem != nil {
		return t.summary, problem
	}
	if err := cmp.Or(t.flush(), t.err); err != nil {
		return t.summary, err
	}
	if len(t.windows) == 1 {
		t.summary.Window = cmp.Or(t.summary.Window, slices.Collect(maps.Keys(t.windows))[0])
	}
	t.summary.Window, t.summary.Signed = cmp.Or(t.options.Window, t.summary.Window), t.Signs == negativeOut && t.has("amount")
	err := t.finish()
	return t.summary, err
}

// IsHeader implements sheet.Visitor. The plan has the line of the header.
func (*table) IsHeader([]string) bool { return false }

// Header implements sheet.Visitor.
func (t *table) Header(format sheet.Format, _ sheet.Row, above []sheet.Row) bool {
	t.format, t.fallback = format, cmp.Or(t.Currency, t.currency)
	if t.DecimalMark != "" {
		t.format.DecimalMark = t.DecimalMark[0]
	}
	for _, row := range above {
		t.readLabels(row)
		t.accountName = strings.TrimSpace(t.accountName + " " + accountIn(row))
	}
	if t.provider == MPESA {
		t.fallback = cmp.Or(t.fallback, "KES")
	}
	if usual := t.options.UsualCurrency; !t.has("currency") && t.fallback == "" && usual != "" {
		t.fallback = usual
		t.summary.warn("the file names no currency, so it was read as %s like the day's payments", usual)
	}
	var dateErr error
	t.template, t.err = compileTemplate(t.Reference)
	t.dateFormat, dateErr = compileDateFormat(t.DateFormat)
	switch wanted := t.options.Window; {
	case !t.has("currency") && t.fallback == "":
		t.err = errors.New("it has no currency column: name its heading (--column currency=…), or the currency of all rows (--currency)")
	case wanted != "" && !t.has("window") && t.summary.Window != "" && t.summary.Window != wanted:
		t.err = fmt.Errorf("it is the report of settlement window %.40q, not of %.40q", t.summary.Window, wanted)
	}
	t.err = cmp.Or(t.err, dateErr)
	return t.err == nil
}

// flush passes the latest row on.
func (t *table) flush() error {
	r := t.open
	if t.open = nil; r == nil {
		return nil
	}
	return t.visit(*r)
}

// continues reports whether a row has a description and nothing else of a movement, and is no heading of an account or a currency.
func (t *table) continues(row sheet.Row) bool {
	if t.cell(row, "description") == "" || t.hasPartOfMovement(row) {
		return false
	}
	namesCurrency := t.cell(row, "currency") == "" && slices.ContainsFunc(row.Cells, isCurrency)
	return !namesCurrency && (t.accountName == "" || accountIn(row) == "")
}

func (t *table) hasPartOfMovement(row sheet.Row) bool {
	stated := func(name string) bool { return t.cell(row, name) != "" }
	return slices.ContainsFunc([]string{"id", "date", "amount", "debit", "credit", "fee", "balance"}, stated)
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
	if l, _ := t.labelOf(row); t.Continued && t.open != nil && t.continues(row) && l == noLabel && !t.isIgnored(row) {
		t.open.addLine(strings.Join(filledCells(row), " "))
		t.summary.Skipped++
		return nil
	}
	if err := t.flush(); err != nil {
		return err
	}
	if t.isIgnored(row) {
		return t.readIgnored(row)
	}
	if skipped, err := t.readDecoration(row); skipped || err != nil {
		t.summary.Skipped++
		return err
	}
	for _, name := range columnNames {
		if err := row.Check(t.at[name], slices.Contains(amountColumns, name)); err != nil && t.has(name) {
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
	window := t.cell(row, "window")
	if t.options.Window != "" && t.has("window") && window != t.options.Window {
		t.summary.Skipped++
		return nil
	}
	if r.Status == Settled && len(t.windows) < 2 {
		t.windows[window] = true
	}
	t.open = &r
	return nil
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
	if t.err != nil || t.Sheet != "" {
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
		t.err = fmt.Errorf("worksheet %.40q, line %d looks like a row of the statement: move all rows to one worksheet, or name it with --sheet",
			worksheet, row.Line)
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
	r = Row{Line: row.Line, Date: t.date(row)}
	r.Sender, r.Receiver = t.cell(row, "sender"), t.cell(row, "receiver")
	beyond := row.Cells[min(len(row.Cells), len(t.header.Cells)):]
	if t.format.Separator != 0 && strings.Join(beyond, "") != "" {
		return r, errors.New("it has more cells than the header: put values that contain the separator into quotes, " +
			"or state --header-line and name the last column by its position, as in --column memo=#9")
	}
	id, err := t.identifier(row, "id")
	if err != nil {
		return r, err
	}
	description, kind := t.cell(row, "description"), t.cell(row, "type")
	if id+description+kind+t.cell(row, "reference")+r.Date == "" {
		return r, errors.New("the id is empty" + markIt)
	}
	if r.Status, err = t.status(row); err != nil {
		return r, err
	}
	if r.day, r.isReread = t.dayOf(r.Date), t.dateFormat != nil; r.day == "" && r.Date != "" && r.Status == Settled {
		return r, fmt.Errorf("the date %.40q cannot be read: state its form, as in --date-format DDMMMYYYY%s", r.Date, markIt)
	}
	if r.Amount.Currency, err = t.currencyOf(row); err != nil {
		return r, err
	}
	if err := t.readAmounts(row, &r); err != nil {
		return r, err
	}
	r.Account, r.Receipt, r.Kind = t.accountName, firstReference(id), cmp.Or(r.Kind, kindOf(t.provider, kind, r.Amount))
	r.suggest(kindOf(t.provider, description, r.Amount))
	if t.provider != Table { // these providers write the description of their own movements themselves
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
	for _, i := range t.furtherIDs {
		if i < len(row.Cells) && row.Cells[i] != id {
			r.addReferences(row.Cells[i])
		}
	}
	if err := t.addDeclaredReference(row, id, &r); err != nil {
		return r, err
	}
	r.Text = description
	if t.provider == Table { // providers have a column for the reference, and quote the payer in the text
		r.addText(description)
	}
	r.addLine(t.cell(row, "memo"))
	return r, nil
}

// markIt ends the errors about a row that may be no movement.
const markIt = "; if the row is no movement, mark it with --opening, --closing, --total, --continued or --ignore"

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
	word := t.cell(row, "status")
	status, isKnown := statusNames[meaningOf(t.Statuses, word)]
	if !isKnown {
		return "", fmt.Errorf("the status %.40q is unknown: state its meaning, as in --status '%.40s=settled' (or pending, failed, reversed)",
			word, word)
	}
	return status, nil
}
