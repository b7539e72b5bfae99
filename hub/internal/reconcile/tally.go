package reconcile

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/ops"
)

// tally adds up the verdicts of a run.
type tally struct {
	totals          totals
	moves, inFlight moveSums
	// explained has the rows that need no payment, with their fate as the category.
	explained, fees moveSums
	// findings and rows wait until there is a batch of them.
	findings []finding
	rows     []ops.StatementRow
}

func (r *run) compare(ctx context.Context) error {
	t := &tally{totals: totals{}, moves: moveSums{}, inFlight: moveSums{}, explained: moveSums{}, fees: moveSums{}}
	err := r.scratch.eachGroup(func(g *group) error {
		r.progress(phaseComparing)
		v, err := r.verdictOf(ctx, g)
		if err != nil {
			return err
		}
		r.clear(g, &v)
		r.countPayments(t, g, &v)
		if err := r.countRows(t, g, &v); err != nil {
			return err
		}
		t.findings = append(t.findings, v.findings...)
		if len(t.findings) >= batchSize || len(t.rows) >= 4*batchSize {
			return r.flush(ctx, t)
		}
		return ctx.Err()
	})
	if err != nil {
		return err
	}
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
		switch {
		case p.Today && p.State == contract.Committed:
			t.moves.add(p.Moves...)
		case !p.State.Final() && p.Started < r.day.to.UnixMilli():
			t.inFlight.add(p.Moves...)
		}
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

// countRows accounts for the rows of the run's statement, and queues them to be stored.
func (r *run) countRows(t *tally, g *group, v *verdict) error {
	for _, row := range v.rows {
		switch summary := &r.current.Summary; row.fate {
		case rowMatched:
			summary.Matched++
		case rowCarried:
			summary.Carried++
		case rowReported:
			summary.Reported++
		default:
			t.explained.add(move{Category: ops.Category(row.fate), Amount: amount(row.Amount)})
		}
		if row.Fee != 0 && row.fate != rowUnsettled {
			t.fees.add(move{Category: ops.CategoryCharges, Amount: amount{-row.Fee, row.Amount.Currency}})
		}
	}
	for _, l := range g.lines {
		if l.Run != "" {
			continue
		}
		l.Directed = l.Directed || r.signed
		record, err := json.Marshal(l)
		if err != nil {
			return err
		}
		t.rows = append(t.rows, ops.StatementRow{Number: l.Number, Key: g.key, Record: record})
	}
	return nil
}

// flush reports the waiting findings. One that is only carried is reported when it is new, and again by the runs of that same day.
func (r *run) flush(ctx context.Context, t *tally) error {
	for batch := range slices.Chunk(t.findings, batchSize) {
		ids := make([]string, len(batch))
		for i := range batch {
			ids[i] = fingerprint(r.tenant, batch[i].Break)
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
			reported := c != nil && c.State != ops.BreakCleared
			if f.carried && reported && (c.Date != r.date || f.Source == sourceStatement) {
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
	if len(t.rows) == 0 {
		return nil
	}
	err := r.storeRows(ctx, t.rows)
	t.rows = t.rows[:0]
	return err
}

// sumUp completes the result and the figures of the day close.
func (r *run) sumUp(t *tally) {
	r.result.Totals = t.totals.list()
	r.outcome.Figures = ops.DayFigures{
		Date: r.date, TimeZone: r.day.from.Location().String(), Run: r.id, ReadAt: r.began.UnixMilli(), EndsAt: r.day.to.UnixMilli(),
		Entries: t.moves.entries(r.date), InFlight: t.inFlight.entries(r.date), Warnings: r.result.Warnings,
	}
	if c := r.current; c != nil {
		c.Summary.Explained, c.Fees = t.explained.rows(), t.fees.rows()
		r.statements[len(r.statements)-1] = *c
		r.result.Statement, r.outcome.Statement = &c.Summary, c
	}
	r.outcome.Figures.Statements = slices.DeleteFunc(slices.Clone(r.statements), func(s ops.StoredStatement) bool { return s.Date != r.date })
}

func (s moveSums) rows() []ops.ExplainedRows {
	rows := []ops.ExplainedRows{}
	for _, e := range s.entries("") {
		rows = append(rows, ops.ExplainedRows{Kind: string(e.Category), Currency: e.Currency, Sum: e.Sum})
	}
	return rows
}
