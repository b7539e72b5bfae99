package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/payhub/payhub/engine/backup"
	"github.com/payhub/payhub/internal/platform/periodic"
)

func (n *Node) jobs() *periodic.Runner {
	return cmp.Or(n.config.Backups.Jobs, periodic.NewRunner(time.Now, n.config.Logger))
}

// run makes periodic backups and removes old ones while this node leads partition 1.
func (b *Backups) run() {
	defer b.n.tasks.Done()
	start := func(job periodic.Job, do periodic.Func) {
		job.Interval = min(job.Interval, b.config.Interval)
		b.n.tasks.Go(func() { b.n.jobs().Run(b.end, job, b.AtCoordinator(do)) })
	}
	start(periodic.ScheduledBackup, b.createIfDue)
	start(periodic.BackupExpiry, b.expire)
}

// AtCoordinator restricts a job on the store to one node: the leader of partition 1. The job fails while a store has another log,
// because a backup of this one would hide those that a restore needs.
func (b *Backups) AtCoordinator(do periodic.Func) periodic.Func {
	return func(ctx context.Context, now time.Time) error {
		if h := b.n.partition(coordinatorPartition); h == nil || !h.Partition.Leads() {
			return periodic.ErrStandby
		}
		for _, e := range b.n.ExporterStates(ctx).Exporters {
			for _, lag := range e.Lags {
				if lag.OtherLogAt > 0 {
					return fmt.Errorf("the store of %s has another log", e.ID)
				}
			}
		}
		return do(ctx, now)
	}
}

// createIfDue begins a periodic backup if the last backup is old enough, or if the archive cannot continue it. A periodic backup has
// the time as its number, in ms since the epoch.
func (b *Backups) createIfDue(ctx context.Context, now time.Time) error {
	ids, err := backup.IDs(ctx, b.config.Store)
	if err != nil {
		return unreadable(b.config.Store, err)
	}
	last, err := b.last(ctx, ids)
	if err != nil {
		return err
	}
	if !last.IsZero() {
		b.newest.Store(last.UnixMilli())
	}
	request := requested{ID: now.UnixMilli(), Periodic: true}
	isDue := now.Sub(last) >= b.config.Interval
	if isDue {
		err = b.create(ctx, request)
	}
	if b.config.Archive == nil {
		return err
	}
	needsBackup, archiveErr := b.config.Archive.Maintain(ctx, last)
	if needsBackup && !isDue {
		err = b.create(ctx, request)
	}
	return errors.Join(err, archiveErr)
}

// last is when the newest backup was begun, by whomever; one that came to nothing counts for none.
func (b *Backups) last(ctx context.Context, ids []int64) (time.Time, error) {
	all := b.everywhere(ctx)
	for i := len(ids) - 1; i >= 0; i-- {
		s, err := b.status(ctx, ids[i], all)
		if err != nil {
			return time.Time{}, err
		}
		if s.State != backup.Completed && s.State != backup.InProgress {
			continue
		}
		c, err := backup.ReadCluster(ctx, b.config.Store, ids[i])
		if err != nil {
			return time.Time{}, unreadable(b.config.Store, err)
		}
		return time.UnixMilli(c.Created), nil
	}
	return time.Time{}, nil
}

// expire removes periodic backups that are older than the retention, but for the newest one that is complete. It thins those that
// are older than ThinAfter. A backup that cannot be read or deleted does not keep the others.
func (b *Backups) expire(ctx context.Context, now time.Time) error {
	if b.config.Retention <= 0 && b.config.ThinAfter <= 0 {
		return nil
	}
	ids, err := backup.IDs(ctx, b.config.Store)
	if err != nil {
		return unreadable(b.config.Store, err)
	}
	all := b.everywhere(ctx)
	var next time.Time // when the next complete backup was taken; zero if there is none
	var firstErr error
	for _, id := range slices.Backward(ids) {
		s, err := b.status(ctx, id, all)
		if isDescribed := len(s.Details) > 0; err != nil || !isDescribed {
			firstErr = cmp.Or(firstErr, err)
			continue
		}
		c, err := backup.ReadCluster(ctx, b.config.Store, id)
		if err != nil {
			firstErr = cmp.Or(firstErr, err)
			continue
		}
		created := time.UnixMilli(c.Created)
		mayExpire := c.Periodic && s.State != backup.InProgress && s.State != backup.Incompatible
		if mayExpire && b.config.expired(created, next, now) {
			if err = backup.Expire(ctx, b.config.Store, id); err == nil {
				b.n.config.Logger.Info("an old backup is removed", "backup", id)
			}
			firstErr = cmp.Or(firstErr, err)
		}
		if s.State == backup.Completed && c.ReplayedFrom == 0 { // The next replay cannot start from the result of a replay.
			next = created
		}
	}
	return firstErr
}

// expired reports whether a periodic backup is no longer kept. next is the time of the following complete one, or zero.
func (c BackupConfig) expired(created, next, now time.Time) bool {
	const day = 24 * time.Hour
	olderThan := func(limit time.Duration) bool { return limit > 0 && now.Sub(created) > limit }
	if next.IsZero() {
		return false
	}
	if olderThan(c.Retention) {
		return true
	}
	return olderThan(c.ThinAfter) && created.Truncate(day).Equal(next.Truncate(day))
}
