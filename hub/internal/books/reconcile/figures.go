package reconcile

import (
	"cmp"
	"maps"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/books/statement"
	"github.com/payhub/payhub/internal/ops"
)

const (
	// itemsPerPage is the size of a page of a figure's items.
	itemsPerPage = 200
	// maxOpenItems bounds the open items of a day. The day close shows the sum of the rest.
	maxOpenItems = 2000
)

type position struct {
	place    string
	currency money.Currency
}

// figures adds up the day for its close. Each amount of the day's payments and rows is in one sum, or in one open item.
type figures struct {
	*rules
	// moves are those of payments, and stated those of a provider's own rows.
	moves, stated labelledSums
	inFlight      moveSums
	open          []ops.OpenItem
	// filling has the last page of each figure, and full the pages that wait to be stored.
	filling map[ops.Figure]*ops.ItemPage
	full    []ops.ItemPage
}

func newFigures(r *rules) *figures {
	return &figures{
		rules: r, moves: labelledSums{}, inFlight: moveSums{}, stated: labelledSums{}, filling: map[ops.Figure]*ops.ItemPage{},
	}
}

// add counts a group.
func (f *figures) add(g *group, v *verdict) {
	difference := map[position]int64{}
	for _, p := range g.payments {
		if p.concerns(f.tenant) {
			f.addPayment(&p, difference)
		}
	}
	p := f.principal(g)
	for _, row := range v.rows {
		if row.Unshared != 0 && f.statementOf(row.line).Date == f.date {
			difference[position{positionOf(f.statementOf(row.line)), row.Amount.Currency}] += row.Unshared
		}
		if from := f.statementOf(row.line); from.Date == f.date && row.moves() {
			difference[position{positionOf(from), row.Amount.Currency}] += f.addRow(row, from, p)
			if row.booked != 0 { // the day close subtracts each booking under the key of its row
				booked := amount{row.booked, row.Amount.Currency}.money()
				f.open = append(f.open, ops.OpenItem{
					Place: positionOf(from), Currency: string(booked.Currency), Reference: row.Key, Amount: booked.Decimal(),
				})
			}
		}
	}
	f.closeEarlierRows(g, difference)
	for _, gap := range g.gaps {
		difference[position{gap.Place, gap.Missing.Currency}] += gap.Missing.Minor
	}
	for at, minor := range difference {
		if minor == 0 || !f.floats[at] || len(f.open) >= maxOpenItems {
			continue
		}
		item := ops.OpenItem{Place: at.place, Currency: string(at.currency), Reference: g.key}
		item.Amount = amount{minor, at.currency}.money().Decimal()
		if p != nil && p.Transit.Undoes != "" { // the two items cancel
			item.Reference = p.Transit.Undoes
		} else if p != nil {
			item.Returns = p.Transit.Returns
		}
		if i := slices.IndexFunc(v.findings, func(o finding) bool { return o.Source == sourceStatement }); i >= 0 {
			item.Break = fingerprint(f.tenant, v.findings[i])
		}
		if p != nil && p.State == contract.Committed && !p.Transit.Void && item.Break == "" && p.moved().Minor == minor {
			item.PaidOn = f.day.dateOf(p.Started)
		}
		f.open = append(f.open, item)
	}
}

// closeEarlierRows cancels the open items of a set's earlier rows, on the day of its last one. Each has its day, because a position that
// starts later has that row in its first balance.
func (f *figures) closeEarlierRows(g *group, difference map[position]int64) {
	if len(g.lines) == 0 || g.lines[0].Set == "" || f.bookings.sets.byID[g.lines[0].Set].lastRow().Day != f.date {
		return
	}
	for _, l := range g.lines {
		from := f.statementOf(l)
		at := position{positionOf(from), l.Amount.Currency}
		if from.Date < f.date && f.floats[at] {
			difference[at] += l.Amount.Minor
			f.open = append(f.open, ops.OpenItem{
				Place: at.place, Currency: string(at.currency), Reference: g.key, Amount: l.Amount.Neg().Decimal(), PaidOn: from.Date,
			})
		}
	}
}

