package reconcile

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/execution/executor"
	"github.com/payhub/payhub/internal/ops"
	model "github.com/payhub/payhub/internal/payment"
)

// Credit is a booking that gives the money of a row to a customer, or a debit that takes it.
type Credit struct {
	service *Service
	target  contract.ActionTarget
}

// NewCredit returns the credit of an action's target, which must have a booking.
func NewCredit(s *Service, target contract.ActionTarget) Credit { return Credit{s, target} }

// wordWithDigit finds the words of a description that may be a receipt, also those that are too short to find a payment by.
var wordWithDigit = regexp.MustCompile(`[\w-]*\d[\w-]*`)

// References returns those of the row's references that a notification of it may have. It leaves out the receipts of other rows.
func (c Credit) References(ctx context.Context) ([]string, error) {
	b := c.target.Booking
	rows, err := storedLines(ctx, c.service.store, b.Key)
	if err != nil {
		return nil, err
	}
	var own, names []string
	for _, l := range rows {
		if l.is(b.Row) {
			own, names = append(own, l.Receipt), slices.Concat(names, l.Names(), wordWithDigit.FindAllString(l.Text, -1))
		}
	}
	others, err := storedLines(ctx, c.service.store, names...)
	for _, l := range others {
		names = slices.DeleteFunc(names, func(name string) bool { return name == l.Receipt })
	}
	names = slices.DeleteFunc(append(names, own...), func(name string) bool { return name == "" })
	slices.Sort(names)
	return slices.Compact(names), err
}

// Check returns how the credit could give the row's money to a customer twice, or the debit take it twice, or "".
func (c Credit) Check(ctx context.Context) (problem string, err error) {
	b := c.target.Booking
	if b.Kind == contract.BookDebit {
		return c.checkDebit(ctx)
	}
	references, err := c.References(ctx)
	switch {
	case err != nil:
		return "", err
	case len(references) == 0:
		return "the row has no reference, so a late notification would credit it again: " +
			"have the provider repeat its notification, and match the row to that payment", nil
	case b.Reference == "":
		return "the row declares no receipt: give as reference the word of its description that the provider's notification would have", nil
	case !slices.Contains(references, b.Reference):
		return fmt.Sprintf("the row has no reference %q, so a late notification would credit it again", b.Reference), nil
	}
	all, err := ops.NewBookings(c.service.store).List(ctx, c.target.Tenant)
	if err != nil {
		return "", err
	}
	for _, o := range all {
		if o.Kind == contract.BookCredit && o.Place == b.Place && o.Reference == b.Reference {
			return "the break " + o.Break + " was credited with that reference, so it is not this row's receipt", nil
		}
	}
	booked := indexBookings(all)
	if problem, err = c.findWithdrawnCredit(ctx, booked); problem != "" || err != nil {
		return problem, err
	}
	return c.findPayment(ctx, booked)
}

// findWithdrawnCredit looks for the credit of a row that no statement has any more. A corrected one may have the same money under
// another reference.
func (c Credit) findWithdrawnCredit(ctx context.Context, booked bookings) (problem string, err error) {
	b := c.target.Booking
	r := &rules{tenant: c.target.Tenant, rails: c.service.Rails[c.target.Tenant]}
	for _, row := range slices.Sorted(maps.Keys(booked.links)) {
		credit := booked.links[row]
		sameMoney := amountOf(credit.Booking) == amountOf(*b)
		if credit.Kind != b.Kind || credit.Place != b.Place || !sameMoney {
			continue
		}
		if isStored, err := c.service.hasRow(ctx, credit.Key, credit.Row); err != nil {
			return "", err
		} else if isStored {
			continue
		}
		err := ops.NewPaymentRecords(c.service.store).Named(ctx, []string{credit.Reference}, func(t *ops.PaymentRecord) error {
			p := r.paymentOf(t)
			isItsPayment := isMadeBy(t, credit.Booking) && p.Transit.Place == b.Place
			if !isItsPayment || !p.concerns(r.tenant) || p.State == contract.Aborted {
				return nil
			}
			lacksRow, err := c.service.lacksRow(ctx, t, p, booked)
			if lacksRow {
				problem = fmt.Sprintf("the payment %s has %sed this amount for the row %s, whose statement was replaced or withdrawn: "+
					"if it is the same money, match this row to that payment, and otherwise book that payment's own break first",
					p.ID, b.Kind, cmp.Or(t.Payment.Terms.PaidOut, credit.Reference))
			}
			return err
		})
		if problem != "" || err != nil {
			return problem, err
		}
	}
	return "", nil
}

