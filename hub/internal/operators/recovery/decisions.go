package recovery

import (
	"context"
	"errors"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
)

// pauseDelay is longer than a node caches whether a rail is paused.
const pauseDelay = 15 * time.Second

// recoverCancellations cancels the instances again that were cancelled after the backup.
func (r *run) recoverCancellations(ctx context.Context) error {
	filter := ops.InstanceFilter{State: "TERMINATED", Ended: r.period()}
	return eachItem(ctx, r.old.Instances, filter, func(i ops.Instance) error {
		if i.ParentKey != 0 {
			return nil
		}
		return r.cancelRestored(ctx, i.Key, i.StartedAt)
	})
}

// recoverRefusals ends the actions that waited for an approval at the backup and were then refused.
func (r *run) recoverRefusals(ctx context.Context) error {
	for _, state := range []contract.ActionState{contract.ActionStateRefused, contract.ActionStateCancelled} {
		err := eachItem(ctx, r.old.Actions, ops.ActionFilter{State: string(state)}, func(a ops.Action) error {
			if a.ChangedAt < r.period().From {
				return nil
			}
			return r.cancelRestored(ctx, a.InstanceKey, a.Action.At.UnixMilli())
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// recoverPauses pauses the rails that were paused after the backup and not resumed.
func (r *run) recoverPauses(ctx context.Context) error {
	last := map[payment.Place]ops.Action{}
	for _, kind := range []contract.ActionKind{contract.ActionResumeRail, contract.ActionPauseRail} {
		filter := ops.ActionFilter{State: string(contract.ActionStateDone), Kind: string(kind)}
		err := eachItem(ctx, r.old.Actions, filter, func(a ops.Action) error {
			for _, t := range a.Action.Targets {
				if at := (payment.Place{Tenant: t.Tenant, Rail: t.Rail}); a.ChangedAt >= max(last[at].ChangedAt, r.period().From) {
					last[at] = a
				}
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	for at, a := range last {
		if a.Action.Kind != contract.ActionPauseRail {
			continue
		}
		rail := places.Configured{Place: at, Engine: r.engine}
		if err := rail.SetPause(ctx, a.Action.ID, true, places.Pause{By: a.Action.By, Reason: a.Action.Reason}); err != nil {
			return err
		}
		r.Pauses++
	}
	if r.Pauses == 0 {
		return nil
	}
	select {
	case <-ctx.Done():
	case <-time.After(pauseDelay):
	}
	return ctx.Err()
}

// cancelRestored cancels an instance of the old cluster if the backup has it. The restored cluster gives the keys of later ones to
// other instances.
func (r *run) cancelRestored(ctx context.Context, key, startedAt int64) error {
	view, err := r.engine.LookupInstance(ctx, key)
	if errors.Is(err, sdk.ErrNotFound) {
		return nil
	}
	if err != nil {
		return err
	}
	inBackup := startedAt < r.since.UnixMilli()
	if createdOnce := view.CreatedAt.UnixMilli() > 0; createdOnce && !r.restore.At.IsZero() {
		inBackup = view.CreatedAt.Before(r.restore.At)
	}
	if !inBackup {
		return nil
	}
	return r.cancel(ctx, view)
}

func (r *run) cancel(ctx context.Context, view sdk.InstanceView) error {
	if view.Ended {
		return nil
	}
	err := r.engine.Cancel(ctx, view.Key)
	if status.Code(err) == codes.NotFound { // it has ended meanwhile
		return nil
	}
	if err == nil {
		r.cancelled.Add(1)
	}
	return err
}