func (f *figures) addPayment(p *payment, difference map[position]int64) {
	item := ops.DayItem{Reference: p.ID, InstanceKey: p.Instance, Text: p.Grant}
	for _, m := range p.Moves {
		at := position{m.Place, m.Amount.Currency}
		switch {
		case m.Category == ops.CategoryCharges && f.floats[at]: // it counts when a statement has it
		case p.Today && p.State == contract.Committed:
			f.moves.add(entryLabel{grant: p.Grant}, m)
			f.list(m, item)
			difference[at] -= m.Amount.Minor
		case !p.State.Final() && p.Started < f.day.to.UnixMilli():
			f.inFlight.add(m)
			f.list(move{m.Place, ops.CategoryInFlight, m.Amount}, item)
		}
	}
}

// ownCategories are those of a provider's own movements.
var ownCategories = map[statement.Kind]ops.Category{
	statement.Charge: ops.CategoryCharges, statement.Sweep: ops.CategoryTransfers, statement.Interest: ops.CategoryTransfers,
}

// addRow counts the charges and transfers in a row, and returns the rest of what it has moved.
func (f *figures) addRow(row accountedRow, from *ops.StoredStatement, p *payment) (rest int64) {
	state := func(category ops.Category, minor int64, description string) {
		m := move{positionOf(from), category, amount{minor, row.Amount.Currency}}
		f.stated.add(entryLabel{account: f.accountRules.AccountFor(description)}, m)
		f.list(m, ops.DayItem{Reference: cmp.Or(row.Receipt, row.Key), Text: row.Text, Break: row.rule})
	}
	rest = row.Amount.Minor
	ofPayment := p != nil && p.moved().Currency != "" && p.matches(row.line) && !p.opposes(row.line)
	if category := ownCategories[statement.Kind(row.fate)]; category != "" {
		state(category, rest, row.Text+" "+string(row.Kind))
		rest, ofPayment = 0, false
	}
	hasFee := !from.FeesIncluded
	if ofPayment && p.moved().Currency == row.Amount.Currency {
		hasFee = hasFee || row.size() != p.moved().abs()
		rest = p.moved().Minor
	}
	if hasFee && row.Fee != 0 {
		state(ops.CategoryCharges, -row.Fee, string(statement.Charge)) // The description is the payment's.
	}
	return rest
}

func (f *figures) list(m move, item ops.DayItem) {
	if m.Amount.Currency == "" {
		return
	}
	figure := ops.Figure{Place: m.Place, Currency: string(m.Amount.Currency), Category: m.Category}
	if f.filling[figure] == nil {
		f.filling[figure] = &ops.ItemPage{Figure: figure}
	}
	page := f.filling[figure]
	if len(page.Items) == itemsPerPage {
		f.full = append(f.full, *page)
		page.Number, page.Items = page.Number+1, nil
	}
	item.Amount = m.Amount.money().Decimal()
	page.Items = append(page.Items, item)
}

// finish writes the sums into a day, and queues the last pages.
func (f *figures) finish(day *ops.DayFigures) {
	day.Date, day.TimeZone, day.ReadAt, day.EndsAt = f.date, f.day.from.Location().String(), f.began.UnixMilli(), f.day.to.UnixMilli()
	day.Entries, day.InFlight, day.Stated = f.moves.entries(f.date), f.inFlight.entries(f.date), f.stated.entries(f.date)
	day.Open, day.AccountRules = f.open, f.accountRules
	day.Statements = slices.DeleteFunc(slices.Clone(f.statements), func(s ops.StoredStatement) bool { return s.Date != f.date })
	for page := range maps.Values(f.filling) {
		f.full = append(f.full, *page)
	}
}
