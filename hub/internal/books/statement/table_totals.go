package statement

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/platform/sheet"
)

// label is what a line is that is no movement.
type label int

const (
	noLabel label = iota
	totalLabel
	openingLabel
	closingLabel
)

// cutLabel returns the label that a cell begins with, and the rest of that cell.
func (t *table) cutLabel(cell string) (label, string) {
	cell = strings.ToLower(cell)
	for l, marks := range [][]string{totalLabel: t.Totals, openingLabel: t.Opening, closingLabel: t.Closing} {
		for _, mark := range marks {
			if rest, ok := strings.CutPrefix(cell, mark); ok && (rest == "" || rest[0] == ' ' || rest[0] == ':' || mark[len(mark)-1] == ':') {
				return label(l), rest
			}
		}
	}
	return noLabel, cell
}

func (t *table) labelIn(cell string) label {
	l, _ := t.cutLabel(cell)
	return l
}

// labelSuffix matches what may follow a label: a date or the name of a column.
var labelSuffix = regexp.MustCompile(`^((?i:as|at|of|on|for|the|day|period|debits?|credits?|amount|b/f|c/f)|[\d\W])*$`)

// isOnlyLabel tells a label from a description that begins like one, such as "Final balance invoice 12".
func isOnlyLabel(rest string) bool {
	return labelSuffix.MatchString(rest) || isCurrency(strings.ToUpper(strings.Trim(rest, " :()")))
}

// accountLabels name the account in the lines above the header. M-PESA has several accounts under one short code.
var accountLabels = []string{"account", "accountno", "accountnumber", "accounttype", "iban", "shortcode"}

// accountIn returns what a line above the header says of the account's name.
func accountIn(row sheet.Row) string {
	var parts []string
	cells := filledCells(row)
	if len(cells) == 1 { // the label and the name share a cell
		cells = strings.SplitN(cells[0], ":", 2)
	}
	for i := 1; i < len(cells); i++ {
		if slices.Contains(accountLabels, fold(cells[i-1])) {
			parts = append(parts, accountName(cells[i]))
		}
	}
	return strings.Join(parts, " ")
}

// labelOf returns the label of a row and its cell. A row with an id is a movement, whatever its description says.
func (t *table) labelOf(row sheet.Row) (label, int) {
	if id := t.cell(row, "id"); id != "" && !plainNumber.MatchString(id) {
		return t.labelIn(id), t.at["id"]
	}
	for i, cell := range row.Cells {
		l, rest := t.cutLabel(cell)
		if l == noLabel {
			continue
		}
		moves := t.cell(row, "date") != "" && t.cell(row, "amount")+t.cell(row, "debit")+t.cell(row, "credit") != ""
		if moves && t.cell(row, "date") != cell && !isOnlyLabel(rest) {
			continue
		}
		// A number in the id column is the value of a label only if it directly follows that label, at the start of the line.
		idIsValue := i == 0 && t.at["id"] == 1 && len(filledCells(row)) == 2
		if t.cell(row, "id") == "" || idIsValue {
			return l, i
		}
	}
	return noLabel, 0
}

// amountInText matches text with an amount in it, and not with a date such as 26.12.2026.
var amountInText = regexp.MustCompile(`(^|[^\d.,])\d[\d,']*[.,]\d{2}($|[^\d.,]|,\D)`)

// readDecoration reads a row that is no movement: a repeated header, a total, a balance, a currency heading or a note.
func (t *table) readDecoration(row sheet.Row) (is bool, err error) {
	if isRule(row) {
		return true, nil
	}
	if t.repeatsHeader(row) {
		differs := func(name string) bool { return fold(t.cell(row, name)) != fold(t.cell(t.header, name)) }
		if slices.ContainsFunc(columnNames, differs) {
			return true, errors.New("it is a header with other columns than the first: send each table as a file of its own")
		}
		return true, nil
	}
	if t.readSummary(row) {
		return true, nil
	}
	filled := filledCells(row)
	headsPage := t.accountName != "" && len(filled) <= 2 && row.Cells[0] != ""
	if headsPage && accountIn(row) != "" {
		return true, t.checkAccount(accountIn(row))
	}
	if len(filled) == 1 {
		text := filled[0]
		switch l, figure := t.cutLabel(text); {
		case hasSeparators(text):
			return true, errors.New("it has another separator than the header: save the whole file with one separator")
		case isCurrency(text):
			t.fallback = text
			return true, nil
		case l != noLabel && amountInText.MatchString(figure): // The label and its figure share a cell.
			figure = strings.ToUpper(strings.TrimSpace(figure[strings.LastIndex(figure, ":")+1:]))
			t.postpone(l, columnOfTotal(strings.Split(text, ":")[0]), sheet.Row{Line: row.Line, Cells: []string{figure}}, 0)
			return true, nil
		case amountInText.MatchString(text):
			return true, errors.New("it has an amount, and is neither a row nor a total in the columns of the header" + markIt)
		}
		is = strings.Contains(text, " ") || fold(text) == "" || t.labelIn(text) != noLabel
	} else if l, at := t.labelOf(row); l != noLabel {
		return true, t.readFigure(row, l, at)
	} else {
		is = t.isNote(row)
	}
	if is {
		t.list(row)
	}
	return is, nil
}

