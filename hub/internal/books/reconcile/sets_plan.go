package reconcile

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/ops"
	model "github.com/payhub/payhub/internal/payment"
)

// MaxSetPayments bounds the payments of one match, because its action carries them.
const MaxSetPayments = 2000

// SetRequest names the rows and the payments of a match.
type SetRequest struct {
	// Breaks are of one tenant. Each stands for its open rows, and for its payment if that lacks a row.
	Breaks []ops.BreakCase
	// Payments are the ids of further ones.
	Payments []string
	// Charge is a decimal, or empty.
	Charge string
}

// Has reports whether a break is one of the set's.
func (r SetRequest) Has(breakID string) bool {
	return slices.ContainsFunc(r.Breaks, func(c ops.BreakCase) bool { return c.ID == breakID })
}

// Matcher checks matches against a tenant's bookings and payments, as they were when it was made.
type Matcher struct {
	service *Service
	run     *run
}

// NewMatcher reads a tenant's bookings.
func NewMatcher(ctx context.Context, s *Service, tenant string) (*Matcher, error) {
	r := &run{rules: rules{tenant: tenant, rails: s.Rails[tenant]}, history: historyOf(s.store)}
	r.payments = storedPayments{ops.NewPaymentRecords(s.store), s.store}
	all, err := r.history.Bookings(ctx, tenant)
	if err != nil {
		return nil, err
	}
	r.bookings = indexBookings(all)
	return &Matcher{s, r}, r.loadAdjustments(ctx)
}

// rowsOf returns those of a break that a match can take.
func rowsOf(b ops.Break) []contract.MatchedRow {
	item := b.Item
	if b.Kind == ops.BreakMissingInHub && item.Direction != "" && storedID(item.Row) == item.Row {
		return []contract.MatchedRow{{ID: item.Row, Key: item.Key, Day: item.Day, Amount: item.Amount}}
	}
	return item.OpenRows
}

// Plan returns a booking for each of the breaks that have rows, by the id of the break; or else what stands against the match.
func (m *Matcher) Plan(ctx context.Context, r SetRequest) (parts map[string]*contract.Booking, problem string, err error) {
	whole, ids := contract.MatchSet{Charge: r.Charge}, slices.Clone(r.Payments)
	parts = map[string]*contract.Booking{}
	var first *contract.Booking
	isInBreak := map[string]bool{}
	for _, c := range r.Breaks {
		item, rows := c.Break.Item, rowsOf(c.Break)
		switch other := r.Breaks[0]; {
		case c.Tenant != other.Tenant, item.Place != other.Break.Item.Place, item.Currency != other.Break.Item.Currency:
			return nil, "the breaks of one match must have one tenant, one rail and one currency", nil
		case c.Break.Kind == ops.BreakMissingInStatement:
			ids = append(ids, c.Break.TransactionID)
			continue
		case len(rows) == 0:
			return nil, "the break " + c.ID + " has no rows that a set can take: match it to one payment, or reconcile its day again", nil
		case item.LacksRow:
			ids, isInBreak[c.Break.TransactionID] = append(ids, c.Break.TransactionID), true
		case c.Break.InstanceKey != 0: // Its payment keeps its own row, and is no part of the set.
			ids = slices.DeleteFunc(ids, func(id string) bool { return id == c.Break.TransactionID })
		}
		parts[c.ID] = &contract.Booking{
			Kind: contract.BookMatch, Row: item.Row, Key: item.Key, Place: item.Place, Day: item.Day, Text: item.Text,
			Amount: model.Wire(sumOfRows(rows, item.Currency)), Reversals: item.Reversals, Set: &contract.MatchSet{Rows: rows},
		}
		first, whole.ID, whole.Rows = cmp.Or(first, parts[c.ID]), digest(whole.ID, c.ID), append(whole.Rows, rows...)
	}
	if ids = slices.Compact(slices.Sorted(slices.Values(ids))); first == nil || len(ids) > MaxSetPayments {
		return nil, fmt.Sprintf("a match needs the break of a row, and has at most %d payments", MaxSetPayments), nil
	}
	if whole.Payments, problem, err = m.findPayments(ctx, ids, first, isInBreak); problem != "" || err != nil {
		return nil, problem, err
	}
	if problem, err = m.checkRows(ctx, whole.Rows); problem != "" || err != nil {
		return nil, problem, err
	}
	for _, part := range parts {
		part.Set.ID, part.Set.Breaks = whole.ID, len(parts)
	}
	first.Set.Payments = whole.Payments
	first.Set.Charge, problem = checkSums(whole, first.Amount.Currency)
	return parts, problem, nil
}

func sumOfRows(rows []contract.MatchedRow, currency string) money.Amount {
	sum := money.Amount{Currency: money.Currency(currency)}
	for _, row := range rows {
		sum.Minor += signedMinor(row.Amount, currency)
	}
	return sum
}

