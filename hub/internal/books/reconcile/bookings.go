package reconcile

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/books/dayclose"
	"github.com/payhub/payhub/hub/internal/books/statement"
	"github.com/payhub/payhub/internal/ops"
)

// bookings are a tenant's, as a run needs them.
type bookings struct {
	// links has the latest booking to a payment, by row.
	links map[string]ops.Booking
	// amounts has what the journal has booked, in minor units: by row, or by key for a difference without one.
	amounts map[string]int64
	// counts has the number of these bookings, with the same keys.
	counts map[string]int
	// ofRows has the latest of these bookings, by row.
	ofRows map[string]ops.Booking
	// breaks has the break of the latest one, with the keys of amounts.
	breaks map[string]string
	rules  []ops.Booking
	// reversals counts the reversed bookings, with the keys of amounts. formerMatches has the payments of the reversed ones, by day.
	reversals     map[string]int
	formerMatches map[string][]string
	sets          matchSets
}

func indexBookings(all []ops.Booking) bookings {
	x := bookings{links: map[string]ops.Booking{}, amounts: map[string]int64{}, ofRows: map[string]ops.Booking{}}
	x.reversals, x.formerMatches, x.breaks = map[string]int{}, map[string][]string{}, map[string]string{}
	x.counts = map[string]int{}
	x.sets = matchSets{map[string]*matchSet{}, map[string]*matchSet{}, map[string][]*matchSet{}}
	for _, b := range all {
		x.sets.add(b)
		if b.ReversedAt != 0 {
			x.reversals[differenceOf(b.Booking)]++
			if b.Kind.NamesPayment() && b.Set == nil {
				x.formerMatches[b.Day] = append(x.formerMatches[b.Day], b.Reference)
			}
			continue
		}
		if b.Set != nil {
			continue
		}
		if b.Kind.NamesPayment() {
			x.links[b.Row] = b
			continue
		}
		x.amounts[differenceOf(b.Booking)] += signedMinor(b.Amount.Value, b.Amount.Currency)
		x.counts[differenceOf(b.Booking)]++
		x.breaks[differenceOf(b.Booking)] = b.Break
		if b.Row != "" {
			x.ofRows[b.Row] = b
		}
		if b.Rule != nil {
			x.rules = append(x.rules, b)
		}
	}
	return x
}

// ruleFor returns the booking whose rule books a row, or nil. The rows that a rule has booked stay booked when it ends.
func (x bookings) ruleFor(l line, from *ops.StoredStatement) *ops.Booking {
	if x.reversals[l.ID] > 0 { // operators have reopened it, and so they decide
		return nil
	}
	for i, b := range x.rules {
		inForce := from.Date >= b.Day && (b.RuleEndedAt == 0 || from.StoredAt < b.RuleEndedAt)
		sameWay := l.Directed && (l.Amount.Minor < 0) == strings.HasPrefix(b.Amount.Value, "-")
		samePosition := b.Place == positionOf(from) && b.Amount.Currency == string(l.Amount.Currency)
		if !inForce || !sameWay || !samePosition {
			continue
		}
		if RuleFits(*b.Rule, l.Text, l.Amount) {
			return &x.rules[i]
		}
	}
	return nil
}

// RuleFits reports whether a row has the text of a rule, and is within its limit.
func RuleFits(rule contract.BookingRule, text string, a money.Amount) bool {
	within := amount(a).abs().Minor <= signedMinor(rule.Limit, string(a.Currency))
	return within && foldText(rule.Text) != "" && strings.Contains(foldText(text), foldText(rule.Text))
}

func amountOf(b contract.Booking) amount {
	return amount{signedMinor(b.Amount.Value, b.Amount.Currency), money.Currency(b.Amount.Currency)}
}

// positionOf returns the place whose position has the rows of a statement.
func positionOf(s *ops.StoredStatement) string { return cmp.Or(placeOf(s), dayclose.UnknownPlace) }

// itemOf describes the row of a break, and the bookings that fit it. p may be nil.
func (r *rules) itemOf(l line, p *payment, kind ops.BreakKind) *ops.BreakItem {
	from := r.statementOf(l)
	item := &ops.BreakItem{
		Row: l.ID, Key: l.Key, Place: positionOf(from), Day: from.Date, Amount: l.Amount.Decimal(), Currency: string(l.Amount.Currency),
		Date: cmp.Or(l.Day, l.Date), Text: l.Text, Account: l.Account, Receipt: l.Receipt, Bookings: []contract.BookingKind{},
	}
	offer := func(fits bool, kinds ...contract.BookingKind) {
		for _, kind := range kinds {
			if fits && !slices.Contains(item.Bookings, kind) {
				item.Bookings = append(item.Bookings, kind)
			}
		}
	}
	if !l.Directed || !l.moves() {
		if l.moves() && dayclose.RailOf(from) != "" && p != nil && p.isReversedBy(l) {
			item.Direction, item.Amount = "in", l.size().money().Decimal()
			if p.Transit.Incoming {
				item.Direction, item.Amount = "out", l.size().money().Neg().Decimal()
			}
			offer(true, contract.BookReturn)
		}
		offer(l.moves(), contract.BookMatch)
		return item
	}
	item.Direction = "in"
	if l.Amount.Minor < 0 {
		item.Direction = "out"
	}
	if kind == ops.BreakDifferentAmount && p.moved().Currency == l.Amount.Currency {
		item.Amount = amount{l.Amount.Minor - p.moved().Minor, l.Amount.Currency}.money().Decimal()
	}
	onRail := dayclose.RailOf(from) != "" && l.booked == 0
	offer(l.Hint == statement.Charge, contract.BookCharge)
	offer(l.Hint == statement.Sweep || l.Hint == statement.Interest, contract.BookTransfer)
	offer(onRail && p != nil && p.Adjustable && p.State == contract.Committed && p.opposes(l), contract.BookReturn)
	offer(onRail && (p == nil || r.bookings.mismatched(l, p)) && l.Amount.Minor > 0, contract.BookCredit)
	offer(true, contract.BookCharge, contract.BookTransfer, contract.BookMatch)
	offer(onRail && p == nil && l.Amount.Minor < 0 && l.Member == "" && !isSubmission(l.Key), contract.BookDebit)
	offer(onRail && p == nil, contract.BookReturn)
	offer(true, contract.BookWriteOff)
	return item
}

