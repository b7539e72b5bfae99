package message

import (
	"cmp"
	"encoding/xml"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment/rowmatch"
	"github.com/payhub/payhub/internal/platform/filelimit"
	"github.com/payhub/payhub/internal/platform/isoxml"
)

// accountReport is one statement, intraday report or notification.
type accountReport struct {
	Account  isoxml.Account   `xml:"Acct"`
	Until    string           `xml:"FrToDt>ToDtTm"`
	Balances []isoxml.Balance `xml:"Bal"`
	Entries  entries          `xml:"Ntry"`
}

// entries has what the booked entries in a currency say. It keeps no entry itself, which would take several times the memory.
type entries struct {
	currency  money.Currency
	budget    *filelimit.Budget
	count     int
	movements []rail.Movement
	news      rail.Response
	// debitsPayout is true if an entry in any currency does.
	debitsPayout bool
	// err is that of the first wrong entry. It counts only for the tenant's account, which may follow the entries.
	err error
}

// UnmarshalXML adds one entry.
func (all *entries) UnmarshalXML(decoder *xml.Decoder, start xml.StartElement) error {
	var entry isoxml.Entry
	if err := decoder.DecodeElement(&entry, &start); err != nil {
		return err
	}
	all.count++
	all.debitsPayout = all.debitsPayout || debitsPayout(entry)
	if all.err == nil {
		all.err = all.add(entry)
	}
	return nil
}

func (all *entries) add(entry isoxml.Entry) error {
	booking, err := entry.Read()
	switch {
	case err != nil:
		return fmt.Errorf("entry %d: %w", all.count, err)
	case !booking.Booked, booking.Amount.Currency != all.currency:
		return nil
	case booking.Sum != booking.Amount:
		return fmt.Errorf("entry %d is for %s, and its transactions add up to %s", all.count, booking.Amount, booking.Sum)
	}
	for _, part := range booking.Parts {
		movements := movementsOf(part, namingText(entry, part))
		all.movements = append(all.movements, movements...)
		if push, found := newsOf(part); found {
			const pushRecords = 2 // A push is larger than the transaction that it comes from.
			if err := all.budget.AddRecords(pushRecords); err != nil {
				return err
			}
			all.news.Members = append(all.news.Members, push)
		}
		switch m, reference := movements[0], referenceOf(part.Details); {
		case m.Submission != "", m.Text != "", rowmatch.MayBeCut(cmp.Or(m.Reference, m.Original)):
			all.news.Movements = append(all.news.Movements, m)
		case reference != "" && m.Amount.IsPositive():
			m.Reference = reference
			all.news.Movements = append(all.news.Movements, m)
		}
	}
	return nil
}

// Page is a camt.053 statement of the tenant's account, or one page of it. A balance that it lacks is the zero value.
type Page struct {
	// Day is the date of its closing balance, such as "2026-12-31". It is empty if the statement has none.
	Day string
	rail.Statement
}

var movementKinds = map[isoxml.Kind]rail.MovementKind{
	isoxml.Payment: rail.MovementPayment, isoxml.Reversal: rail.MovementReversal, isoxml.Charge: rail.MovementCharge,
	isoxml.Interest: rail.MovementInterest, isoxml.Sweep: rail.MovementTransfer,
}

// readAccountReport adds the booked entries of the tenant's account. Those of other accounts are no news about its payouts.
func (r Reader) readAccountReport(report accountReport, isStatement bool, into *Content) error {
	if !strings.EqualFold(report.Account.ID(), r.Account) {
		into.hasForeignPayouts = into.hasForeignPayouts || report.Entries.debitsPayout
		return nil
	}
	into.hasOwnAccount = true
	page, err := r.pageOf(report)
	if err = cmp.Or(err, report.Entries.err); err != nil {
		return err
	}
	page.Movements = report.Entries.movements
	if news := report.Entries.news; len(news.Members)+len(news.Movements) > 0 {
		news.Booked = true
		into.Responses = append(into.Responses, news)
	}
	if isStatement {
		into.Pages = append(into.Pages, page)
	}
	return nil
}

func (r Reader) pageOf(report accountReport) (page Page, err error) {
	day := report.Until
	for _, b := range report.Balances {
		if strings.TrimSpace(b.Amount.Currency) != string(r.Currency) {
			continue
		}
		switch strings.TrimSpace(b.Type) {
		case "OPBD", "PRCD":
			page.Opening, err = b.Amount.Signed(b.Indicator)
		case "CLBD":
			page.Closing, err = b.Amount.Signed(b.Indicator)
			day = cmp.Or(b.Date, b.Time, day)
		case "ITBD":
			day = cmp.Or(day, b.Date, b.Time)
		}
		if err != nil {
			return page, fmt.Errorf("the balance %s: %w", strings.TrimSpace(b.Type), err)
		}
	}
	day = strings.TrimSpace(day)
	page.Day = day[:min(len(day), len(time.DateOnly))]
	return page, nil
}

