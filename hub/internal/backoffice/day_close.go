package backoffice

import (
	"context"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"io"
	"math"
	"net/http"
	"slices"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/dayclose"
	"github.com/payhub/payhub/hub/ops"
)

// DayClose is the response of GET /api/v1/day-closes/{tenant}/{date}.
type DayClose struct {
	dayclose.Close
	// State is DRAFT, PENDING or SIGNED. Pending is the action that waits for the second signature; the figures are then its own.
	State   string                 `json:"state"`
	Pending *ops.Action            `json:"pending,omitempty"`
	Journal []dayclose.JournalLine `json:"journal"`
}

// dayLine is a day in a list.
type dayLine struct {
	Date      string            `json:"date"`
	State     string            `json:"state"`
	Signature *ops.DaySignature `json:"signature,omitempty"`
	Changed   bool              `json:"changed"`
}

// The states of a day close.
const (
	dayDraft   = "DRAFT"
	dayPending = "PENDING"
	daySigned  = "SIGNED"
)

// dayCloseAPI shows, exports and signs day closes.
type dayCloseAPI struct {
	store   *ops.Store
	perform performFunc
}

func (a *dayCloseAPI) calendar(ctx context.Context, tenant string) (*dayclose.Calendar, error) {
	days, err := ops.NewDays(a.store).Figures(ctx, tenant)
	if err != nil {
		return nil, err
	}
	signatures, err := ops.NewDays(a.store).Signatures(ctx, tenant)
	if err != nil {
		return nil, err
	}
	return dayclose.NewCalendar(tenant, days, signatures)
}

// pendingSignature returns the action that waits to sign a day of the tenant, or nil.
func (a *dayCloseAPI) pendingSignature(ctx context.Context, tenant string) (*ops.Action, error) {
	filter := ops.ActionFilter{State: string(contract.ActionStateWaiting), Kind: string(contract.ActionSignDay)}
	waiting, err := ops.NewJournal(a.store).Actions(ctx, filter, ops.Page{Limit: 1000})
	for i, action := range waiting.Items {
		if targets := action.Action.Targets; len(targets) == 1 && targets[0].Tenant == tenant {
			return &waiting.Items[i], nil
		}
	}
	return nil, err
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
	calendar, err := a.calendar(r.Context(), r.PathValue("tenant"))
	if err != nil {
		return nil, err
	}
	pending, err := a.pendingSignature(r.Context(), r.PathValue("tenant"))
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
		line := dayLine{Date: date, State: dayDraft}
		if signed, ok := calendar.Signed(date); ok {
			line.State, line.Signature, line.Changed = daySigned, signed.Signature, len(signed.Changes) > 0
		} else if pending != nil && pending.Action.Targets[0].Day == date {
			line.State = dayPending
		}
		page.Items = append(page.Items, line)
	}
	return page, nil
}

// dayClose returns the day in the path of a request.
func (a *dayCloseAPI) dayClose(r *request) (d DayClose, err error) {
	ctx, tenant, date := r.Context(), r.PathValue("tenant"), r.PathValue("date")
	calendar, err := a.calendar(ctx, tenant)
	if err != nil {
		return d, err
	}
	open, err := ops.NewBreakCases(a.store).CountOpen(ctx, tenant, date)
	if err != nil {
		return d, err
	}
	found := false
	d.Close, found = calendar.Close(date, open)
	if !found {
		return d, refuse(http.StatusNotFound, "reconcile the day first", "the day %q of %q is not reconciled", short(date), short(tenant))
	}
	d.State = daySigned
	if d.Signature == nil {
		d.State = dayDraft
		err = a.addProgress(ctx, &d)
	}
	d.Journal = d.Close.Journal()
	return d, err
}

// addProgress adds what is under way about a day that is not signed.
func (a *dayCloseAPI) addProgress(ctx context.Context, d *DayClose) error {
	pending, err := a.pendingSignature(ctx, d.Tenant)
	if err != nil {
		return err
	}
	if pending != nil {
		day := pending.Action.Targets[0].Day
		d.Obstacle = fmt.Sprintf("the close of %s waits for its second signature", day)
		if day != d.Date {
			return nil
		}
		d.State, d.Pending, d.Figures = dayPending, pending, dayclose.Figures{}
		figures := pending.Action.DayClose
		pending.Action.DayClose = nil
		return json.Unmarshal(figures, &d.Figures)
	}
	filter := ops.ReconciliationFilter{Tenant: d.Tenant, State: string(ops.ReconciliationRunning)}
	running, err := ops.NewReconciliations(a.store).List(ctx, filter, ops.Page{})
	changes := func(run ops.Reconciliation) bool { return !run.DryRun && run.Date <= d.Date }
	if slices.ContainsFunc(running.Items, changes) {
		d.Obstacle = "a reconciliation that may change the figures is still running"
	}
	return err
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
			return "", "", wrong("%s is %q: must be a day such as 2026-05-31", name, short(q.Get(name)))
		}
	}
	return q.Get("from"), q.Get("to"), nil
}

