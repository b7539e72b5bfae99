package payroll

import (
	"cmp"
	"os"
	"strings"
	"testing"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
)

// readOwnSheet returns the names and amounts of a sheet's valid rows, and its errors.
func readOwnSheet(t *testing.T, content []byte) string {
	s, owner := serviceWith(t, sdk.ErrNotFound)
	layout := Layout{Payer: contract.Party{Type: "MSISDN", ID: "27710101999"}, PayeeType: "ACCOUNT_ID", Currency: "EUR"}
	headings, problem := Headings(content)
	if problem != nil {
		return problem.Error()
	}
	for _, heading := range headings {
		field := map[string]string{"Phone": "payee_identifier", "Pay": "amount", "Note": "note"}[heading]
		layout.Columns = append(layout.Columns, Column{Heading: heading, Field: cmp.Or(field, "payee_name")})
	}
	var read []string
	layout.Institution, owner.Rails = "bank", []tenant.Rail{{ID: "bank"}}
	rows := s.newRows(t.Context(), owner, contract.BatchOrder{}, "")
	rows.required = func(_ *violations, _ *rowFields, row contract.BatchRow) {
		read = append(read, row.PayeeName+" "+row.Amount.Value)
	}
	file := File{format: formatSheet, content: content, own: &ownSheet{headings, layout}}
	if err := s.validate(contract.BatchOrder{}, file, rows); err != nil {
		return forOperator(err).Error()
	}
	return strings.Join(read, ", ")
}

func TestASheetMaySplitNamesAndWriteItsCurrency(t *testing.T) {
	sample := func(name string) string {
		content, err := os.ReadFile("testdata/" + name)
		if err != nil {
			t.Fatal(err)
		}
		return string(content)
	}
	for content, want := range map[string]string{
		sample("two-name-columns.csv"):           "Wanjiru Kamau 100.00",
		sample("currency-in-amount.csv"):         "Ada Obi 1200.00, Ben Otieno 900.00",
		"Name,Phone,Pay\nAda,7,$12.00\n":         `has "$", but the row's currency is EUR`,
		"Name,Phone,Pay\nAda,7,12 USD\n":         `has "USD", but the row's currency is EUR`,
		"Name,Phone,Pay,Note\nAda,7,€1,200.00\n": "must be in quotes",
	} {
		if got := readOwnSheet(t, []byte(content)); !strings.Contains(got, want) {
			t.Errorf("%q gives %q, want %q", content, got, want)
		}
	}
}
