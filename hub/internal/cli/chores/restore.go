package chores

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/operators/backoffice"
	"github.com/payhub/payhub/internal/ops"
)

const (
	// formationTime is how long running nodes get to form a cluster, because an earlier run may just have started them.
	formationTime = time.Minute
	// resumeWindow is how long after a restore a run on the recovered cluster counts as its repetition.
	resumeWindow = 24 * time.Hour
)

// restoredHub is what a restore needs of the nodes. An operator may make each of these calls.
type restoredHub interface {
	// ready returns nil, a [notReadyError], a [downError], or another error if the node's state is unknown.
	ready(ctx context.Context, id int32) error
	restoreStatus(ctx context.Context, id int32) (backoffice.RestoreStatus, error)
	// recovery returns the open recovery that was requested since a time, or else requests one.
	recovery(ctx context.Context, id int32, since time.Time) (ops.Action, error)
	action(ctx context.Context, id int32, action string) (ops.Action, error)
	reconcile(ctx context.Context, id int32, tenant, day string) error
	printFindings(ctx context.Context, id int32) error
}

// restore takes a cluster from its loss to reconciled books.
type restore struct {
	runner
	hub restoredHub
	// planData returns the new cluster's members, and the steps that stop the old nodes, replace their data and start them.
	planData func(ctx context.Context, running []int32) (members []int32, plan []step, err error)
	// known are the nodes that have an address.
	known []int32
	force bool
	// tenants are those to reconcile; nil means all.
	tenants []string

	// via is the node that gets the operator's requests, and status is what it has reported last.
	via    int32
	status backoffice.RestoreStatus
}

func (r *restore) run(ctx context.Context) error {
	running, ready, err := r.survey(ctx)
	if err != nil {
		return err
	}
	isRestored := false
	if len(ready) > 0 && !r.force {
		r.via = ready[0]
		if isRestored, err = r.isRestored(ctx); err != nil {
			return fmt.Errorf("%s; --force stops the nodes, and restores them", reason(err))
		}
	}
	var plan []step
	if !isRestored {
		var members []int32
		if members, plan, err = r.planData(ctx, running); err != nil {
			return err
		}
		r.via = members[0]
		plan = append(plan, step{"wait for the new cluster", func(ctx context.Context) error { return r.awaitReady(ctx, members) }})
	}
	return r.carryOut(ctx, append(plan,
		step{"recover the last moment's payments, once a second user approves", r.recover},
		step{"reconcile the days since the loss", r.reconcile},
		step{"list the doctor's findings", r.conclude},
	))
}

// conclude ends with the one loss that no reconciliation shows: a request that was acknowledged, and had moved no money.
func (r *restore) conclude(ctx context.Context) error {
	err := r.hub.printFindings(ctx, r.via)
	r.printf("A request that was acknowledged in the last seconds before the loss may be missing. " +
		"Have your callers read each again, and repeat it under its key if it gets 404.")
	return err
}

// survey lists the nodes that respond, and those of them that are ready.
func (r *restore) survey(ctx context.Context) (running, ready []int32, err error) {
	// The wait may end without a cluster, which is then restored.
	_ = r.await(ctx, formationTime, func() error {
		running, ready, err = nil, nil, nil
		for _, id := range r.known {
			switch state := r.hub.ready(ctx, id); {
			case state == nil:
				running, ready = append(running, id), append(ready, id)
			case errors.As(state, new(notReadyError)), r.force && !errors.As(state, new(downError)):
				running = append(running, id)
			case !errors.As(state, new(downError)):
				err = fmt.Errorf("node %d may be running: %s", id, reason(state))
			}
		}
		if err == nil && !r.force && len(ready) == 0 && 2*len(running) > len(r.known) {
			return fmt.Errorf("the nodes %v run, and may still become ready", running)
		}
		return nil
	})
	return running, ready, errors.Join(err, ctx.Err())
}