// exportedDays returns the day in the path of a request or, with the parameter from, the signed days up to it. Two drafts may have the
// same adjustment, so a range has none.
func (a *dayCloseAPI) exportedDays(r *request) (days []dayclose.Close, err error) {
	q, err := r.query("from")
	if err != nil {
		return nil, err
	}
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
	calendar, err := a.calendar(r.Context(), last.Tenant)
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
		return nil, refuse(http.StatusNotFound, "reconcile the day first", "the day %q is not reconciled", short(r.PathValue("date")))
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

// exportDayClose serves one part of a day close, or of a range of them, as CSV.
func (a *dayCloseAPI) exportDayClose(part func(*dayclose.Close) dayclose.Table) func(*request) (any, error) {
	return func(r *request) (any, error) {
		days, err := a.exportedDays(r)
		if err != nil {
			return nil, err
		}
		table := part(&dayclose.Close{})
		for i := range days {
			table.Rows = append(table.Rows, part(&days[i]).Rows[1:]...)
		}
		for _, row := range table.Rows[1:] {
			for i := range row {
				if !slices.Contains(table.Numbers, table.Rows[0][i]) {
					row[i] = asText(row[i])
				}
			}
		}
		return document{csvType, func(w io.Writer) error { return csv.NewWriter(w).WriteAll(table.Rows) }}, nil
	}
}

// exportDayCloseWorkbook serves GET /api/v1/day-closes/{tenant}/{date}/close.xlsx.
func (a *dayCloseAPI) exportDayCloseWorkbook(r *request) (any, error) {
	if err := r.plain(); err != nil {
		return nil, err
	}
	d, err := a.dayClose(r)
	return document{"application/vnd.openxmlformats-officedocument.spreadsheetml.sheet", d.WriteWorkbook}, err
}

// signDay serves POST /api/v1/day-closes/{tenant}/{date}/sign. The action carries the figures, so the audit stream has what was signed.
func (a *dayCloseAPI) signDay(r *request) (any, error) {
	var body struct {
		why
		Run string `json:"reconciliationId"`
	}
	if err := r.read(&body); err != nil {
		return nil, err
	}
	d, err := a.dayClose(r)
	if err != nil {
		return nil, err
	}
	id, err := r.actionID()
	switch {
	case err != nil:
		return nil, err
	case d.Pending != nil && d.Pending.Action.ID == id, d.Signature != nil && d.Signature.ActionID == id: // a repeated request
	case d.Signature != nil:
		return nil, refuse(http.StatusConflict, "later changes are adjustments of the next day",
			"%s has signed this day already", d.Signature.SignedBy)
	case d.Obstacle != "":
		return nil, refuse(http.StatusConflict, "see docs/guides/operate/close-the-day.md", "the day cannot be signed: %s", d.Obstacle)
	case body.Run != "" && body.Run != d.Run:
		return nil, refuse(http.StatusConflict, "check the figures again", "the day was reconciled again since run %s", short(body.Run))
	}
	figures, err := json.Marshal(d.Figures)
	if err != nil {
		return nil, err
	}
	effect := fmt.Sprintf("the figures of %s are fixed, and later changes become adjustments; open breaks: %d", d.Date, d.OpenBreaks)
	for _, difference := range d.Differences() {
		effect += "; " + difference
	}
	return a.perform(r, plan{
		kind: contract.ActionSignDay, reason: body.Reason, details: contract.ActionDetails{DayClose: figures},
		targets: []contract.ActionTarget{{Tenant: d.Tenant, Day: d.Date}},
		effect:  effect,
	})
}

// closeDay checks that an approved day still continues the last signed one. The store keeps the signature when it gets the result.
func (a *dayCloseAPI) closeDay(ctx context.Context, action contract.OperatorAction, t contract.ActionTarget) (contract.ActionItem, error) {
	var figures dayclose.Figures
	if json.Unmarshal(action.DayClose, &figures) != nil || !action.Approval {
		return failed("the action has no figures, or no second signature"), nil
	}
	if a.store != nil {
		calendar, err := a.calendar(ctx, t.Tenant)
		if err != nil {
			return contract.ActionItem{}, status.Error(codes.Unavailable, err.Error())
		}
		if last := calendar.LastSigned(); last != figures.Previous {
			return failed("the last signed day is now %q, so these figures are out of date: prepare the day again", last), nil
		}
	}
	return succeeded("%s of %s is closed", t.Day, t.Tenant), nil
}
