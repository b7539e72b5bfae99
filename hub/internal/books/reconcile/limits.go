package reconcile

import (
	"fmt"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/books/statement"
	"github.com/payhub/payhub/internal/ops"
)

// typeLimits has the largest decimal amount that a row's type explains, by kind and currency. Without any, a type explains every amount.
type typeLimits map[string]map[string]string

// isTyped reports whether the provider declares a row as its own movement.
func (l line) isTyped() bool { return ownCategories[l.Kind] != "" }

// explain reports whether the type alone accounts for an amount. Once a tenant has limits, what they do not list is not explained.
func (t typeLimits) explain(kind statement.Kind, size amount) bool {
	limit := t[string(kind)][string(size.Currency)]
	return len(t) == 0 || size.Minor <= signedMinor(limit, string(size.Currency))
}

// mayAccompany reports whether a row that names a payment keeps its type. Only a charge can be the provider's own, and one that may be
// the payment's return or its second execution does not count as that.
func (t typeLimits) mayAccompany(l line, p *payment) bool {
	if l.Kind != statement.Charge {
		return !l.isTyped()
	}
	if l.Amount.Minor > 0 {
		return false
	}
	hasItsAmount := p.Amount.Currency != "" && p.matches(l)
	return !hasItsAmount || len(t) > 0 && t.explain(l.Kind, l.size())
}

// aboveLimit returns the break of a row that its type does not explain.
func (r *rules) aboveLimit(g *group, l line) finding {
	detail := fmt.Sprintf("the statement declares this row as %s, but reconciliation.maxExplained does not allow that much", l.Kind)
	l.Hint = l.Kind
	return r.itemOfItsOwn(g, l, detail)
}

// itemOfItsOwn returns the break of a row that is no part of a payment, even if it names one.
func (r *rules) itemOfItsOwn(g *group, l line, detail string) finding {
	f := r.statementFinding(g, nil, &rowSet{paid: []line{l}}, ops.BreakMissingInHub, detail)
	if l.Amount.Minor < 0 { // Money out under a payment's reference is no return of it, and no further withdrawal.
		f.Item.Bookings = slices.DeleteFunc(f.Item.Bookings, func(kind contract.BookingKind) bool {
			return (kind == contract.BookReturn || kind == contract.BookDebit) && len(g.payments) > 0
		})
	}
	return f
}

// reportFees reports the charges above the limit that rows have in their fee column. The journal has them, so they cannot be booked.
func (r *rules) reportFees(g *group, v *verdict) {
	for _, l := range g.lines {
		fee := amount{l.Fee, l.Amount.Currency}
		if l.Fee == 0 || !l.moves() || r.limits.explain(statement.Charge, fee) {
			continue
		}
		const detail = "the row has a fee, and reconciliation.maxExplained does not allow a charge of that much"
		f := newFinding(g, r.principal(g), ops.BreakDifferentAmount, sourceStatement, sideFee, detail)
		f.found(fee)
		f.Evidence, f.Place, f.carried, f.subject = r.cite(l), placeOf(r.statementOf(l)), l.Listed == 0, fmt.Sprint(l.ID, " ", l.Fee)
		v.findings = append(v.findings, f)
	}
}

// addTyped counts what a row of the day has moved on the strength of its type alone. Sizes are added, so that no row offsets another.
func (r *rules) addTyped(sums moveSums, row accountedRow) {
	from := r.statementOf(row.line)
	if from.Date != r.date || !row.moves() {
		return
	}
	if row.isTyped() && row.fate == rowFate(row.Kind) && row.rule == "" && row.Set == "" {
		sums.add(move{placeOf(from), ops.Category(row.Kind), row.size()})
	}
	fee := amount{row.Fee, row.Amount.Currency}.abs()
	if row.Fee != 0 && r.limits.explain(statement.Charge, fee) {
		sums.add(move{placeOf(from), ops.Category(statement.Charge), fee})
	}
}

// aboveDayLimits returns a break for each sum of addTyped that exceeds its limit. The journal has the rows, so it cannot be booked.
func (r *rules) aboveDayLimits(sums moveSums) (findings []finding) {
	for _, e := range sums.entries(r.date) {
		limit, listed := r.dayLimits[string(e.Category)][e.Currency]
		if !listed || signedMinor(e.Amount, e.Currency) <= signedMinor(limit, e.Currency) {
			continue
		}
		key := strings.TrimSpace(fmt.Sprintf("%s %s total of %s in %s", e.Place, e.Category, r.date, e.Currency))
		detail := fmt.Sprintf("the day has %d amounts of the type %s, which add up to more than the %s of reconciliation.maxExplainedPerDay",
			e.Count, e.Category, limit)
		f := newFinding(&group{key: key}, nil, ops.BreakWrongTotal, sourceStatement, sideFee, detail)
		f.FoundAmount, f.FoundCurrency = e.Amount, e.Currency
		f.Place, f.carried = e.Place, placeOf(r.current) != e.Place
		f.subject = e.Amount // a dismissal covers only the sum that its approver has seen
		findings = append(findings, f)
	}
	return findings
}

func isAboveDayLimit(b *ops.Break) bool { return b.Kind == ops.BreakWrongTotal && b.Side == sideFee }
