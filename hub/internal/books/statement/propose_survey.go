package statement

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/payhub/payhub/internal/platform/sheet"
)

// survey reads a table once for what only all its rows show. It implements sheet.Visitor.
type survey struct {
	*table
	dates dateSurvey
	// unused are the positions of the columns that the layout does not read, and first the first rows.
	unused []int
	first  []sheet.Row
	// surplus counts how many more debits are positive than negative. firstSign is that of the first.
	surplus, firstSign int64
	// unmatched counts the negative amounts less the positive ones, by id and size. A list without directions reverses a row that way.
	unmatched map[[2]string]int
	// decimalMarks are those that some number shows beyond doubt.
	decimalMarks map[string]bool
	// hasFurtherLines is true if some row has only a description, and hasAmountInLine if one of them may be a movement.
	hasFees, hasFurtherLines, hasAmountInLine bool
	// unsettled is about the first cell outside the status column that may be a status.
	unsettled error
}

// maxSurveyed bounds the rows that are kept, and the unused columns that are watched.
const maxSurveyed = 50

func newSurvey(p *plan, options Options) *survey {
	s := &survey{table: newTable(p, options, nil), dates: dateSurvey{day: options.Day}}
	s.unmatched, s.decimalMarks = map[[2]string]int{}, map[string]bool{}
	used := slices.Collect(maps.Values(p.at))
	for i := range p.header.Cells {
		if !slices.Contains(used, i) && len(s.unused) < maxSurveyed {
			s.unused = append(s.unused, i)
		}
	}
	return s
}

// decimalMarkIn matches a number whose last mark cannot separate thousands.
var decimalMarkIn = regexp.MustCompile(`\d([.,])(?:\d\d?|\d{4,})$|,\d{3}(\.)\d{3}$|\.\d{3}(,)\d{3}$`)

func (s *survey) Row(row sheet.Row) bool {
	if l, _ := s.labelOf(row); s.isIgnored(row) || l != noLabel {
		return true
	}
	if s.continues(row) {
		s.hasFurtherLines = true
		s.hasAmountInLine = s.hasAmountInLine || slices.ContainsFunc(row.Cells, amountInText.MatchString) ||
			hasSeparators(s.cell(row, "description"))
		return true
	}
	if len(s.first) < maxSurveyed {
		s.first = append(s.first, row)
	}
	s.dates.add(s.date(row), row.Line)
	s.watchStatus(row)
	currency, _ := s.currencyOf(row) // it is only stripped
	for _, name := range []string{"amount", "debit", "credit", "fee", "balance"} {
		digits, sign, marked := s.unsigned(s.cell(row, name), currency)
		if m := decimalMarkIn.FindStringSubmatch(digits); m != nil && (row.Shown == nil || m[1] != ".") { // A workbook stores points.
			s.decimalMarks[m[1]+m[2]+m[3]] = true
		}
		switch {
		case !strings.ContainsAny(digits, "123456789"):
		case name == "fee":
			s.hasFees = true
		case name == "debit" && !marked:
			s.surplus, s.firstSign = s.surplus+sign, cmp.Or(s.firstSign, sign)
		case name == "amount" && !marked && !s.has("balance"):
			s.watchSign(row, digits, sign)
		}
	}
	return true
}

func (s *survey) watchSign(row sheet.Row, digits string, sign int64) {
	status, _ := s.status(row) // The reader reports an unknown one.
	isReversal := func(column string) bool { return reversalWord.MatchString(lower(s.cell(row, column))) }
	hasMark := s.signIn(row, "direction") != 0 || s.signIn(row, "type") != 0
	if status != Settled || hasMark || sign < 0 && (isReversal("type") || isReversal("description")) {
		return
	}
	name := cmp.Or(s.cell(row, "linked"), s.cell(row, "id"), s.cell(row, "reference"), s.cell(row, "description"))
	s.unmatched[[2]string{name, digits}] -= int(sign)
}

