package reconcile

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/ops"
)

const (
	// leaseTime is how long a run stays with a node that has stopped saving its progress.
	leaseTime = time.Minute
	saveEvery = time.Second
	// mostUnsaved is how many breaks are kept in memory.
	mostUnsaved = 2500
	// mostAttempts keeps a run that crashes its node from doing so for ever.
	mostAttempts = 5
)

// execution is a leased run.
type execution struct {
	*Service
	lease ops.Lease
	// request is the report as it was queued.
	request ops.Reconciliation

	mu      sync.Mutex
	report  ops.Reconciliation
	unsaved []ops.Break
	saveErr error

	raised, heldBack int64
}

// execute runs a leased reconciliation and stores its result. An error means that the result is not stored.
func (s *Service) execute(ctx context.Context, lease ops.Lease, statement []byte) error {
	report, err := s.runs.Get(ctx, lease.ID)
	if err != nil {
		return err
	}
	e := &execution{Service: s, lease: lease, request: report, report: report}
	running, stop := context.WithCancelCause(ctx)
	var saver sync.WaitGroup
	saver.Go(func() { e.keepSaving(running, stop) })
	r, err := e.run(running, statement)
	stop(nil)
	saver.Wait()

	e.report.Phase, e.report.Processed = "", 0
	switch {
	case err == nil && r.result.Breaks == 0:
		e.report.State, e.report.Result = ops.ReconciliationClean, &r.result
	case err == nil:
		e.report.State, e.report.Result = ops.ReconciliationBreaks, &r.result
	case ctx.Err() != nil: // the node stops: give the run back
		e.report.Phase = phaseWaiting
	default:
		e.report.State, e.report.Error = ops.ReconciliationFailed, err.Error()
		if held := (heldError{}); errors.As(err, &held) {
			e.report.Held = &held.StatementHold
		}
	}
	if e.report.State != ops.ReconciliationRunning {
		e.report.EndedAt = s.Now().UnixMilli()
	}
	if err == nil && !report.DryRun {
		err = e.finish(ctx, r.outcome)
	} else {
		last, cancel := context.WithTimeout(context.WithoutCancel(ctx), 5*time.Second)
		defer cancel()
		err = e.save(last, time.UnixMilli(0))
	}
	if err != nil {
		return err
	}
	s.Log.Info("reconciliation stopped", "run", report.ID, "tenant", report.Tenant, "date", report.Date, "state", e.report.State)
	return nil
}

// storedHistory implements history.
type storedHistory struct {
	ops.Statements
	ops.Days
	cases    ops.BreakCases
	bookings ops.Bookings
	store    *ops.Store
}

func historyOf(s *ops.Store) storedHistory {
	return storedHistory{ops.NewStatements(s), ops.NewDays(s), ops.NewBreakCases(s), ops.NewBookings(s), s}
}

func (h storedHistory) Bookings(ctx context.Context, tenant string) ([]ops.Booking, error) {
	return h.bookings.History(ctx, tenant)
}

func (h storedHistory) EachOpen(ctx context.Context, tenant, run string, visit func(*ops.BreakCase) error) error {
	return h.cases.EachOpen(ctx, tenant, run, visit)
}

func (h storedHistory) Find(ctx context.Context, ids []string) ([]ops.BreakCase, error) {
	return h.cases.Find(ctx, ids)
}

func (h storedHistory) TimedHolds(ctx context.Context) (map[int64]bool, error) {
	return h.store.TimedHolds(ctx)
}

func (h storedHistory) EachInSuspense(ctx context.Context, tenant string, visit func(ops.Suspense)) error {
	for page := (ops.Page{Limit: batchSize}); ; {
		open, err := h.store.OpenSuspense(ctx, ops.Period{}, page)
		for _, t := range open.Items {
			for _, held := range t.Details.Suspense {
				if held.Tenant == tenant && held.Remaining.IsPositive() {
					visit(held)
				}
			}
		}
		if page.After = open.Next; err != nil || open.Next == "" {
			return err
		}
	}
}

func (e *execution) run(ctx context.Context, statement []byte) (*run, error) {
	if e.lease.Attempt > mostAttempts {
		return nil, fmt.Errorf("the run was interrupted %d times", mostAttempts)
	}
	request, tenant := e.request, e.Tenants[e.request.Tenant]
	day, err := dayOf(request.Date, tenant.Zone)
	if err != nil {
		return nil, err
	}
	r := &run{
		rules: rules{tenant: request.Tenant, rails: e.Rails[request.Tenant], date: request.Date, day: day, began: e.Now()},
		id:    request.ID, options: request.Statement, recorder: e,
		payments: storedPayments{ops.NewPaymentRecords(e.store), e.store}, history: historyOf(e.store),
		system: tenant.System, catchUp: e.CatchUp,
	}
	r.accountRules = tenant.AccountRules
	r.limits, r.dayLimits, r.suspense = tenant.MaxExplained, tenant.MaxExplainedPerDay, tenant.SuspenseAccounts
	r.furtherSystems = tenant.FurtherSystems
	if tenant.Habits != nil {
		brief, cancel := context.WithTimeout(ctx, capabilitiesTimeout)
		r.habits = tenant.Habits(brief)
		cancel()
	}
	r.removal = removal{
		withdraws: request.WithdrawnRuns(), approved: request.Approved, guarded: e.DismissalsNeedApproval, dryRun: request.DryRun,
		by: request.By, checksUploads: e.UploadsNeedApproval,
	}
	if request.Statement != nil && len(statement) == 0 {
		r.rail = tenant.Statements[request.Statement.Rail]
	}
	if e.Retention > 0 {
		r.expired = r.began.Add(-e.Retention)
	}
	if err := r.execute(ctx, e.Folder, statement); err != nil {
		return nil, err
	}
	r.outcome.Figures.AccountCodes = tenant.AccountCodes
	if r.result.Raised = e.raised; e.heldBack > 0 {
		r.warn(fmt.Sprintf("%d breaks are listed only as breaks, because a run adds at most %d to the exception queue", e.heldBack, mostRaised))
	}
	if request.DryRun {
		r.result.Cleared = 0
		return r, nil
	}
	if err := e.dismiss(ctx, r.outcome.dismissed); err != nil {
		return nil, err
	}
	return r, e.repeatChangedDays(ctx, r.outcome.changedDays)
}

