package reconcile

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/payhub/payhub/hub/ops"
)

const (
	// leaseTime is how long a run stays with a node that has stopped saving its progress.
	leaseTime = time.Minute
	saveEvery = time.Second
	// mostUnsaved is how many breaks are kept in memory.
	mostUnsaved = 500
	// mostAttempts keeps a run that crashes its node from doing so for ever.
	mostAttempts = 5
)

// execution is a leased run.
type execution struct {
	*Service
	lease ops.Lease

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
	e := &execution{Service: s, lease: lease, report: report}
	running, stop := context.WithCancelCause(ctx)
	var saver sync.WaitGroup
	saver.Go(func() { e.keepSaving(running, stop) })
	result, err := e.run(running, statement)
	stop(nil)
	saver.Wait()

	e.report.Phase, e.report.Processed = "", 0
	switch {
	case err == nil && result.Breaks == 0:
		e.report.State, e.report.Result = ops.ReconciliationClean, result
	case err == nil:
		e.report.State, e.report.Result = ops.ReconciliationBreaks, result
	case ctx.Err() != nil: // the node stops: give the run back
		e.report.Phase = phaseWaiting
	default:
		e.report.State, e.report.Error = ops.ReconciliationFailed, err.Error()
	}
	if e.report.State != ops.ReconciliationRunning {
		e.report.EndedAt = s.Now().UnixMilli()
	}
	last, cancel := context.WithTimeout(context.WithoutCancel(ctx), 5*time.Second)
	defer cancel()
	if err := e.save(last, time.UnixMilli(0)); err != nil {
		return err
	}
	s.Log.Info("reconciliation stopped", "run", report.ID, "tenant", report.Tenant, "date", report.Date, "state", e.report.State)
	return nil
}

func (e *execution) run(ctx context.Context, statement []byte) (*ops.ReconciliationResult, error) {
	e.mu.Lock()
	request := e.report
	e.mu.Unlock()
	if e.lease.Attempt > mostAttempts {
		return nil, fmt.Errorf("the run was interrupted %d times", mostAttempts)
	}
	tenant := e.Tenants[request.Tenant]
	day, err := dayOf(request.Date, tenant.Zone)
	if err != nil {
		return nil, err
	}
	r := &run{
		rules:    rules{tenant: request.Tenant, day: day, began: e.Now(), statement: request.Statement},
		payments: e.store, system: tenant.System, catchUp: e.catchUp, progress: e.progress,
		report: func(f finding) error { return e.record(ctx, request, f) },
	}
	if err := r.execute(ctx, e.Folder, statement); err != nil {
		return nil, err
	}
	if r.result.Raised = e.raised; e.heldBack > 0 {
		r.warn(fmt.Sprintf("%d breaks are not in the exception queue, because a run adds at most %d: reconcile the day again to add more", e.heldBack, mostRaised))
	}
	return &r.result, nil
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
func (e *execution) record(ctx context.Context, request ops.Reconciliation, f finding) (err error) {
	f.Fingerprint = fingerprint(request.Tenant, f.Break)
	if f.InboxKey, err = e.runs.InboxKey(ctx, f.Fingerprint); err != nil {
		return err
	}
	switch {
	case f.InboxKey != "" || request.DryRun:
	case e.raised == mostRaised:
		e.heldBack++
	default:
		if f.InboxKey, err = e.raise(ctx, request.Tenant, f); err != nil {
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
