package logarchive

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/payhub/payhub/engine/backup"
)

// ChooseBase returns the backup to which the archive is applied. If id is 0, that is the newest one that the archive can continue.
func ChooseBase(ctx context.Context, store backup.Store, heads Heads, id int64) (backup.Cluster, error) {
	if id == 0 {
		return newestBase(ctx, store, heads)
	}
	base, complete, err := readBackup(ctx, store, id)
	switch {
	case err != nil:
		return base, err
	case !complete:
		return base, fmt.Errorf("backup %d in %s is missing or incomplete", id, store)
	case base.ReplayedFrom != 0:
		return base, fmt.Errorf("backup %d is the result of a replay: restore it, or replay backup %d again", id, base.ReplayedFrom)
	case heads.abandon(base):
		return base, fmt.Errorf("the archive does not continue backup %d, because an earlier backup was restored since", id)
	}
	return base, nil
}

var errNoBase = errors.New("no complete backup that the archive continues")

// newestBase passes over the results of replays, because the operations store has no savepoints for them.
func newestBase(ctx context.Context, store backup.Store, heads Heads) (backup.Cluster, error) {
	ids, err := backup.IDs(ctx, store)
	if err != nil {
		return backup.Cluster{}, err
	}
	for _, id := range slices.Backward(ids) {
		base, complete, err := readBackup(ctx, store, id)
		if err != nil || complete && base.ReplayedFrom == 0 && !heads.abandon(base) {
			return base, err
		}
	}
	return backup.Cluster{}, fmt.Errorf("%s has %w", store, errNoBase)
}

func readBackup(ctx context.Context, store backup.Store, id int64) (c backup.Cluster, complete bool, err error) {
	status, err := backup.ReadStatus(ctx, store, id, backup.Working{})
	if err != nil || status.State != backup.Completed {
		return c, false, err
	}
	c, err = backup.ReadCluster(ctx, store, id)
	return c, err == nil, err
}

// abandon reports whether the cluster has gone back behind a backup by restoring an earlier one.
func (h Heads) abandon(c backup.Cluster) bool {
	for _, head := range h {
		for _, timeline := range append(slices.Clone(head.Ancestors), head.Timeline) {
			if timeline.isRestore() && timeline.Backup < c.ID && c.Created < timeline.StartedAt {
				return true
			}
		}
	}
	return false
}
