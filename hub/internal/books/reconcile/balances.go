package reconcile

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/books/dayclose"
	"github.com/payhub/payhub/internal/ops"
)

// accountSums are the days of the rails' accounts, in minor units.
type accountSums map[dayclose.Account]*accountSum

type accountSum struct {
	moved int64
	// openings and closings are those of the day's statements, in the order of their runs.
	openings, closings []int64
}

func (all accountSums) of(a dayclose.Account) *accountSum {
	if all[a] == nil {
		all[a] = &accountSum{}
	}
	return all[a]
}

func (all accountSums) add(s *sourced) {
	rail := dayclose.RailOf(s.from)
	if rail == "" || !s.Directed || !s.moves() && s.Unshared == 0 {
		return
	}
	sum := all.of(dayclose.Account{Place: rail, Key: s.account(), Currency: string(s.Amount.Currency)})
	if s.Itemised {
		sum.moved += s.Unshared
		return
	}
	sum.moved += s.Amount.Minor
	if !s.from.FeesIncluded {
		sum.moved -= s.Fee
	}
}

// span returns the balances before and after the day's rows. The day's files may overlap and come in any order, so it looks for the pair
// that the rows explain. starts are the balances that the day may begin with.
func (a *accountSum) span(starts []int64) (opening, closing int64) {
	for _, start := range starts {
		if slices.Contains(a.closings, start+a.moved) {
			return start, start + a.moved
		}
	}
	return starts[0], a.closings[len(a.closings)-1]
}

// signedMinor reads an amount that the hub has written.
func signedMinor(decimal, currency string) int64 {
	a, _ := money.ParseSigned(decimal, currency)
	return a.Minor
}

// chainBalances checks that each account's last balance and the rows since then give its closing balance of the day.
func (r *intake) chainBalances(ctx context.Context, sums accountSums) error {
	byAge := func(a, b ops.StoredStatement) int { return cmp.Compare(a.StoredAt, b.StoredAt) }
	next := ""
	for _, s := range slices.SortedFunc(slices.Values(r.statements), byAge) {
		rail := dayclose.RailOf(&s)
		for _, b := range s.Summary.Balances {
			switch {
			case rail == "":
			case s.Date == r.date:
				sum := sums.of(dayclose.Account{Place: rail, Key: keyOfAccount(&s, b.Account, b.Currency), Currency: b.Currency})
				sum.openings = append(sum.openings, signedMinor(b.Opening, b.Currency))
				sum.closings = append(sum.closings, signedMinor(b.Closing, b.Currency))
			case s.Date > r.date && rail == placeOf(r.current) && hasAccountsOf(&s, r.current):
				next = min(cmp.Or(next, s.Date), s.Date)
			}
		}
	}
	if next != "" { // it now continues the run's statement
		r.outcome.changedDays[next] = r.began.UnixMilli()
	}
	days, err := r.history.Figures(ctx, r.tenant)
	if err != nil {
		return err
	}
	before := dayclose.BalancesBefore(days, r.date)
	r.floats = map[position]bool{}
	for a := range before {
		r.floats[position{a.Place, money.Currency(a.Currency)}] = true
	}
	byName := func(a, b dayclose.Account) int { return cmp.Compare(fmt.Sprint(a), fmt.Sprint(b)) }
	for _, a := range slices.SortedFunc(maps.Keys(sums), byName) {
		r.outcome.Figures.Accounts = append(r.outcome.Figures.Accounts, r.closeAccount(a, sums[a], before[a]))
	}
	return nil
}

// closeAccount returns the day of an account. last is its balance before the day, and empty if that is not known.
func (r *intake) closeAccount(a dayclose.Account, sum *accountSum, last string) ops.AccountDay {
	currency := money.Currency(a.Currency)
	decimal := func(minor int64) string { return amount{minor, currency}.money().Decimal() }
	day := ops.AccountDay{Place: a.Place, Account: a.Key, Currency: a.Currency, Moved: decimal(sum.moved)}
	if len(sum.closings) == 0 {
		return day
	}
	r.floats[position{a.Place, currency}] = true
	starts := sum.openings
	if last != "" {
		starts = []int64{signedMinor(last, a.Currency)}
	}
	opening, closing := sum.span(starts)
	day.Opening, day.Closing = decimal(opening), decimal(closing)
	key := fmt.Sprintf("%s balance of %s in %s", a.Place, r.date, a.Currency)
	if a.Key != "" { // the number of an account is masked, and a reference is not
		key += ", account " + digest(a.Key)[:6]
	}
	booked := r.bookings.amounts[key] != 0 // if the missing statement has come since, the journal has its rows twice
	if missing := closing - opening - sum.moved; missing != 0 || booked {
		// One statement that continues the balance has its own check. Further rows are then notifications that are ahead of it.
		continues := len(slices.Compact(sum.closings)) == 1 && sum.openings[0] == opening
		r.scratch.add(key, gapItem, "", true, gap{AccountDay: day, Missing: amount{missing, currency}, Continues: continues && !booked})
	}
	return day
}

// gap is the part of a closing balance that no row explains.
type gap struct {
	ops.AccountDay
	Missing amount
	// Continues reports that the day's statement opens at the last balance, so that the gap is an open item and no break.
	Continues bool
	// Withdrawn is set in place of the other fields if the journal has a booking whose row is gone.
	Withdrawn *contract.Booking
}

func (r *rules) reportGaps(g *group, v *verdict) {
	for _, gap := range g.gaps {
		if gap.Withdrawn != nil {
			v.findings = append(v.findings, r.bookings.withdrawnFinding(g, gap.Withdrawn, r.current))
			continue
		}
		if gap.Continues || r.bookings.amounts[g.key] == gap.Missing.Minor {
			continue
		}
		detail := fmt.Sprintf("the account had %s and its rows add %s, but it closes at %s: a statement is missing, or is another account's",
			gap.Opening, gap.Moved, gap.Closing)
		if gap.Missing.Minor == 0 {
			detail = "a gap was booked, but the rows explain the balance now: book this break in the same way to cancel that"
		}
		f := newFinding(g, nil, ops.BreakBalanceGap, sourceStatement, "", detail)
		open := amount{gap.Missing.Minor - r.bookings.amounts[g.key], gap.Missing.Currency}
		f.found(open)
		f.Place, f.subject, f.carried = gap.Place, f.FoundAmount, placeOf(r.current) != gap.Place
		f.Item = &ops.BreakItem{
			Key: g.key, Place: gap.Place, Day: r.date, Amount: f.FoundAmount, Currency: gap.Currency, Account: gap.Account,
			Bookings: []contract.BookingKind{contract.BookTransfer, contract.BookWriteOff},
		}
		v.findings = append(v.findings, f)
	}
}