// checkSums returns the charge as it is stored, or else why the set does not add up.
func checkSums(set contract.MatchSet, currency string) (charge, problem string) {
	named, err := money.ParseSigned(cmp.Or(set.Charge, "0"), currency)
	if err != nil || named.Minor < 0 {
		return "", "the charge must be a positive amount in " + currency + ", such as 1.50"
	}
	rows, payments := sumOfRows(set.Rows, currency), money.Amount{Currency: named.Currency}
	for _, p := range set.Payments {
		payments.Minor += signedMinor(p.Amount, currency)
	}
	kept := money.Amount{Minor: payments.Minor - rows.Minor, Currency: named.Currency}
	sums := fmt.Sprintf("the rows add up to %s, and the payments to %s", rows, payments)
	switch {
	case kept.Minor < 0:
		return "", sums + ": add the break or the payment that explains the rest"
	case kept != named:
		return "", fmt.Sprintf("%s, so the charge would be %s and not %s: name that charge, or add what is missing", sums, kept, named)
	case named.Minor == 0:
		return "", ""
	}
	return named.Decimal(), ""
}

// checkRows rejects a row that is used already, or that no statement has any more.
func (m *Matcher) checkRows(ctx context.Context, rows []contract.MatchedRow) (problem string, err error) {
	isSeen := map[string]bool{}
	for _, row := range rows {
		isStored, err := m.service.hasRow(ctx, row.Key, row.ID)
		if err != nil {
			return "", err
		}
		isMatched, err := m.service.holds(ctx, m.run.bookings.sets.byRow[row.ID])
		switch {
		case err != nil:
			return "", err
		case !isStored:
			return "the statement with the row of " + row.Amount + " was replaced or withdrawn", nil
		case isSeen[row.ID]:
			return "two of the breaks have the same row of " + row.Amount, nil
		case isMatched, m.run.bookings.amounts[row.ID] != 0:
			return "the row of " + row.Amount + " is matched or booked already", nil
		}
		isSeen[row.ID] = true
	}
	return "", nil
}

// findPayments returns what payments have moved at the position of a booking. isInBreak has those of which a run says that they lack a row.
func (m *Matcher) findPayments(
	ctx context.Context, ids []string, at *contract.Booking, isInBreak map[string]bool,
) (all []contract.MatchedPayment, problem string, err error) {
	r, records := m.run, map[string]*ops.PaymentRecord{}
	err = r.lookUp(ctx, ids, func(t *ops.PaymentRecord, p payment) {
		if p.concerns(r.tenant) && (records[p.ID] == nil || p.Owner == r.tenant) {
			records[p.ID] = new(*t)
		}
	})
	if err != nil {
		return nil, "", err
	}
	missing, err := ops.NewBreakCases(m.service.store).PaymentsWithoutRows(ctx, r.tenant, at.Place)
	if err != nil {
		return nil, "", err
	}
	for _, id := range ids {
		if records[id] == nil {
			return nil, r.tenant + " has no payment " + id, nil
		}
		p := r.paymentOf(records[id])
		hasMoved := p.State == contract.Committed && !p.Transit.Void && p.Transit.Place == at.Place
		if !hasMoved || string(p.moved().Currency) != at.Amount.Currency {
			return nil, fmt.Sprintf("the payment %s has moved no %s at %s", id, at.Amount.Currency, at.Place), nil
		}
		isFree, err := m.isFree(ctx, records[id], p, isInBreak[id], missing[id])
		if err != nil || !isFree {
			return nil, "the payment " + id + " has its row already, or is written off: leave it out", err
		}
		all = append(all, contract.MatchedPayment{TransactionID: id, Amount: p.moved().money().Decimal()})
	}
	return all, "", nil
}

// isFree reports whether no row, match or write-off accounts for a payment.
func (m *Matcher) isFree(ctx context.Context, t *ops.PaymentRecord, p payment, isInBreak, isMissing bool) (bool, error) {
	if isInBreak {
		isMatched, err := m.service.isInSet(ctx, p.ID, m.run.bookings)
		return !isMatched && !m.run.isWrittenOff(&p), err
	}
	if p.Transit.Member.Operation != "" && !isMissing { // Only a run can tell whether the sum of its submission has it.
		return false, nil
	}
	return m.service.lacksRow(ctx, t, p, m.run.bookings)
}

// holds reports whether a set counts, by the stored rows. m may be nil.
func (s *Service) holds(ctx context.Context, m *matchSet) (bool, error) {
	if m == nil || !m.isApproved() {
		return false, nil
	}
	for _, row := range m.Rows {
		if isStored, err := s.hasRow(ctx, row.Key, row.ID); !isStored || err != nil {
			return false, err
		}
	}
	return true, nil
}

// isInSet reports whether a set that counts has the payment with an id.
func (s *Service) isInSet(ctx context.Context, id string, booked bookings) (bool, error) {
	for _, m := range booked.sets.byPayment[id] {
		if holds, err := s.holds(ctx, m); holds || err != nil {
			return holds, err
		}
	}
	return false, nil
}
