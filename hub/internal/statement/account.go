package statement

import (
	"cmp"
	"errors"
	"maps"
	"math"
	"slices"

	"github.com/payhub/payhub/flows/contract/money"
)

// account checks the totals and balances of one currency against the rows.
type account struct {
	name             string
	currency         money.Currency
	opening, closing figure
	// all has every row, and settled those that moved money. Files differ in which their totals add up.
	all, settled sums
	// subtotals has, for each column, both sums at its last total.
	subtotals map[string][2]sums
	// gross and net follow the running balance without and with the fee column.
	gross, net chain
	// rows counts the settled rows, balances those with a balance, and repeats those with the balance of the row before.
	rows, balances, repeats int
	lastBalance             int64
}

// figure is an amount in minor units that a line states. line is 0 if there is none.
type figure struct {
	line  int
	minor int64
}

// sums are those of the columns.
type sums struct{ debits, credits, fees int64 }

func newAccount(currency money.Currency) *account {
	return &account{currency: currency, subtotals: map[string][2]sums{}, gross: chain{}, net: chain{}}
}

func (a *account) amount(minor int64) money.Amount {
	return money.Amount{Minor: minor, Currency: a.currency}
}

func (s *sums) add(r Row) {
	s.fees += r.Fee
	if r.takenBack {
		s.debits -= r.Amount.Minor
		return
	}
	s.debits += max(-r.Amount.Minor, 0)
	s.credits += max(r.Amount.Minor, 0)
}

// maxSum leaves room to add a few sums without an overflow.
const maxSum = math.MaxInt64 / 8

// add counts a row and its running balance.
func (a *account) add(r Row, balance number) error {
	if max(abs(r.Amount.Minor), r.Fee, a.all.debits, a.all.credits, a.all.fees) > maxSum {
		return errors.New("the amounts are too large to be added up")
	}
	a.all.add(r)
	if r.Status == Failed || r.Status == Pending {
		return nil
	}
	a.settled.add(r)
	a.rows++
	if !balance.stated {
		return nil
	}
	if a.balances > 0 && balance.minor == a.lastBalance {
		a.repeats++
	}
	a.balances, a.lastBalance = a.balances+1, balance.minor
	a.gross.link(balance.minor-r.Amount.Minor, balance.minor, r.Line)
	a.net.link(balance.minor-r.Amount.Minor+r.Fee, balance.minor, r.Line)
	return nil
}

// checkTotal accepts the sum of a column from the top or from its last total, with or without signs and failed rows.
func (a *account) checkTotal(s *Summary, line int, column string, stated int64) {
	now, before := [2]sums{a.all, a.settled}, a.subtotals[column]
	a.subtotals[column] = now
	var accepted []int64
	for i, sum := range now {
		for _, start := range []sums{{}, before[i]} {
			debits, credits := sum.debits-start.debits, sum.credits-start.credits
			accepted = append(accepted, map[string][]int64{
				"amount": {abs(credits - debits), credits + debits}, "debit": {debits}, "credit": {credits}, "fee": {sum.fees - start.fees},
			}[column]...)
		}
	}
	if !slices.Contains(accepted, abs(stated)) {
		s.check(line, "total", a.amount(abs(stated)), a.amount(accepted[0]))
	}
}

// stateBalance records a balance line. One that is brought forward to a further page repeats the one that was carried forward.
func (a *account) stateBalance(s *Summary, l label, line int, minor int64) {
	switch {
	case l == closingLabel:
		a.closing = figure{line, minor}
	case a.opening.line == 0:
		a.opening = figure{line, minor}
	case a.closing.line > 0:
		s.check(line, "opening balance", a.amount(minor), a.amount(a.closing.minor))
		a.closing = figure{}
	}
}

// finish checks the balances, and adds them to the summary.
func (a *account) finish(s *Summary) {
	moved, found := a.settled.credits-a.settled.debits, len(s.Discrepancies)
	switch {
	case a.balances == 0:
	case a.balances < a.rows || 2*a.repeats >= a.balances && a.repeats > 0:
		s.warn("the %s balance column does not change with each row, so it was not checked", a.currency)
	default:
		a.followBalance(s)
	}
	if a.opening.line == 0 || a.closing.line == 0 {
		return
	}
	if a.closing.minor != a.opening.minor+moved-a.settled.fees && len(s.Discrepancies) == found {
		s.check(a.closing.line, "closing balance", a.amount(a.closing.minor), a.amount(a.opening.minor+moved))
	}
	s.FeesIncluded = s.FeesIncluded || a.settled.fees > 0 && a.closing.minor == a.opening.minor+moved
	s.Balances = append(s.Balances, Balance{a.name, a.amount(a.opening.minor), a.amount(a.closing.minor)})
}

// followBalance checks that the running balances form one chain, and takes from its ends the balances that no line states.
func (a *account) followBalance(s *Summary) {
	c := a.gross
	if len(a.net) < len(c) {
		c = a.net
	}
	starts, ends := c.loose(-1), c.loose(1)
	if len(starts) > 1 {
		// In either order of the rows, the gap is between the inner two of the loose ends.
		start, end := starts[1], ends[0]
		if newestFirst := starts[0].line > ends[0].line; newestFirst {
			start, end = starts[0], ends[1]
		}
		s.check(start.line, "balance before the row", a.amount(start.minor), a.amount(end.minor))
		return
	}
	if len(starts) == 0 { // the rows add up to nothing
		return
	}
	a.opening, a.closing = cmp.Or(a.opening, starts[0]), cmp.Or(a.closing, ends[0])
	s.check(a.opening.line, "opening balance", a.amount(a.opening.minor), a.amount(starts[0].minor))
	s.check(a.closing.line, "closing balance", a.amount(a.closing.minor), a.amount(ends[0].minor))
}

// chain links rows by their balances, in whatever order the file has them. A balance after one row cancels the same balance before
// another, so only the ends of the chain and of its gaps are kept.
type chain map[int64]looseEnd

// looseEnd counts the rows that end with a balance, less those that begin with it.
type looseEnd struct{ count, line int }

func (c chain) link(before, after int64, line int) {
	for _, end := range [2]struct {
		balance int64
		step    int
	}{{before, -1}, {after, 1}} {
		c[end.balance] = looseEnd{c[end.balance].count + end.step, line}
		if c[end.balance].count == 0 {
			delete(c, end.balance)
		}
	}
}

// loose returns the balances that parts of the chain begin with (sign -1) or end with (sign 1), by line.
func (c chain) loose(sign int) (all []figure) {
	for _, balance := range slices.Sorted(maps.Keys(c)) {
		for range sign * c[balance].count {
			all = append(all, figure{c[balance].line, balance})
		}
	}
	slices.SortStableFunc(all, func(a, b figure) int { return a.line - b.line })
	return all
}
