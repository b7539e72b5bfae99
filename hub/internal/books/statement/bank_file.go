package statement

import (
	"slices"

	"github.com/payhub/payhub/flows/contract/money"
)

// bankFile is a file with one or more statements.
type bankFile struct {
	summary Summary
	visit   func(Row) error
	// name is that of the current statement's account.
	name string
	// accounts are those of the current statement, one for each of its currencies.
	accounts []*account
}

func (b *bankFile) account(currency money.Currency) *account {
	i := slices.IndexFunc(b.accounts, func(a *account) bool { return a.currency == currency })
	if i < 0 {
		i, b.accounts = len(b.accounts), append(b.accounts, newAccount(currency))
	}
	return b.accounts[i]
}

func (b *bankFile) setBalance(l label, line int, amount money.Amount, end pageEnd) {
	if a := b.account(amount.Currency); l == openingLabel {
		a.opening, a.ends.opening = figure{line, amount.Minor}, end
	} else {
		a.closing, a.ends.closing = figure{line, amount.Minor}, end
	}
}

func (b *bankFile) count(r Row) error { return b.account(r.Amount.Currency).add(r, number{}) }

// endStatement adds the accounts of the current statement to the pages.
func (b *bankFile) endStatement(isPage bool) {
	for _, a := range b.accounts {
		a.name, a.isPage = b.name, isPage
	}
	b.summary.pages, b.accounts = append(b.summary.pages, b.accounts...), nil
}

// checkPages checks the balances of each page against its rows. Pages without balances of their own are checked together.
func (s *Summary) checkPages() {
	type key struct {
		name     string
		currency money.Currency
	}
	var joined []*account
	last := map[key]*account{}
	for _, page := range s.pages {
		k := key{page.name, page.currency}
		if first := last[k]; first != nil && page.continues(first) {
			first.settled.credits += page.settled.credits
			first.settled.debits += page.settled.debits
			first.closing, first.file = page.closing, page.file
			continue
		}
		last[k], joined = page, append(joined, page)
	}
	for _, a := range joined {
		var own Summary
		a.finish(&own)
		s.include(a.file, own)
	}
	s.pages = nil
}

// continues reports whether a page shares its balances with the one before it. Either the first page has only the opening balance and
// the last one only the closing balance, or each page has both.
func (a *account) continues(first *account) bool {
	if !a.isPage || !first.isPage || first.opening.line == 0 {
		return false
	}
	if first.closing.line == 0 {
		return a.opening.line == 0
	}
	isComplete := first.opening.minor+first.settled.moved() == first.closing.minor
	return !isComplete && a.opening.minor == first.opening.minor && a.closing.minor == first.closing.minor
}

// joinPages leaves one balance for each account and currency. Its pages may come in any order, and a gap between two is a discrepancy.
func (s *Summary) joinPages() {
	pages := s.Balances
	s.Balances = nil
	for len(pages) > 0 {
		whole := pages[0]
		for pages = pages[1:]; ; {
			same := func(b Balance) bool {
				return b.Account == whole.Account && b.Opening.Currency == whole.Opening.Currency
			}
			next := slices.IndexFunc(pages, func(b Balance) bool { return same(b) && b.Opening == whole.Closing })
			previous := slices.IndexFunc(pages, func(b Balance) bool { return same(b) && b.Closing == whole.Opening })
			if next < 0 && previous >= 0 {
				whole.Opening = pages[previous].Opening
				pages = slices.Delete(pages, previous, previous+1)
				continue
			}
			if next < 0 {
				next = slices.IndexFunc(pages, same)
			}
			if next < 0 {
				break
			}
			s.check(1, "opening balance of a further page", pages[next].Opening, whole.Closing)
			whole.Closing = pages[next].Closing
			pages = slices.Delete(pages, next, next+1)
		}
		s.Balances = append(s.Balances, whole)
	}
}
