package ilp

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/internal/platform/canonical"
)

// Transaction is what a packet describes: a JSON document, and the facts of it that the packet itself carries. Documents are those of
// the reference library: {quoteId, transactionId, transactionType, payee, payer, expiration, amount, note?} of a payment, or
// {conversionRequestId, conversionTerms} of a currency exchange.
type Transaction struct {
	document         []byte
	currency, amount string
	address          string
	expiration       time.Time
	exchange         bool // of currencies: its packet carries no amount
}

// document is the part of a transaction's JSON that is understood.
type document struct {
	QuoteID       string `json:"quoteId"`
	TransactionID string `json:"transactionId"`
	Payee         struct {
		PartyIDInfo fspiop.PartyIDInfo `json:"partyIdInfo"`
	} `json:"payee"`
	Payer struct {
		PartyIDInfo fspiop.PartyIDInfo `json:"partyIdInfo"`
	} `json:"payer"`
	Amount          fspiop.Money `json:"amount"`
	Expiration      string       `json:"expiration"`
	ConversionTerms *struct {
		InitiatingFSP   string       `json:"initiatingFsp"`
		CounterPartyFSP string       `json:"counterPartyFsp"`
		SourceAmount    fspiop.Money `json:"sourceAmount"`
		TargetAmount    fspiop.Money `json:"targetAmount"`
		Expiration      string       `json:"expiration"`
	} `json:"conversionTerms"`
}

// OfQuote is the transaction of a quote: the request, and the answer's transfer amount and expiration (§6.5.2.2 of the API).
func OfQuote(request fspiop.QuotesPost, transferAmount fspiop.Money, expiration string) (Transaction, error) {
	return NewTransaction(struct {
		QuoteID         string                 `json:"quoteId"`
		TransactionID   string                 `json:"transactionId"`
		TransactionType fspiop.TransactionType `json:"transactionType"`
		Payee           fspiop.Party           `json:"payee"`
		Payer           fspiop.Party           `json:"payer"`
		Expiration      string                 `json:"expiration"`
		Amount          fspiop.Money           `json:"amount"`
		Note            string                 `json:"note,omitempty"`
	}{request.QuoteID, request.TransactionID, request.TransactionType, request.Payee, request.Payer, expiration, transferAmount, request.Note})
}

// NewTransaction takes a JSON document, or anything that encoding/json turns into one, and puts it into canonical form.
func NewTransaction(v any) (Transaction, error) {
	text, err := canonical.JSON(v)
	if err != nil {
		return Transaction{}, fmt.Errorf("ILP: the transaction: %w", err)
	}
	return Verbatim(text)
}

// With returns the transaction with the members of a JSON object added to its document.
func (tx Transaction) With(members any) (Transaction, error) {
	var all map[string]json.RawMessage
	text, err := json.Marshal(members)
	if err = errors.Join(err, json.Unmarshal(tx.document, &all), json.Unmarshal(text, &all)); err != nil {
		return Transaction{}, fmt.Errorf("ILP: the transaction: %w", err)
	}
	return NewTransaction(all)
}

// Verbatim takes a document's text as it is, with the order of members that it has.
func Verbatim(text []byte) (Transaction, error) {
	var d document
	if err := json.Unmarshal(text, &d); err != nil {
		return Transaction{}, fmt.Errorf("ILP: the transaction: %w", err)
	}
	tx := Transaction{document: text}
	expiration := d.Expiration
	if terms := d.ConversionTerms; terms != nil {
		// The amount of an exchange is 0: it has two, and both are in the document.
		expiration, tx.exchange = terms.Expiration, true
		tx.address = "g." + strings.ToLower(terms.CounterPartyFSP+"."+terms.SourceAmount.Currency+"."+terms.TargetAmount.Currency)
	} else {
		tx.currency, tx.amount = d.Amount.Currency, d.Amount.Amount
		payee := d.Payee.PartyIDInfo
		tx.address = "g." + payee.FSPID + "." + strings.ToLower(payee.PartyIDType) + "." + strings.ToLower(payee.PartyIdentifier)
		if payee.PartySubIDOrType != "" {
			tx.address += "." + strings.ToLower(payee.PartySubIDOrType)
		}
	}
	if expiration != "" {
		at, ok := fspiop.ParseDateTime(expiration)
		if !ok {
			return Transaction{}, fmt.Errorf("ILP: the transaction's expiration %q is not a time such as 2016-05-24T08:38:08.699Z", fspiop.Shorten(expiration, 40))
		}
		tx.expiration = at
	}
	return tx, nil
}

func (tx Transaction) minorUnits() (uint64, error) {
	if tx.exchange {
		return 0, nil
	}
	return MinorUnits(tx.currency, tx.amount)
}

// Terms are what a transfer says about itself, to be compared with what its packet says.
type Terms struct {
	Amount             fspiop.Money
	PayerFSP, PayeeFSP string // "" is not compared
}

// Check compares the packet of a transfer with the transfer (§6.7.3.2 of the API): a payee that pays what the packet does not say pays
// its own money. It is for payees, whose own packets these are: what other payees write into theirs is their affair. The error names
// what differs.
func (p Packet) Check(terms Terms) error {
	units, err := MinorUnits(terms.Amount.Currency, terms.Amount.Amount)
	if err != nil {
		return err
	}
	if units != p.Amount {
		return fmt.Errorf("ILP: the packet has %d minor units, the transfer amount.amount %d", p.Amount, units)
	}
	var d document
	if err := json.Unmarshal(p.Document, &d); err != nil {
		return fmt.Errorf("ILP: the packet describes no transaction: %w", err)
	}
	switch {
	case d.Amount != terms.Amount:
		return fmt.Errorf("ILP: the packet's transaction has %s %s, the transfer's amount %s %s", d.Amount.Amount, d.Amount.Currency, terms.Amount.Amount, terms.Amount.Currency)
	case terms.PayeeFSP != "" && d.Payee.PartyIDInfo.FSPID != "" && d.Payee.PartyIDInfo.FSPID != terms.PayeeFSP:
		return fmt.Errorf("ILP: the packet's payee is at %s, the transfer's payeeFsp is %s", d.Payee.PartyIDInfo.FSPID, terms.PayeeFSP)
	case terms.PayerFSP != "" && d.Payer.PartyIDInfo.FSPID != "" && d.Payer.PartyIDInfo.FSPID != terms.PayerFSP:
		return fmt.Errorf("ILP: the packet's payer is at %s, the transfer's payerFsp is %s", d.Payer.PartyIDInfo.FSPID, terms.PayerFSP)
	}
	return nil
}

// Parties are who pays whom, as a packet says; empty where it says nothing.
func (p Packet) Parties() (payer, payee fspiop.PartyIDInfo) {
	var d document
	if json.Unmarshal(p.Document, &d) != nil {
		return payer, payee
	}
	return d.Payer.PartyIDInfo, d.Payee.PartyIDInfo
}

// Description returns the payer with its name, and the note. Each is empty if the packet does not have it.
func (p Packet) Description() (payer fspiop.Party, note string) {
	var d struct {
		Payer fspiop.Party `json:"payer"`
		Note  string       `json:"note"`
	}
	_ = json.Unmarshal(p.Document, &d) // a member of another type does not hide the others
	return d.Payer, d.Note
}

// IDs are the quote and the transaction that a packet belongs to; "" where it says nothing.
func (p Packet) IDs() (quoteID, transactionID string) {
	var d document
	if json.Unmarshal(p.Document, &d) != nil {
		return "", ""
	}
	return d.QuoteID, d.TransactionID
}
