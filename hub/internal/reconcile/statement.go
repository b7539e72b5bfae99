package reconcile

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/payhub/payhub/hub/internal/statement"
	"github.com/payhub/payhub/hub/ops"
)

// The values of ops.StatementOptions.Covers.
const (
	coversIncoming = "incoming"
	coversOutgoing = "outgoing"
	coversExternal = "external"
)

// line is a row of a statement, or a total or balance that its rows contradict.
type line struct {
	statement.Row
	Number      int64
	Discrepancy *statement.Discrepancy `json:",omitempty"`
	// Run is that of a stored statement, and empty for the run's own.
	Run string `json:",omitempty"`
}

func (l line) size() amount { return amount(l.Amount).abs() }

func layoutOf(o ops.StatementOptions) statement.Layout {
	return statement.Layout{Name: o.SaveAs, Columns: o.Columns, Currency: o.Currency}
}

// checkStatementOptions validates options before a file is read with them.
func checkStatementOptions(o *ops.StatementOptions) error {
	for _, filter := range o.Covers {
		if !slices.Contains([]string{coversIncoming, coversOutgoing, coversExternal}, filter) {
			return fmt.Errorf("a statement covers incoming, outgoing or external payments, not %q", filter)
		}
	}
	if slices.Contains(o.Covers, coversIncoming) && slices.Contains(o.Covers, coversOutgoing) {
		return errors.New("a statement that covers both incoming and outgoing payments names neither")
	}
	if o.SaveAs != "" && len(o.Columns) == 0 {
		return errors.New("a layout is recognised by its headings, so it must name at least one column")
	}
	return layoutOf(*o).Validate()
}

// survey is what the rows of the run's statement show as a whole.
type survey struct {
	rows, directed int64
	// places counts the rows by the place of their payment.
	places map[string]int64
	// settled counts only the settled ones: a failed attempt may be on the statement of a rail that the payment then left.
	settled map[string]int64
	// first and last bound the lives of these payments, in ms since the epoch.
	first, last int64
	// negativeOut and negativeIn are how many more undirected rows of outgoing and of incoming payments are negative than positive.
	negativeOut, negativeIn int64
}

// signed reports whether the signs of the undirected rows are directions. A list without directions has negative rows too, but only
// to reverse positive ones.
func (s *survey) signed() bool { return s.negativeOut > 0 || s.negativeIn > 0 }

func (s *survey) add(row statement.Row, match alias) {
	if match.Place == "" || row.Kind != statement.Payment {
		return
	}
	s.places[match.Place]++
	s.first, s.last = min(cmp.Or(s.first, match.Started), match.Started), max(s.last, match.Started, match.Completed)
	if row.Status != statement.Settled {
		return
	}
	s.settled[match.Place]++
	if row.Directed {
		return
	}
	surplus := &s.negativeOut
	if match.Incoming {
		surplus = &s.negativeIn
	}
	*surplus -= int64(cmp.Compare(row.Amount.Minor, 0))
}

// loadStatement copies the rows of the run's statement, each under the key of its payment.
func (r *run) loadStatement(ctx context.Context, content []byte) error {
	if r.options == nil {
		return nil
	}
	saved, err := r.history.Layouts(ctx, r.tenant)
	if err != nil {
		return err
	}
	options := statement.Options{Layout: layoutOf(*r.options), Window: r.options.Window}
	for _, o := range saved {
		options.Saved = append(options.Saved, layoutOf(o))
	}
	s := &survey{places: map[string]int64{}, settled: map[string]int64{}}
	var batch []statement.Row
	summary, err := readStatement(ctx, r, content, options, func(row statement.Row) error {
		r.progress(phaseStatement)
		batch = append(batch, row)
		if len(batch) < batchSize {
			return nil
		}
		err := r.addRows(ctx, s, batch)
		batch = batch[:0]
		return err
	})
	if err != nil {
		return err
	}
	if err := r.addRows(ctx, s, batch); err != nil {
		return err
	}
	declared := *r.options
	i := slices.IndexFunc(saved, func(o ops.StatementOptions) bool { return o.SaveAs == summary.Layout })
	if i >= 0 && len(declared.Columns) == 0 {
		declared.Rail = cmp.Or(declared.Rail, saved[i].Rail)
		if len(declared.Covers) == 0 {
			declared.Covers = saved[i].Covers
		}
	}
	if err := cmp.Or(s.checkRail(declared.Rail), s.checkDay(r.day)); err != nil {
		return err
	}
	r.describe(summary, s, declared)
	for i, d := range summary.Discrepancies {
		key := fmt.Sprintf("statement of %s, line %d", r.date, d.Line)
		if place := placeOf(r.current); place != "" {
			key = place + " " + key
		}
		r.addLine(key, line{Row: statement.Row{Line: d.Line, Amount: d.Stated}, Number: s.rows + int64(i) + 1, Discrepancy: &d})
	}
	r.result.Warnings = append(r.result.Warnings, summary.Warnings...)
	if r.current.From >= r.day.from.UnixMilli() {
		return r.scratch.err
	}
	return r.payments.Started(ctx, r.tenant, ops.Period{From: r.current.From, To: r.day.from.UnixMilli()}, r.addRecord)
}

