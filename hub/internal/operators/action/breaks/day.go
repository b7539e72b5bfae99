package breaks

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/books/dayclose"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/ops"
)

// DayClose is a day with its state and its journal.
type DayClose struct {
	dayclose.Close
	// State is DRAFT, PENDING or SIGNED. Pending is the action that waits for the second signature; the figures are then its own.
	State   string                 `json:"state"`
	Pending *ops.Action            `json:"pending,omitempty"`
	Journal []dayclose.JournalLine `json:"journal"`
	// Receivables are those from that day and before that are open now, with their ages now. They are not signed.
	Receivables []dayclose.AgeBand `json:"receivables,omitempty"`
}

// The states of a day close.
const (
	DayDraft   = "DRAFT"
	DayPending = "PENDING"
	DaySigned  = "SIGNED"
)

// Calendar returns the reconciled and the signed days of a tenant.
func (k *Kinds) Calendar(ctx context.Context, tenant string) (*dayclose.Calendar, error) {
	days, err := ops.NewDays(k.Store).Figures(ctx, tenant)
	if err != nil {
		return nil, err
	}
	signatures, err := ops.NewDays(k.Store).Signatures(ctx, tenant)
	if err != nil {
		return nil, err
	}
	return dayclose.NewCalendar(tenant, days, signatures)
}

// PendingSignature returns the action that waits to sign a day of the tenant, or nil.
func (k *Kinds) PendingSignature(ctx context.Context, tenant string) (*ops.Action, error) {
	filter := ops.ActionFilter{State: string(contract.ActionStateWaiting), Kind: string(contract.ActionSignDay)}
	waiting, err := k.Store.Actions(ctx, filter, ops.Page{Limit: 1000})
	for i, a := range waiting.Items {
		if targets := a.Action.Targets; len(targets) == 1 && targets[0].Tenant == tenant {
			return &waiting.Items[i], nil
		}
	}
	return nil, err
}

// addProgress adds what is under way about a day that is not signed.
func (k *Kinds) addProgress(ctx context.Context, d *DayClose) error {
	pending, err := k.PendingSignature(ctx, d.Tenant)
	if err != nil {
		return err
	}
	if pending != nil {
		day := pending.Action.Targets[0].Day
		d.Obstacle = fmt.Sprintf("the close of %s waits for its second signature", day)
		if day != d.Date {
			return nil
		}
		d.State, d.Pending, d.Figures = DayPending, pending, dayclose.Figures{}
		figures := pending.Action.DayClose
		pending.Action.DayClose = nil
		return json.Unmarshal(figures, &d.Figures)
	}
	filter := ops.ReconciliationFilter{Tenant: d.Tenant, State: string(ops.ReconciliationRunning)}
	running, err := ops.NewReconciliations(k.Store).List(ctx, filter, ops.Page{})
	changes := func(run ops.Reconciliation) bool { return !run.DryRun && run.Date <= d.Date }
	if slices.ContainsFunc(running.Items, changes) {
		d.Obstacle = "a reconciliation that may change the figures is still running"
	}
	return err
}

// Day returns one day of a tenant.
func (k *Kinds) Day(ctx context.Context, tenant, date string) (d DayClose, err error) {
	calendar, err := k.Calendar(ctx, tenant)
	if err != nil {
		return d, err
	}
	open, err := ops.NewBreakCases(k.Store).CountOpen(ctx, tenant, date)
	if err != nil {
		return d, err
	}
	found := false
	d.Close, found = calendar.Close(date, open)
	if !found {
		return d, action.NotFound("reconcile the day first", "the day %q of %q is not reconciled", action.Short(date), action.Short(tenant))
	}
	d.State = DaySigned
	if d.Signature == nil {
		d.State = DayDraft
		err = k.addProgress(ctx, &d)
	}
	d.Journal = d.Close.Journal()
	if err == nil {
		d.Receivables, err = k.receivableAges(ops.WithTenants(ctx, []string{tenant}), d.EndsAt)
	}
	return d, err
}

func (k *Kinds) receivableAges(ctx context.Context, before int64) ([]dayclose.AgeBand, error) {
	var all []ops.Receivable
	for page := (ops.Page{Limit: 1000}); ; {
		open, err := k.Store.OpenReceivables(ctx, ops.Period{To: before}, page)
		if all, page.After = append(all, open.Items...), open.Next; err != nil || open.Next == "" {
			return dayclose.Ages(all, k.Now()), err
		}
	}
}
