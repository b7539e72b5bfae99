package sheet

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/cockroachdb/apd/v3"
)

// Spreadsheets keep 15 significant digits of a number.
const significantDigits = 15

var (
	storedNumber = regexp.MustCompile(`^-?\d+(\.\d+)?([Ee][+-]?\d{1,2})?$`)
	grouped      = regexp.MustCompile(`^[1-9]\d{0,2}((_\d{3})+|(_\d{2})+_\d{3})$`) // thousands, or lakhs and crores
	writtenForm  = regexp.MustCompile(`^\d([\d., '’\x{a0}\x{202f}]*\d)?$`)
	// mangled matches what spreadsheets and data frames make of a long number: 4.00173E+11, 400,173,000,000, 400173000000.0.
	mangled      = regexp.MustCompile(`^(\d([.,]\d+)?[Ee]\+\d+|\d[.,]\d+[Ee]\d\d?|[1-9]\d{0,2}(,\d{3}){2,}(\.0+)?|\d{7,}[.,]0+)$`)
	errorValue   = regexp.MustCompile(`^(#+|#N/A|#[A-Z/0]+[!?])$`)
	groupMarks   = strings.NewReplacer(" ", "_", "\u00a0", "_", "\u202f", "_", "'", "_", "’", "_")
	errAmbiguous = errors.New("is ambiguous: the mark before its last three digits may separate thousands or decimals; " +
		"write it without a thousands separator, and with fewer or more than three decimals")
)

var pointsAndCommas = strings.NewReplacer(".", "_", ",", "_")

// isWhole reports whether digits have no group marks, or have them in their places.
func isWhole(digits string) bool {
	return !strings.Contains(digits, "_") || grouped.MatchString(digits)
}

// Decimal returns cell i as a plain decimal such as 1234.50 with at most scale decimals, where that loses nothing. Text that
// is not a number in a known notation is returned unchanged, for the caller to reject.
func (r Row) Decimal(i int, format Format, scale int) (string, error) {
	text := r.Cells[i]
	// A stored number never ends with a zero decimal, unless the cell holds text.
	if r.Shown != nil && storedNumber.MatchString(text) && (!strings.Contains(text, ".") || !strings.HasSuffix(text, "0") || text != r.Shown[i]) {
		return storedDecimal(text, r.Shown[i])
	}
	if !writtenForm.MatchString(text) {
		return text, nil
	}
	whole, fraction := groupMarks.Replace(text), ""
	if format.DecimalMark != 0 {
		whole, fraction, _ = strings.Cut(whole, string(format.DecimalMark))
		if whole = pointsAndCommas.Replace(whole); strings.ContainsAny(fraction, ".,_") || !isWhole(whole) {
			return "", fmt.Errorf("is not a number with the decimal mark %q", format.DecimalMark)
		}
	} else if at := strings.LastIndexAny(whole, ".,"); at >= 0 && strings.Count(whole, whole[at:at+1]) == 1 {
		mark := whole[at]
		whole, fraction = whole[:at], whole[at+1:]
		// The separator tells the locale, but only a currency with three decimals makes 1.500 a likely decimal.
		localMark := format.Separator == ',' && mark == '.' || format.Separator == ';' && mark == ','
		if len(fraction) == 3 && len(whole) <= 3 && whole[0] != '0' && (scale < 3 || !localMark) {
			if mark == '.' && format.Separator == ',' {
				return text, nil // too many decimals, which the caller reports
			}
			return "", errAmbiguous
		}
	}
	if strings.Contains(whole, ".") && strings.Contains(whole, ",") || strings.Contains(fraction, "_") {
		return text, nil
	}
	if whole = pointsAndCommas.Replace(whole); !isWhole(whole) {
		return text, nil
	}
	if len(fraction) > scale && strings.Trim(fraction[scale:], "0") == "" {
		fraction = fraction[:scale]
	}
	return strings.TrimSuffix(strings.ReplaceAll(whole, "_", "")+"."+fraction, "."), nil
}

// storedDecimal removes the noise of binary floating point from a stored number, as spreadsheets do. It fails if the cell
// displays something else: typing 10.5 can make a date, which is stored as a count of days.
func storedDecimal(stored, shown string) (string, error) {
	number, _, err := apd.NewFromString(stored)
	if err != nil {
		return stored, nil
	}
	c := apd.BaseContext.WithPrecision(significantDigits)
	if _, err := c.Round(number, number); err != nil {
		return stored, nil
	}
	number.Reduce(number)
	if !storedNumber.MatchString(shown) {
		shown = strings.Trim(keep(shown, "0123456789."), ".")
	}
	var difference apd.Decimal
	displayed, _, err := apd.NewFromString(shown)
	if err == nil {
		_, err = c.Sub(&difference, difference.Abs(number), displayed.Abs(displayed))
	}
	if number.Sign() > 0 && (err != nil || difference.Abs(&difference).Cmp(apd.New(1, 0)) >= 0) {
		return "", errors.New("is formatted as a date, a percentage or another value than the cell holds: format the column as numbers and enter it again")
	}
	return number.Text('f'), nil
}

// Identifier returns cell i as the text that was entered. It fails if a spreadsheet took that for a number and changed it.
func (r Row) Identifier(i int) (string, error) {
	text := r.Cells[i]
	if inner, ok := strings.CutPrefix(text, `="`); ok && strings.HasSuffix(inner, `"`) { // a formula that protects digits
		return strings.TrimSuffix(inner, `"`), nil
	}
	if errorValue.MatchString(text) {
		return "", errors.New("holds a spreadsheet's error value")
	}
	if r.Shown != nil && (r.Shown[i] != text || r.longNumbers[text]) && storedNumber.MatchString(text) {
		if digits, ok := storedDigits(text, r.Shown[i]); ok {
			return digits, nil
		}
	} else if !mangled.MatchString(text) {
		return text, nil
	}
	return "", errors.New("was shortened or reformatted as a number by a spreadsheet: format the column as text and enter the values again")
}

// storedDigits returns the digits of a whole number that a spreadsheet can hold exactly, with the leading zeros of its format.
func storedDigits(stored, shown string) (digits string, ok bool) {
	number, _, err := apd.NewFromString(stored)
	if err != nil {
		return "", false
	}
	number.Reduce(number)
	if digits = number.Text('f'); len(digits) > significantDigits || keep(digits, "0123456789") != digits {
		return "", false
	}
	if padded := keep(shown, "0123456789"); strings.TrimLeft(padded, "0") == digits {
		return padded, true
	}
	return digits, mangled.MatchString(shown) || strings.HasSuffix(shown, ".00")
}

// keep returns the characters of text that are in set.
func keep(text, set string) string {
	return strings.Map(func(r rune) rune {
		if strings.ContainsRune(set, r) {
			return r
		}
		return -1
	}, text)
}
