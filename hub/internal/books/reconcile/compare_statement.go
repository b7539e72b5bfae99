package reconcile

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/books/statement"
	"github.com/payhub/payhub/internal/ops"
)

// rowFate is what became of a row: one of these, or the kind of a row that needs no payment.
type rowFate string

const (
	rowMatched   rowFate = "matched"
	rowCarried   rowFate = "carried"
	rowReported  rowFate = "reported"
	rowReversal  rowFate = "reversal"
	rowUnsettled rowFate = "unsettled"
	rowBooked    rowFate = "booked"
)

// accountedRow is a row with its fate. rule is the break whose booking's rule has booked it.
type accountedRow struct {
	line
	fate rowFate
	rule string
}

// unbookedRows accounts for the rows that bookings and rules explain, and returns the others. p may be nil.
func (r *rules) unbookedRows(g *group, p *payment, v *verdict) (rows []line) {
	for _, l := range g.lines {
		if l.Discrepancy != nil || r.hasDetail(g, l) {
			continue
		}
		if l.Set != "" {
			v.rows = append(v.rows, rowOfSet(l))
			continue
		}
		isMatch := func(id string) bool { return r.bookings.links[id].Kind == contract.BookMatch }
		l.booked, l.isMatched = r.bookings.amounts[l.ID], isMatch(l.ID) || isMatch(storedID(l.ID)) // The match of a sum holds for its shares.
		l.Amount.Minor -= l.booked
		from := r.statementOf(l)
		l.inBalance, l.feeReading.isIncluded, l.feeReading.isExtra = len(from.Summary.Balances) > 0, from.FeesIncluded, from.FeesExtra
		if p != nil && !r.limits.mayAccompany(l, p) {
			l.Kind = statement.Payment
		}
		var rule *ops.Booking
		needsRule := l.Kind == statement.Payment || l.isTyped() && !r.limits.explain(l.Kind, l.size())
		if l.booked == 0 && needsRule && l.moves() && (p == nil || !p.matches(l)) {
			rule = r.bookings.ruleFor(l, r.statementOf(l))
		}
		switch {
		case l.Itemised:
			v.rows = append(v.rows, accountedRow{l, rowMatched, ""})
		case l.Elsewhere, l.booked != 0 && l.Amount.Minor == 0:
			v.rows = append(v.rows, accountedRow{l, rowBooked, ""})
		case rule != nil && rule.Kind == contract.BookCharge:
			v.rows = append(v.rows, accountedRow{l, rowFate(statement.Charge), rule.Break})
		case rule != nil:
			v.rows = append(v.rows, accountedRow{l, rowFate(statement.Sweep), rule.Break})
		default:
			rows = append(rows, l)
		}
	}
	slices.SortStableFunc(rows, func(a, b line) int {
		first, second := r.statementOf(a), r.statementOf(b)
		return cmp.Or(cmp.Compare(first.Date, second.Date), cmp.Compare(first.StoredAt, second.StoredAt))
	})
	return rows
}

func (r *rules) statementOf(l line) *ops.StoredStatement {
	if l.Run == "" {
		return r.current
	}
	return &r.statements[slices.IndexFunc(r.statements, func(s ops.StoredStatement) bool { return s.Run == l.Run })]
}

// judgeStatements compares the tenant's signed leg of a payment with the rows of all statements, and accounts for each row.
func (r *rules) judgeStatements(g *group, v *verdict) {
	r.reportDiscrepancies(g, v)
	r.reportGaps(g, v)
	p := r.principal(g)
	v.hasReportedCharges = p.hasReportedCharges(g.lines)
	own, surplus := r.splitSurplus(r.unbookedRows(g, p, v), p)
	own = r.reportQuotedCredits(g, p, own, v)
	r.judgeRows(g, p, sortRows(own, p), v)
	if len(surplus) > 0 { // Its attempt has failed, as far as the legs say, so a row and its opposite cancel.
		failed := *p
		failed.State = contract.Aborted
		r.judgeRows(g, nil, sortRows(surplus, &failed), v)
	}
	r.reportFees(g, v)
}

// judgeRows accounts for the rows of a payment. If p is nil, no payment has them.
func (r *rules) judgeRows(g *group, p *payment, s rowSet, v *verdict) {
	if !v.inFlight {
		for _, l := range s.takeFurtherDebits(p) {
			v.rows = append(v.rows, accountedRow{l, rowReported, ""})
			v.findings = append(v.findings, r.itemOfItsOwn(g, l, "the statement has a further amount under the reference of "+p.ID))
		}
	}
	fate, found := rowMatched, len(v.findings)
	switch {
	case v.changing, v.inFlight && p == nil:
	case p == nil:
		r.reportStrays(g, &s, v)
	default:
		r.reportRemainder(g, p, &s, v)
	}
	switch {
	case len(v.findings) > found:
		fate = rowReported
	case v.inFlight:
		fate = rowCarried
	}
	account := func(rows []line, explained rowFate) {
		for _, l := range rows {
			v.rows = append(v.rows, accountedRow{l, explained, ""})
		}
	}
	unlessOpen := func(explained rowFate) rowFate {
		if fate == rowMatched {
			return explained
		}
		return fate
	}
	account(s.paid, fate)
	account(slices.Concat(s.reversed, s.orphans), unlessOpen(rowReversal))
	account(s.unsettled, unlessOpen(rowUnsettled))
	for _, l := range s.own {
		if l.Kind == statement.Charge && v.hasReportedCharges || r.limits.explain(l.Kind, l.size()) {
			account([]line{l}, rowFate(l.Kind))
			continue
		}
		account([]line{l}, rowReported)
		v.findings = append(v.findings, r.aboveLimit(g, l))
	}
	v.countRows(&s)
}

