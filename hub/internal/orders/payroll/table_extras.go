package payroll

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/internal/platform/sheet"
)

// What people add to a table for other people. Only what is listed here is skipped: any other column or line may say where, or whether,
// a row is to be paid.
var (
	// namesHeading matches the folded heading of a column with the names of people.
	namesHeading = regexp.MustCompile(`^((` + people + `)s?|((` + people + `|account)s?)?` + personsName + `(of(the)?(` + people + `))?)$`)
	// signatureLabel matches the start of a line that says who is responsible for a file.
	signatureLabel = regexp.MustCompile(
		`(?i)^((prepared|compiled|checked|reviewed|verified|approved|authori[sz]ed|signed|submitted) by|signature|date)\b`)
)

const (
	people      = `payee|payer|beneficiary|recipient|employee|staff|worker|customer|client|member|supplier|vendor|holder|accountholder`
	personsName = `(full|first|given|middle|other|last|family|sur)?names?`
)

func hasPartyType(row sheet.Row) bool {
	return slices.ContainsFunc(row.Cells, func(cell string) bool { return slices.Contains(intake.PartyTypes, partyType(cell)) })
}

// looksLikePayment is for rows that are not below the header, so that their columns are not known.
func looksLikePayment(row sheet.Row) bool { return filled(row.Cells) >= 5 && hasPartyType(row) }

// signature reports whether a row is a line such as "Prepared by: Ada", and adds a warning if so.
func (t *table) signature(where string, row sheet.Row) bool {
	first := slices.IndexFunc(row.Cells, func(cell string) bool { return cell != "" })
	if first < 0 || !signatureLabel.MatchString(row.Cells[first]) || hasPartyType(row) {
		return false
	}
	_, isCurrency := money.Currency(strings.ToUpper(t.text(row, csvNames.Currency))).Scale()
	if isCurrency && t.shared[csvNames.Currency] == "" {
		return false
	}
	t.signatures++
	if t.signatures <= maxSignatureWarnings {
		t.rows.warn(where + " is a signature, and was not read")
	} else {
		t.rows.warn("further signatures were not read")
	}
	return true
}

const maxSignatureWarnings = 5

// Elsewhere rejects payments on another visible worksheet, and adds a warning for each worksheet that is not read.
func (t *table) Elsewhere(worksheet string, visible bool, row sheet.Row) bool {
	if visible && (looksLikePayment(row) || t.hasPayment(row) && IsNumber(t.text(row, csvNames.Payee))) {
		t.rows.add(intake.Malformed, fmt.Sprintf("worksheet %.40q, line %d", worksheet, row.Line),
			"looks like a payment, but only the worksheet with the names of the columns is read: move the rows there, or delete them")
		return false
	}
	t.rows.warn(fmt.Sprintf("the worksheet %.40q was not read", worksheet))
	return visible
}
