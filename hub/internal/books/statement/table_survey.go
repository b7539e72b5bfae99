package statement

import (
	"cmp"
	"strings"

	"github.com/payhub/payhub/internal/platform/sheet"
)

// survey reads a table once for what only all its rows show: the sign of its debits, and the order of its dates.
func (t *table) survey(content []byte) (err error) {
	s := &surveyor{table: newTable(t.options, nil), dates: dateSurvey{day: t.options.Day}}
	_ = sheet.Read(content, s)     // the second reading reports it
	if s.summary.Format == Table { // providers list a reversal in the other column
		t.debitSign = cmp.Or(int64(cmp.Compare(s.surplus, 0)), s.first)
		if s.surplus == 0 && s.first != 0 && !s.has("balance") {
			t.summary.warn("as many debits are negative as positive, and those with the sign of the first were read as money out")
		}
	}
	t.order, err = s.dates.order(s.layout.DateOrder)
	if s.layout.DateOrder == "" && !t.options.Day.IsZero() && s.dates.isGuess() {
		t.summary.warn("the dates do not show whether the day or the month comes first, and were read as %s: see --date-order", t.order)
	}
	return err
}

// surveyor implements sheet.Visitor.
type surveyor struct {
	*table
	dates dateSurvey
	// surplus counts how many more debits are positive than negative, because some banks write every debit as negative. first is the
	// sign of the first.
	surplus, first int64
}

func (s *surveyor) Row(row sheet.Row) bool {
	if l, _ := s.labelOf(row); s.isIgnored(row) || l != noLabel {
		return true
	}
	currency, _ := s.currencyOf(row) // it is only stripped
	digits, sign, marked := s.unsigned(s.cell(row, "debit"), currency)
	if !marked && strings.ContainsAny(digits, "123456789") {
		s.surplus, s.first = s.surplus+sign, cmp.Or(s.first, sign)
	}
	s.dates.add(s.date(row), row.Line)
	return s.has("debit") || s.has("date")
}

func (*surveyor) Elsewhere(string, bool, sheet.Row) bool { return false }
