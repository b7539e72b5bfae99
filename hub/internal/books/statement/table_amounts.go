package statement

import (
	"errors"
	"fmt"
	"strings"
	"unicode"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/platform/sheet"
)

// number is an amount as a cell has it.
type number struct {
	minor int64
	// stated reports that the cell is not empty, and marked that it ends with DR or CR.
	stated, marked bool
}

func abs(n int64) int64 { return max(n, -n) }

// readAmounts reads the fee, and the amount from its one column or from the debit and credit columns.
func (t *table) readAmounts(row sheet.Row, r *Row) error {
	stated, marked := false, false
	for _, name := range amountColumns {
		n, err := t.number(row, name, r.Amount.Currency)
		stated = stated || n.stated && name != "fee"
		marked = marked || n.marked && name != "fee"
		switch {
		case err != nil:
			return err
		case n.minor == 0:
		case name == "fee":
			r.Fee = abs(n.minor)
		case r.Amount.Minor != 0:
			return errors.New("it has both a debit and a credit")
		case n.marked && (name == "debit" && n.minor > 0 || name == "credit" && n.minor < 0):
			r.Amount.Minor, r.Directed = n.minor, true
			t.summary.warn("line %d: the %s %.40q has the mark of the other column, and was read by its mark", row.Line, name, t.cell(row, name))
		case name == "debit" && !n.marked && t.Signs != noSigns && (n.minor < 0) == (t.Signs == positiveOut): // a debit that is taken back
			r.Amount.Minor, r.Directed, r.TakenBack = abs(n.minor), true, true
		case name == "debit":
			r.Amount.Minor, r.Directed = -abs(n.minor), true
		case name == "credit" && t.provider == Mojaloop: // what a participant receives lowers its position at the switch
			r.Amount.Minor, r.Directed = abs(n.minor), true
		case name == "amount" && !n.marked && t.Signs == positiveOut:
			r.Amount.Minor, r.Directed = -n.minor, true
		default:
			r.Amount.Minor, r.Directed = n.minor, name == "credit" || n.marked || t.has("balance") && t.Signs != noSigns
			r.TakenBack = name == "credit" && n.minor < 0 && !n.marked && t.has("debit")
		}
	}
	if stated && r.Amount.Minor == 0 && r.Fee != 0 {
		r.Amount.Minor, r.Fee, r.Directed, r.Kind = -r.Fee, 0, true, Charge
		return nil
	}
	if !stated && r.Status == Settled {
		return errors.New("the amount is empty")
	}
	if r.Amount.Minor == 0 {
		return nil
	}
	return t.readDirection(row, r, marked)
}

// signIn returns the sign that the mark in a column stands for, or 0.
func (t *table) signIn(row sheet.Row, column string) int64 {
	if !t.has(column) {
		return 0
	}
	return markSigns[meaningOf(t.Directions, t.cell(row, column))]
}

// readDirection applies the direction column. marked reports that the amount has a mark of its own.
func (t *table) readDirection(row sheet.Row, r *Row, marked bool) error {
	sign := t.signIn(row, "direction")
	if t.has("amount") && t.has("direction") && sign == 0 {
		return fmt.Errorf("the direction %.40q is unknown: name the bank's marks, as in --direction S=out --direction H=in",
			t.cell(row, "direction"))
	}
	if sign == 0 { // some banks put the direction into the type column
		sign = t.signIn(row, "type")
	}
	disagrees := sign*r.Amount.Minor < 0
	if !t.has("amount") {
		if disagrees && !r.TakenBack {
			t.summary.warn("line %d: its direction or type contradicts the column of its amount, and was ignored", row.Line)
		}
		return nil
	}
	if disagrees && marked {
		return fmt.Errorf("its direction or type contradicts the mark of the amount %.40q", t.cell(row, "amount"))
	}
	if sign > 0 && r.Amount.Minor < 0 {
		return errors.New("it is marked as a credit, and its amount is negative")
	}
	if sign != 0 {
		r.Amount.Minor, r.Directed = sign*abs(r.Amount.Minor), true
	}
	return nil
}