func (s *survey) watchStatus(row sheet.Row) {
	if s.has("status") || s.Columns["status"] == noColumn || s.unsettled != nil {
		return
	}
	watched := s.unused
	if s.has("type") {
		watched = append(slices.Clip(watched), s.at["type"])
	}
	for _, i := range watched {
		if i < len(row.Cells) && unsettledWord.MatchString(strings.ToLower(row.Cells[i])) {
			s.unsettled = fmt.Errorf("line %d has %.40q in column %d, so it may not be settled: name the column of the status with "+
				"--column status=#%d and its words with --status, or state --column status=- if all rows are settled",
				row.Line, row.Cells[i], i+1, i+1)
		}
	}
}

// conclude puts what the rows show into the plan, wherever the layout states nothing.
func (s *survey) conclude() error {
	if err := cmp.Or(s.err, s.unsettled, s.proposeDateOrder(), s.proposeSigns()); err != nil {
		return err
	}
	s.Continued = s.Continued || s.provider == Table && s.hasFurtherLines && !s.hasAmountInLine
	if marks := slices.Collect(maps.Keys(s.decimalMarks)); len(marks) == 1 {
		s.DecimalMark = cmp.Or(s.DecimalMark, marks[0])
	}
	if !s.has("balance") && s.Columns["balance"] != noColumn {
		s.proposeBalance()
	}
	if !s.has("date") && s.Columns["date"] != noColumn && s.provider == Table {
		s.proposeDate()
	}
	return nil
}

// proposeDate warns of an unused column of dates, because without them an old file looks like the day's.
func (s *survey) proposeDate() {
	i := slices.IndexFunc(s.unused, func(i int) bool {
		hasNoDate := func(row sheet.Row) bool {
			return i >= len(row.Cells) || plainNumber.MatchString(row.Cells[i]) || usualDay(row.Cells[i], DayFirst) == ""
		}
		return len(s.first) > 0 && !slices.ContainsFunc(s.first, hasNoDate)
	})
	if i >= 0 {
		const warning = "the column %.40q looks like the date, and was not checked: name it with --column date=…"
		s.warnings = append(s.warnings, fmt.Sprintf(warning, s.header.Cells[s.unused[i]]))
	}
}

func (s *survey) proposeDateOrder() (err error) {
	if s.DateFormat != "" {
		return nil
	}
	isDeclared := s.DateOrder != ""
	if s.DateOrder, err = s.dates.order(s.DateOrder); err != nil || isDeclared || s.options.Day.IsZero() || !s.dates.isGuess() {
		return err
	}
	return s.doubt("the dates do not show whether the day or the month comes first", string(s.DateOrder), "--date-order dmy or mdy")
}

func (s *survey) proposeSigns() error {
	switch {
	case s.Signs != "":
	case s.has("amount"):
		if slices.ContainsFunc(slices.Collect(maps.Values(s.unmatched)), func(negative int) bool { return negative > 0 }) {
			s.Signs = negativeOut
		}
	case s.provider != Table, s.firstSign == 0: // Providers list a reversal in the other column.
		s.Signs = noSigns
	default:
		s.Signs = map[bool]string{true: positiveOut, false: negativeOut}[cmp.Or(s.surplus, s.firstSign) > 0]
		if s.surplus == 0 && !s.has("balance") {
			return s.doubt("as many debits are negative as positive", s.Signs, "--signs negative-out or positive-out")
		}
	}
	return nil
}

// proposeBalance warns of an unused column that works as the running balance of the first rows, or has the heading of one.
func (s *survey) proposeBalance() {
	for _, i := range s.unused {
		a, isNumeric := newAccount(""), false
		for _, row := range s.first {
			if r, err := s.parse(row); err == nil && i < len(row.Cells) {
				balance, _ := s.numberAt(row, i, r.Amount.Currency) // A text states no number.
				balance.stated = balance.stated && abs(balance.minor) != abs(r.Amount.Minor)
				_ = a.add(r, balance) // The reader reports a sum that is too large.
				isNumeric = isNumeric || balance.stated
			}
		}
		followsRows := a.balances > 1 && 2*len(a.running) <= a.balances+2
		if heading := s.header.Cells[i]; followsRows || isNumeric && balanceHeading.MatchString(fold(heading)) {
			s.warnings = append(s.warnings,
				fmt.Sprintf("the column %.40q looks like a balance, and was not checked: name it with --column balance=…", heading))
		}
	}
}

func (*survey) Elsewhere(string, bool, sheet.Row) bool { return false }
