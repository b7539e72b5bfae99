package reconcile

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/payhub/payhub/hub/internal/books/statement"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment/rowmatch"
)

// The values of ops.StatementOptions.Covers.
const (
	coversIncoming = "incoming"
	coversOutgoing = "outgoing"
	coversExternal = "external"
)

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
	dated          bool
	// hasRowOfDay reports that the statement itself dates a row on its day.
	hasRowOfDay bool
	// firstDay and lastDay are the earliest and the latest date of a row.
	firstDay, lastDay string
	// places counts the rows by the place of their payment.
	places map[string]int64
	// settled counts only the settled ones of payments that have tried one rail. The others may be on the statement of each.
	settled map[string]int64
	// first and last bound the lives of these payments, in ms since the epoch.
	first, last int64
	// signed reports that the signs of the undirected rows are directions.
	signed bool
	// totals add up the positive and the negative rows apart, as far as they have moved money.
	totals moveSums
}

func (s *survey) add(row statement.Row, match alias) {
	s.rows++
	sign := ops.CategoryIn
	if row.Amount.Minor < 0 {
		sign = ops.CategoryOut
	}
	if (line{Row: row}).moves() {
		s.totals.add(move{Category: sign, Amount: amount(row.Amount)})
	}
	s.dated = s.dated || row.Date != ""
	if row.Directed {
		s.directed++
	}
	if match.Place == "" || row.Kind != statement.Payment {
		return
	}
	s.places[match.Place]++
	s.first, s.last = min(cmp.Or(s.first, match.Started), match.Started), max(s.last, match.Started, match.Completed)
	if row.Status != statement.Settled {
		return
	}
	if len(match.Left) == 0 {
		s.settled[match.Place]++
	}
}

// intake collects the rows that a run compares: those of its own statement, and the stored ones. It sorts them in a scratch file of its
// own, in which the copies of a row meet.
type intake struct {
	*run
	stage  *items
	survey survey
	// accounts are those of the run's statement, and otherRows counts the rows of the file that are not the selected account's.
	accounts  []ops.StatementAccount
	otherRows int64
	// spellings has the stored name of each account that the statement or its options name.
	spellings map[string]string
	// layout is the saved one that the statement is read with, or nil.
	layout *ops.StatementOptions
	// removed are the statements that the run replaces or withdraws.
	removed []ops.StoredStatement
	// members has those of the submissions that rows name, by id. hasParts is true if a row is a transaction of a batch entry.
	members  map[string]*members
	hasParts bool
	// isOldestFirst reports that the running balances of the run's statement show its oldest row to come first.
	isOldestFirst bool
	// bookedRows are those that a replacement may repeat.
	bookedRows map[printedRow][]line
}

// readOptions returns how a tenant's file is read.
func readOptions(o ops.StatementOptions, saved []ops.StatementOptions) statement.Options {
	options := statement.Options{Layout: layoutOf(o), Window: o.Window}
	// Two banks may have the same headings. Of equally good layouts the first is used, so those of the declared rail come first.
	var ofOtherRails []statement.Layout
	for _, layout := range saved {
		if layout.Rail == o.Rail || o.Rail == "" {
			options.Saved = append(options.Saved, layoutOf(layout))
		} else {
			ofOtherRails = append(ofOtherRails, layoutOf(layout))
		}
	}
	options.Saved = append(options.Saved, ofOtherRails...)
	return options
}

// fileOptions returns how the run's file is read.
func (r *intake) fileOptions(saved []ops.StatementOptions) statement.Options {
	options := readOptions(*r.options, saved)
	options.Day, _ = time.Parse(time.DateOnly, r.date) // it was validated
	options.Closings = r.earlierClosings()
	if len(r.currencies) == 1 {
		options.UsualCurrency = string(r.currencies[0])
	}
	return options
}