// number reads the cell of a column. An empty cell, and a column that the table lacks, are zero.
func (t *table) number(row sheet.Row, name string, currency money.Currency) (number, error) {
	if t.cell(row, name) == "" {
		return number{}, nil
	}
	n, err := t.numberAt(row, t.at[name], currency)
	if err != nil {
		return n, fmt.Errorf("the %s %.40q %w", name, t.cell(row, name), err)
	}
	return n, nil
}

func (t *table) numberAt(row sheet.Row, i int, currency money.Currency) (number, error) {
	if strings.ContainsFunc(row.Cells[i], func(r rune) bool { return sheet.IsForeignSymbol(r, currency) }) {
		return number{}, fmt.Errorf("has the symbol of another currency than %s", currency)
	}
	text, sign, marked := t.unsigned(row.Cells[i], currency)
	if text == "" {
		return number{}, nil
	}
	if text[0] == '.' || text[0] == ',' {
		text = "0" + text
	}
	bare := sheet.Row{Cells: []string{text}}
	if row.Shown != nil {
		shown, _, _ := t.unsigned(row.Shown[i], currency)
		bare.Shown = []string{shown}
	}
	scale, _ := currency.Scale()
	decimal, err := bare.Decimal(0, t.format, scale)
	if err != nil && t.DecimalMark == "" && row.Shown == nil {
		return number{}, errors.New("is ambiguous, because its mark may separate thousands or decimals: state --decimal-mark")
	}
	if err != nil {
		return number{}, err
	}
	if whole, fraction, _ := strings.Cut(decimal, "."); len(fraction) > 3 { // databases pad to four decimals; three may be thousands
		decimal = strings.TrimSuffix(whole+"."+strings.TrimRight(fraction, "0"), ".")
	}
	a, err := money.ParseSigned(decimal, string(currency))
	if err != nil && strings.Contains(strings.ToUpper(decimal), "E+") {
		return number{}, errors.New("has an exponent, so a spreadsheet may have rounded it: format the column as numbers and export it again")
	}
	if err != nil || a.Minor < 0 {
		return number{}, fmt.Errorf("is not an amount of %s with at most %d decimals", currency, scale)
	}
	return number{minor: sign * a.Minor, stated: true, marked: marked}, nil
}

var signs = []struct {
	before, after string
	sign          int64
}{{"(", ")", -1}, {"-", "", -1}, {"", "-", -1}, {"+", "", 1}, {"", "+", 1}}

// unsigned strips the currency and the sign from an amount: -1.50, 1.50-, (1.50), 1.50 DR, $1.50, USD 1.50, 1.50 zł.
func (t *table) unsigned(text string, currency money.Currency) (digits string, sign int64, marked bool) {
	trim := func(text string) string {
		return strings.TrimFunc(text, func(r rune) bool { return unicode.IsSpace(r) || unicode.Is(unicode.Sc, r) })
	}
	text = trim(strings.Replace(strings.ReplaceAll(text, "−", "-"), string(currency), "", 1))
	if currency == "JPY" || currency == "KRW" { // Their national encodings have the symbol in the place of the backslash.
		text = strings.Replace(text, `\`, "", 1)
	}
	if digits := strings.TrimRightFunc(text, unicode.IsLetter); digits != text {
		if sign := markSigns[meaningOf(t.Directions, text[len(digits):])]; sign != 0 {
			return trim(digits), sign, true
		}
	}
	if strings.ContainsFunc(text, unicode.IsLetter) {
		text = trim(strings.Replace(text, strings.TrimRight(sheet.Symbol(currency), "$"), "", 1))
	}
	for _, s := range signs {
		if rest, ok := strings.CutPrefix(text, s.before); ok && strings.HasSuffix(rest, s.after) {
			return trim(strings.TrimSuffix(rest, s.after)), s.sign, false
		}
	}
	return text, 1, false
}
