package statement

import (
	"cmp"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/platform/filelimit"
	"github.com/payhub/payhub/internal/platform/isoxml"
)

// balanceTypes has ISO's codes. Available and interim balances have no label, because they need not follow from the entries.
var balanceTypes = map[string]label{
	"OPBD": openingLabel, "PRCD": openingLabel, "CLBD": closingLabel,
	"OPAV": noLabel, "CLAV": noLabel, "FWAV": noLabel, "ITAV": noLabel, "ITBD": noLabel, "INFO": noLabel, "XPCD": noLabel,
}

type camtTotals struct {
	All     string `xml:"TtlNtries>Sum"`
	Credits string `xml:"TtlCdtNtries>Sum"`
	Debits  string `xml:"TtlDbtNtries>Sum"`
}

var camtKinds = map[isoxml.Kind]Kind{
	isoxml.Payment: Payment, isoxml.Reversal: Reversal, isoxml.Charge: Charge, isoxml.Interest: Interest, isoxml.Sweep: Sweep,
}

// camtReader reads one entry at a time.
type camtReader struct {
	bankFile
	decoder *xml.Decoder
	budget  *filelimit.Budget
	// totals are those of the current statement, in the line totalsAt. They come before its entries.
	totals   camtTotals
	totalsAt int
	// interim are its interim booked balances, by currency.
	interim map[money.Currency][]figure
	// hasFurtherPage is true if the pagination says that the current statement continues.
	hasFurtherPage bool
}

// maxWarnings bounds the warnings about balances.
const maxWarnings = 100

func readCamt(content []byte, budget *filelimit.Budget, visit func(Row) error) (Summary, error) {
	decoder, err := isoxml.NewDecoder(content, budget)
	if err != nil {
		return Summary{}, err
	}
	c := &camtReader{bankFile: bankFile{summary: Summary{Format: Camt}, visit: visit}, decoder: decoder, budget: budget}
	c.summary.FeesIncluded, c.interim = true, map[money.Currency][]figure{}
	reports := 0
	for {
		token, err := c.decoder.Token()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return c.summary, err
		}
		line, _ := c.decoder.InputPos()
		switch t := token.(type) {
		case xml.StartElement:
			err = c.readElement(t, line)
		case xml.EndElement:
			if slices.Contains([]string{"Stmt", "Ntfctn", "Rpt"}, t.Name.Local) {
				reports++
				line, err = c.totalsAt, c.endReport(t.Name.Local == "Stmt")
			}
		}
		if err != nil {
			return c.summary, fmt.Errorf("line %d: %w", line, err)
		}
	}
	if reports == 0 {
		return c.summary, errors.New("the file is XML, and is not camt.052, camt.053 or camt.054")
	}
	return c.summary, nil
}

func (c *camtReader) readElement(start xml.StartElement, line int) error {
	switch start.Name.Local {
	case "Acct":
		var a isoxml.Account
		err := c.decoder.DecodeElement(&a, &start)
		c.name = accountName(cmp.Or(a.IBAN, a.Other))
		return err
	case "Bal":
		var b isoxml.Balance
		if err := c.decoder.DecodeElement(&b, &start); err != nil {
			return err
		}
		c.summary.Skipped++
		code := strings.ToUpper(strings.TrimSpace(b.Type))
		l, listed := balanceTypes[code]
		if !listed && len(c.summary.Warnings) < maxWarnings {
			warning := fmt.Sprintf("line %d: the balance of the unknown type %.16q was not checked", line, b.Type)
			c.summary.Warnings = append(c.summary.Warnings, warning)
		}
		if l == noLabel && code != "ITBD" {
			return nil
		}
		amount, err := b.Amount.Signed(b.Indicator)
		if err != nil {
			return err
		}
		if l == noLabel {
			c.interim[amount.Currency] = append(c.interim[amount.Currency], figure{line, amount.Minor})
			return nil
		}
		c.setBalance(l, line, amount, pageEnd{day: dayIn(cmp.Or(b.Date, b.Time), time.DateOnly)})
	case "LastPgInd":
		var isLast string
		err := c.decoder.DecodeElement(&isLast, &start)
		c.hasFurtherPage = slices.Contains([]string{"false", "0"}, strings.TrimSpace(isLast))
		return err
	case "TxsSummry":
		c.totalsAt = line
		return c.decoder.DecodeElement(&c.totals, &start)
	case "Ntry":
		var e isoxml.Entry
		if err := c.decoder.DecodeElement(&e, &start); err != nil {
			return err
		}
		return c.readEntry(e, line)
	}
	return nil
}

