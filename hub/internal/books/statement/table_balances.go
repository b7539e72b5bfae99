package statement

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"github.com/payhub/payhub/internal/platform/sheet"
)

// readSummary reads a line with the headings of both balances, and the line of figures below it.
func (t *table) readSummary(row sheet.Row) (is bool) {
	headings := t.summaryHeadings
	t.summaryHeadings = nil
	if headings == nil {
		has := func(l label) bool {
			return slices.ContainsFunc(row.Cells, func(cell string) bool { return t.labelIn(cell) == l })
		}
		hasDigit := slices.ContainsFunc(row.Cells, func(cell string) bool { return strings.ContainsFunc(cell, unicode.IsDigit) })
		if !hasDigit && has(openingLabel) && has(closingLabel) {
			t.summaryHeadings = slices.Clone(row.Cells)
		}
		return t.summaryHeadings != nil
	}
	for i, heading := range headings[:min(len(headings), len(row.Cells))] {
		switch l, column := t.labelIn(heading), columnOfTotal(heading); {
		case l == openingLabel, l == closingLabel:
			t.postpone(l, "", row, i)
		case column != "":
			t.postpone(totalLabel, column, row, i)
		}
	}
	return true
}

// failedRows has the balances beside a table's failed rows, and those before and after its settled ones.
type failedRows struct {
	balances []figure
	// ofSkipped are those beside the rows that move nothing according to a layout.
	ofSkipped []figure
	settled   []int64
}

func (f *failedRows) add(r Row, balance int64) {
	switch {
	case r.Status != Failed: // A pending row may lower the available balance.
		f.settled = append(f.settled, balance, balance-r.Amount.Minor+r.Fee, balance-r.Amount.Minor)
	case balance != 0: // Some providers print a zero for no balance.
		f.balances = append(f.balances, figure{r.Line, balance})
	}
}

// checkFailedRows reports a failed row with a balance that the account has not had otherwise. That row has moved money after all.
func (a *account) checkFailedRows(s *Summary) {
	all := slices.Concat(a.failed.balances, a.failed.ofSkipped)
	if len(all) == 0 || len(s.Discrepancies) > 0 {
		return
	}
	expected := cmp.Or(a.closing, a.opening, all[0]).minor
	if a.balances > 0 && a.closing.line == 0 {
		expected = a.lastBalance
	}
	slices.Sort(a.failed.settled)
	for i, b := range all {
		what := "balance after a failed row"
		if i >= len(a.failed.balances) {
			what = "balance after a row without an amount"
		}
		if _, isKnown := slices.BinarySearch(a.failed.settled, b.minor); !isKnown {
			s.check(b.line, what, a.amount(b.minor), a.amount(expected))
		}
	}
}
