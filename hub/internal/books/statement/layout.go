package statement

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/platform/sheet"
)

// Layout states how a table is read. What it leaves out is proposed from the file.
type Layout struct {
	Name string `json:",omitempty"`
	// Columns maps the names of columns to the file's headings, to positions from #1, or to - for a column that the file lacks.
	Columns map[string]string `json:",omitempty"`
	// Currency is that of rows which name none.
	Currency string `json:",omitempty"`
	// Directions maps the file's marks, such as S and H, to in or out.
	Directions map[string]string `json:",omitempty"`
	DateOrder  DateOrder         `json:",omitempty"`
	// Reference is a template such as IMPS-{ref}-* for the cells of the column reference, or else of id.
	Reference string `json:",omitempty"`
	// Ignore and End are beginnings of cells. They mark the rows that are no movements, and the first row below the table.
	Ignore []string `json:",omitempty"`
	End    string   `json:",omitempty"`
	// Headings, if a saved layout has them, are the only header that it fits.
	Headings []string `json:",omitempty"`
	Notation
}

// Notation is how a table is stored, and how it writes its values. docs/reference/statements.md describes each field.
type Notation struct {
	Encoding    string            `json:",omitempty"`
	Separator   string            `json:",omitempty"`
	Sheet       string            `json:",omitempty"`
	HeaderLine  int               `json:",omitempty"`
	NoHeader    bool              `json:",omitempty"`
	DateFormat  string            `json:",omitempty"`
	DecimalMark string            `json:",omitempty"`
	Signs       string            `json:",omitempty"`
	Fees        string            `json:",omitempty"`
	Statuses    map[string]string `json:",omitempty"`
	Opening     []string          `json:",omitempty"`
	Closing     []string          `json:",omitempty"`
	Totals      []string          `json:",omitempty"`
	Continued   bool              `json:",omitempty"`
}

// The values of Signs and Fees, and the heading of a column that the file lacks.
const (
	negativeOut, positiveOut, noSigns = "negative-out", "positive-out", "none"
	feesIncluded, feesExtra           = "included", "extra"
	noColumn                          = "-"
)

// The values of Directions and Statuses.
var (
	markSigns   = map[string]int64{"in": 1, "out": -1}
	statusNames = map[string]Status{"settled": Settled, "failed": Failed, "pending": Pending, "reversed": Reversed}
)

// Bounds on the lists of a layout, and on its words for directions and for statuses.
const (
	maxMarks = 20
	maxWords = 200
)

// amountColumns hold money.
var amountColumns = []string{"amount", "debit", "credit", "fee"}

// Overlay returns a saved layout with each field that the caller's own one states. The entries of maps are merged.
func Overlay[T any](saved, own T) (merged T) {
	for _, layer := range []T{saved, own} {
		text, _ := json.Marshal(layer) // A layout has only strings, numbers and booleans.
		_ = json.Unmarshal(text, &merged)
	}
	return merged
}

func (l Layout) dialect() sheet.Dialect {
	d := sheet.Dialect{Encoding: l.Encoding, Sheet: l.Sheet, HeaderLine: l.HeaderLine, NoHeader: l.NoHeader, BareQuotes: true}
	if l.Separator != "" {
		d.Separator, _ = utf8.DecodeRuneInString(strings.Replace(l.Separator, "tab", "\t", 1))
	}
	return d
}

// Validate returns an error if no table can have the layout.
func (l Layout) Validate() error {
	for _, name := range slices.Sorted(maps.Keys(l.Columns)) {
		if headings[name] == nil {
			return fmt.Errorf("a statement has no column %.40q: use %s", name, strings.Join(slices.Sorted(maps.Keys(headings)), ", "))
		}
		if fold(l.Columns[name]) == "" && l.Columns[name] != noColumn {
			return fmt.Errorf("the heading of the column %s is empty", name)
		}
	}
	isInvalid := func(mark string) bool { return strings.TrimSpace(mark) == "" || len(mark) > maxReferenceBytes }
	for _, marks := range [][]string{l.Ignore, l.Opening, l.Closing, l.Totals, {cmp.Or(l.End, "none")}} {
		if len(marks) > maxMarks || slices.ContainsFunc(marks, isInvalid) {
			return fmt.Errorf("a layout marks each kind of row with at most %d texts of 1 to %d bytes", maxMarks, maxReferenceBytes)
		}
	}
	if l.Separator != "tab" && utf8.RuneCountInString(l.Separator) > 1 {
		return errors.New("the separator is one character, or the word tab")
	}
	_, templateErr := compileTemplate(l.Reference)
	_, dateErr := compileDateFormat(l.DateFormat)
	_, currencyErr := money.ParseCurrency(strings.ToUpper(cmp.Or(l.Currency, "USD")))
	return cmp.Or(templateErr, dateErr, currencyErr, l.dialect().Validate(),
		checkWords("direction mark", l.Directions, markSigns), checkWords("status", l.Statuses, statusNames),
		checkChoice("order of dates", l.DateOrder, DayFirst, MonthFirst), checkChoice("decimal mark", l.DecimalMark, ".", ","),
		checkChoice("value of signs", l.Signs, negativeOut, positiveOut, noSigns), checkChoice("value of fees", l.Fees, feesIncluded, feesExtra))
}

func checkChoice[T ~string](what string, value T, choices ...T) error {
	if value == "" || slices.Contains(choices, value) {
		return nil
	}
	return fmt.Errorf("the %s is one of %q, not %.40q", what, choices, value)
}

func checkWords[T any](what string, words map[string]string, meanings map[string]T) error {
	if len(words) > maxWords {
		return fmt.Errorf("a layout has at most %d words for a %s", maxWords, what)
	}
	seen := map[string]string{}
	for _, word := range slices.Sorted(maps.Keys(words)) {
		if _, isKnown := meanings[words[word]]; !isKnown || len(word) > maxReferenceBytes {
			return fmt.Errorf("the %s %.40q must have at most %d bytes, and mean one of %q",
				what, word, maxReferenceBytes, slices.Sorted(maps.Keys(meanings)))
		}
		if other := seen[lower(word)]; other != "" && other != words[word] {
			return fmt.Errorf("the %s %.40q means both %s and %s", what, word, other, words[word])
		}
		seen[lower(word)] = words[word]
	}
	return nil
}

func lower(text string) string { return strings.ToLower(strings.TrimSpace(text)) }

// meaningOf looks a cell up among words in lower case, with its punctuation and then without.
func meaningOf(words map[string]string, cell string) string {
	if meaning := words[lower(cell)]; meaning != "" || fold(cell) == "" {
		return meaning
	}
	return words[fold(cell)]
}

func isCurrency(text string) bool {
	_, known := money.Currency(text).Scale()
	return known
}
