package reconcile

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/payhub/payhub/hub/internal/books/statement"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/platform/isoxml"
)

// maxPeriodDays bounds how far from its day a statement is compared.
const maxPeriodDays = 92

// coverPeriod extends a statement to each day that its file is about, so that the payments of all those days need their rows.
func (r *intake) coverPeriod(c *ops.StoredStatement, stated statement.Period) {
	isNotification := c.Summary.Format == string(statement.Camt) && len(c.Summary.Balances) == 0
	if c.List || isNotification {
		return
	}
	zone := r.day.from.Location()
	first, last := r.survey.firstDay, cmp.Or(stated.LastClosed, r.survey.lastDay)
	if opened, err := dayOf(stated.Opened, zone); err == nil { // A row that is older than the opening balance has only a value date.
		first = min(max(cmp.Or(first, last), stated.Opened), opened.to.Format(time.DateOnly))
	}
	first = min(cmp.Or(first, last), cmp.Or(stated.FirstClosed, last))
	if first == "" || first == last && last == r.date {
		return
	}
	from, _ := dayOf(first, zone) // The reader has made both dates.
	until, _ := dayOf(last, zone)
	bounds := period{r.day.from.AddDate(0, 0, -maxPeriodDays), r.day.to.AddDate(0, 0, maxPeriodDays)}
	switch {
	case first > r.date, !bounds.has(until.from): // It is another period's file, of which its reader warns.
		return
	case from.from.Before(bounds.from):
		r.warn(fmt.Sprintf("the file begins on %s, and only its last %d days were checked for missing rows", first, maxPeriodDays))
		from = bounds
	}
	c.From = from.from.UnixMilli()
	if stated.LastClosed == "" { // Without a closing balance, the file may end at any time of its last day.
		until.to = until.from
		if last > r.date {
			r.warn(fmt.Sprintf("the file has rows of %s, and that day was not checked for missing rows: reconcile it for that day too", last))
		}
	}
	c.To = max(c.To, min(until.to.UnixMilli(), r.began.UnixMilli()))
}

// startOfFile returns that of the earliest day on which the run's file has a row or a closing balance, and at most that of the run's day.
func (r *intake) startOfFile(ctx context.Context, content []byte) (int64, error) {
	saved, err := r.history.Layouts(ctx, r.tenant)
	if err != nil {
		return 0, err
	}
	first := r.date
	summary, _ := statement.Read(content, r.fileOptions(saved), func(row statement.Row) error { // The second reading reports an error.
		first = min(first, cmp.Or(row.Day(r.day.from), first))
		return ctx.Err()
	})
	day, _ := dayOf(min(first, cmp.Or(summary.Period.FirstClosed, first)), r.day.from.Location()) // The reader has made the date.
	return day.from.UnixMilli(), ctx.Err()
}

// loadOtherDays copies the payments that the run's statement covers before and after its day.
func (r *intake) loadOtherDays(ctx context.Context) error {
	for _, when := range []ops.Period{{From: r.current.From, To: r.day.from.UnixMilli()}, {From: r.day.to.UnixMilli(), To: r.current.To}} {
		if when.From >= when.To {
			continue
		}
		if err := r.payments.Started(ctx, r.tenant, when, r.addRecord); err != nil {
			return err
		}
	}
	return nil
}

func (r *intake) warnOfOtherAccounts() {
	own := r.habits[placeOf(r.current)].Account
	for _, name := range namesOfAccounts(r.current.Accounts) {
		name = strings.ToUpper(strings.ReplaceAll(name, " ", ""))                // An operator may have typed it in groups.
		if isoxml.AreOtherAccounts(name, own) && !strings.HasPrefix(name, own) { // MT940 may add the currency.
			r.warn("the file is about another account than the rail's, so it proves nothing about the rail's account")
			return
		}
	}
}