// isRestored reports whether the running cluster is the result of an earlier run. It fails for a cluster that may be at work.
func (r *restore) isRestored(ctx context.Context) (_ bool, err error) {
	if r.status, err = r.hub.restoreStatus(ctx, r.via); err != nil || r.status.State == backoffice.RestoreSetBack {
		return false, err
	}
	isRecent := time.Since(time.UnixMilli(r.status.RestoredAt)) < resumeWindow
	if r.status.State != backoffice.RestoreAwaitsRecovery && !isRecent {
		return false, fmt.Errorf("node %d is ready, and reports no loss", r.via)
	}
	r.printf("The running cluster was restored at %s, so its data stays. To restore it again, add --force.", kit.TimeText(r.status.RestoredAt))
	return true, nil
}

func (r *restore) awaitReady(ctx context.Context, members []int32) error {
	return r.await(ctx, r.timeout, func() error {
		for _, id := range members {
			if err := r.hub.ready(ctx, id); err != nil {
				return fmt.Errorf("node %d: %s", id, reason(err))
			}
		}
		return nil
	})
}

func (r *restore) recover(ctx context.Context) error {
	var action ops.Action
	err := r.await(ctx, r.timeout, func() (err error) {
		switch r.status, err = r.hub.restoreStatus(ctx, r.via); {
		case err != nil, r.status.State == backoffice.RestoreRecovered:
		case r.status.State == backoffice.RestoreAwaitsRecovery:
			action, err = r.hub.recovery(ctx, r.via, time.UnixMilli(r.status.RestoredAt))
		default:
			err = fmt.Errorf("node %d reports no restore to recover from; see payhub doctor", r.via)
		}
		return err
	})
	if err != nil {
		return err
	}
	if r.status.State == backoffice.RestoreRecovered {
		r.printf("The recovery is already done. payhub action list --kind recover has its result.")
		return nil
	}
	id := action.Action.ID
	err = r.await(ctx, noLimit, func() (err error) {
		switch action, err = r.hub.action(ctx, r.via, id); {
		case err != nil, action.State.Final():
			return err
		case action.State == contract.ActionStateWaiting:
			return fmt.Errorf("an approver must run: payhub action approve %s --reason TEXT", id)
		}
		return fmt.Errorf("the recovery is %s", action.State)
	})
	if err != nil {
		return err
	}
	kit.PrintAction(r.out, action)
	if action.State != contract.ActionStateDone {
		return fmt.Errorf("the recovery is %s; see \"If a step fails\" in docs/guides/operate/backup.md", action.State)
	}
	return nil
}

// reconcile goes on after a break, so that one run shows those of all tenants.
func (r *restore) reconcile(ctx context.Context) error {
	tenants := r.tenants
	if tenants == nil {
		tenants = slices.Sorted(maps.Keys(r.status.TimeZones))
	}
	var failures []error
	for _, tenant := range tenants {
		zone, err := time.LoadLocation(r.status.TimeZones[tenant])
		if err != nil {
			return err
		}
		for _, day := range daysOfLoss(r.status, zone) {
			if err := r.hub.reconcile(ctx, r.via, tenant, day); err != nil {
				failures = append(failures, fmt.Errorf("%s on %s: %s", tenant, day, reason(err)))
			}
		}
	}
	if len(failures) > 0 {
		return fmt.Errorf("the hub is restored and pays, but its books are not proven: %w", errors.Join(failures...))
	}
	return nil
}

// daysOfLoss runs from the end of the restored data to the restore, because the old cluster may have paid until then.
func daysOfLoss(s backoffice.RestoreStatus, zone *time.Location) (days []string) {
	noon := func(ms int64) time.Time {
		year, month, day := time.UnixMilli(ms).In(zone).Date()
		return time.Date(year, month, day, 12, 0, 0, 0, time.UTC)
	}
	first := s.RestoredAt
	if s.BackupAt > 0 {
		first = min(first, s.BackupAt)
	}
	for day := noon(first); !day.After(noon(s.RestoredAt)); day = day.AddDate(0, 0, 1) {
		days = append(days, day.Format(time.DateOnly))
	}
	return days
}
