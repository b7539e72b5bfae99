package reconcile

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment/rowmatch"
)

// categorySuggested is that of the items in which a run stores its day's suggested matches. No position has it.
const categorySuggested ops.Category = "suggested"

// maxUnmatched bounds the rows, and the payouts, that a run keeps in memory for its suggestions.
const maxUnmatched = 2 * rail.MaxSubmissionSize

// unmatched has the rows without a payment, and the members of submissions that lack a row.
type unmatched struct {
	rows    []strayRow
	members []openMember
	// candidates are for sets, which need no submission.
	candidates candidates
}

type strayRow struct {
	rowmatch.Row
	breakID, place, day string
	// submission is set if the row is a suggested sum of that.
	submission string
}

type openMember struct {
	rowmatch.Expected
	place, id, submission string
	instance              int64
}

func (u *unmatched) add(r *rules, g *group, v *verdict) {
	for _, f := range v.findings {
		l := f.stray
		if l == nil || f.Item == nil || len(u.rows) == maxUnmatched {
			continue
		}
		if !l.Directed || l.booked != 0 || l.isTyped() {
			continue
		}
		row := strayRow{breakID: fingerprint(r.tenant, f), place: f.Item.Place, day: f.Item.Day}
		row.Row = rowmatch.Row{References: l.Names(), Amount: l.Amount}
		if l.IsSuggestedSum {
			row.submission, row.References = g.key, nil
		}
		u.rows = append(u.rows, row)
	}
	p := r.principal(g)
	if p == nil || p.Transit.Member.Operation == "" || len(u.members) >= maxUnmatched {
		return
	}
	expect := func(a money.Amount) {
		e := rowmatch.Expected{Operation: p.Transit.Member.Operation, Amount: a}
		u.members = append(u.members, openMember{e, p.Transit.Place, p.ID, p.Transit.Member.Submission, p.Instance})
	}
	isDebited := slices.ContainsFunc(g.lines, func(l line) bool { return l.moves() && p.isMovedBy(l) })
	isCredited := slices.ContainsFunc(g.lines, func(l line) bool { return l.moves() && p.matches(l) && p.opposes(l) && !l.InCreditText })
	switch {
	case !isDebited:
		expect(p.Transferred.money().Neg())
	case p.Transit.Member.IsRejected && !isCredited:
		expect(p.Transferred.money())
	}
}

// suggestionList stores the suggestions for the rows of a run's day. Another day lists its own when it is repeated.
type suggestionList struct {
	run  *run
	into *figures
	rows int
	// isTaken has the ids of the breaks and the payments that are suggested.
	isTaken map[string]bool
}

// count counts a suggested row, and reports whether it is of the run's day.
func (l *suggestionList) count(day string) bool {
	r := l.run
	if day == r.date {
		l.rows++
	} else if r.current != nil || r.removal.by == byBooking {
		r.outcome.changedDays[day] = r.began.UnixMilli()
	}
	return day == r.date
}

// add suggests one row for a payment or a submission.
func (l *suggestionList) add(breakID, day string, row move, to string, instance int64) {
	l.isTaken[breakID], l.isTaken[to] = true, true
	if row.Category = categorySuggested; l.count(day) {
		l.into.list(row, ops.DayItem{Break: breakID, Reference: to, InstanceKey: instance})
	}
}

func (r *run) suggest(u *unmatched, into *figures) {
	list := &suggestionList{run: r, into: into, isTaken: map[string]bool{}}
	u.suggestMembers(list)
	r.suggestSets(u.candidates.all, list)
	if list.rows > 0 {
		r.warn(fmt.Sprintf("a match is suggested for %d of the rows: accept them with payhub break book ID --as match --suggested", list.rows))
	}
}