// reportStrays reports each row that has no payment.
func (r *rules) reportStrays(g *group, s *rowSet, v *verdict) {
	for i, l := range slices.Concat(s.paid, s.orphans) {
		detail := "the statement has a payment that the hub does not have for this tenant"
		if i >= len(s.paid) {
			detail = "the statement reverses a payment that the hub does not have for this tenant"
		}
		if p := r.principal(g); p != nil {
			detail = "the statement shows money for an attempt of " + p.ID + ", which the hub has booked at another rail"
			if p.Transit.Returns != "" {
				detail = "the row has the id of the return " + p.ID + ", which an operator has recorded on a payment of another rail"
			}
		}
		if isSubmission(g.key) {
			detail = "the row names a submission, but repeats another sum, or does not show which of its payouts it stands for"
		}
		v.findings = append(v.findings, r.statementFinding(g, nil, &rowSet{paid: []line{l}}, ops.BreakMissingInHub, detail))
	}
}

// culprit returns the row that a break is about: a reversal, or else the last row that is not the payment's own. p may be nil.
func (s *rowSet) culprit(p *payment) (l line, found bool) {
	suspects := slices.Concat(s.paid, s.orphans)
	if len(suspects) == 0 {
		suspects = s.reversed
	}
	for _, l := range slices.Backward(suspects) {
		if p == nil || !p.matches(l) || p.opposes(l) {
			return l, true
		}
	}
	if len(suspects) == 0 {
		return l, false
	}
	return suspects[len(suspects)-1], true
}

// amounts returns what the rows show as moved. A row that gives a part of a payment back counts against the others. p may be nil.
func (s *rowSet) amounts(p *payment) []amount {
	var moved, back []amount
	for i, l := range slices.Concat(s.paid, s.orphans) {
		isReversal := i >= len(s.paid)
		if isReversal || p != nil && p.opposes(l) {
			back = append(back, l.size())
		} else {
			moved = append(moved, l.size())
		}
	}
	if len(moved) == 0 {
		return back
	}
	for _, a := range back {
		moved = append(moved, amount(a.money().Neg()))
	}
	return moved
}

// subjectOf returns what tells the break of a row from those of other rows. Data format 3 had one break for each reference, which stays
// that of its first row.
func (r *rules) subjectOf(g *group, l line, p *payment) string {
	ofFormat3 := func(o line) bool { return r.statementOf(o).StoredAt == 0 }
	if !ofFormat3(l) {
		return l.ID
	}
	first := g.lines[slices.IndexFunc(g.lines, ofFormat3)]
	untouched := !slices.ContainsFunc(g.lines, func(o line) bool { return r.bookings.amounts[o.ID] != 0 })
	if p == nil && first.ID == l.ID || p != nil && untouched {
		return ""
	}
	return l.ID
}

func (r *rules) statementFinding(g *group, p *payment, s *rowSet, kind ops.BreakKind, detail string) finding {
	f := newFinding(g, p, kind, sourceStatement, "", detail)
	rows := s.ofPayment()
	slices.SortFunc(rows, func(a, b line) int { return cmp.Or(cmp.Compare(a.Run, b.Run), cmp.Compare(a.Number, b.Number)) })
	var names []string
	for _, l := range rows {
		names = append(names, r.cite(l))
		f.Place = placeOf(r.statementOf(l))
	}
	f.found(s.amounts(p)...)
	f.Evidence, f.carried = listOf(names), !slices.ContainsFunc(rows, func(l line) bool { return l.Listed > 0 })
	l, hasRow := s.culprit(p)
	if hasRow {
		f.Item, f.row = r.itemOf(l, p, kind), r.subjectOf(g, l, p)
		f.difference, f.earlierDifference = r.openDifference(l, p), r.earlierDifference(l, p, kind)
	}
	if p == nil {
		f.stray = &l
		return f
	}
	if !hasRow {
		f.Item = r.missingItem(p)
	}
	f.Place = cmp.Or(p.Transit.Place, f.Place)
	if p.Transferred.Currency != "" {
		f.Amount, f.Currency = p.Transferred.money().Decimal(), string(p.Transferred.Currency)
	}
	if len(rows) == 0 && r.current != nil && covers(r.current, p) {
		f.carried = p.Completed+cutoffMargin.Milliseconds() < r.current.From
	}
	paidOnce := len(s.paid) == 1 && p.matches(s.paid[0]) && !p.opposes(s.paid[0])
	f.Compensable = p.isCompensable() && paidOnce
	return f
}

