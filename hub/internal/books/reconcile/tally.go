package reconcile

import (
	"context"
	"slices"
	"time"

	"github.com/payhub/payhub/internal/ops"
)

// tally adds up the verdicts of a run.
type tally struct {
	totals  totals
	figures *figures
	// explained has the rows that need no payment, with their fate as the category.
	explained, fees moveSums
	// typed has the sizes of the day's rows and fees that only their type explains, with that type as the category.
	typed moveSums
	// findings wait until there is a batch of them.
	findings  []finding
	unmatched unmatched
}

func (r *run) compare(ctx context.Context) error {
	t := &tally{totals: totals{}, figures: newFigures(&r.rules), explained: moveSums{}, fees: moveSums{}, typed: moveSums{}}
	err := r.scratch.eachGroup(func(g *group) error {
		r.progress(phaseComparing)
		v, err := r.verdictOf(ctx, g)
		if err != nil {
			return err
		}
		if err := r.keepStoredIDs(ctx, v.findings); err != nil {
			return err
		}
		r.clear(g, &v)
		r.countPayments(t, g, &v)
		t.figures.add(g, &v)
		t.unmatched.candidates.add(&r.rules, g, &v)
		if len(r.submissions) > 0 {
			t.unmatched.add(&r.rules, g, &v)
		}
		for _, row := range v.rows {
			if !v.hasReportedCharges {
				r.addTyped(t.typed, row)
			}
			if row.Listed > 0 && row.Member == "" {
				t.countRow(&r.current.Summary, row)
			}
		}
		t.findings = append(t.findings, v.findings...)
		if len(t.findings) >= batchSize || len(t.figures.full)*itemsPerPage >= 10*batchSize {
			return r.flush(ctx, t)
		}
		return ctx.Err()
	})
	if err != nil {
		return err
	}
	ofDay := verdict{findings: r.aboveDayLimits(t.typed)}
	r.clear(&group{breaks: r.outcome.aboveDayLimit}, &ofDay)
	t.findings = append(t.findings, ofDay.findings...)
	r.suggest(&t.unmatched, t.figures)
	r.sumUp(t)
	return r.flush(ctx, t)
}

func (r *run) countPayments(t *tally, g *group, v *verdict) {
	t.totals.add(v.entries)
	var today, carried bool
	for _, p := range g.payments {
		if !p.concerns(r.tenant) {
			continue
		}
		today = today || p.Today
		carried = carried || p.Started < r.day.from.UnixMilli() && r.day.has(time.UnixMilli(p.Completed))
	}
	count := func(n *int64, is bool) {
		if is {
			*n++
		}
	}
	count(&r.result.Payments, today)
	count(&r.result.InFlight, today && v.inFlight)
	count(&r.result.Carried, carried && !v.inFlight)
	count(&r.result.AtCutoff, v.atCutoff)
	count(&r.result.Uncovered, v.uncovered)
}

// countRow accounts for a row of the run's statement.
func (t *tally) countRow(summary *ops.StatementSummary, row accountedRow) {
	summary.Repeated += row.Listed
	if row.Run == "" {
		summary.Repeated--
	}
	for range row.Listed {
		switch row.fate {
		case rowMatched:
			summary.Matched++
		case rowCarried:
			summary.Carried++
		case rowReported:
			summary.Reported++
		default:
			t.explained.add(move{Category: ops.Category(row.fate), Amount: amount{row.Amount.Minor + row.booked, row.Amount.Currency}})
		}
	}
	if row.Fee != 0 && row.fate != rowUnsettled {
		t.fees.add(move{Category: ops.CategoryCharges, Amount: amount{-row.Fee, row.Amount.Currency}})
	}
}

// reports decides whether a finding is part of the run's report. One that is only carried is reported when it is new, and again by the
// runs of its own day, so that a day with an open break is never CLEAN. The statement of another place does not report it.
func (r *rules) reports(f finding, known *ops.BreakCase) bool {
	switch {
	case !f.carried, known == nil, known.State == ops.BreakCleared:
		return true
	case known.Date != r.date:
		return false
	case f.Kind == ops.BreakSuspense: // An approver has accepted a closed one as the account's other money.
		return known.State == ops.BreakOpen
	case f.Source == sourceBooks, known.Break.Item == nil && f.Item != nil: // the latter is of data format 3, and now gets its row
		return true
	}
	return known.State == ops.BreakOpen && (r.current == nil || f.Place == "" || slices.Contains(r.current.Summary.Places, f.Place))
}

// flush reports the waiting findings, and stores the full pages of items.
func (r *run) flush(ctx context.Context, t *tally) error {
	for batch := range slices.Chunk(t.findings, batchSize) {
		ids := make([]string, len(batch))
		for i := range batch {
			ids[i] = fingerprint(r.tenant, batch[i])
		}
		cases, err := r.history.Find(ctx, ids)
		if err != nil {
			return err
		}
		known := map[string]*ops.BreakCase{}
		for i := range cases {
			known[cases[i].ID] = &cases[i]
		}
		for i, f := range batch {
			c := known[ids[i]]
			if !r.reports(f, c) {
				continue
			}
			r.result.Breaks++
			r.result.ByKind[f.Kind]++
			f.Number, f.Fingerprint = r.result.Breaks, ids[i]
			if err := r.record(ctx, f, c); err != nil {
				return err
			}
		}
	}
	t.findings = t.findings[:0]
	err := r.storeItems(ctx, t.figures.full)
	t.figures.full = nil
	return err
}

// sumUp completes the result and the figures of the day close.
func (r *run) sumUp(t *tally) {
	r.result.Totals = t.totals.list()
	if c := r.current; c != nil {
		c.Summary.Explained, c.Fees = t.explained.rows(), t.fees.rows()
		r.statements[len(r.statements)-1] = *c
		r.result.Statement, r.outcome.Statement = &c.Summary, c
	}
	r.outcome.Figures.Run, r.outcome.Figures.Warnings = r.id, r.result.Warnings
	t.figures.finish(&r.outcome.Figures)
}

func (s moveSums) rows() []ops.ExplainedRows {
	rows := []ops.ExplainedRows{}
	for _, e := range s.entries("") {
		rows = append(rows, ops.ExplainedRows{Kind: string(e.Category), Currency: e.Currency, Sum: e.Sum})
	}
	return rows
}
