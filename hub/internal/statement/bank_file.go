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

func (b *bankFile) setBalance(l label, line int, amount money.Amount) {
	if a := b.account(amount.Currency); l == openingLabel {
		a.opening = figure{line, amount.Minor}
	} else {
		a.closing = figure{line, amount.Minor}
	}
}

func (b *bankFile) count(r Row) error { return b.account(r.Amount.Currency).add(r, number{}) }

// endStatement checks the balances of the current statement.
func (b *bankFile) endStatement() {
	for _, a := range b.accounts {
		if (a.opening.line == 0) != (a.closing.line == 0) {
			b.summary.warn("the balance in line %d was not checked: the statement lacks its other one", a.opening.line+a.closing.line)
		}
		a.name = b.name
		a.finish(&b.summary)
	}
	b.accounts = nil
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