// openDifference names what is left between a row and the hub. A break is about one such difference, so a closed break never hides
// another. The bookings are counted, because two of them can cancel and leave the first amount open again. p may be nil.
func (r *rules) openDifference(l line, p *payment) string {
	open, bookings := l.size().Minor, r.bookings.counts[l.ID]
	switch {
	case p != nil && p.Adjustable:
		open -= p.Transferred.Minor
	case p == nil && l.isMatched: // Its payment has left that rail, so the match has explained nothing.
		bookings++
	case bookings == 0: // All of the row is open, and its id says that.
		return ""
	}
	return fmt.Sprintf(" differs by %d after %d bookings", open, bookings)
}

// cite locates a row for a reader who has the files.
func (r *rules) cite(l line) string {
	place := fmt.Sprint("line ", l.Line)
	if l.File != "" {
		place += " in " + l.File
	}
	if l.Run == "" {
		return place
	}
	return place + " of the statement of " + r.statementOf(l).Date
}

func (r *rules) reportDiscrepancies(g *group, v *verdict) {
	for _, l := range g.lines {
		d := l.Discrepancy
		if d == nil {
			continue
		}
		detail := fmt.Sprintf("the statement's %s is %s, but its rows give %s", d.What, d.Stated, d.Computed)
		f := newFinding(g, nil, ops.BreakWrongTotal, sourceStatement, "", detail)
		f.found(amount(d.Stated))
		f.Evidence, f.Place, f.carried = r.cite(l), placeOf(r.statementOf(l)), l.Listed == 0
		f.subject = r.subjectOf(g, l, nil)
		v.findings = append(v.findings, f)
	}
}

// due reports whether a committed payment must have a row by now: the statements of both its start and its end were compared, or
// one of the day whose row it has credited.
func (r *rules) due(p *payment) bool {
	hadItsRow := func(s ops.StoredStatement) bool { return s.Date == p.Transit.RowDay && covers(&s, p) }
	if slices.ContainsFunc(r.statements, hadItsRow) {
		return true
	}
	if p.Transit.Window != (rowWindow{}) {
		if r.isPastWindow(p) {
			return true
		}
		// A bank that has debited other members has executed the submission, whatever its calendar says.
		if r.habits[p.Transit.Place].WithinDays > 0 || !r.executed[p.Transit.Member.Submission] {
			return false
		}
	}
	covered := func(at int64) bool {
		return slices.ContainsFunc(r.statements, func(s ops.StoredStatement) bool { return s.From <= at && at < s.To && covers(&s, p) })
	}
	margin := cutoffMargin.Milliseconds()
	return covered(p.Started-margin) && covered(max(p.Started, p.Completed)+margin)
}

// covers reports whether a statement is about payments like one. A payment between two customers of the tenant is on none.
func covers(s *ops.StoredStatement, p *payment) bool {
	has := map[string]bool{coversIncoming: p.Transit.Incoming, coversOutgoing: !p.Transit.Incoming, coversExternal: p.External}
	atPlace := s.Summary.Everywhere || slices.Contains(s.Summary.Places, p.Transit.Place)
	return p.Transit.Place != "" && atPlace && !slices.ContainsFunc(s.Covers, func(filter string) bool { return !has[filter] })
}

// opposes reports whether a row moves money the other way than the payment. A negative row is money out on any statement.
func (p *payment) opposes(l line) bool {
	if p.Transit.Place == "" {
		return false
	}
	if l.Amount.Minor < 0 {
		return p.Transit.Incoming
	}
	return l.Directed && !p.Transit.Incoming
}

// moved returns what the payment adds to the position at its place of transit; the zero value if it has none there.
func (p *payment) moved() amount {
	for _, m := range p.Moves {
		if m.Place == p.Transit.Place && m.Category != ops.CategoryCharges {
			return amount{m.Amount.Minor - p.Transit.NeverCame, m.Amount.Currency}
		}
	}
	return amount{}
}

// matches reports whether a row has the payment's amount. That may be gross or net of its fee, unless the statement shows which.
func (p *payment) matches(l line) bool {
	got := l.size()
	want := p.rowAmount(got.Currency)
	if p.Target.Minor != 0 && p.Target.Currency == got.Currency {
		want = p.Target
	}
	difference := got.Minor - want.Minor
	explained := difference == 0 || !l.feeReading.isExtra && (difference == l.Fee || difference == -l.Fee)
	if l.feeReading.isIncluded && l.Directed { // The fee is money out, so it cannot explain that less has left.
		explained = difference == 0 || amount{Minor: l.Amount.Minor + l.Fee}.abs().Minor == want.Minor
	}
	return want.Currency == "" || want.Currency == got.Currency && explained
}
