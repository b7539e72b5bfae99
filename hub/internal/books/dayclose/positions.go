package dayclose

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/cockroachdb/apd/v3"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/ops"
)

// add sums up decimal texts exactly, with the decimals of a currency. An empty text is zero.
func add(currency string, amounts ...string) string {
	scale, _ := money.Currency(currency).Scale()
	sum := apd.New(0, int32(-scale))
	for _, text := range amounts {
		if a, _, err := apd.NewFromString(text); err == nil {
			_, _ = apd.BaseContext.Add(sum, sum, a) // without a precision, addition is exact
		}
	}
	sum.Negative = sum.Negative && !sum.IsZero()
	return sum.Text('f')
}

func isZero(amount string) bool { return strings.Trim(amount, "-0.") == "" }

func minus(amount string) string {
	if positive, negative := strings.CutPrefix(amount, "-"); negative || isZero(amount) {
		return positive
	}
	return "-" + amount
}

func negate(s ops.Sum) ops.Sum { return ops.Sum{Count: -s.Count, Amount: minus(s.Amount)} }

func plus(currency string, a, b ops.Sum) ops.Sum {
	return ops.Sum{Count: a.Count + b.Count, Amount: add(currency, a.Amount, b.Amount)}
}

// lowered returns the part of a day's refunds that has lowered the position. The entry must have Raised.
func lowered(e ops.DayEntry) ops.Sum { return plus(e.Currency, e.Sum, negate(*e.Raised)) }

// merge adds up the entries of one kind, and drops those that cancel out.
func merge(entries []ops.DayEntry) []ops.DayEntry {
	order := func(a, b ops.DayEntry) int {
		return cmp.Or(cmp.Compare(a.Date, b.Date), cmp.Compare(a.Place, b.Place), cmp.Compare(a.Currency, b.Currency),
			cmp.Compare(a.Category, b.Category), cmp.Compare(a.Grant, b.Grant), cmp.Compare(a.Account, b.Account))
	}
	merged := []ops.DayEntry{}
	for _, e := range slices.SortedFunc(slices.Values(entries), order) {
		if last := len(merged) - 1; last >= 0 && order(merged[last], e) == 0 {
			merged[last].Sum = plus(e.Currency, merged[last].Sum, e.Sum)
		} else {
			merged = append(merged, e)
		}
	}
	return slices.DeleteFunc(merged, func(e ops.DayEntry) bool { return e.Count == 0 && isZero(e.Amount) })
}

// placeOf returns the place of a statement's own movements and balances; "" if it matched no payment.
func placeOf(s ops.StoredStatement) string {
	if len(s.Summary.Places) == 0 {
		return ""
	}
	return s.Summary.Places[0]
}

// UnknownPlace has the charges and sweeps of a statement that names no place.
const UnknownPlace = "statement"

// statementCategories are the kinds of explained rows that move a position.
var statementCategories = map[string]ops.Category{
	"charge": ops.CategoryCharges, string(ops.CategoryCharges): ops.CategoryCharges,
	"sweep": ops.CategoryTransfers, "interest": ops.CategoryTransfers,
}

// statedEntries returns the charges and transfers among a day's rows.
func statedEntries(day *ops.DayFigures) (stated []ops.DayEntry) {
	if day.Stated != nil {
		return slices.Clone(day.Stated)
	}
	for _, s := range day.Statements {
		for _, rows := range slices.Concat(s.Summary.Explained, s.Fees) {
			if category, moves := statementCategories[rows.Kind]; moves {
				place := cmp.Or(placeOf(s), UnknownPlace)
				stated = append(stated, ops.DayEntry{Date: day.Date, Place: place, Currency: rows.Currency, Category: category, Sum: rows.Sum})
			}
		}
	}
	return stated
}