func debitsPayout(e isoxml.Entry) bool {
	isOwn := func(d *isoxml.Transaction) bool { return referenceOf(d) != "" }
	return strings.TrimSpace(e.Indicator) == "DBIT" && slices.ContainsFunc(e.Details, isOwn)
}

func referenceOf(d *isoxml.Transaction) string {
	return ownReference(d.References.EndToEnd, d.References.Instruction, d.References.Transaction)
}

// namingText returns the text of a part if only that names a payout or a submission, and otherwise "".
func namingText(entry isoxml.Entry, part isoxml.Part) string {
	if referenceOf(part.Details) != "" {
		return ""
	}
	texts := slices.Concat(part.Details.Structured, part.Details.Texts)
	if len(entry.Details) <= 1 {
		texts = append(texts, entry.Text)
	}
	row := rowmatch.Row{References: []string{part.Batch}, Text: strings.Join(texts, " "), Amount: part.Amount}
	if evidence := rowmatch.Identify(row).Evidence; evidence == rowmatch.None || evidence == rowmatch.Declared {
		return ""
	}
	return row.Text
}

func bankReference(part isoxml.Part) string {
	for _, id := range part.IDs {
		id = strings.TrimSpace(id)
		if id != "" && id != "NONREF" && id != notProvided && len(id) <= maxID {
			return id
		}
	}
	return ""
}

// newsOf takes a debit as the payment of a payout, and a credit that the bank marks as a reversal as its return. The reconciliation
// reports every other entry.
func newsOf(part isoxml.Part) (push rail.Push, found bool) {
	reference := referenceOf(part.Details)
	switch {
	case reference == "":
	case part.Kind == isoxml.Payment && part.Amount.Minor < 0:
		paid := money.Amount{Minor: -part.Amount.Minor - part.Fee, Currency: part.Amount.Currency}
		if instructed, err := part.Details.Instructed.Parse(); err == nil && instructed == part.Amount.Neg() {
			paid = instructed // The bank lists a charge that it books separately.
		}
		done := rail.Result{State: rail.Done, ProviderReference: bankReference(part)}
		return rail.Push{Reference: reference, Amount: &paid, Payee: part.Details.Creditor.ID(), Result: done}, true
	case part.Kind == isoxml.Reversal && part.Amount.Minor > 0:
		r := rail.Return{Amount: part.Amount, Receipt: bankReference(part)}
		if part.Details.Return != nil {
			r.Code = strings.TrimSpace(part.Details.Return.Code)
		}
		return returned(reference, r), true
	}
	return push, false
}

// movementsOf separates a payout, or the sum of a submission, from the charge that its amount includes.
func movementsOf(part isoxml.Part, text string) []rail.Movement {
	m := rail.Movement{Kind: movementKinds[part.Kind], ProviderReference: bankReference(part), Amount: part.Amount}
	m.Text, m.Count = text, part.Count
	reference := cmp.Or(referenceOf(part.Details), strings.TrimSpace(part.Details.References.EndToEnd))
	push, found := newsOf(part)
	isOwnCredit := part.Amount.IsPositive() && rowmatch.IsSubmission(strings.ToUpper(part.Batch)) && referenceOf(part.Details) == ""
	switch {
	case found && push.Result.State == rail.Returned:
		m.Original, m.Reference = reference, rail.ReturnReference(reference)
	case isOwnCredit && (part.Kind == isoxml.Payment || part.Kind == isoxml.Reversal):
		m.Submission = part.Batch
	case part.Kind != isoxml.Payment:
		m.Original = reference
	case found:
		m.Reference, m.Amount, m.Payee = reference, push.Amount.Neg(), push.Payee
	case part.Batch != "" && part.Amount.Minor < 0:
		m.Submission, m.Amount.Minor = part.Batch, part.Amount.Minor+part.Fee
	case part.Amount.Minor < 0:
		m.Reference, m.Payee = reference, part.Details.Creditor.ID()
	default:
		m.Reference = reference
	}
	if m.Amount == part.Amount {
		return []rail.Movement{m}
	}
	fee := money.Amount{Minor: -part.Fee, Currency: m.Amount.Currency}
	return []rail.Movement{m, {Kind: rail.MovementCharge, Original: cmp.Or(m.Reference, m.Submission), Amount: fee}}
}
