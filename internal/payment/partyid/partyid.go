// Package partyid has the rules for the identifiers of parties: where one is valid, and how a phone number is spelled.
package partyid

import (
	"slices"

	"github.com/payhub/payhub/flows/contract"
)

// The types of identifiers that have rules of their own.
const (
	Phone   = "MSISDN"
	Account = "ACCOUNT_ID"
)

// IsGlobal reports whether an identifier names the same party at every institution.
func IsGlobal(p contract.Party) bool {
	return slices.Contains([]string{Phone, "EMAIL", "IBAN"}, p.Type)
}
