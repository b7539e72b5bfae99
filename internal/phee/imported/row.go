// Package imported stores the payments that Payment Hub EE made before a site moved, so that they can be found and are not paid again.
//
// The command line reads an export twice: [Check] makes its [Plan], and [Plan.Send] cuts it into parts. The hub gives each [Part] to
// [Store.Add], which makes a payment of each row: an instance that ends at once, with a journal of package observer. Its request id is
// bound to it in the engine, so a repeat is rejected whatever becomes of the settings and of the operations store.
package imported

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/phee/observer"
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
	// Reason is why its flags give it a state other than COMMITTED.
	Reason string `json:"reason,omitempty"`
}

func (r Row) terms(tenant string) observer.Terms {
	return observer.Terms{
		TransactionID: r.TransactionID, Tenant: tenant, Payer: r.Payer, Payee: r.Payee, Amount: r.Amount, CorrelationID: r.RequestID,
		Imported: &observer.Imported{State: r.State, Reason: r.Reason, StartedAt: r.StartedAt, EndedAt: r.EndedAt, Receipt: r.Receipt},
	}
}

// over returns the terms of a stored payment after a later row. An empty cell keeps its value.
func (r Row) over(stored observer.Terms) observer.Terms {
	r.RequestID, r.Amount = cmp.Or(stored.CorrelationID, r.RequestID), cmp.Or(r.Amount, stored.Amount)
	r.Payer, r.Payee = cmp.Or(r.Payer, stored.Payer), cmp.Or(r.Payee, stored.Payee)
	r.StartedAt, r.Receipt = cmp.Or(stored.Imported.StartedAt, r.StartedAt), cmp.Or(r.Receipt, stored.Imported.Receipt)
	return r.terms(stored.Tenant)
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
		{"reason", r.Reason},
	} {
		if !isText(cell.text) {
			return fmt.Errorf("%s must be printable UTF-8 of at most %d bytes", cell.column, maxText)
		}
		if cell.column != "amount" && strings.ContainsAny(cell.text, ".,") && float.MatchString(cell.text) {
			return fmt.Errorf("%s was turned into a number, and may have lost digits: import the export itself", cell.column)
		}
	}
	return nil
}

func isText(text string) bool {
	return len(text) <= maxText && !strings.ContainsFunc(text, func(r rune) bool { return r == utf8.RuneError || !unicode.IsPrint(r) })
}
