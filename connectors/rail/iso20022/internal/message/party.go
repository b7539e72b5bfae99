package message

import (
	"errors"
	"regexp"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/platform/isoxml"
)

// The types of parties that a file can name.
const (
	TypeIBAN    = "IBAN"
	TypeAccount = "ACCOUNT_ID"
)

const (
	accountPattern = `[A-Za-z0-9]([A-Za-z0-9/.-]{0,32}[A-Za-z0-9])?`
	maxSEPAAmount  = "999999999.99"
)

var (
	accountForm = regexp.MustCompile("^" + accountPattern + "$")
	memberForm  = regexp.MustCompile(`^[A-Za-z0-9-]{1,35}$`)
	bicForms    = map[string]*regexp.Regexp{
		Version03: regexp.MustCompile(`^[A-Z]{6}[A-Z2-9][A-NP-Z0-9]([A-Z0-9]{3})?$`),
		Version09: regexp.MustCompile(`^[A-Z0-9]{4}[A-Z]{2}[A-Z0-9]{2}([A-Z0-9]{3})?$`),
	}
)

// Debtor is the tenant's account at the bank, with what the bank wants of its files.
type Debtor struct {
	Name     string
	Account  contract.Party
	BankCode string
	Currency money.Currency
	Address  contract.Address
	Customer Customer

	Version string
	// ClearingSystem is the code of the list that bank codes come from. If it is empty, they are BICs.
	ClearingSystem                string
	ServiceLevel, CategoryPurpose string
	SEPACharacters                bool
	// keepsScripts leaves Greek and Cyrillic untransliterated, for a file that has to equal that of an earlier release.
	keepsScripts bool

	Created                         TimeForm
	BatchBooking, RequiresAddresses bool
}

// Customer identifies the tenant as the initiating party. Each field may be empty.
type Customer struct {
	ID, Issuer string
	// Scheme is a code such as BANK. ProprietaryScheme takes its place.
	Scheme, ProprietaryScheme string
}

// TimeForm says how a time is written.
type TimeForm struct {
	Layout string
	Zone   *time.Location
}

func (d Debtor) isSEPA() bool { return d.ServiceLevel == "SEPA" }

// Rule declares the creditors and amounts that a file can have.
func (d Debtor) Rule() rail.Rule {
	rule := rail.Rule{
		Parties: []rail.PartyForm{{Type: TypeIBAN, Pattern: isoxml.IBANPattern, Hint: "an IBAN in capitals, without spaces"}},
		Amounts: []rail.AmountRange{{Currency: string(d.Currency)}},
	}
	if d.isSEPA() {
		rule.Amounts[0].Max = maxSEPAAmount
		return rule
	}
	const hint = "an account number of at most 34 letters, digits, hyphens, slashes and full stops"
	rule.Parties = append(rule.Parties, rail.PartyForm{Type: TypeAccount, Pattern: accountPattern, Hint: hint})
	return rule
}

// CheckAccount returns an error if a file cannot name an account. The error has no personal data.
func (d Debtor) CheckAccount(account contract.Party, bankCode string) error {
	switch {
	case account.Type == TypeIBAN:
		if !isoxml.ValidIBAN(account.ID) {
			return errors.New("the IBAN must be in capitals and without spaces, and its check digits must match")
		}
	case d.isSEPA():
		return errors.New("a SEPA transfer needs an IBAN")
	case account.Type != TypeAccount:
		return errors.New("a bank transfer needs an IBAN or an ACCOUNT_ID")
	case !accountForm.MatchString(account.ID):
		return errors.New("the account number must have at most 34 letters, digits, hyphens, slashes and full stops")
	case bankCode == "": // The bank would pay its own customer with that number.
		return errors.New("an account number that is no IBAN needs a bank code")
	}
	switch {
	case bankCode == "":
	case d.ClearingSystem == "" && !bicForms[d.Version].MatchString(bankCode):
		return errors.New("the bank code must be a BIC of 8 or 11 capitals and digits")
	case !memberForm.MatchString(bankCode):
		return errors.New("the bank code must have at most 35 letters, digits and hyphens")
	}
	return nil
}
