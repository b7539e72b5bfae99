package reconcile

import (
	"maps"
	"slices"

	"github.com/cockroachdb/apd/v3"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/books/statement"
	"github.com/payhub/payhub/internal/ops"
)

// column is one of the totals of a currency.
type column int

const (
	hubDebits column = iota
	hubCredits
	booksDebits
	booksCredits
	booksFees
	statementAmounts
	statementFees
	columns
)

// entry is an amount that counts towards a total.
type entry struct {
	column column
	amount amount
}

// countSide counts a side of today's payment, or today's postings without a payment. Those of another day's payment count on that day.
func (v *verdict) countSide(side string, p *payment, posted, all []posting) {
	inHub, inBooks := hubDebits, booksDebits
	if side == sideCredit {
		inHub, inBooks = hubCredits, booksCredits
	}
	if p != nil && !p.Today {
		return
	}
	if p != nil && p.State == contract.Committed && (p.leg(side).Required || len(posted) > 0) {
		a := p.Amount
		withFee := side == sideDebit && len(posted) == 1 && addsUp(posted, all, a)
		if withFee || a.Currency == "" && len(posted) > 0 {
			a = posted[0].Amount
		}
		v.entries = append(v.entries, entry{inHub, a})
	}
	for _, posting := range posted {
		if p != nil || posting.Today {
			v.entries = append(v.entries, entry{inBooks, posting.Amount})
		}
	}
}

// countRows counts the payments and the fees of the run's statement.
func (v *verdict) countRows(s *rowSet) {
	for _, l := range s.paid {
		if l.Listed == 0 {
			continue
		}
		v.entries = append(v.entries, entry{statementAmounts, l.size()})
		if l.Fee != 0 {
			v.entries = append(v.entries, entry{statementFees, amount{l.Fee, l.Amount.Currency}})
		}
	}
	for _, l := range s.own {
		if l.Listed > 0 && l.Kind == statement.Charge {
			v.entries = append(v.entries, entry{statementFees, amount(l.Amount.Neg())})
		}
	}
}

// total is a sum of minor units that cannot overflow.
type total struct {
	count int64
	minor apd.BigInt
}

func (t *total) add(a amount) {
	t.count++
	t.minor.Add(&t.minor, apd.NewBigInt(a.Minor))
}

func (t *total) of(currency money.Currency) ops.Sum {
	scale, _ := currency.Scale()
	return ops.Sum{Count: t.count, Amount: apd.NewWithBigInt(&t.minor, int32(-scale)).Text('f')}
}

// totals are the totals of a run.
type totals map[money.Currency]*[columns]total

func (t totals) add(entries []entry) {
	for _, e := range entries {
		if e.amount.Currency == "" {
			continue
		}
		if t[e.amount.Currency] == nil {
			t[e.amount.Currency] = new([columns]total)
		}
		t[e.amount.Currency][e.column].add(e.amount)
	}
}

func (t totals) list() []ops.CurrencyTotals {
	list := []ops.CurrencyTotals{}
	for _, currency := range slices.Sorted(maps.Keys(t)) {
		sum := func(c column) ops.Sum { return t[currency][c].of(currency) }
		list = append(list, ops.CurrencyTotals{
			Currency: string(currency), HubDebits: sum(hubDebits), HubCredits: sum(hubCredits), BooksDebits: sum(booksDebits), BooksCredits: sum(booksCredits),
			BooksFees: sum(booksFees), Statement: sum(statementAmounts), StatementFees: sum(statementFees),
		})
	}
	return list
}
