package statement

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/payhub/payhub/internal/platform/sheet"
)

// Bounds on the list of ignored rows.
const (
	maxListedRows  = 100
	maxListedBytes = 120
)

// IgnoredRow is a row that is no movement according to a layout.
type IgnoredRow struct {
	Line int
	Text string
}

// ignoring is the state of the rows that a layout ignores.
type ignoring struct {
	hasEnded bool
	// doubtful is the line of the first one with an amount, or 0.
	doubtful int
}

// isIgnored must see the rows in order.
func (t *table) isIgnored(row sheet.Row) bool {
	has := func(mark string) bool {
		mark = strings.ToLower(strings.TrimSpace(mark))
		return slices.ContainsFunc(row.Cells, func(cell string) bool { return strings.HasPrefix(strings.ToLower(cell), mark) })
	}
	t.hasEnded = t.hasEnded || t.End != "" && has(t.End)
	return t.hasEnded || slices.ContainsFunc(t.Ignore, has)
}

// list adds a row to those that the report shows as ignored.
func (t *table) list(row sheet.Row) {
	t.summary.IgnoredCount++
	if len(t.summary.Ignored) < maxListedRows {
		text := strings.Join(filledCells(row), " | ")
		t.summary.Ignored = append(t.summary.Ignored, IgnoredRow{row.Line, strings.ToValidUTF8(text[:min(len(text), maxListedBytes)], "")})
	}
}

// readIgnored lists a row. The balances that it states are still checked, and it must not be a movement.
func (t *table) readIgnored(row sheet.Row) error {
	t.summary.Skipped++
	t.list(row)
	if t.readSummary(row) {
		return nil
	}
	l, at := t.labelOf(row)
	isBalance := l == openingLabel || l == closingLabel
	hasDigit := func(cell string) bool { return strings.ContainsAny(cell, "0123456789") }
	if isBalance && slices.ContainsFunc(row.Cells[at+1:], hasDigit) {
		return t.readFigure(row, l, at)
	}
	if l != totalLabel && t.isMovement(row) {
		return errors.New("it has an amount with a date, an id or a balance, so the layout cannot ignore it: check --ignore and --end, " +
			"or mark it with --opening, --closing or --total")
	}
	if slices.ContainsFunc(amountColumns, t.hasFigure(row)) || slices.ContainsFunc(row.Cells, amountInText.MatchString) {
		t.doubtful = cmp.Or(t.doubtful, row.Line)
	}
	if t.hasDate(row) {
		t.watchBalance(row)
	}
	return nil
}

// hasFigure returns a test for the columns in which a row has a digit other than zero. It needs no valid amount.
func (t *table) hasFigure(row sheet.Row) func(column string) bool {
	return func(column string) bool { return strings.ContainsAny(t.cell(row, column), "123456789") }
}

// hasDate leaves out the small numbers that a spreadsheet would show as dates of the last century.
func (t *table) hasDate(row sheet.Row) bool { return t.dayOf(t.date(row)) > "2000" }

// isMovement reports whether a row has the form of one, even if it cannot be read. A total has both a debit and a credit.
func (t *table) isMovement(row sheet.Row) bool {
	has := t.hasFigure(row)
	isTotal := has("debit") && has("credit")
	hasID := has("id") && !strings.Contains(t.cell(row, "id"), " ")
	return slices.ContainsFunc(amountColumns, has) && !isTotal && (t.hasDate(row) || hasID || has("balance"))
}

// watchBalance requires that a row which moves nothing according to its layout has a balance that the account has had otherwise.
// Its amount may be in a column that the layout does not read.
func (t *table) watchBalance(row sheet.Row) {
	currency, err := t.currencyOf(row)
	if err != nil || !t.isDeclared {
		return
	}
	if balance, err := t.number(row, "balance", currency); err == nil && balance.minor != 0 {
		failed := &t.account(currency).failed
		failed.ofSkipped = append(failed.ofSkipped, figure{row.Line, balance.minor})
	}
}

// checkNothingIsHidden rejects a layout that leaves something out, unless balances show that the rows are complete.
func (t *table) checkNothingIsHidden() error {
	if len(t.summary.Balances)+len(t.summary.Unmoved)+len(t.summary.Discrepancies) > 0 {
		return nil
	}
	if t.doubtful > 0 {
		return fmt.Errorf("line %d is ignored and has an amount, and no balances show that the other rows are complete", t.doubtful)
	}
	if t.hiddenBalance != "" && t.last != "" {
		return fmt.Errorf("the layout's balance column cannot be checked, and hides the column %.40q", t.hiddenBalance)
	}
	return nil
}
