package backoffice

import (
	"cmp"
	"context"
	"encoding/csv"
	"io"
	"math"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/hub/internal/books/dayclose"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/operators/action/breaks"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/platform/sheet"
)

// dayLine is a day in a list.
type dayLine struct {
	Date      string            `json:"date"`
	State     string            `json:"state"`
	Signature *ops.DaySignature `json:"signature,omitempty"`
	Changed   bool              `json:"changed"`
}

// dayCloseAPI shows and exports day closes.
type dayCloseAPI struct {
	store *ops.Store
	kinds *breaks.Kinds
}

// listDayCloses serves GET /api/v1/day-closes/{tenant}: the days that are reconciled or signed, newest first.
func (a *dayCloseAPI) listDayCloses(r *request) (any, error) {
	q, err := r.query("limit", "after", "from", "to")
	if err != nil {
		return nil, err
	}
	from, to, err := dateRange(q)
	if err != nil {
		return nil, err
	}
	limit, err := q.number("limit", 50, 1000)
	if err != nil {
		return nil, err
	}
	calendar, err := a.kinds.Calendar(r.Context(), r.PathValue("tenant"))
	if err != nil {
		return nil, err
	}
	pending, err := a.kinds.PendingSignature(r.Context(), r.PathValue("tenant"))
	if err != nil {
		return nil, err
	}
	page := ops.List[dayLine]{Items: []dayLine{}}
	dates := slices.DeleteFunc(calendar.Dates(), func(date string) bool { return q.Get("after") != "" && date >= q.Get("after") })
	dates = slices.DeleteFunc(dates, func(date string) bool { return date < from || to != "" && date > to })
	if len(dates) > limit {
		dates, page.Next = dates[:limit], dates[limit-1]
	}
	for _, date := range dates {
		line := dayLine{Date: date, State: breaks.DayDraft}
		if signed, ok := calendar.Signed(date); ok {
			line.State, line.Signature, line.Changed = breaks.DaySigned, signed.Signature, len(signed.Changes) > 0
		} else if pending != nil && pending.Action.Targets[0].Day == date {
			line.State = breaks.DayPending
		}
		page.Items = append(page.Items, line)
	}
	return page, nil
}

// dayClose returns the day in the path of a request.
func (a *dayCloseAPI) dayClose(r *request) (breaks.DayClose, error) {
	return a.kinds.Day(r.Context(), r.PathValue("tenant"), r.PathValue("date"))
}

// showDayClose serves GET /api/v1/day-closes/{tenant}/{date}.
func (a *dayCloseAPI) showDayClose(r *request) (any, error) {
	if err := r.plain(); err != nil {
		return nil, err
	}
	return a.dayClose(r)
}

// dateRange reads the parameters from and to. Each is a day that the range includes, or empty.
func dateRange(q parameters) (from, to string, err error) {
	for _, name := range []string{"from", "to"} {
		if _, err := time.Parse(time.DateOnly, q.Get(name)); err != nil && q.Get(name) != "" {
			return "", "", wrong("%s is %q: must be a day such as 2026-05-31", name, action.Short(q.Get(name)))
		}
	}
	return q.Get("from"), q.Get("to"), nil
}

// exportedDays returns the day in the path of a request or, with the parameter from, the signed days up to it. Two drafts may have the
// same adjustment, so a range has none.
func (a *dayCloseAPI) exportedDays(r *request, q parameters) (days []dayclose.Close, err error) {
	from, _, err := dateRange(q)
	if err != nil {
		return nil, err
	}
	last, err := a.dayClose(r)
	switch {
	case err != nil, from == "":
		return []dayclose.Close{last.Close}, err
	case from > last.Date:
		return nil, wrong("from is after %s", last.Date)
	case last.Signature == nil:
		return nil, refuse(http.StatusConflict, "end the range with a signed day", "%s is not signed", last.Date)
	}
	calendar, err := a.kinds.Calendar(r.Context(), last.Tenant)
	if err != nil {
		return nil, err
	}
	for _, date := range slices.Backward(calendar.Dates()) {
		if day, signed := calendar.Signed(date); signed && from <= date && date <= last.Date {
			days = append(days, day)
		}
	}
	return days, nil
}

