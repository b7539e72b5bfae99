package message

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/platform/isoxml"
)

// accountReport is one statement, intraday report or notification.
type accountReport struct {
	Account  isoxml.Account   `xml:"Acct"`
	Until    string           `xml:"FrToDt>ToDtTm"`
	Balances []isoxml.Balance `xml:"Bal"`
	Entries  []isoxml.Entry   `xml:"Ntry"`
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
	account := strings.Join(strings.Fields(cmp.Or(report.Account.IBAN, report.Account.Other)), "")
	if !strings.EqualFold(account, r.Account) {
		into.hasForeignPayouts = into.hasForeignPayouts || slices.ContainsFunc(report.Entries, debitsPayout)
		return nil
	}
	into.hasOwnAccount = true
	var response rail.Response
	page, err := r.pageOf(report)
	if err != nil {
		return err
	}
	for i, entry := range report.Entries {
		booking, err := entry.Read()
		if err != nil {
			return fmt.Errorf("entry %d: %w", i+1, err)
		}
		if !booking.Booked || booking.Amount.Currency != r.Currency {
			continue
		}
		if booking.Sum != booking.Amount {
			return fmt.Errorf("entry %d is for %s, and its transactions add up to %s", i+1, booking.Amount, booking.Sum)
		}
		for _, part := range booking.Parts {
			page.Movements = append(page.Movements, movementsOf(part)...)
			if push, found := newsOf(part); found {
				response.Members = append(response.Members, push)
			}
		}
	}
	if len(response.Members) > 0 {
		into.Responses = append(into.Responses, response)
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
	isOwn := func(d isoxml.Transaction) bool { return referenceOf(d) != "" }
	return strings.TrimSpace(e.Indicator) == "DBIT" && slices.ContainsFunc(e.Details, isOwn)
}

func referenceOf(d isoxml.Transaction) string {
	return ownReference(d.References.EndToEnd, d.References.Instruction)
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
		return rail.Push{Reference: reference, Amount: &paid, Result: rail.Result{State: rail.Done, ProviderReference: bankReference(part)}}, true
	case part.Kind == isoxml.Reversal && part.Amount.Minor > 0:
		r := rail.Return{Amount: part.Amount}
		if part.Details.Return != nil {
			r.Code = strings.TrimSpace(part.Details.Return.Code)
		}
		return returned(reference, r), true
	}
	return push, false
}

// movementsOf separates a payout from the charge that its amount includes.
func movementsOf(part isoxml.Part) []rail.Movement {
	m := rail.Movement{Kind: movementKinds[part.Kind], ProviderReference: bankReference(part), Amount: part.Amount}
	reference := cmp.Or(referenceOf(part.Details), strings.TrimSpace(part.Details.References.EndToEnd))
	push, found := newsOf(part)
	switch {
	case found && push.Result.State == rail.Returned:
		m.Original, m.Reference = reference, rail.ReturnReference(reference)
	case part.Kind != isoxml.Payment:
		m.Original = reference
	case found && push.Amount.Neg() != part.Amount:
		m.Reference, m.Amount = reference, push.Amount.Neg()
		fee := money.Amount{Minor: -part.Fee, Currency: m.Amount.Currency}
		return []rail.Movement{m, {Kind: rail.MovementCharge, Original: reference, Amount: fee}}
	default:
		m.Reference = reference
	}
	return []rail.Movement{m}
}