// loadStatement copies the rows of the run's statement, each under the key of its payment.
func (r *intake) loadStatement(ctx context.Context, content []byte) error {
	if r.options == nil {
		return nil
	}
	saved, err := r.history.Layouts(ctx, r.tenant)
	if err != nil {
		return err
	}
	if err := r.loadBookedRows(ctx); err != nil {
		return err
	}
	options := r.fileOptions(saved)
	summary, err := r.readRows(ctx, content, options)
	if err != nil {
		return err
	}
	if err := r.checkLayoutIsUsed(content, saved, summary.Headings); err != nil {
		return err
	}
	r.isOldestFirst, r.survey.signed = summary.OldestFirst, summary.Signed
	declared, s := *r.options, &r.survey
	i := slices.IndexFunc(saved, func(o ops.StatementOptions) bool { return o.SaveAs == summary.Layout })
	if i >= 0 && len(declared.Columns) == 0 {
		r.layout = &saved[i]
		declared.Rail = cmp.Or(declared.Rail, saved[i].Rail)
		if len(declared.Covers) == 0 {
			declared.Covers = saved[i].Covers
		}
	}
	if err := cmp.Or(s.checkRail(declared.Rail, r.rails), s.checkDay(r.day)); err != nil {
		return err
	}
	if err := r.describe(summary, declared); err != nil {
		return err
	}
	for i, d := range summary.Discrepancies {
		key := fmt.Sprintf("statement of %s, line %d", r.date, d.Line)
		if place := placeOf(r.current); place != "" {
			key = place + " " + key
		}
		r.stage.addLine(key, true, line{Row: statement.Row{Line: d.Line, Amount: d.Stated}, Number: s.rows + int64(i) + 1, Discrepancy: &d})
	}
	r.result.Warnings = append(r.result.Warnings, summary.Warnings...)
	r.warnOfOtherAccounts()
	return errors.Join(r.stage.err, r.loadOtherDays(ctx))
}

// readRows reads the rows and the balances of the accounts that the run is about.
func (r *intake) readRows(ctx context.Context, content []byte, options statement.Options) (statement.Summary, error) {
	selected, err := selectedAccount(r.options.Account, content, options)
	if err != nil {
		return statement.Summary{}, err
	}
	selects := selected != ""
	var batch []statement.Row
	summary, err := readStatement(ctx, r.run, content, options, func(row statement.Row) error {
		r.progress(phaseStatement)
		if selects && row.Account == "" {
			return fmt.Errorf("line %d names no account, and the file has several: send each account as a file of its own", row.Line)
		}
		if selects && row.Account != selected {
			r.otherRows++
			return nil
		}
		row.Account = r.noteAccount(row.Account, row.Amount.Currency)
		batch = append(batch, row)
		if len(batch) < batchSize {
			return nil
		}
		err := r.addRows(ctx, batch)
		batch = batch[:0]
		return err
	})
	if err != nil {
		return summary, err
	}
	summary.Balances = slices.DeleteFunc(summary.Balances, func(b statement.Balance) bool { return selects && b.Account != selected })
	summary.Unmoved = slices.DeleteFunc(summary.Unmoved, func(u statement.Unmoved) bool { return selects && u.Account != selected })
	for i, b := range summary.Balances {
		summary.Balances[i].Account = r.noteAccount(b.Account, b.Opening.Currency)
	}
	return summary, r.addRows(ctx, batch)
}

