package payroll

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/internal/platform/sheet"
)

// ownSheet is a sheet with an operator's own headings.
type ownSheet struct {
	headings []string
	layout   Layout
}

// layoutFields are the standard columns that a heading can stand for.
var layoutFields = append(csvAll(), csvNames.PayerName, csvNames.PayeeName)

// standardField returns the standard column that a heading names, or "".
func standardField(heading string) string {
	if slices.Contains(csvIgnored, columnName(heading)) {
		return Ignore
	}
	for _, field := range layoutFields {
		if foldName(field) == foldName(heading) {
			return field
		}
	}
	return ""
}

// applyLayout returns a header with the standard names. A column that is not read has no name there.
func (t *table) applyLayout(header sheet.Row) sheet.Row {
	layout := t.own.layout
	t.labels, t.shared = map[string]string{}, map[string]string{
		csvNames.PayerType: layout.Payer.Type, csvNames.Payer: layout.Payer.ID, csvNames.PayeeType: layout.PayeeType,
		csvNames.Currency: layout.Currency, csvNames.PayeeFSP: layout.Institution,
	}
	for _, column := range layout.Columns {
		if !slices.ContainsFunc(header.Cells, func(cell string) bool { return SameHeading(cell, column.Heading) }) {
			t.rows.add(intake.Missing, fmt.Sprintf("line %d", header.Line), "has no column %.40q, which the layout names", column.Heading)
		}
	}
	fields := make([]string, len(header.Cells))
	var ignored []string
	for i, heading := range header.Cells {
		field, where := layout.FieldOf(heading), fmt.Sprintf("the column %.40q", heading)
		if field == "" {
			field = standardField(heading)
		}
		switch {
		case heading == "":
		case field == Ignore:
			t.unread, ignored = append(t.unread, i), append(ignored, heading)
		case !slices.Contains(layoutFields, field):
			t.rows.add(intake.Malformed, where, "needs a field: %s, or one of %s", Ignore, strings.Join(layoutFields, ", "))
		case t.labels[field] != "" && field == csvNames.PayeeName:
			t.unread, t.furtherNames = append(t.unread, i), append(t.furtherNames, i)
		case t.labels[field] != "":
			t.rows.add(intake.Malformed, where, "cannot be %s, because the column %.40q is that", field, t.labels[field])
		case t.shared[field] != "":
			t.rows.add(intake.Malformed, where, "cannot be %s, because all rows share one value of that", field)
		default:
			fields[i], t.labels[field] = field, heading
		}
	}
	if amount := t.labels[csvNames.Amount]; len(ignored) > 0 {
		const note = "the amounts are those of the column %q, and these columns were not read: %s"
		t.rows.warn(fmt.Sprintf(note, amount, strings.Join(ignored, ", ")))
	}
	t.checkShared()
	return sheet.Row{Line: header.Line, Cells: fields}
}

// checkShared validates the values that all rows share, so that an error in one of them is not reported for each row.
func (t *table) checkShared() {
	var v violations
	layout := t.own.layout
	if layout.Payer.SubID != "" || layout.Payer.FSP != "" {
		v.add(intake.Malformed, "payer", "must have only a type and an identifier")
	}
	if layout.Payer.ID != "" && layout.Payer.Type != "" {
		t.shared[csvNames.Payer] = t.rows.nationalPhone(&v, "payer", layout.Payer.Type, layout.Payer.ID)
		parseParty(&v, "payer's type", layout.Payer.Type, "payer", t.shared[csvNames.Payer])
		t.sharesPayer = true
	}
	if layout.PayeeType != "" && !slices.Contains(intake.PartyTypes, partyType(layout.PayeeType)) {
		v.add(intake.Malformed, "payeeType", "must be one of %s", strings.Join(intake.PartyTypes, ", "))
	}
	if layout.Currency != "" {
		v.checkMoney("amount", "currency", contract.Amount{Value: "1", Currency: strings.ToUpper(layout.Currency)})
	}
	if layout.Institution != "" {
		t.rows.route(&v, &rowFields{PayeeFSP: "rail"}, rowFields{PayeeFSP: layout.Institution}, contract.Party{})
	}
	t.rows.addAll("the layout", v)
}

// label returns what the file calls a column.
func (t *table) label(column string) string {
	if heading := t.labels[column]; heading != "" {
		return heading
	}
	return column
}

// hasPayment reports whether a row of an own sheet has a payee and an amount. Such a sheet may lack the types of parties, by which
// a payment is otherwise told from a title, a total or a signature.
func (t *table) hasPayment(row sheet.Row) bool {
	payee := t.text(row, csvNames.Payee)
	isLabel := totalLabel.MatchString(payee) && !strings.ContainsAny(payee, "@0123456789")
	amount, _ := sheet.WithoutCurrency(t.text(row, csvNames.Amount), "") // The row's own check compares the currency.
	return t.own != nil && payee != "" && !isLabel && IsNumber(amount)
}

// onlyTotal matches a cell that cannot be a name.
var onlyTotal = regexp.MustCompile(`(?i)^(grand |sub[- ]?|sous-)?totals?:?$`)

// isExtra reports whether a row is no payment, and adds an error if that is not certain.
func (t *table) isExtra(where string, row sheet.Row) bool {
	switch {
	case slices.Equal(row.Cells, t.header.Cells):
		return true
	case !t.hasPayment(row):
		return t.total(where, row) || t.signature(where, row)
	case slices.ContainsFunc(row.Cells, onlyTotal.MatchString): // A spreadsheet adds up phone numbers too.
		t.rows.add(intake.Malformed, where, "looks like a total, but has a payee: delete one or the other")
		return true
	}
	return false
}
