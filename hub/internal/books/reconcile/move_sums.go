package reconcile

import (
	"cmp"
	"maps"
	"slices"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/ops"
)

// moveSums add up moves. The amount of each key has only its currency.
type moveSums map[move]*total

func (s moveSums) add(moves ...move) {
	for _, m := range moves {
		a := m.Amount
		if a.Currency == "" {
			continue
		}
		m.Amount.Minor = 0
		if s[m] == nil {
			s[m] = &total{}
		}
		s[m].add(a)
	}
}

func (s moveSums) entries(date string) []ops.DayEntry {
	entries := []ops.DayEntry{}
	for m, sum := range s {
		currency := m.Amount.Currency
		entries = append(entries, ops.DayEntry{
			Date: date, Place: m.Place, Currency: string(currency), Category: m.Category, Sum: sum.of(currency),
		})
	}
	slices.SortFunc(entries, func(a, b ops.DayEntry) int {
		return cmp.Or(cmp.Compare(a.Place, b.Place), cmp.Compare(a.Currency, b.Currency), cmp.Compare(a.Category, b.Category))
	})
	return entries
}

// entryLabel keeps some moves apart from the others of their place and category. Most have the zero value.
type entryLabel struct{ grant, account string }

// labelledSums add up the moves for a day's journal.
type labelledSums map[entryLabel]*journalSums

// journalSums have all moves, and the refunds among them that have raised a position.
type journalSums struct{ all, raised moveSums }

func (s labelledSums) add(label entryLabel, m move) {
	if s[label] == nil {
		s[label] = &journalSums{all: moveSums{}, raised: moveSums{}}
	}
	s[label].all.add(m)
	if m.Category == ops.CategoryRefunds && m.Amount.Minor > 0 {
		s[label].raised.add(m)
	}
}

func (s labelledSums) entries(date string) []ops.DayEntry {
	order := func(a, b entryLabel) int {
		return cmp.Or(cmp.Compare(a.grant, b.grant), cmp.Compare(a.account, b.account))
	}
	entries := []ops.DayEntry{}
	for _, label := range slices.SortedFunc(maps.Keys(s), order) {
		for _, e := range s[label].all.entries(date) {
			e.Grant, e.Account = label.grant, label.account
			if e.Category == ops.CategoryRefunds {
				currency := money.Currency(e.Currency)
				raised := s[label].raised[move{e.Place, e.Category, amount{Currency: currency}}]
				e.Raised = new(cmp.Or(raised, &total{}).of(currency))
			}
			entries = append(entries, e)
		}
	}
	return entries
}