// listItems serves GET /api/v1/day-closes/{tenant}/{date}/items: what one figure adds up, as of the day's latest run.
func (a *dayCloseAPI) listItems(r *request) (any, error) {
	q, err := r.query("place", "currency", "category", "after")
	if err != nil {
		return nil, err
	}
	page, err := q.number("after", 0, math.MaxInt32)
	if err != nil {
		return nil, err
	}
	days, err := ops.NewDays(a.store).Figures(r.Context(), r.PathValue("tenant"))
	if err != nil {
		return nil, err
	}
	i := slices.IndexFunc(days, func(d ops.DayFigures) bool { return d.Date == r.PathValue("date") })
	if i < 0 {
		return nil, refuse(http.StatusNotFound, "reconcile the day first", "the day %q is not reconciled", action.Short(r.PathValue("date")))
	}
	figure := ops.Figure{Place: q.Get("place"), Currency: q.Get("currency"), Category: ops.Category(q.Get("category"))}
	if figure.Place == "" || figure.Currency == "" || figure.Category == "" {
		return nil, wrong("place, currency and category must name a figure, as the day's entries do")
	}
	found, err := ops.NewDays(a.store).Items(r.Context(), days[i].Run, figure, page)
	for _, b := range days[i].Bookings {
		if page == 0 && figure == (ops.Figure{Place: b.Place, Currency: b.Amount.Currency, Category: b.Category()}) {
			found.Items = append(found.Items, ops.DayItem{Reference: b.Key, Amount: b.Amount.Value, Break: b.Break, Text: b.Text})
		}
	}
	return found, err
}

// exportPositions serves GET /api/v1/day-closes/{tenant}/{date}/positions.csv.
func (a *dayCloseAPI) exportPositions(r *request) (any, error) {
	q, err := r.query("from", "report")
	if err != nil {
		return nil, err
	}
	days, err := a.exportedDays(r, q)
	if err != nil {
		return nil, err
	}
	if q.Get("report") == "" {
		return csvOf(dayclose.Join(days, (*dayclose.Close).PositionTable)), nil
	}
	table, err := a.report(r.Context(), q.Get("report"), q.Get("from"), &days[len(days)-1])
	if err != nil {
		return nil, err
	}
	return csvOf(table), nil
}

// exportJournal serves GET /api/v1/day-closes/{tenant}/{date}/journal.csv.
func (a *dayCloseAPI) exportJournal(r *request) (any, error) {
	q, err := r.query("from")
	if err != nil {
		return nil, err
	}
	days, err := a.exportedDays(r, q)
	if err != nil {
		return nil, err
	}
	return csvOf(dayclose.Join(days, (*dayclose.Close).JournalTable)), nil
}

func csvOf(table dayclose.Table) document {
	for _, row := range table.Rows[1:] {
		for i := range row {
			if !slices.Contains(table.Numbers, table.Rows[0][i]) {
				row[i] = sheet.AsText(row[i])
			}
		}
	}
	return document{csvType, func(w io.Writer) error { return csv.NewWriter(w).WriteAll(table.Rows) }}
}

// dayReports are the reports as of a signed day, in the order of their worksheets.
var dayReports = []string{reportTrialBalance, reportAges}

const (
	reportTrialBalance = "trial-balance"
	reportAges         = "ages"
)

// report returns one of dayReports. from is the first day of its period, and may be empty.
func (a *dayCloseAPI) report(ctx context.Context, name, from string, day *dayclose.Close) (dayclose.Table, error) {
	if !slices.Contains(dayReports, name) {
		return dayclose.Table{}, wrong("report is %q: must be %s", action.Short(name), strings.Join(dayReports, " or "))
	}
	if day.Signature == nil {
		return dayclose.Table{}, refuse(http.StatusConflict, "choose a signed day", "%s is not signed", day.Date)
	}
	calendar, err := a.kinds.Calendar(ctx, day.Tenant)
	if err != nil {
		return dayclose.Table{}, err
	}
	if name == reportTrialBalance {
		return calendar.TrialBalance(cmp.Or(from, day.Date), day.Date), nil
	}
	open, err := a.store.OpenAmountsAt(ctx, day.Tenant, day.Cutoff())
	return calendar.AgedItems(&day.Figures, open), err
}

// exportDayCloseWorkbook serves GET /api/v1/day-closes/{tenant}/{date}/close.xlsx.
func (a *dayCloseAPI) exportDayCloseWorkbook(r *request) (any, error) {
	q, err := r.query("from")
	if err != nil {
		return nil, err
	}
	days, err := a.exportedDays(r, q)
	if err != nil {
		return nil, err
	}
	var reports []dayclose.Table
	if last := &days[len(days)-1]; last.Signature != nil {
		for _, name := range dayReports {
			table, err := a.report(r.Context(), name, q.Get("from"), last)
			if err != nil {
				return nil, err
			}
			reports = append(reports, table)
		}
	}
	write := func(w io.Writer) error { return dayclose.WriteWorkbook(w, days, reports...) }
	return document{"application/vnd.openxmlformats-officedocument.spreadsheetml.sheet", write}, nil
}