// isReversedBy reports whether a row without a direction gives some of the payment back. A negative one is always money out.
func (p *payment) isReversedBy(l line) bool {
	mayGoBack := p.Transit.Incoming || l.Amount.Minor > 0
	return l.Kind == statement.Reversal && mayGoBack && p.Adjustable && p.State == contract.Committed
}

// mismatched reports whether an operator has matched a row to a payment that cannot be its own.
func (x bookings) mismatched(l line, p *payment) bool {
	return x.links[l.ID].Kind == contract.BookMatch && (p.State == contract.Aborted || p.opposes(l))
}

// missingItem describes the difference that a payment without a row makes.
func (r *rules) missingItem(p *payment) *ops.BreakItem {
	missing := p.moved().money().Neg()
	if missing.Currency == "" || !strings.HasPrefix(p.Transit.Place, ops.PlaceRailPrefix) {
		return nil
	}
	return &ops.BreakItem{
		Key: p.Key, Place: p.Transit.Place, Day: r.day.dateOf(p.Started), Amount: missing.Decimal(), Currency: string(missing.Currency),
		Bookings: []contract.BookingKind{contract.BookWriteOff},
	}
}

// bookingDelay is about how long the result of an action takes to reach the store.
const bookingDelay = 2 * time.Second

// ExpectBooking makes this node look for new bookings soon, and not only at its next poll.
func (s *Service) ExpectBooking() { time.AfterFunc(bookingDelay, s.wakeUp) }

// byBooking stands for the user of a run that a booking has caused.
const byBooking = "booking"

// repeatBookedDays queues a run for each day with a new booking, which compares the booked rows with their payments.
func (s *Service) repeatBookedDays(ctx context.Context, tenant string) error {
	days, err := ops.NewBookings(s.store).Unread(ctx, tenant)
	for _, date := range slices.Sorted(maps.Keys(days)) {
		id := fmt.Sprintf("booked-%s-%s-%d", tenant, date, days[date])
		err = errors.Join(err, s.repeat(ctx, ops.Reconciliation{ID: id, Tenant: tenant, Date: date, By: byBooking}))
	}
	return err
}

// CheckBooking returns what stands against a booking in the stored rows and payments, or "". No run judges a dismissed break again, so
// its row may have been withdrawn or booked since.
func (s *Service) CheckBooking(ctx context.Context, tenant string, b contract.Booking) (problem string, err error) {
	all, err := ops.NewBookings(s.store).History(ctx, tenant)
	if err != nil {
		return "", err
	}
	booked := indexBookings(all)
	if booked.reversals[differenceOf(b)] != b.Reversals {
		return "a reversal has replaced the break with a new one", nil
	}
	if b.Row == "" {
		return "", nil
	}
	rows, err := storedLines(ctx, s.store, b.Key)
	if err != nil {
		return "", err
	}
	names, stored := []string{b.Key}, false
	for _, l := range rows {
		if l.is(b.Row) {
			names, stored = append(names, l.Names()...), true
		}
	}
	if !stored {
		return booked.checkWithdrawn(b), nil
	}
	if isMatched, err := s.holds(ctx, booked.sets.byRow[b.Row]); isMatched || err != nil {
		return "the row is matched under another break", err
	}
	if link := booked.links[b.Row]; b.Kind == contract.BookMatch && link.Kind == b.Kind && link.Reference == b.Reference {
		return "the row is matched to that payment already, which has not moved this money", nil
	}
	if !movesCustomerMoney(b.Kind) {
		return "", nil
	}
	hasMovedMoney := func(o ops.Booking) bool { return o.Row == b.Row && o.ReversedAt == 0 && movesCustomerMoney(o.Kind) }
	if booked.amounts[b.Row] != 0 || slices.ContainsFunc(all, hasMovedMoney) {
		return "the row is booked under another break", nil
	}
	return s.findLatePayment(ctx, tenant, b, names)
}

func movesCustomerMoney(kind contract.BookingKind) bool {
	return kind.NamesPayment() && kind != contract.BookMatch
}

// findLatePayment looks for a payment with the amount and one of the references of a row. Its notification may have come after the
// statement, and under another reference than the one that the row is stored under.
func (s *Service) findLatePayment(ctx context.Context, tenant string, b contract.Booking, names []string) (problem string, err error) {
	r := &rules{tenant: tenant, rails: s.Rails[tenant]}
	err = ops.NewPaymentRecords(s.store).Named(ctx, names, func(t *ops.PaymentRecord) error {
		p, known := r.paymentOf(t), ownReferences(t)
		named := slices.ContainsFunc(known, func(name string) bool { return slices.Contains(names, name) })
		sameMoney := p.Transit.Place == b.Place && p.moved() == amountOf(b)
		isThisBooking := isMadeBy(t, b)
		if named && sameMoney && !isThisBooking && p.State != contract.Aborted {
			problem = "the row names the payment " + p.ID + ", so match it to that"
		}
		return nil
	})
	return problem, err
}