// hasRow reports whether a statement still has a row.
func (s *Service) hasRow(ctx context.Context, key, id string) (bool, error) {
	rows, err := storedLines(ctx, s.store, key)
	return slices.ContainsFunc(rows, func(l line) bool { return l.is(id) }), err
}

// isMadeBy reports whether a booking has started a payment. A debit names its payment's id, and any other its receipt.
func isMadeBy(t *ops.PaymentRecord, b contract.Booking) bool {
	return t.Payment.Terms.Received == b.Reference || b.Kind == contract.BookDebit && t.TransactionID == b.Reference
}

// findPayment looks for a payment that has credited the row's money, or may still do so.
func (c Credit) findPayment(ctx context.Context, booked bookings) (problem string, err error) {
	s, tenant, b := c.service, c.target.Tenant, c.target.Booking
	day, err := dayOf(b.Day, cmp.Or(s.Tenants[tenant].Zone, time.UTC))
	if err != nil {
		return "", err
	}
	missing, err := ops.NewBreakCases(s.store).PaymentsWithoutRows(ctx, tenant, b.Place)
	if err != nil {
		return "", err
	}
	r := &rules{tenant: tenant, rails: s.Rails[tenant]}
	visit := func(t *ops.PaymentRecord) (err error) {
		p := r.paymentOf(t)
		sameMoney := p.Transit.Place == b.Place && p.moved() == parseAmount(b.Amount.Value, b.Amount.Currency)
		notified := t.Payment.Terms.Received != ""
		switch {
		case problem != "", !sameMoney, !p.concerns(tenant):
		case c.mayLackItsRow(t, day) && p.State != contract.Aborted && t.Payment.Terms.Received != b.Reference:
			problem, err = c.checkCommitted(ctx, t, p, booked)
		case notified && (!missing[p.ID] || t.Payment.Terms.Received == b.Reference):
		case !p.State.Final():
			problem = "the row may be the unfinished collection " + p.ID + ": match it to that, or decide that first"
		case p.State == contract.Aborted:
			problem = c.checkRejected(t)
		case missing[p.ID], p.Completed >= day.from.Add(-cutoffMargin).UnixMilli():
			problem, err = c.checkCommitted(ctx, t, p, booked)
		}
		return err
	}
	records := ops.NewPaymentRecords(s.store)
	for id := range missing {
		if err := records.Named(ctx, []string{id}, visit); err != nil {
			return "", err
		}
	}
	recent := ops.Period{From: day.from.AddDate(0, 0, -1).UnixMilli(), To: day.to.UnixMilli()}
	visitLate := func(t *ops.PaymentRecord) error {
		if !c.mayLackItsRow(t, day) {
			return nil
		}
		return visit(t)
	}
	err = errors.Join(
		records.Unfinished(ctx, tenant, recent.To, visit),
		records.OfAmount(ctx, tenant, b.Amount.Value, recent, visit),
		records.OfAmount(ctx, tenant, b.Amount.Value, ops.Period{From: recent.To}, visitLate),
	)
	return problem, err
}

// mayLackItsRow reports whether money of a day was notified too late for a reconciliation to have missed its row. That is on a later
// day, or at any time if it is for the same account, or on a rail whose rows may have no reference in common with its reports.
func (c Credit) mayLackItsRow(t *ops.PaymentRecord, day period) bool {
	if t.Payment.CheckAdjustable() != nil { // It has no evidence of a report.
		return false
	}
	if t.StartedAt < day.to.UnixMilli() && !t.Payment.Terms.Evidence.HoldIfLikeRow {
		isReport := t.Payment.Terms.KindOrDefault() == model.KindIncoming
		return isReport && c.isForAccount(t) && cmp.Or(t.Payment.Terms.PaidAt, t.StartedAt) >= day.from.UnixMilli()
	}
	paidAt := t.Payment.Terms.PaidAt
	if paidAt == 0 { // An undated report may be of any earlier day.
		return t.Payment.Terms.Evidence.HoldIfLikeRow && t.StartedAt >= day.from.UnixMilli()
	}
	return paidAt >= day.from.UnixMilli() && paidAt < day.to.UnixMilli()
}

// checkRejected covers a collection for the same account that only an operator has called failed. A late success would credit it.
func (c Credit) checkRejected(t *ops.PaymentRecord) (problem string) {
	decided := func(o *model.Operation) bool { return o.Kind == model.Collect && o.ByOperator }
	if !slices.ContainsFunc(t.Payment.Admitted(), decided) {
		return ""
	}
	if !c.isForAccount(t) {
		return ""
	}
	return fmt.Sprintf("the row may be the collection %s, which an operator has rejected: credit it to the account %s, which completes that",
		t.TransactionID, executor.Alias(t.InstanceKey))
}

