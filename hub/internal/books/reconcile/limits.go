package reconcile

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/books/statement"
	"github.com/payhub/payhub/internal/ops"
)

// typeLimits has the largest decimal amount that a row's type explains, by kind and currency. What it does not list is 0.
type typeLimits map[string]map[string]string

// isTyped reports whether the provider declares a row as its own movement.
func (l line) isTyped() bool { return ownCategories[l.Kind] != "" }

// explain reports whether the type alone accounts for an amount.
func (t typeLimits) explain(kind statement.Kind, size amount) bool {
	limit := t[string(kind)][string(size.Currency)]
	return size.Minor <= signedMinor(limit, string(size.Currency))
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
	return !hasItsAmount || t.explain(l.Kind, l.size())
}

// limitLine returns the setting that would allow an amount, for the text of its break.
func limitLine(setting string, kind statement.Kind, size amount) string {
	return fmt.Sprintf(`reconciliation.%s: {%s: {%s: "%s"}}`, setting, kind, size.Currency, size.money().Decimal())
}

// hasReportedCharges reports whether the charges and fees of some rows stay within what the rail has reported with their payment. The
// hub has verified those, so no limit applies to them. p may be nil.
func (p *payment) hasReportedCharges(rows []line) bool {
	if p == nil {
		return false
	}
	unreported := map[money.Currency]int64{}
	for _, m := range p.Moves {
		if m.Category == ops.CategoryCharges {
			unreported[m.Amount.Currency] += m.Amount.Minor // It is negative.
		}
	}
	for _, l := range rows {
		if !l.moves() {
			continue
		}
		unreported[l.Amount.Currency] += l.fee().Minor
		if l.Kind == statement.Charge {
			unreported[l.Amount.Currency] += l.size().Minor
		}
	}
	return !slices.ContainsFunc(slices.Collect(maps.Values(unreported)), func(minor int64) bool { return minor > 0 })
}

// fee returns the size of what a row has in its fee column.
func (l line) fee() amount { return amount{l.Fee, l.Amount.Currency}.abs() }

// aboveLimit returns the break of a row that its type does not explain.
func (r *rules) aboveLimit(g *group, l line) finding {
	detail := fmt.Sprintf("the statement declares this row as %s, but reconciliation.maxExplained does not allow that much", l.Kind)
	detail += ". Book it, or set " + limitLine("maxExplained", l.Kind, l.size())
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
		if !l.moves() || v.hasReportedCharges || r.limits.explain(statement.Charge, l.fee()) {
			continue
		}
		detail := "the row has a fee, and reconciliation.maxExplained does not allow a charge of that much. Dismiss it, or set " +
			limitLine("maxExplained", statement.Charge, l.fee())
		f := newFinding(g, r.principal(g), ops.BreakDifferentAmount, sourceStatement, sideFee, detail)
		f.found(amount{l.Fee, l.Amount.Currency})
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
	if row.Fee != 0 && r.limits.explain(statement.Charge, row.fee()) {
		sums.add(move{placeOf(from), ops.Category(statement.Charge), row.fee()})
	}
}

// aboveDayLimits returns a break for each sum of addTyped that exceeds its limit. The journal has the rows, so it cannot be booked.
// Without a limit for the day, that of one row bounds the sum, so that many small rows cannot exceed what the tenant has stated.
func (r *rules) aboveDayLimits(sums moveSums) (findings []finding) {
	for _, e := range sums.entries(r.date) {
		limit := cmp.Or(r.dayLimits[string(e.Category)][e.Currency], r.limits[string(e.Category)][e.Currency])
		sum := parseAmount(e.Amount, e.Currency)
		if sum.Minor <= signedMinor(limit, e.Currency) {
			continue
		}
		key := strings.TrimSpace(fmt.Sprintf("%s %s total of %s in %s", e.Place, e.Category, r.date, e.Currency))
		detail := fmt.Sprintf("the day has %d amounts of the type %s, which add up to more than the limit of %s. Dismiss it, or set %s",
			e.Count, e.Category, limit, limitLine("maxExplainedPerDay", statement.Kind(e.Category), sum))
		f := newFinding(&group{key: key}, nil, ops.BreakWrongTotal, sourceStatement, sideFee, detail)
		f.FoundAmount, f.FoundCurrency = e.Amount, e.Currency
		f.Place, f.carried = e.Place, placeOf(r.current) != e.Place
		f.subject = e.Amount // a dismissal covers only the sum that its approver has seen
		findings = append(findings, f)
	}
	return findings
}

func isAboveDayLimit(b *ops.Break) bool { return b.Kind == ops.BreakWrongTotal && b.Side == sideFee }