func (r *run) addLine(key string, l line) {
	r.scratch.add(key, lineItem, fmt.Sprintf("%s %012d", l.Run, l.Number), l.Run == "", l)
}

// addRows finds the payments of some rows. Only the references of reversals, and of rows without a payment of the day, are looked up in
// the store.
func (r *run) addRows(ctx context.Context, s *survey, rows []statement.Row) error {
	matches := make([]alias, len(rows))
	var unknown []string
	for i, row := range rows {
		matches[i] = r.scratch.resolve(row.References...)
		if matches[i].Key == "" || row.Kind == statement.Reversal {
			unknown = append(unknown, row.References...)
		}
	}
	found, err := r.loadNamed(ctx, unknown)
	if err != nil {
		return err
	}
	for i, row := range rows {
		if matches[i].Key == "" && found {
			matches[i] = r.scratch.resolve(row.References...)
		}
		sends, receives := row.Sender == r.tenant, row.Receiver == r.tenant
		if sends != receives && !row.Directed {
			row.Directed = true
			if sends {
				row.Amount = row.Amount.Neg()
			}
		}
		if refund, ok := refundMadeBy(row, r.scratch); ok {
			matches[i], row.Kind = refund, statement.Payment
		}
		s.rows++
		if row.Directed {
			s.directed++
		}
		s.add(row, matches[i])
		key := cmp.Or(matches[i].Key, r.keyOf(row))
		row.References = nil
		r.addLine(key, line{Row: row, Number: s.rows})
	}
	return errors.Join(r.scratch.err, ctx.Err())
}

// refundMadeBy returns the refund that a rail has made by a reversal. Such a row names the refund and moves money the same way, whereas
// the reversal of a refund moves it back.
func refundMadeBy(row statement.Row, payments *scratch) (alias, bool) {
	if row.Kind != statement.Reversal || row.Status == statement.Reversed || !row.Directed {
		return alias{}, false
	}
	for _, name := range row.References {
		match := payments.resolve(name)
		sameWay := match.Place != "" && match.Incoming == (row.Amount.Minor > 0)
		if match.Refund && sameWay {
			return match, true
		}
	}
	return alias{}, false
}

// keyOf names a row without a payment, the same in every run.
func (r *run) keyOf(row statement.Row) string {
	if len(row.References) > 0 {
		return row.References[0]
	}
	sum := sha256.Sum256(fmt.Appendf(nil, "%q %q %q %s", r.date, row.Date, row.Text, row.Amount))
	return fmt.Sprintf("no reference %x", sum[:6])
}

// describe works out which payments the run's statement must have, and which stored statements it replaces.
func (r *run) describe(summary statement.Summary, s *survey, declared ops.StatementOptions) {
	r.signed = s.signed()
	c := &ops.StoredStatement{Run: r.id, Date: r.date, Name: declared.Name, Covers: declared.Covers, Summary: ops.StatementSummary{
		Format: string(summary.Format), Layout: summary.Layout, Window: summary.Window, Rows: s.rows, OtherLines: summary.Skipped,
		Directed: r.signed || s.directed > 0, Places: []string{}, Balances: []ops.StatementBalance{},
	}}
	for _, b := range summary.Balances {
		balance := ops.StatementBalance{Currency: string(b.Opening.Currency), Opening: b.Opening.Decimal(), Closing: b.Closing.Decimal()}
		c.Summary.Balances = append(c.Summary.Balances, balance)
	}
	r.choosePlaces(c, s, declared.Rail)
	c.From, c.To = r.day.from.UnixMilli(), min(r.day.to.UnixMilli(), r.began.Add(cutoffMargin).UnixMilli()+1)
	if summary.Window != "" && s.first > 0 {
		c.From, c.To = s.first-cutoffMargin.Milliseconds(), s.last+cutoffMargin.Milliseconds()+1
	}
	r.statements = slices.DeleteFunc(r.statements, func(old ops.StoredStatement) bool {
		if !replaces(c, &old) {
			return false
		}
		r.outcome.Replaced = append(r.outcome.Replaced, old.Run)
		return true
	})
	// A settlement window begins where the one before it ended.
	for _, old := range r.statements {
		if sharePlace(c, &old) && follows(c.Summary.Window, old.Summary.Window) {
			c.From = min(c.From, old.To-2*cutoffMargin.Milliseconds())
		}
	}
	r.current = c
	r.statements = append(r.statements, *c)
}

