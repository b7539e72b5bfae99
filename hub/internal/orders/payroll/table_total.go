package payroll

import (
	"maps"
	"regexp"
	"strings"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/internal/platform/sheet"
)

var totalLabel = regexp.MustCompile(`(?i)^(grand |sub[- ]?|sous-|gesamt)?(totals?|totale?s?|totaal|sum|summe|suma|somme|gesamt|jumla)\b`)

// total reports whether a row is a total and not a payment: it has an amount or a label such as "Total", and names no party.
// A total that is the sum of neither all rows above it nor those since the last total is a validation error, because rows are then
// missing or misread.
func (t *table) total(where string, row sheet.Row) bool {
	labelled, otherNumbers := false, false
	for i, cell := range row.Cells {
		switch {
		case cell == "", i < len(t.columns) && (t.columns[i] == csvNames.Amount || t.columns[i] == csvNames.Currency):
		case totalLabel.MatchString(cell):
			labelled = true
		case strings.Trim(cell, "0123456789.,E+") == "": // a count, or the sum of another column
			otherNumbers = true
		default:
			return false
		}
	}
	if otherNumbers && !labelled {
		return false
	}
	if t.text(row, csvNames.Amount) == "" {
		return labelled
	}
	if !labelled && !strings.ContainsAny(t.text(row, csvNames.Amount), "0123456789") { // such as a row of units below the header
		t.rows.add(intake.Malformed, where, "has no payee and no number as its amount, so it is neither a payment nor a total: delete it")
		return true
	}
	if t.rows.errorCount > 0 { // the sums lack the rows that are invalid
		return true
	}
	before := t.subtotalled
	t.subtotalled = maps.Clone(t.rows.sums)
	currency := strings.ToUpper(t.text(row, csvNames.Currency))
	if only := t.rows.amounts(); currency == "" && len(only) == 1 {
		currency = string(only[0].Currency)
	}
	if currency == "" && labelled {
		t.rows.warn("a total without a currency was not checked")
		return true
	}
	text, _ := t.amount(row, currency) // an ambiguous amount is "", which does not parse
	stated, err := money.Parse(text, currency)
	if sum := t.rows.sums[currency]; err != nil || stated.Minor != sum.Minor && stated.Minor != sum.Minor-before[currency].Minor {
		t.rows.add(intake.Malformed, where, "looks like a total, but its amount is not the sum of the rows above it: correct it or delete it")
	}
	return true
}