func (c Credit) isForAccount(t *ops.PaymentRecord) bool {
	payee, account := t.Details.Payee, strings.TrimSpace(c.target.Account)
	return strings.EqualFold(account, payee.Account) || strings.EqualFold(account, payee.ID)
}

// checkCommitted covers a payment that no row accounts for, such as a collection that was decided without its receipt.
func (c Credit) checkCommitted(ctx context.Context, t *ops.PaymentRecord, p payment, booked bookings) (problem string, err error) {
	if lacksRow, err := c.service.lacksRow(ctx, t, p, booked); !lacksRow {
		return "", err
	}
	if needsNone, err := c.isReturnWithoutRow(ctx, p); needsNone || err != nil {
		return "", err
	}
	if isSettled, err := c.isSettled(ctx, t, p); isSettled || err != nil {
		return "", err
	}
	return "the row may be the payment " + p.ID + ", which no statement has: match it to that, or book that payment's own break first", nil
}

// isSettled reports whether operators have made a payment agree with the statements. They have taken all of its money back because it
// never came, or have settled the difference to a row of its own.
func (c Credit) isSettled(ctx context.Context, t *ops.PaymentRecord, p payment) (bool, error) {
	if !p.Adjustable {
		return false, nil
	}
	l, err := c.service.store.LineageOf(ctx, t.Payment)
	if err != nil {
		return false, err
	}
	if model.Returnable(t.Payment) == nil { // It books a return, which only corrections take back.
		return l.AtPosition() >= p.Transferred.Minor, nil
	}
	moved := l.Moved()
	if !moved.IsPositive() {
		return true, nil
	}
	rows, err := storedLines(ctx, c.service.store, namesOf(t, p.Key)...)
	return slices.ContainsFunc(rows, func(row line) bool { return row.moves() && !p.opposes(row) && row.size().money() == moved }), err
}

// isReturnWithoutRow reports whether a payment books a return that is undone, or that of a payout which its rail has never made, so
// that no row can be its own. A bank may have debited the member of a submission all the same.
func (c Credit) isReturnWithoutRow(ctx context.Context, p payment) (needsNone bool, err error) {
	if p.Transit.Returns == "" {
		return false, nil
	}
	err = ops.NewPaymentRecords(c.service.store).Named(ctx, []string{p.Transit.Returns}, func(t *ops.PaymentRecord) error {
		if t.TransactionID == p.Transit.Returns {
			denied := t.Payment.Operation(t.Payment.Remainder.Contradicted)
			isDenied := denied != nil && denied.ByOperator && !model.IsMember(denied)
			isUndone := func(r model.Return) bool { return r.IsUndone() && slices.Contains(r.Undone, p.ID) }
			needsNone = isDenied || slices.ContainsFunc(t.Payment.Returns, isUndone)
		}
		return nil
	})
	return needsNone, err
}

func (s *Service) lacksRow(ctx context.Context, t *ops.PaymentRecord, p payment, booked bookings) (bool, error) {
	if writtenOff := booked.amounts[p.Key] != 0; writtenOff {
		return false, nil
	}
	if isMatched, err := s.isInSet(ctx, p.ID, booked); isMatched || err != nil {
		return false, err
	}
	names := namesOf(t, p.Key)
	for _, link := range booked.links {
		if !slices.Contains(names, link.Reference) {
			continue
		}
		if isStored, err := s.hasRow(ctx, link.Key, link.Row); isStored || err != nil {
			return false, err
		}
	}
	rows, err := storedLines(ctx, s.store, names...)
	isItsRow := func(l line) bool {
		return l.moves() && (p.matches(l) || !p.opposes(l) && hasConfirmedReceipt(t, l.Receipt))
	}
	return err == nil && !slices.ContainsFunc(rows, isItsRow), err
}

// hasConfirmedReceipt reports whether the rail itself has given a payment a receipt. A row with that is its own, whatever its amount.
func hasConfirmedReceipt(t *ops.PaymentRecord, receipt string) bool {
	if receipt == "" {
		return false
	}
	o := model.Returnable(t.Payment)
	return o != nil && !o.ByOperator && o.ProviderReference == receipt
}

// storedLines returns the rows that are stored under some keys.
func storedLines(ctx context.Context, store *ops.Store, keys ...string) ([]line, error) {
	if len(keys) == 0 {
		return nil, nil
	}
	rows, err := ops.NewStatements(store).Rows(ctx, keys)
	lines := make([]line, len(rows))
	for i, row := range rows {
		err = errors.Join(err, json.Unmarshal(row.Record, &lines[i]))
	}
	return lines, err
}

// is reports whether a stored row may have an id. One of data format 3 has none.
func (l line) is(id string) bool { return l.ID == storedID(id) || l.ID == "" }
