package dayclose

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/payhub/payhub/internal/ops"
)

// Account names an account at a provider. Key is an [ops.StatementAccount.Key].
type Account struct{ Place, Key, Currency string }

// Balances are those of accounts: the last one that a statement gave, plus the rows since.
type Balances map[Account]string

// BalancesBefore returns the balances at the start of a day. days are sorted, oldest first.
func BalancesBefore(days []ops.DayFigures, date string) Balances {
	b := Balances{}
	for i := 0; i < len(days) && days[i].Date < date; i++ {
		b.advance(&days[i])
	}
	return b
}

func (b Balances) advance(day *ops.DayFigures) {
	for _, a := range accountsOf(day) {
		key := Account{a.Place, a.Account, a.Currency}
		if a.Closing != "" {
			b[key] = a.Closing
		} else if b[key] != "" {
			b[key] = add(a.Currency, b[key], a.Moved)
		}
	}
}

// RailOf returns the place whose position a statement's balances belong to, or "" if it is not about exactly one rail.
func RailOf(s *ops.StoredStatement) string {
	if len(s.Summary.Places) != 1 || !strings.HasPrefix(placeOf(*s), ops.PlaceRailPrefix) {
		return ""
	}
	return placeOf(*s)
}

// accountsOf returns the accounts of a day. Data format 3 knows one for each rail and currency.
func accountsOf(day *ops.DayFigures) (accounts []ops.AccountDay) {
	if day.Stated != nil {
		return day.Accounts
	}
	byStart := func(a, b ops.StoredStatement) int { return cmp.Compare(a.From, b.From) }
	for _, s := range slices.SortedFunc(slices.Values(day.Statements), byStart) {
		for _, b := range s.Summary.Balances {
			if rail := RailOf(&s); rail != "" {
				accounts = append(accounts, ops.AccountDay{Place: rail, Currency: b.Currency, Opening: b.Opening, Closing: b.Closing})
			}
		}
	}
	return accounts
}

// float is a rail's position in one currency, from the first day on which its provider's balance is known.
type float struct {
	// since is that day, and stated is the last day with a balance.
	since, stated string
	// position is the hub's figure, and balance the provider's.
	position, balance string
	open              map[string]ops.OpenItem
}

type floats map[positionKey]*float

// floats follows the rails from the first signed day up to the end of a day.
func (c *Calendar) floats(date string) floats {
	first := date
	if len(c.signed) > 0 {
		first = min(date, c.signed[0].Date)
	}
	all, balances := floats{}, BalancesBefore(c.days, first)
	for account, balance := range balances {
		all.open(account, first, balance)
	}
	for i := range c.days {
		day := &c.days[i]
		if day.Date < first || day.Date > date {
			continue
		}
		for _, a := range accountsOf(day) {
			if a.Closing == "" {
				continue
			}
			if account := (Account{a.Place, a.Account, a.Currency}); balances[account] == "" {
				balances[account] = a.Opening
				all.open(account, day.Date, a.Opening)
			}
			all[positionKey{a.Place, a.Currency}].stated = day.Date
		}
		balances.advance(day)
		all.book(day)
	}
	for account, balance := range balances {
		f := all[positionKey{account.Place, account.Currency}]
		f.balance = add(account.Currency, f.balance, balance)
	}
	return all
}

// open adds an account with its first balance.
func (all floats) open(a Account, date, balance string) {
	key := positionKey{a.Place, a.Currency}
	if all[key] == nil {
		all[key] = &float{since: date, open: map[string]ops.OpenItem{}}
	}
	all[key].position = add(a.Currency, all[key].position, balance)
}

