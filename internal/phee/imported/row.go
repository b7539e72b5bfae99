// Package imported keeps the payments that Payment Hub EE made before a site moved, so that they can be found and are not paid again.
//
// The command line reads an export twice: [Check] makes its [Plan], and [Plan.Send] cuts it into parts. The hub gives each [Part] to
// [Store.Add]. Everything is in the engine, so a repeat is rejected while the operations store is down, and a rebuild of that store loses
// nothing. An imported payment has no journal: it moves no money, has no events, and is in no reconciliation.
package imported

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

// Row is one imported payment. Only TransactionID and State are never empty.
type Row struct {
	TransactionID string `json:"transactionId"`
	// RequestID is the caller's idempotency key.
	RequestID string         `json:"clientCorrelationId,omitempty"`
	State     contract.State `json:"state"`
	// StartedAt and EndedAt are in ms since the epoch.
	StartedAt int64           `json:"startedAt,omitempty"`
	EndedAt   int64           `json:"endedAt,omitempty"`
	Amount    contract.Amount `json:"amount,omitzero"`
	Payer     contract.Party  `json:"payer,omitzero"`
	Payee     contract.Party  `json:"payee,omitzero"`
	Receipt   string          `json:"receipt,omitempty"`
}

// Status returns the payment's state with its reason.
func (r Row) Status() contract.Status {
	switch r.State {
	case contract.Committed:
		return contract.Status{State: r.State, Reason: "imported from Payment Hub EE"}
	case contract.Aborted:
		return contract.Status{State: r.State, Code: contract.CodeOther, Reason: "it failed in Payment Hub EE"}
	}
	return contract.Status{State: r.State, Reason: "Payment Hub EE has no proof of its outcome; import its row again once that is known"}
}

// maxText is the width of Payment Hub EE's columns.
const maxText = 255

var (
	decimal = regexp.MustCompile(`^-?\d+(\.\d+)?$`)
	// grouped may have a point between its thousands.
	grouped = regexp.MustCompile(`^-?[1-9]\d{0,2}\.\d{3}$`)
	// float is what a spreadsheet or a script makes of an id that has only digits.
	float = regexp.MustCompile(`^(\d[.,]\d+E\+\d+|\d+\.0)$`)
)

// Validate checks no more than a lookup needs, because a rejected row does not keep its request from being paid again.
func (r Row) Validate() error {
	places, _ := money.Currency(r.Amount.Currency).Scale()
	switch {
	case r.TransactionID == "":
		return errors.New("transaction_id is empty")
	case r.RequestID == "" && r.StartedAt == 0 && r.EndedAt == 0:
		return errors.New("it has neither a request_id nor a time, like a line of totals")
	case r.State != contract.InDoubt && !r.State.Final():
		return errors.New("the state must be COMMITTED, ABORTED or IN_DOUBT")
	case r.State.Final() && r.EndedAt == 0:
		return errors.New("a payment that has not ended must be IN_DOUBT")
	case r.Amount.Value != "" && !decimal.MatchString(r.Amount.Value):
		return fmt.Errorf("the amount %.40q is not a decimal such as 1250.50", r.Amount.Value)
	case places < 3 && grouped.MatchString(r.Amount.Value):
		return fmt.Errorf("the amount %s is ambiguous: write it without thousands, and with the decimals of its currency", r.Amount.Value)
	case r.Payer.SubID+r.Payer.FSP+r.Payee.SubID+r.Payee.FSP != "":
		return errors.New("a party has only a type and an identifier")
	}
	for _, cell := range [...]struct{ column, text string }{
		{"transaction_id", r.TransactionID},
		{"request_id", r.RequestID},
		{"amount", r.Amount.Value},
		{"currency", r.Amount.Currency},
		{"payer_type", r.Payer.Type},
		{"payer", r.Payer.ID},
		{"payee_type", r.Payee.Type},
		{"payee", r.Payee.ID},
		{"receipt", r.Receipt},
	} {
		if len(cell.text) > maxText || strings.ContainsFunc(cell.text, isUnprintable) {
			return fmt.Errorf("%s must be printable UTF-8 of at most %d bytes", cell.column, maxText)
		}
		if cell.column != "amount" && strings.ContainsAny(cell.text, ".,") && float.MatchString(cell.text) {
			return fmt.Errorf("%s was turned into a number, and may have lost digits: import the export itself", cell.column)
		}
	}
	return nil
}

func isUnprintable(r rune) bool { return r == utf8.RuneError || !unicode.IsPrint(r) }