// hasSeparators reports whether a cell looks like a row with another separator.
func hasSeparators(text string) bool {
	return max(strings.Count(text, ";"), strings.Count(text, "\t"), strings.Count(text, "|"), strings.Count(text, ",")-1) > 1
}

// isRule reports whether a row has only punctuation, such as a line of asterisks.
func isRule(row sheet.Row) bool {
	hasText := func(cell string) bool {
		return strings.ContainsFunc(cell, func(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) || r == '#' })
	}
	return !slices.ContainsFunc(row.Cells, hasText) && len(filledCells(row)) > 0
}

// repeatsHeader compares the column that names a row. If that has no heading, as a declared position may, it compares all.
func (t *table) repeatsHeader(row sheet.Row) bool {
	for _, naming := range []string{"id", "description", "reference"} {
		if heading := fold(t.cell(t.header, naming)); heading != "" {
			return fold(t.cell(row, naming)) == heading
		}
	}
	return slices.Equal(row.Cells, t.header.Cells)
}

// checkAccount accepts the heading of a further page only if it names the account of the first.
func (t *table) checkAccount(name string) error {
	if !strings.Contains(" "+t.accountName+" ", " "+name+" ") {
		return errors.New("it names another account than the top of the file: send each account as a file of its own")
	}
	return nil
}

// isNote reports whether a row of several cells has nothing of a movement, like a heading.
func (t *table) isNote(row sheet.Row) bool {
	if t.hasPartOfMovement(row) || slices.ContainsFunc(row.Cells, amountInText.MatchString) {
		return false
	}
	if i := slices.IndexFunc(row.Cells, isCurrency); i >= 0 {
		t.fallback = row.Cells[i]
	}
	return true
}

// readFigure reads a total or a balance below the header.
func (t *table) readFigure(row sheet.Row, l label, at int) error {
	filled := slices.DeleteFunc([]string{"balance", "amount", "debit", "credit", "fee"}, func(name string) bool {
		return t.cell(row, name) == "" || t.at[name] == at || l == totalLabel && name == "balance"
	})
	column := columnOfTotal(row.Cells[at])
	totalOfAbsentColumn := l == totalLabel && column != "" && !t.has(column)
	// The heading of a further page has its values beside their labels, whatever the columns below hold.
	headsPage := l != totalLabel && at == 0 && strings.HasSuffix(row.Cells[0], ":") && row.Cells[1] != ""
	if len(filled) == 0 || headsPage || totalOfAbsentColumn && len(filled) == 1 {
		t.readLabels(row)
		return nil
	}
	currency, err := t.currencyOf(row)
	if err != nil && t.last == "" {
		t.postpone(l, "", row, t.at[filled[0]])
		return nil
	}
	if err != nil {
		currency = t.last
	}
	a := t.account(currency)
	for _, name := range filled {
		n, err := t.number(row, name, currency)
		if err != nil {
			return err
		}
		if l == totalLabel {
			t.checkTotal(a, row, name, n.minor)
			continue
		}
		isDebit := name == "debit" || name == "amount" && t.signIn(row, "direction") < 0
		if isDebit && !n.marked {
			n.minor = -abs(n.minor)
		}
		a.stated = append(a.stated, statedBalance{figure{row.Line, n.minor}, l, a.settled})
		break
	}
	return nil
}

// checkTotal checks a total in the columns. One that names none of several currencies may be a sum across them, which proves nothing.
func (t *table) checkTotal(a *account, row sheet.Row, column string, stated int64) {
	found := len(t.summary.Discrepancies)
	a.checkTotal(&t.summary, row.Line, column, stated)
	if len(t.summary.Discrepancies) > found && len(t.accounts) > 1 && t.cell(row, "currency") == "" {
		t.summary.Discrepancies = t.summary.Discrepancies[:found]
		t.summary.warn(uncheckedFigure, row.Line)
	}
}