// dismiss takes the entries of cleared breaks out of the exception queue.
func (e *execution) dismiss(ctx context.Context, keys []string) error {
	if e.Decide == nil {
		return nil
	}
	for _, key := range keys {
		note := "the reconciliation of " + e.request.Date + " found that the records agree"
		decision := contract.InboxDecision{Action: contract.InboxDismiss, By: ops.BreakSource, Note: note, ActionID: e.request.ID}
		_, _, err := e.Decide(ctx, key, decision)
		if err != nil && !errors.Is(err, sdk.ErrNotFound) {
			return fmt.Errorf("take a cleared break out of the exception queue: %w", err)
		}
	}
	return nil
}

// repeatChangedDays queues a run for each other day whose figures a late outcome or statement has outdated. The day close shows the
// difference.
func (e *execution) repeatChangedDays(ctx context.Context, changed map[string]int64) error {
	if len(changed) == 0 {
		return nil
	}
	tenant := e.request.Tenant
	days, err := ops.NewDays(e.store).Figures(ctx, tenant)
	for _, day := range days {
		if day.Date != e.request.Date && changed[day.Date] > day.ReadAt {
			id := fmt.Sprintf("late-%s-%s-%d", tenant, day.Date, changed[day.Date])
			err = errors.Join(err, e.repeat(ctx, ops.Reconciliation{ID: id, Tenant: tenant, Date: day.Date, By: "late outcome"}))
		}
	}
	return err
}

// finish stores the result with what it leaves for later runs.
func (e *execution) finish(ctx context.Context, o outcome) error {
	if e.saveErr != nil {
		return e.saveErr
	}
	return e.runs.Finish(context.WithoutCancel(ctx), e.lease, e.report, e.unsaved, o.RunOutcome)
}

func (e *execution) storeRows(ctx context.Context, rows []ops.StatementRow) error {
	if e.request.DryRun || len(rows) == 0 {
		return nil
	}
	return ops.NewStatements(e.store).AddRows(ctx, e.lease, rows)
}

func (e *execution) storeItems(ctx context.Context, pages []ops.ItemPage) error {
	if e.request.DryRun || len(pages) == 0 {
		return nil
	}
	return ops.NewDays(e.store).AddItems(ctx, e.lease, pages)
}

func (e *execution) progress(phase string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.report.Phase != phase {
		e.report.Phase, e.report.Processed = phase, 0
	}
	e.report.Processed++
}

// record adds a break to the report, and to the exception queue unless an earlier run has put it there.
func (e *execution) record(ctx context.Context, f finding, known *ops.BreakCase) (err error) {
	id, closed := f.Fingerprint, false
	if known != nil {
		f.InboxKey, closed = known.Break.InboxKey, known.State == ops.BreakClosed
		if known.State == ops.BreakCleared { // its first entry was dismissed
			id = fmt.Sprint(id, "-", known.ClosedAt)
		}
	}
	f.Open = !closed
	switch {
	case f.InboxKey != "" || closed || e.request.DryRun:
	case e.raised == mostRaised:
		e.heldBack++
	default:
		if f.InboxKey, err = e.raise(ctx, e.request.Tenant, id, f); err != nil {
			return fmt.Errorf("put a break into the exception queue: %w", err)
		}
		e.raised++
	}
	e.mu.Lock()
	e.unsaved = append(e.unsaved, f.Break)
	full := len(e.unsaved) >= mostUnsaved
	e.mu.Unlock()
	if full {
		return e.save(ctx, e.Now().Add(leaseTime))
	}
	return nil
}

// keepSaving renews the lease and publishes the progress. It stops the run when a write fails, because breaks may be lost with it.
func (e *execution) keepSaving(ctx context.Context, stop func(error)) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(saveEvery):
		}
		if err := e.save(context.WithoutCancel(ctx), e.Now().Add(leaseTime)); err != nil {
			stop(err)
		}
	}
}

// save writes the report and the breaks that were found since the last call.
func (e *execution) save(ctx context.Context, leaseEnd time.Time) error {
	e.mu.Lock()
	report, breaks, failed := e.report, e.unsaved, e.saveErr
	e.unsaved = nil
	e.mu.Unlock()
	if failed != nil {
		return failed // the report is incomplete: the run starts again when its lease has ended
	}
	err := e.runs.Save(ctx, e.lease, leaseEnd, report, breaks)
	e.mu.Lock()
	defer e.mu.Unlock()
	e.saveErr = errors.Join(e.saveErr, err)
	return err
}