// choosePlaces takes the declared rail, or else the places of the payments that the rows match. A statement that matches none is
// about the same places as the last one of its kind.
func (r *run) choosePlaces(c *ops.StoredStatement, s *survey, rail string) {
	byRows := func(a, b string) int { return cmp.Or(cmp.Compare(s.places[b], s.places[a]), cmp.Compare(a, b)) }
	places := slices.SortedFunc(maps.Keys(s.places), byRows)
	if rail != "" {
		places = []string{ops.PlaceRailPrefix + rail}
	}
	isTable, latest := c.Summary.Format == string(statement.Table), ""
	for _, old := range r.statements {
		alike := old.Summary.Format == c.Summary.Format && old.Summary.Layout == c.Summary.Layout && (!isTable || c.Summary.Layout != "")
		unplaced := rail == "" && len(s.places) == 0
		if alike && unplaced && len(old.Summary.Places) > 0 && old.Date >= latest {
			places, latest = old.Summary.Places, old.Date
		}
	}
	c.Summary.Places = append(c.Summary.Places, places...)
	// A plain list of ids and amounts is no account at one place, so it must have every payment.
	c.Summary.Everywhere = len(places) == 0 || rail == "" && isTable && s.directed == 0
}

// follows reports whether one settlement window is the next after another.
func follows(window, earlier string) bool {
	n, err := strconv.ParseInt(earlier, 10, 64)
	return err == nil && window == strconv.FormatInt(n+1, 10)
}

func sharePlace(a, b *ops.StoredStatement) bool {
	return slices.ContainsFunc(a.Summary.Places, func(place string) bool { return slices.Contains(b.Summary.Places, place) })
}

// replaces reports whether a statement is a further version of an older one.
func replaces(c, old *ops.StoredStatement) bool {
	sameTime := old.Date == c.Date
	if c.Summary.Window != "" && old.Summary.Window != "" {
		sameTime = old.Summary.Window == c.Summary.Window
	}
	opposite := func(one, other string) bool {
		return slices.Contains(c.Covers, one) && slices.Contains(old.Covers, other)
	}
	if !sameTime || opposite(coversIncoming, coversOutgoing) || opposite(coversOutgoing, coversIncoming) {
		return false
	}
	return sharePlace(c, old) || len(old.Summary.Places) == 0
}

// placeOf returns the place whose position a statement's own charges and balances belong to; "" if that is not known.
func placeOf(s *ops.StoredStatement) string {
	if s == nil || len(s.Summary.Places) == 0 {
		return ""
	}
	return s.Summary.Places[0]
}

// loadStoredRows adds the rows that earlier statements have for the payments and references of the run.
func (r *run) loadStoredRows(ctx context.Context) error {
	stored := map[string]bool{}
	for _, s := range r.statements {
		if s.Run != r.id {
			stored[s.Run] = true
		}
	}
	if len(stored) == 0 {
		return nil
	}
	return r.scratch.eachName(func(names []string) error {
		rows, err := r.history.Rows(ctx, names)
		if err != nil {
			return err
		}
		for _, row := range rows {
			if !stored[row.Run] {
				continue
			}
			var l line
			if err := json.Unmarshal(row.Record, &l); err != nil {
				return fmt.Errorf("row %d of the statement of run %s: %w", row.Number, row.Run, err)
			}
			l.Run = row.Run
			r.addLine(cmp.Or(r.scratch.resolve(row.Key).Key, row.Key), l)
		}
		return nil
	})
}

// cutoffMargin is how close to the end of a statement a payment may be on either that or the next, because clocks differ.
const cutoffMargin = time.Minute
