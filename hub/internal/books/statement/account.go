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
	// stated are the balance lines of a table, which may have some on each page.
	stated []statedBalance
	// isPage reports that it is a page of a bank's statement, and no notification or intraday report. file is its name in an archive.
	isPage bool
	file   string
	// all has every row, and settled those that moved money. Files differ in which their totals add up.
	all, settled sums
	// subtotals has, for each column, both sums at its last total.
	subtotals map[string][2]sums
	// fees is that of a table's layout. Without it, the opening and closing balances may or may not have the fees on top of the amounts.
	fees    string
	running chain
	// rows counts the settled rows, balances those with a balance, and repeats those with the balance of the row before.
	rows, balances, repeats int
	lastBalance             int64
	// firstBalances are those of the first maxCandidates rows.
	firstBalances []money.Amount
	failed        failedRows
	ends          pageEnds
}

const maxCandidates = 1000

// figure is an amount in minor units that a line states. line is 0 if there is none.
type figure struct {
	line  int
	minor int64
}

// statedBalance is a balance line, with the sums of the settled rows above it.
type statedBalance struct {
	figure
	label label
	above sums
}

// sums are those of the columns.
type sums struct{ debits, credits, fees int64 }

func newAccount(currency money.Currency) *account {
	return &account{currency: currency, subtotals: map[string][2]sums{}, running: chain{}}
}

func (a *account) amount(minor int64) money.Amount {
	return money.Amount{Minor: minor, Currency: a.currency}
}

func (s *sums) add(r Row) {
	s.fees += r.Fee
	if r.TakenBack && r.Amount.Minor > 0 {
		s.debits -= r.Amount.Minor
		return
	}
	s.debits += max(-r.Amount.Minor, 0)
	s.credits += max(r.Amount.Minor, 0)
}

func (s sums) moved() int64 { return s.credits - s.debits }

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
	if len(a.firstBalances) < maxCandidates {
		a.firstBalances = append(a.firstBalances, a.amount(balance.minor))
	}
	a.running.link(balance.minor-a.change(sums{credits: r.Amount.Minor, fees: r.Fee}), balance.minor, r.Line)
	return nil
}

// change returns what some rows add to the balance.
func (a *account) change(s sums) int64 {
	if a.fees == feesExtra {
		return s.moved() - s.fees
	}
	return s.moved()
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

// readStated takes a table's first opening balance and its last closing balance, and checks those between its pages.
func (a *account) readStated(s *Summary) {
	slices.SortStableFunc(a.stated, func(x, y statedBalance) int { return x.line - y.line })
	var openings []int64
	var earlierClosing figure
	for _, b := range a.stated {
		if b.label == closingLabel {
			earlierClosing, a.closing = a.closing, b.figure
			continue
		}
		a.opening, openings = cmp.Or(a.opening, b.figure), append(openings, b.minor)
		if len(openings) > 1 && b.minor == a.closing.minor && b.above.moved() != a.settled.moved() {
			a.closing = earlierClosing // it was only carried forward
		}
	}
	if a.opening.line == 0 {
		return
	}
	for _, b := range a.stated {
		// A page may repeat the balances of the whole statement, or have its own closing balance above its rows.
		repeats := b.label == openingLabel && b.minor == a.opening.minor
		if b.label == closingLabel {
			repeats = b.figure == a.closing || b.minor == a.closing.minor || slices.Contains(openings[1:], b.minor)
		}
		if !repeats {
			s.check(b.line, "balance between two pages", a.amount(b.minor), a.amount(a.opening.minor+a.change(b.above)))
		}
	}
}

// finish checks the balances, and adds them to the summary.
func (a *account) finish(s *Summary) {
	moved, found, hasFees := a.change(a.settled), len(s.Discrepancies), a.settled.fees > 0
	s.FeesIncluded, s.FeesExtra = s.FeesIncluded || hasFees && a.fees == feesIncluded, s.FeesExtra || hasFees && a.fees == feesExtra
	a.readStated(s)
	switch {
	case a.balances == 0:
	case a.balances < a.rows || 2*a.repeats >= a.balances && a.repeats > 0:
		s.warn("the %s balance column does not change with each row, so it was not checked", a.currency)
	default:
		a.followBalance(s)
	}
	if (a.opening.line == 0) != (a.closing.line == 0) {
		s.warn("the balance in line %d was not checked: the statement lacks its other one", a.opening.line+a.closing.line)
		a.inferOtherBalance()
	}
	if a.opening.line == 0 || a.closing.line == 0 {
		return
	}
	if (a.fees != "" || a.closing.minor != a.opening.minor+moved-a.settled.fees) && len(s.Discrepancies) == found {
		s.check(a.closing.line, "closing balance", a.amount(a.closing.minor), a.amount(a.opening.minor+moved))
	}
	s.FeesIncluded = s.FeesIncluded || hasFees && a.fees == "" && a.closing.minor == a.opening.minor+moved
	s.Balances = append(s.Balances, Balance{a.name, a.amount(a.opening.minor), a.amount(a.closing.minor)})
}

// inferOtherBalance completes a page that has one balance, so that this is still checked against the adjacent pages and days.
func (a *account) inferOtherBalance() {
	switch {
	case !a.isPage:
	case a.opening.line == 0:
		a.opening = figure{a.closing.line, a.closing.minor - a.settled.moved()}
	default:
		a.closing = figure{a.opening.line, a.opening.minor + a.settled.moved()}
	}
}

// followBalance checks that the running balances form one chain, and takes from its ends the balances that no line states.
func (a *account) followBalance(s *Summary) {
	starts, ends := a.running.loose(-1), a.running.loose(1)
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
		if a.opening.line == 0 || a.closing.line == 0 {
			s.Unmoved = append(s.Unmoved, Unmoved{a.name, slices.Insert(a.firstBalances, 0, a.amount(a.lastBalance))})
		}
		return
	}
	s.OldestFirst = s.OldestFirst || starts[0].line < ends[0].line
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
