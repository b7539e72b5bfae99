package statement

import (
	"regexp"
	"strings"

	"github.com/payhub/payhub/flows/contract/money"
)

// A payer may write anything into a description, "school fees" for example. So only whole phrases of banks and providers count.
var (
	bankCharge = regexp.MustCompile(`^((monthly|quarterly|annual) )?` +
		`((bank|ledger|account|maintenance|account maintenance|service|transaction|transfer|statement) )?` +
		`(fees?|charges?|commission)$|^excise duty$`)
	bankInterest = regexp.MustCompile(`^((credit|debit) )?interest( (paid|earned|charged))?$`)
	bankSweep    = regexp.MustCompile(`^(sweep|own account transfer|(settlement )?funds (in|out))$`)
	mpesaCharge  = regexp.MustCompile(`^[a-z0-9 ]{0,40} charge$`)
	mpesaSweep   = regexp.MustCompile(`^organi[sz]ation (settle|withdrawal|deposit|transfer from)|^(utility|mmf|working) account to |` +
		`^(business|funds) transfer from (utility|mmf|working) account to (utility|mmf|working) account\b`)
	reversalWord = regexp.MustCompile(`^reversal\b|\breversal$`)
)

// kindOf classifies a row by its type or its description.
func kindOf(format Format, text string, amount money.Amount) Kind {
	text = strings.ToLower(strings.Join(strings.Fields(text), " "))
	mayBeDebit := amount.Minor < 0
	switch {
	case text == "":
		return Payment
	case reversalWord.MatchString(text):
		return Reversal
	case mayBeDebit && (bankCharge.MatchString(text) || format == MPESA && mpesaCharge.MatchString(text)):
		return Charge
	case bankInterest.MatchString(text):
		return Interest
	case bankSweep.MatchString(text), format == MPESA && mpesaSweep.MatchString(text):
		return Sweep
	}
	return Payment
}

// suggest records what a description says. Only a reversal counts, because that explains no row by itself.
func (r *Row) suggest(kind Kind) {
	if kind == Reversal && r.Kind == Payment {
		r.Kind, r.Described = kind, true
		return
	}
	r.Hint = kind
}