const uncheckedFigure = "the figure in line %d names no currency and was not checked"

// labelled is a figure in the cell after its label.
type labelled struct {
	label label
	// column is the one that a total adds up.
	column string
	// row has only the figure's cell.
	row sheet.Row
	// above are the sums of the settled rows above it.
	above sums
}

// maxLabelled bounds the figures that wait for the end of a table.
const maxLabelled = 100_000

// postpone keeps a figure until its currency is known.
func (t *table) postpone(l label, column string, row sheet.Row, at int) {
	figure := labelled{label: l, column: column, row: sheet.Row{Line: row.Line, Cells: []string{row.Cells[at]}}}
	if row.Shown != nil {
		figure.row.Shown = []string{row.Shown[at]}
	}
	if a := t.accounts[t.last]; a != nil {
		figure.above = a.settled
	}
	t.labelled = append(t.labelled, figure)
}

// columnOfTotal returns the column that a label such as "Total Paid In" names, or "".
func columnOfTotal(text string) string {
	rest := strings.TrimPrefix(fold(text), "total")
	for _, name := range amountColumns {
		if slices.Contains(headings[name], rest) {
			return name
		}
	}
	return ""
}

var writtenDate = regexp.MustCompile(`^\d{1,4}[./-]\d\d?[./-]\d{2,4}$`)

// readLabels reads the pairs of a label and a value in a line outside the columns.
func (t *table) readLabels(row sheet.Row) {
	for i, cell := range row.Cells {
		l := t.labelIn(cell)
		next := slices.IndexFunc(row.Cells[i+1:], func(cell string) bool { // A figure may follow its currency or its date.
			return cell != "" && (l == noLabel || !isCurrency(cell) && !writtenDate.MatchString(cell))
		})
		if cell == "" || next < 0 {
			continue
		}
		next += i + 1
		value, name := row.Cells[next], fold(cell)
		switch {
		case slices.Contains(headings["currency"], name) && isCurrency(value):
			t.fallback = cmp.Or(t.fallback, value)
		case slices.Contains(headings["window"], name), name == "settlementid":
			t.summary.Window = value
		case l == totalLabel && fold(cell) == "total" && t.has("amount"):
			t.postpone(l, "amount", row, next)
		case l == openingLabel, l == closingLabel, l == totalLabel && columnOfTotal(cell) != "":
			t.postpone(l, columnOfTotal(cell), row, next)
		}
	}
}

func (t *table) account(currency money.Currency) *account {
	if t.accounts[currency] == nil {
		t.accounts[currency] = newAccount(currency)
		t.accounts[currency].fees = t.Fees
	}
	return t.accounts[currency]
}

// count adds a row to the sums of its currency.
func (t *table) count(row sheet.Row, r Row) error {
	balance, err := t.number(row, "balance", r.Amount.Currency)
	if err != nil {
		return err
	}
	a := t.account(r.Amount.Currency)
	if (t.has("status") || t.isDeclared) && balance.stated {
		a.failed.add(r, balance.minor)
	}
	return a.add(r, balance)
}

// finish checks the figures that need all rows.
func (t *table) finish() error {
	currency := cmp.Or(t.last, money.Currency(strings.ToUpper(t.fallback)))
	for _, l := range t.labelled {
		if len(t.accounts) > 1 || currency == "" {
			t.summary.warn(uncheckedFigure, l.row.Line)
			continue
		}
		n, err := t.numberAt(l.row, 0, currency)
		if err != nil {
			return fmt.Errorf("line %d: the figure %.40q %w", l.row.Line, l.row.Cells[0], err)
		}
		switch a := t.account(currency); {
		case !n.stated:
		case l.label == totalLabel:
			a.checkTotal(&t.summary, l.row.Line, cmp.Or(l.column, "amount"), n.minor)
		default:
			a.stated = append(a.stated, statedBalance{figure{l.row.Line, n.minor}, l.label, l.above})
		}
	}
	for _, currency := range slices.Sorted(maps.Keys(t.accounts)) {
		t.accounts[currency].name = t.accountName
		t.accounts[currency].finish(&t.summary)
		t.accounts[currency].checkFailedRows(&t.summary)
	}
	return t.checkNothingIsHidden()
}
