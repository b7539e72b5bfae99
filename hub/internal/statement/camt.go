package statement

import (
	"cmp"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/platform/xmltext"
)

// The types below have what all versions of camt.052, camt.053 and camt.054 share. Banks often send files that their schema rejects,
// so namespaces and the order of elements are ignored.

type camtAmount struct {
	Value    string `xml:",chardata"`
	Currency string `xml:"Ccy,attr"`
}

// signed applies a credit or debit indicator.
func (a camtAmount) signed(indicator string) (money.Amount, error) {
	amount, err := parseDecimal(a.Value, a.Currency)
	switch strings.TrimSpace(indicator) {
	case "CRDT":
		return amount, err
	case "DBIT":
		return amount.Neg(), err
	}
	return amount, fmt.Errorf("CdtDbtInd is %.20q, and must be CRDT or DBIT", indicator)
}

// balanceTypes has ISO's codes. Available and interim balances have no label, because they need not follow from the entries.
var balanceTypes = map[string]label{
	"OPBD": openingLabel, "PRCD": openingLabel, "CLBD": closingLabel,
	"OPAV": noLabel, "CLAV": noLabel, "FWAV": noLabel, "ITAV": noLabel, "ITBD": noLabel, "INFO": noLabel, "XPCD": noLabel,
}

type camtBalance struct {
	Type      string     `xml:"Tp>CdOrPrtry>Cd"`
	Amount    camtAmount `xml:"Amt"`
	Indicator string     `xml:"CdtDbtInd"`
}

type camtTotals struct {
	All     string `xml:"TtlNtries>Sum"`
	Credits string `xml:"TtlCdtNtries>Sum"`
	Debits  string `xml:"TtlDbtNtries>Sum"`
}

type camtCharges struct {
	Amounts []camtAmount `xml:"Amt"` // before version 3
	Records []struct {
		Amount   camtAmount `xml:"Amt"`
		Included *bool      `xml:"ChrgInclInd"`
	} `xml:"Rcrd"`
}

// includedFee adds up the charges in a currency, without those that the bank books as entries of their own.
func includedFee(all []camtCharges, currency money.Currency) (minor int64, err error) {
	for _, charges := range all {
		amounts := slices.Clone(charges.Amounts)
		for _, record := range charges.Records {
			if record.Included == nil || *record.Included {
				amounts = append(amounts, record.Amount)
			}
		}
		for _, charge := range amounts {
			fee, err := parseDecimal(charge.Value, charge.Currency)
			if err != nil {
				return 0, err
			}
			if fee.Currency == currency {
				minor += fee.Minor
			}
		}
	}
	return minor, nil
}

type camtAccount struct {
	IBAN  string `xml:"Id>IBAN"`
	Other string `xml:"Id>Othr>Id"`
}

type camtEntry struct {
	Reference         string     `xml:"NtryRef"`
	ServicerReference string     `xml:"AcctSvcrRef"`
	Amount            camtAmount `xml:"Amt"`
	Indicator         string     `xml:"CdtDbtInd"`
	Reversal          bool       `xml:"RvslInd"`
	Status            struct {
		Text string `xml:",chardata"` // before version 7
		Code string `xml:"Cd"`
	} `xml:"Sts"`
	Date      string            `xml:"BookgDt>Dt"`
	Time      string            `xml:"BookgDt>DtTm"`
	SubFamily string            `xml:"BkTxCd>Domn>Fmly>SubFmlyCd"`
	Charges   []camtCharges     `xml:"Chrgs"`
	Details   []camtTransaction `xml:"NtryDtls>TxDtls"`
	Text      string            `xml:"AddtlNtryInf"`
}

type camtTransaction struct {
	References struct {
		EndToEnd    string `xml:"EndToEndId"`
		UETR        string `xml:"UETR"`
		Instruction string `xml:"InstrId"`
		Transaction string `xml:"TxId"`
		Servicer    string `xml:"AcctSvcrRef"`
		Clearing    string `xml:"ClrSysRef"`
	} `xml:"Refs"`
	Amount     camtAmount    `xml:"Amt"`
	OldAmount  camtAmount    `xml:"AmtDtls>TxAmt>Amt"` // before version 3
	Indicator  string        `xml:"CdtDbtInd"`
	Charges    []camtCharges `xml:"Chrgs"`
	Structured []string      `xml:"RmtInf>Strd>CdtrRefInf>Ref"`
	Texts      []string      `xml:"RmtInf>Ustrd"`
	Return     *struct{}     `xml:"RtrInf"`
}

// camtKinds are the sub-families of ISO 20022's bank transaction codes that are no payments.
var camtKinds = map[string]Kind{
	"CHRG": Charge, "FEES": Charge, "COMM": Charge, "COMT": Charge, "TAXE": Charge, "INTR": Interest,
	"SWEP": Sweep, "TOPG": Sweep, "ZABA": Sweep, "RRTN": Reversal,
}

// camtReader reads one entry at a time.
type camtReader struct {
	bankFile
	decoder *xml.Decoder
	// totals are those of the current statement, in the line totalsAt. They come before its entries.
	totals   camtTotals
	totalsAt int
	// interim are its interim booked balances, by currency.
	interim map[money.Currency][]figure
}

// maxWarnings bounds the warnings about balances.
const maxWarnings = 100