func (u *unmatched) suggestMembers(into *suggestionList) {
	list := func(row strayRow, to string, instance int64) {
		into.add(row.breakID, row.day, move{Place: row.place, Amount: amount(row.Amount)}, to, instance)
	}
	type sum struct {
		submission string
		isCredit   bool
	}
	// Suggestions are accepted together, so a member that a suggested sum may cover gets no further row.
	hasSum := map[sum]bool{}
	byPlace := map[string][]strayRow{}
	for _, row := range u.rows {
		if row.submission != "" {
			list(row, row.submission, 0)
			hasSum[sum{row.submission, row.Amount.IsPositive()}] = true
		} else {
			byPlace[row.place] = append(byPlace[row.place], row)
		}
	}
	for place, strays := range byPlace {
		var rows []rowmatch.Row
		for _, row := range strays {
			rows = append(rows, row.Row)
		}
		var expected []rowmatch.Expected
		members := map[string]openMember{}
		for _, m := range u.members {
			if m.place == place && !hasSum[sum{m.submission, m.Amount.IsPositive()}] {
				expected, members[m.Operation] = append(expected, m.Expected), m
			}
		}
		for i, operation := range rowmatch.Suggest(rows, expected) {
			if m, found := members[operation]; found {
				list(strays[i], m.id, m.instance)
			}
		}
	}
}

// reportQuotedCredits reports each credit that names a failed payout only in its text, and returns the other rows. p may be nil.
func (r *rules) reportQuotedCredits(g *group, p *payment, rows []line, v *verdict) []line {
	if p == nil || v.changing || p.State != contract.Aborted && !p.Transit.Member.IsRejected {
		return rows
	}
	return slices.DeleteFunc(rows, func(l line) bool {
		if !l.InCreditText || !l.Directed || !l.moves() {
			return false
		}
		v.rows = append(v.rows, accountedRow{l, rowReported, ""})
		v.findings = append(v.findings, r.itemOfItsOwn(g, l, "only the credit's text names the failed payout "+p.ID+", and anyone can write it"))
		return true
	})
}

// Suggestion is an open break, with the id of the payment or the submission that its row resembles.
type Suggestion struct {
	ops.BreakCase
	To string
	// Instance is 0 for a submission.
	Instance int64
}

// Suggestions returns those for single rows of a break's day, rail and currency, up to a limit. That of the break itself comes first.
// The break must have an item.
func Suggestions(ctx context.Context, store *ops.Store, of ops.BreakCase, limit int) ([]Suggestion, error) {
	items, err := suggestedItems(ctx, ops.NewDays(store), of, categorySuggested)
	if err != nil {
		return nil, err
	}
	var all []Suggestion
	if own := slices.IndexFunc(items, func(item ops.DayItem) bool { return item.Break == of.ID }); own >= 0 {
		all = append(all, Suggestion{of, items[own].Reference, items[own].InstanceKey})
		items = slices.Delete(items, own, own+1)
	}
	for batch := range slices.Chunk(items, limit) {
		byBreak := map[string]ops.DayItem{}
		for _, item := range batch {
			byBreak[item.Break] = item
		}
		cases, err := ops.NewBreakCases(store).Find(ctx, slices.Collect(maps.Keys(byBreak)))
		if err != nil {
			return nil, err
		}
		slices.SortFunc(cases, func(a, b ops.BreakCase) int { return cmp.Compare(a.ID, b.ID) })
		for _, c := range cases {
			if c.State == ops.BreakOpen && c.Break.Item != nil {
				all = append(all, Suggestion{c, byBreak[c.ID].Reference, byBreak[c.ID].InstanceKey})
			}
		}
		if len(all) >= limit {
			return all[:limit], nil
		}
	}
	return all, nil
}

func suggestedItems(ctx context.Context, store ops.Days, of ops.BreakCase, category ops.Category) (items []ops.DayItem, _ error) {
	row := of.Break.Item
	days, err := store.Figures(ctx, of.Tenant)
	i := slices.IndexFunc(days, func(day ops.DayFigures) bool { return day.Date == row.Day })
	if err != nil || i < 0 {
		return nil, err
	}
	for page := 0; ; page++ {
		found, err := store.Items(ctx, days[i].Run, ops.Figure{Place: row.Place, Currency: row.Currency, Category: category}, page)
		if items = append(items, found.Items...); err != nil || found.Next == "" {
			return items, err
		}
	}
}
