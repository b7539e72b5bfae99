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
	start(periodic.BackupExpiry, func(ctx context.Context, now time.Time) error {
		return errors.Join(b.expire(ctx, now), backup.ExpireChains(ctx, b.config.Store))
	})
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

// maxBackupBackoff bounds the wait after backups that keep failing, each of which uploads the whole state.
const maxBackupBackoff = 30 * time.Minute

// createIfDue begins a periodic backup if the last complete one is old enough, or if a restore cannot use it. After a failed attempt,
// it returns an error until a backup is complete. A periodic backup has the time as its number, in ms since the epoch.
func (b *Backups) createIfDue(ctx context.Context, now time.Time) error {
	latest, err := b.readLatest(ctx)
	if err != nil {
		return err
	}
	b.newest.Store(max(0, latest.completeAt.UnixMilli()))
	if latest.failure == nil && latest.runningAt.IsZero() {
		b.attempts = 0
	}
	last := cmp.Or(latest.runningAt, latest.completeAt)
	isDue := now.Sub(last) >= b.config.Interval
	var archiveErr error
	if b.config.Archive != nil {
		var needsBackup bool
		needsBackup, archiveErr = b.config.Archive.Maintain(ctx, last)
		isDue = isDue || needsBackup
	}
	if !isDue && latest.runningAt.IsZero() {
		return archiveErr
	}
	if isDue && now.Sub(b.attemptedAt) >= b.backoff() {
		if err = b.create(ctx, requested{ID: now.UnixMilli(), Periodic: true}); err == nil {
			b.attempts, b.attemptedAt = b.attempts+1, now
		}
	}
	return errors.Join(latest.failure, err, archiveErr)
}

// backoff is 0 for the first retry, because a change of leader fails a backup too.
func (b *Backups) backoff() time.Duration {
	if b.attempts <= 1 {
		return 0
	}
	return min(time.Minute<<min(b.attempts-1, 10), maxBackupBackoff, b.config.Interval)
}

// latestBackups describes the newest complete backup and those after it. A time is when one was begun, or zero if there is none.
type latestBackups struct {
	completeAt, runningAt time.Time
	failure               error
}

func (b *Backups) readLatest(ctx context.Context) (latest latestBackups, err error) {
	ids, err := backup.IDs(ctx, b.config.Store)
	if err != nil {
		return latest, unreadable(b.config.Store, err)
	}
	all := b.everywhere(ctx)
	for _, id := range slices.Backward(ids) {
		s, err := b.status(ctx, id, all)
		if err != nil {
			return latest, err
		}
		if hasFailed(s) && latest.failure == nil {
			latest.failure = fmt.Errorf("backup %d is %s: %s", id, s.State, s.FailureReason)
		}
		if s.State != backup.Completed && s.State != backup.InProgress {
			continue
		}
		c, err := backup.ReadCluster(ctx, b.config.Store, id)
		if err != nil {
			return latest, unreadable(b.config.Store, err)
		}
		if s.State == backup.Completed {
			latest.completeAt = time.UnixMilli(c.Created)
			break
		}
		latest.runningAt = cmp.Or(latest.runningAt, time.UnixMilli(c.Created))
	}
	return latest, nil
}

func hasFailed(s backup.Status) bool { return s.State == backup.Failed || s.State == backup.Incomplete }

// isUploading may also be true of a backup that has failed in another partition.
func isUploading(s backup.Status) bool {
	return slices.ContainsFunc(s.Details, func(p backup.PartitionStatus) bool { return p.State == backup.InProgress })
}

// expire removes periodic backups that are older than the retention, but for the newest one that is complete. It thins those that
// are older than ThinAfter, and keeps only the last of consecutive failed ones.
// A backup that cannot be read or deleted does not keep the others.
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
	nextHasFailed := false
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
		mayExpire := c.Periodic && !isUploading(s) && s.State != backup.Incompatible
		isRepeatedFailure := hasFailed(s) && nextHasFailed
		nextHasFailed = hasFailed(s)
		if mayExpire && (isRepeatedFailure || b.config.expired(created, next, now)) {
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