// book adds a day's entries and open items.
func (all floats) book(day *ops.DayFigures) {
	for _, e := range entriesOf(day) {
		if f := all[positionKey{e.Place, e.Currency}]; f != nil {
			f.position = add(e.Currency, f.position, e.Amount)
		}
	}
	items := slices.Clone(day.Open)
	for _, b := range day.Bookings {
		if b.Category() != "" {
			items = append(items, ops.OpenItem{Place: b.Place, Currency: b.Amount.Currency, Reference: b.Key, Amount: minus(b.Amount.Value)})
		}
	}
	for _, item := range items {
		f := all[positionKey{item.Place, item.Currency}]
		if f == nil {
			continue
		}
		if item.PaidOn != "" && item.PaidOn < f.since { // the first balance lacked this payment
			f.position = add(item.Currency, f.position, item.Amount)
			continue
		}
		earlier := f.open[item.Reference]
		item.Date, item.Break = cmp.Or(earlier.Date, day.Date), cmp.Or(item.Break, earlier.Break)
		item.Returns = cmp.Or(item.Returns, earlier.Returns)
		item.Amount = add(item.Currency, earlier.Amount, item.Amount)
		f.open[item.Reference] = item
	}
	// A return keeps the payment that it belongs to, because a correction that has offset it can be undone on any later day.
	for _, f := range all {
		maps.DeleteFunc(f.open, func(_ string, item ops.OpenItem) bool { return isZero(item.Amount) && item.Returns == "" })
	}
}

// cancelReturns removes each payment that its returns offset in full. No statement need ever have a row of either.
func (f *float) cancelReturns() {
	maps.DeleteFunc(f.open, func(_ string, item ops.OpenItem) bool { return isZero(item.Amount) })
	returns := map[string][]ops.OpenItem{}
	for _, item := range f.open {
		returns[item.Returns] = append(returns[item.Returns], item)
	}
	for reference, original := range f.open {
		sum := original.Amount
		for _, item := range returns[reference] {
			sum = add(item.Currency, sum, item.Amount)
		}
		if !isZero(sum) {
			continue
		}
		delete(f.open, reference)
		for _, item := range returns[reference] {
			delete(f.open, item.Reference)
		}
	}
}

// maxListed bounds the open items of a position, because the signature carries them.
const maxListed = 200

// settle moves a position to the level of its provider's balances, and itemises its difference to them.
func (f *float) settle(day *Figures, p *Position) {
	shift := add(p.Currency, f.position, minus(p.Closing))
	p.Opening, p.Closing = add(p.Currency, p.Opening, shift), f.position
	if !isZero(shift) && day.Previous != "" {
		const warning = "%s opens with %s %s more than was signed, because of the first balance of an account: that is in no journal"
		day.Warnings = append(day.Warnings, fmt.Sprintf(warning, p.Place, shift, p.Currency))
	}
	if f.stated != day.Date {
		return
	}
	p.Statement, p.Difference = f.balance, add(p.Currency, f.balance, minus(f.position))
	delete(f.open, "")
	f.cancelReturns()
	items := slices.SortedFunc(maps.Values(f.open), func(a, b ops.OpenItem) int {
		return cmp.Or(cmp.Compare(a.Date, b.Date), cmp.Compare(a.Reference, b.Reference))
	})
	rest := p.Difference
	for _, item := range items[:min(len(items), maxListed)] {
		item.Returns = ""
		day.OpenItems, rest = append(day.OpenItems, item), add(p.Currency, rest, minus(item.Amount))
	}
	if !isZero(rest) {
		day.OpenItems = append(day.OpenItems, ops.OpenItem{Place: p.Place, Currency: p.Currency, Amount: rest})
	}
}

// Differences words each position's difference to its provider's balance, with the first of its open items.
func (f *Figures) Differences() (sentences []string) {
	const mostNamed = 5
	for _, p := range f.Positions {
		var items []string
		for _, item := range f.OpenItems {
			if item.Place == p.Place && item.Currency == p.Currency {
				items = append(items, cmp.Or(item.Reference, "not itemised")+" "+item.Amount)
			}
		}
		if len(items) > mostNamed {
			items = append(items[:mostNamed], fmt.Sprint(len(items)-mostNamed, " more"))
		}
		if len(items) > 0 {
			sentences = append(sentences, fmt.Sprintf("%s differs by %s %s (%s)", p.Place, p.Difference, p.Currency, strings.Join(items, ", ")))
		}
	}
	return sentences
}