// entriesOf returns the entries of a day's payments, rows and bookings. A statement's charges replace those that the rail reported
// with each payment, because they include them.
func entriesOf(day *ops.DayFigures) []ops.DayEntry {
	entries := slices.Clone(day.Entries)
	stated := statedEntries(day)
	for _, b := range day.Bookings {
		if b.Category() == "" {
			continue
		}
		e := ops.DayEntry{Date: day.Date, Place: b.Place, Currency: b.Amount.Currency, Category: b.Category()}
		e.Sum = ops.Sum{Count: 1, Amount: b.Amount.Value}
		if e.Category != ops.CategoryWriteOffs {
			e.Account = day.AccountRules.AccountFor(b.Text)
		}
		stated = append(stated, e)
	}
	entries = slices.DeleteFunc(entries, func(e ops.DayEntry) bool {
		return slices.ContainsFunc(stated, func(s ops.DayEntry) bool {
			return s.Place == e.Place && s.Currency == e.Currency && s.Category == e.Category
		})
	})
	return merge(append(entries, stated...))
}

func withoutStatement(day *ops.DayFigures) []string {
	places := []string{}
	for _, e := range day.Entries {
		compared := slices.ContainsFunc(day.Statements, func(s ops.StoredStatement) bool {
			return s.Summary.Everywhere || slices.Contains(s.Summary.Places, e.Place)
		})
		if strings.HasPrefix(e.Place, ops.PlaceRailPrefix) && !compared && !slices.Contains(places, e.Place) {
			places = append(places, e.Place)
		}
	}
	return places
}

type positionKey struct{ place, currency string }

// positions are those of one day while they are worked out.
type positions map[positionKey]*Position

func (s positions) at(place, currency string) *Position {
	key := positionKey{place, currency}
	if s[key] == nil {
		s[key] = &Position{Place: place, Currency: currency}
	}
	return s[key]
}

// column returns the sum that a category counts in.
func (p *Position) column(category ops.Category) *ops.Sum {
	switch category {
	case ops.CategoryIn:
		return &p.In
	case ops.CategoryOut:
		return &p.Out
	case ops.CategoryRefunds:
		return &p.Refunds
	case ops.CategoryFees, ops.CategoryCharges:
		return &p.Fees
	case ops.CategorySuspense:
		return &p.Suspense
	case ops.CategoryWriteOffs:
		return &p.Adjustments
	}
	return &p.Transfers
}

// movements are the sums between the opening and the closing position, in their order.
func (p *Position) movements() []*ops.Sum {
	return []*ops.Sum{&p.In, &p.Out, &p.Refunds, &p.Fees, &p.Suspense, &p.Transfers, &p.Adjustments}
}

// complete books the entries, and returns the positions by currency with the books first.
func (s positions) complete(day *ops.DayFigures, entries []ops.DayEntry) []Position {
	for _, e := range entries {
		p := s.at(e.Place, e.Currency)
		sum := p.column(e.Category)
		if e.Date != day.Date {
			sum, e.Count = &p.Adjustments, max(e.Count, -e.Count)
		}
		*sum = plus(e.Currency, *sum, e.Sum)
		if e.Raised != nil {
			p.RefundsIn, p.RefundsOut = plus(e.Currency, p.RefundsIn, *e.Raised), plus(e.Currency, p.RefundsOut, lowered(e))
		}
	}
	for _, e := range day.InFlight {
		p := s.at(e.Place, e.Currency)
		p.InFlight = plus(e.Currency, p.InFlight, e.Sum)
	}
	all := []Position{}
	for _, p := range slices.Collect(maps.Values(s)) {
		p.Opening = add(p.Currency, p.Opening)
		p.Closing, p.InFlight.Amount = p.Opening, add(p.Currency, p.InFlight.Amount)
		for _, sum := range p.movements() {
			sum.Amount = add(p.Currency, sum.Amount)
			p.Closing = add(p.Currency, p.Closing, sum.Amount)
		}
		all = append(all, *p)
	}
	slices.SortFunc(all, func(a, b Position) int {
		return cmp.Or(cmp.Compare(a.Currency, b.Currency), cmp.Compare(a.Place, b.Place))
	})
	return all
}