func (c *camtReader) endReport(isPage bool) error {
	for _, total := range [][2]string{{"amount", c.totals.All}, {"credit", c.totals.Credits}, {"debit", c.totals.Debits}} {
		if total[1] == "" || len(c.accounts) != 1 { // a sum has no currency
			continue
		}
		stated, err := isoxml.ParseDecimal(strings.TrimPrefix(total[1], "-"), string(c.accounts[0].currency))
		if err != nil {
			return err
		}
		c.accounts[0].checkTotal(&c.summary, c.totalsAt, total[0], stated.Minor)
	}
	c.totals = camtTotals{}
	if isPage {
		c.useInterimBalances()
	}
	isClosed := slices.ContainsFunc(c.accounts, func(a *account) bool { return a.closing.line > 0 })
	if len(c.interim) > 0 && !isClosed {
		c.summary.warn("the file has an interim balance and no closing balance, so it does not show the whole day")
	}
	clear(c.interim)
	c.endStatement(isPage)
	c.name = ""
	return nil
}

// useInterimBalances gives a page the balances that it lacks. Between the pages of a statement, these are interim ones.
func (c *camtReader) useInterimBalances() {
	for _, a := range c.accounts {
		interim := c.interim[a.currency]
		// Some banks give each page a closing balance of its own.
		isComplete := a.closing.line > 0 && a.opening.minor+a.settled.moved() == a.closing.minor
		a.ends.closing.isInterim = c.hasFurtherPage && isComplete
		if a.opening.line == 0 && (len(interim) > 1 || len(interim) == 1 && a.closing.line > 0) {
			a.opening, a.ends.opening.isInterim, interim = interim[0], true, interim[1:]
		}
		if a.opening.line > 0 && a.closing.line == 0 && len(interim) > 0 {
			a.closing, a.ends.closing.isInterim = interim[len(interim)-1], true
		}
	}
}

// readEntry passes on an entry, or each transaction of a batch entry.
func (c *camtReader) readEntry(e isoxml.Entry, line int) error {
	booking, err := e.Read()
	if err != nil {
		return err
	}
	entry := Row{Line: line, Account: c.name, Amount: booking.Amount, Directed: true, Date: cmp.Or(e.Date, e.Time)}
	if !booking.Booked {
		entry.Status = Pending
	}
	if err := c.count(entry); err != nil {
		return err
	}
	c.summary.check(line, "amount of the batch entry", booking.Amount, booking.Sum)
	if len(booking.Parts) > 1 {
		entry.PartOf = firstReference(e.ServicerReference)
		const recordBytes = 500 // Each row gets a copy of the entry's text.
		if err := c.budget.AddRecords(len(booking.Parts) * (len(e.Text) / recordBytes)); err != nil {
			return err
		}
	}
	for _, part := range booking.Parts {
		if err := c.visit(camtRow(entry, e, part)); err != nil {
			return err
		}
	}
	return nil
}

// camtRow gives the row of an entry the amount, the references and the text of one of its parts.
func camtRow(r Row, e isoxml.Entry, part isoxml.Part) Row {
	r.Amount, r.Kind, r.EntryID = part.Amount, camtKinds[part.Kind], firstReference(part.IDs...)
	if part.SharedCharge {
		r.addReferences(e.ServicerReference, e.Reference)
		return r
	}
	d, refs := part.Details, part.Details.References
	r.addReferences(refs.EndToEnd, refs.UETR, refs.Instruction, refs.Transaction, refs.Servicer, refs.Clearing)
	known := len(r.References)
	r.addReferences(d.Structured...)
	r.quoted = slices.Clone(r.References[known:]) // The sender writes the remittance information.
	r.addReferences(e.ServicerReference, e.Reference)
	r.Receipt = cmp.Or(r.EntryID, firstReference(r.References...))
	if own := rail.ExpandReference(strings.TrimSpace(refs.EndToEnd)); r.Kind == Reversal && own != strings.TrimSpace(refs.EndToEnd) {
		r.addReferences(rail.ReturnReference(own))
	}
	r.addReferences(part.Batch)
	r.Count = part.Count
	if r.Amount.Minor < 0 {
		r.Payee = d.Creditor.ID()
	}
	r.addText(strings.TrimSpace(strings.Join(append(d.Texts, e.Text), " ")))
	r.suggest(kindOf(Camt, e.Text, r.Amount))
	if r.Kind == Payment {
		r.Fee = part.Fee
	}
	return r
}