// addRows finds the payments of some rows. Only the references of reversals, and of rows without a payment of the day, are looked up in
// the store.
func (r *intake) addRows(ctx context.Context, rows []statement.Row) error {
	matches := make([]alias, len(rows))
	var unknown []string
	for i, row := range rows {
		matches[i] = r.scratch.resolve(row.Names()...)
		if matches[i].Key == "" || row.Kind == statement.Reversal {
			unknown = append(unknown, row.Names()...)
		}
	}
	found, err := r.loadNamed(ctx, unknown)
	if err != nil {
		return err
	}
	lines := make([]line, len(rows))
	for i, row := range rows {
		if matches[i].Key == "" && found {
			matches[i] = r.scratch.resolve(row.Names()...)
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
		match := matches[i]
		if id := submissionNamedBy(row); match.Key == "" && id != "" {
			sent, err := r.loadMembers(ctx, id)
			if err != nil {
				return err
			}
			match = sent.alias
		}
		r.survey.add(row, match)
		r.hasParts = r.hasParts || row.PartOf != ""
		l := line{Row: row, Number: r.survey.rows, Day: row.Day(r.day.from)}
		r.survey.hasRowOfDay = r.survey.hasRowOfDay || l.Day == r.date
		if l.Day != "" {
			r.survey.firstDay, r.survey.lastDay = min(cmp.Or(r.survey.firstDay, l.Day), l.Day), max(r.survey.lastDay, l.Day)
		}
		if row.Amount.IsPositive() && match.Key != "" && !match.Incoming && row.Text != "" {
			l.InCreditText = r.scratch.resolve(row.Declared()...).Key == "" && row.Identify().Evidence != rowmatch.Declared
		}
		l.Key = cmp.Or(match.Key, r.keyOf(l))
		lines[i] = l
	}
	if err := r.joinEarlierCopies(ctx, lines, matches); err != nil {
		return err
	}
	if err := errors.Join(r.joinPlainerReadings(ctx, lines), r.joinEntries(ctx, lines)); err != nil {
		return err
	}
	for _, l := range lines {
		l.Text = storedText(l.Text)
		key := l.Key
		if r.keepBookedID(&l) {
			key = cmp.Or(r.scratch.resolve(l.Key).Key, l.Key)
		}
		r.stage.addLine(key, true, l)
	}
	return errors.Join(r.scratch.err, r.stage.err, ctx.Err())
}

// refundMadeBy returns the refund or the return that a reversal's row stands for. Such a row names it and moves money the same way,
// whereas the reversal of a refund moves it back. A return is never reversed, so its row needs no direction.
func refundMadeBy(row statement.Row, payments *scratch) (alias, bool) {
	if row.Kind != statement.Reversal || row.Status == statement.Reversed {
		return alias{}, false
	}
	hasDirection := row.Directed || row.Amount.Minor < 0
	for _, name := range row.References {
		match := payments.resolve(name)
		sameWay := hasDirection && match.Place != "" && match.Incoming == (row.Amount.Minor > 0)
		isReturn := match.Returns != "" && !match.Void && !hasDirection
		if match.Refund && sameWay || isReturn {
			return match, true
		}
	}
	return alias{}, false
}

// keyOf names a row without a payment, the same in every file.
func (r *intake) keyOf(l line) string {
	if len(l.References) > 0 {
		return l.References[0]
	}
	content := fmt.Appendf(nil, "%q %s", l.Day, l.Amount)
	ofFormat3 := func(s ops.StoredStatement) bool { return s.StoredAt == 0 && s.Date == r.date }
	if l.Day == "" || slices.ContainsFunc(r.statements, ofFormat3) {
		content = fmt.Appendf(nil, "%q %q %q %s", r.date, l.Date, l.Text, l.Amount)
	}
	sum := sha256.Sum256(content)
	return fmt.Sprintf("no reference %x", sum[:6])
}

// describe works out the accounts of the run's statement, which payments it must have, and which stored statements it replaces.
func (r *intake) describe(summary statement.Summary, declared ops.StatementOptions) error {
	s := &r.survey
	c := &ops.StoredStatement{
		Run: r.id, Date: r.date, Name: declared.Name, Covers: declared.Covers, StoredAt: r.began.UnixMilli(),
		Accounts: r.accounts, FeesIncluded: summary.FeesIncluded, FeesExtra: summary.FeesExtra,
		Summary: ops.StatementSummary{
			Format: string(summary.Format), Layout: summary.Layout, Window: summary.Window, Rows: s.rows, OtherLines: summary.Skipped + r.otherRows,
			Directed: s.signed || s.directed > 0, Places: []string{}, Balances: []ops.StatementBalance{},
		},
	}
	c.Summary.IgnoredCount, c.Summary.Headings = summary.IgnoredCount, summary.Headings
	for _, row := range summary.Ignored {
		c.Summary.Ignored = append(c.Summary.Ignored, ops.IgnoredRow(row))
	}
	for _, b := range summary.Balances {
		c.Summary.Balances = append(c.Summary.Balances, ops.StatementBalance{
			Account: b.Account, Currency: string(b.Opening.Currency), Opening: b.Opening.Decimal(), Closing: b.Closing.Decimal(),
		})
	}
	ofAccount := s.dated && c.Summary.Directed || len(summary.Balances) > 0 || len(namesOfAccounts(c.Accounts)) > 0
	c.List = summary.Format == statement.Mojaloop || summary.Format == statement.Table && !ofAccount
	r.choosePlaces(c, s, declared.Rail)
	if err := assignAccounts(c, r.statements); err != nil {
		return err
	}
	if err := r.findNewAccounts(c); err != nil {
		return err
	}
	c.From, c.To = r.day.from.UnixMilli(), min(r.day.to.UnixMilli(), r.began.Add(cutoffMargin).UnixMilli()+1)
	r.coverPeriod(c, summary.Period)
	if summary.Window != "" && s.first > 0 {
		c.From, c.To = s.first-cutoffMargin.Milliseconds(), s.last+cutoffMargin.Milliseconds()+1
	}
	for _, u := range summary.Unmoved {
		r.addUnmoved(c, u)
	}
	r.statements = slices.DeleteFunc(r.statements, func(old ops.StoredStatement) bool {
		if !replaces(c, &old, declared.Replace) {
			return false
		}
		c.Replaces, r.removed = append(c.Replaces, old.Run), append(r.removed, old)
		r.outcome.changedDays[old.Date] = c.StoredAt
		return true
	})
	for _, old := range r.statements {
		if declared.Replace && old.Date == c.Date && sharePlace(c, &old) && hasAccountsOf(&old, c) && !hasAccountsOf(c, &old) {
			r.warn(fmt.Sprintf("the statement %.100q has an account or a currency that the file lacks, so it is not replaced: "+
				"withdraw the run %s, and send the file again", old.Name, old.Run))
		}
	}
	// A settlement window begins where the one before it ended.
	for _, old := range r.statements {
		if sharePlace(c, &old) && follows(c.Summary.Window, old.Summary.Window) {
			c.From = min(c.From, old.To-2*cutoffMargin.Milliseconds())
		}
	}
	r.current = c
	r.statements = append(r.statements, *c)
	return nil
}

// choosePlaces takes the declared rail, or else the places of the payments that the rows match. A statement that matches none is
// about the same places as the last one of its account or, if it names none, of its kind.
func (r *intake) choosePlaces(c *ops.StoredStatement, s *survey, rail string) {
	byRows := func(a, b string) int { return cmp.Or(cmp.Compare(s.places[b], s.places[a]), cmp.Compare(a, b)) }
	places := slices.SortedFunc(maps.Keys(s.places), byRows)
	if rail != "" {
		places = []string{ops.PlaceRailPrefix + rail}
	}
	isTable, latest := c.Summary.Format == string(statement.Table), ""
	for _, old := range r.statements {
		alike := old.Summary.Format == c.Summary.Format && old.Summary.Layout == c.Summary.Layout && (!isTable || c.Summary.Layout != "")
		if names := namesOfAccounts(c.Accounts); len(names) > 0 && len(namesOfAccounts(old.Accounts)) > 0 {
			alike = slices.Contains(namesOfAccounts(old.Accounts), names[0])
		}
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

// replaces reports whether a statement is a further version of an older one. Only for a list does that go without saying.
func replaces(c, old *ops.StoredStatement, declared bool) bool {
	wasList := old.List || old.StoredAt == 0 && old.Summary.Format == c.Summary.Format && len(old.Summary.Balances) == 0
	// A table without rows shows no currency, and can only be about an account without a name.
	isEmptyVersion := len(c.Accounts) == 0 && len(namesOfAccounts(old.Accounts)) == 0
	corrects := c.List && wasList || declared && (isEmptyVersion || hasAccountsOf(c, old))
	sameTime := old.Date == c.Date
	if c.Summary.Window != "" && old.Summary.Window != "" {
		sameTime = old.Summary.Window == c.Summary.Window
	}
	opposite := func(one, other string) bool {
		return slices.Contains(c.Covers, one) && slices.Contains(old.Covers, other)
	}
	if !corrects || !sameTime || opposite(coversIncoming, coversOutgoing) || opposite(coversOutgoing, coversIncoming) {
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

// cutoffMargin is how close to the end of a statement a payment may be on either that or the next, because clocks differ.
const cutoffMargin = time.Minute
