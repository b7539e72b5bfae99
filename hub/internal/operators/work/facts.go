package work

import (
	"cmp"
	"context"
	"errors"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/ops"
)

// Facts say who and where an item is about. A client words the item from its kind, its cause and these fields, which are all optional.
type Facts struct {
	// Variant tells the cases of one cause apart, such as the direction of a statement's row.
	Variant string `json:"variant,omitempty"`
	// Place is the rail or the account system, and Operation the instruction to it.
	Place     string `json:"place,omitempty"`
	Operation string `json:"operation,omitempty"`
	// Amount is the payment's, and Debit what it costs its payer with the fees.
	Amount contract.Amount `json:"amount,omitzero"`
	Debit  contract.Amount `json:"debit,omitzero"`
	// Recorded is the hub's own figure for a break, whose item has the amount that was found.
	Recorded contract.Amount `json:"recorded,omitzero"`
	// Code says why a payment has failed.
	Code string `json:"code,omitempty"`
	Date string `json:"date,omitempty"`
	// Rows counts the rows or payouts that the item is about, out of TotalRows.
	Rows      int    `json:"rows,omitempty"`
	TotalRows int    `json:"totalRows,omitempty"`
	Flow      string `json:"flow,omitempty"`
	Step      string `json:"step,omitempty"`
	// Client is the name of an API key.
	Client string `json:"client,omitempty"`
	// By is the operator who has caused the item.
	By string `json:"by,omitempty"`
	Personal
}

// Personal are the facts that may be personal data, or that a caller, an operator or a provider has written.
type Personal struct {
	// Payer and Payee are names, or else identifiers.
	Payer   string `json:"payerName,omitempty"`
	Payee   string `json:"payeeName,omitempty"`
	Account string `json:"account,omitempty"`
	// Typed is what a payer has given as the account.
	Typed   string `json:"typed,omitempty"`
	File    string `json:"file,omitempty"`
	Message string `json:"message,omitempty"`
	// Report is the text of a provider, a worker or a statement's row, and Reason that of an operator.
	Report string `json:"report,omitempty"`
	Reason string `json:"reason,omitempty"`
}

// Mask passes each personal fact of an item and of its evidence through a function.
func (i *Item) Mask(shown func(text string) string) {
	p := &i.Facts.Personal
	for _, text := range []*string{&p.Payer, &p.Payee, &p.Account, &p.Typed, &p.File, &p.Message, &p.Report, &p.Reason} {
		*text = shown(*text)
	}
	if i.Evidence != nil {
		i.Evidence.Mask(shown)
	}
}

// addPayment reads only those fields of a payment that the store narrows to the caller's tenants.
func (f *Facts) addPayment(t ops.Transfer) {
	summary := cmp.Or(t.Details.Summary, &ops.TransferSummary{})
	f.Payer = cmp.Or(f.Payer, summary.PayerName, identifier(t.Payer))
	f.Payee = cmp.Or(f.Payee, summary.PayeeName, identifier(t.Payee))
	f.Amount = contract.Amount{Value: t.Amount, Currency: t.Currency}
}

// identifier returns a party without its type.
func identifier(party string) string {
	_, id, _ := strings.Cut(party, ":")
	return id
}

// addParties completes an item that names a payment, but whose source does not read it.
func (b *Board) addParties(ctx context.Context, item *Item) error {
	id := item.About.payment()
	if id == "" || item.Facts.Amount.Value != "" {
		return nil
	}
	t, err := b.store.Transfer(ctx, id)
	if errors.Is(err, ops.ErrNotFound) {
		return nil
	}
	if err == nil {
		item.Facts.addPayment(t)
	}
	return err
}
