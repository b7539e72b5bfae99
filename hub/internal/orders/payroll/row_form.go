package payroll

import (
	"fmt"
	"strings"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/internal/platform/isoxml"
)

// Sent has those of a row's texts that its rail changes, as the provider gets them. Its JSON names are those of a row, which masks cover.
type Sent struct {
	Name    string           `json:"payeeName,omitempty"`
	Note    string           `json:"note,omitempty"`
	Address contract.Address `json:"address,omitzero"`
}

// checkForm marks what a provider may reject although payhub accepts it, and what the row's rail would send.
func (r Reviewer) checkForm(row *Row) {
	row.Marks.Form = checkIBAN(row.Payee)
	on := r.Rails.Find(r.Tenant, row.PayeeTenant)
	if on == nil {
		return
	}
	previewer, previews := on.Rail.(rail.Previewer)
	if !previews {
		return
	}
	payee := contract.PartyDetails{Party: row.Payee, Name: row.PayeeName, BankCode: row.BankCode, Address: row.PayeeAddress}
	shown := previewer.Preview(rail.Operation{
		Kind: rail.Payout, Party: row.Payee, Amount: batch.AmountOf(row.BatchRow),
		Name: row.PayeeName, BankCode: row.BankCode, Description: row.Note,
		Instruction: &contract.Instruction{Payer: contract.PartyDetails{Party: row.Payer}, Payee: payee, Description: row.Note},
	})
	if row.Marks.Form != "" {
		shown.Warnings = append(shown.Warnings, row.Marks.Form)
	}
	row.Marks.Form, row.Marks.LacksAddress = strings.Join(shown.Warnings, "; "), shown.LacksAddress
	row.Marks.Sent = Sent{
		Name: ifChanged(row.PayeeName, shown.Name), Note: ifChanged(row.Note, shown.Description),
		Address: ifChanged(row.PayeeAddress, shown.Address),
	}
}

func ifChanged[T comparable](written, sent T) (changed T) {
	if sent != written {
		return sent
	}
	return changed
}

// checkIBAN returns a warning, or "". The check digits were verified with the file.
func checkIBAN(payee contract.Party) string {
	if payee.Type != "IBAN" || !isoxml.ValidIBAN(payee.ID) {
		return ""
	}
	country := payee.ID[:2]
	switch length := isoxml.IBANLength(country); {
	case length == 0:
		return "the IBAN registry has no country " + country
	case length != len(payee.ID):
		return fmt.Sprintf("an IBAN of %s has %d characters, and this one has %d", country, length, len(payee.ID))
	}
	return ""
}