func readCamt(content []byte, visit func(Row) error) (Summary, error) {
	text, _, err := xmltext.ToUTF8(content)
	if err != nil {
		return Summary{}, err
	}
	if err := checkXMLLimits(text); err != nil {
		return Summary{}, err
	}
	c := &camtReader{bankFile: bankFile{summary: Summary{Format: Camt}, visit: visit}, decoder: newXMLDecoder(text)}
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
		var a camtAccount
		err := c.decoder.DecodeElement(&a, &start)
		c.name = accountName(cmp.Or(a.IBAN, a.Other))
		return err
	case "Bal":
		var b camtBalance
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
		amount, err := b.Amount.signed(b.Indicator)
		if err != nil {
			return err
		}
		if l == noLabel {
			c.interim[amount.Currency] = append(c.interim[amount.Currency], figure{line, amount.Minor})
			return nil
		}
		c.setBalance(l, line, amount)
	case "TxsSummry":
		c.totalsAt = line
		return c.decoder.DecodeElement(&c.totals, &start)
	case "Ntry":
		var e camtEntry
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
		stated, err := parseDecimal(strings.TrimPrefix(total[1], "-"), string(c.accounts[0].currency))
		if err != nil {
			return err
		}
		c.accounts[0].checkTotal(&c.summary, c.totalsAt, total[0], stated.Minor)
	}
	c.totals = camtTotals{}
	if isPage {
		c.useInterimBalances()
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
		if a.opening.line == 0 && (len(interim) > 1 || len(interim) == 1 && a.closing.line > 0) {
			a.opening, interim = interim[0], interim[1:]
		}
		if a.opening.line > 0 && a.closing.line == 0 && len(interim) > 0 {
			a.closing = interim[len(interim)-1]
		}
	}
}

// readEntry passes on an entry, or each transaction of a batch entry.
func (c *camtReader) readEntry(e camtEntry, line int) error {
	amount, err := e.Amount.signed(e.Indicator)
	if err != nil {
		return err
	}
	entry := Row{Line: line, Amount: amount, Directed: true, Date: cmp.Or(e.Date, e.Time), Kind: camtKinds[strings.TrimSpace(e.SubFamily)]}
	entry.Account = c.name
	switch status := strings.TrimSpace(e.Status.Text + e.Status.Code); status {
	case "BOOK":
	case "PDNG", "INFO", "FUTR":
		entry.Status = Pending
	default:
		return fmt.Errorf("the status %.20q of the entry is unknown", status)
	}
	if e.Reversal && entry.Kind == Payment {
		entry.Kind = Reversal
	}
	if err := c.count(entry); err != nil {
		return err
	}
	// A batch can be split only if each of its transactions has an amount in the entry's currency.
	split := len(e.Details) > 1 && !slices.ContainsFunc(e.Details, func(d camtTransaction) bool {
		return cmp.Or(d.Amount, d.OldAmount).Currency != e.Amount.Currency
	})
	if !split {
		var only camtTransaction
		if len(e.Details) == 1 {
			only = e.Details[0]
		}
		if len(only.Charges) == 0 {
			only.Charges = e.Charges
		}
		entry.EntryID = firstReference(e.ServicerReference, only.References.Servicer)
		if err := only.describe(&entry, e); err != nil {
			return err
		}
		return c.visit(entry)
	}
	return c.readBatch(entry, e)
}

// readBatch passes on the transactions of an entry. Their amounts may lack the charges that the entry's amount includes.
func (c *camtReader) readBatch(entry Row, e camtEntry) (err error) {
	parts := make([]Row, len(e.Details))
	sum, fees := money.Amount{Currency: entry.Amount.Currency}, int64(0)
	for i, d := range e.Details {
		part := entry
		part.EntryID = firstReference(d.References.Servicer)
		if part.Amount, err = cmp.Or(d.Amount, d.OldAmount).signed(cmp.Or(d.Indicator, e.Indicator)); err != nil {
			return err
		}
		if sum, err = sum.Add(part.Amount); err != nil {
			return err
		}
		if err := d.describe(&part, e); err != nil {
			return err
		}
		parts[i], fees = part, fees+part.Fee
	}
	shared, err := includedFee(e.Charges, sum.Currency)
	if err != nil {
		return err
	}
	switch sum.Minor - entry.Amount.Minor {
	case 0:
	case fees:
		for i := range parts {
			parts[i].Amount.Minor -= parts[i].Fee
		}
	case shared:
		entry.Amount.Minor, entry.Kind = -shared, Charge
		entry.addReferences(e.ServicerReference, e.Reference)
		parts = append(parts, entry)
	default:
		c.summary.check(entry.Line, "amount of the batch entry", entry.Amount, sum)
	}
	for _, part := range parts {
		if err := c.visit(part); err != nil {
			return err
		}
	}
	return nil
}

// describe adds the references, the text and the fee of a transaction to its row.
func (d camtTransaction) describe(r *Row, e camtEntry) (err error) {
	refs := d.References
	r.addReferences(refs.EndToEnd, refs.UETR, refs.Instruction, refs.Transaction, refs.Servicer, refs.Clearing)
	r.addReferences(d.Structured...)
	r.addReferences(e.ServicerReference, e.Reference)
	r.Receipt = cmp.Or(r.EntryID, firstReference(r.References...))
	r.addText(strings.TrimSpace(strings.Join(append(d.Texts, e.Text), " ")))
	if d.Return != nil {
		r.Kind = Reversal
	}
	r.suggest(kindOf(Camt, e.Text, r.Amount))
	if r.Kind == Payment {
		r.Fee, err = includedFee(d.Charges, r.Amount.Currency)
	}
	return err
}
