package backups

import (
	"context"
	"errors"
	"io/fs"
	"maps"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/engine/backup"
	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/platform/periodic"
	"github.com/payhub/payhub/internal/platform/retry"
)

// checkStores finds a store that cannot be reached, and two that were swapped, before the long work begins.
func (r *backupReplay) checkStores(ctx context.Context) error {
	if r.store == "" || r.store == "none" {
		return nil
	}
	store, err := inspectStore(ctx, r.store)
	r.stored, r.storeUsedAt = store.partitions, store.usedAt
	if r.tail == "" { // Only a dry run may lack it, and that works without the stores.
		if err != nil {
			r.a.Warn("the archive is not compared with --store: " + err.Error())
		}
		return nil
	}
	if err != nil {
		return kit.Failed(replayName, "--store: "+err.Error(), "")
	}
	tail, err := inspectStore(ctx, r.tail)
	if err != nil {
		return kit.Failed(replayName, "--tail: "+err.Error(), "")
	}
	onlyTailHasRecords := len(store.partitions) == 0 && len(tail.partitions) > 0 && !tail.isTail
	if store.isTail || onlyTailHasRecords {
		return kit.Usage(replayName, "--store and --tail seem to be swapped",
			"--store is operations.store, and --tail can be left out")
	}
	return nil
}

// awaitUnusedStore fails if a running hub uses --store, which the replay would rewind. The archive does not show that hub if --from
// is a copy, or if the hub cannot reach it.
func (r *backupReplay) awaitUnusedStore(ctx context.Context) error {
	silence := 2 * periodic.StoreHeartbeat.Interval
	if r.dryRun || r.storeUsedAt == 0 {
		return nil
	}
	if wait := min(silence, time.Until(time.UnixMilli(r.storeUsedAt).Add(silence))); wait > 0 {
		r.progress("waiting %.0f s to see that no hub uses the operations store", wait.Seconds())
		retry.Sleep(ctx, wait)
	}
	store, err := inspectStore(ctx, r.store)
	switch {
	case err != nil:
		return kit.Failed(replayName, "--store: "+err.Error(), "")
	case store.usedAt != r.storeUsedAt:
		return kit.Failed(replayName, "a running hub uses --store", stillRunsHint)
	}
	return nil
}

type storeContents struct {
	usedAt     int64
	partitions []ops.PartitionProgress
	isTail     bool
}

// inspectStore creates no file, because a dry run calls it too.
func inspectStore(ctx context.Context, address string) (storeContents, error) {
	if _, err := os.Stat(address); !strings.Contains(address, "://") && errors.Is(err, fs.ErrNotExist) {
		return storeContents{}, nil
	}
	store, err := ops.Open(ctx, address)
	if err != nil {
		return storeContents{}, err
	}
	defer store.Close()
	partitions, err := store.Partitions(ctx)
	if err != nil {
		return storeContents{}, err
	}
	usedAt, err := store.LastUsed(ctx)
	if err != nil {
		return storeContents{}, err
	}
	mark, err := ops.TailMark(ctx, store)
	return storeContents{usedAt: usedAt, partitions: partitions, isTail: mark != 0}, err
}

// moveStore takes the operations store to the end of a replay. The store cannot go back to any point, so it is rewound to the base and
// then follows the archive. What it has had beyond that end stays in the tail, for the recovery.
func (r *backupReplay) moveStore(ctx context.Context, result backup.Cluster, ends map[int32]int64) error {
	base, err := backupEnds(ctx, r.a, replayName, r.from, result.ReplayedFrom)
	if err != nil {
		return err
	}
	store, err := ops.Open(ctx, r.store)
	if err != nil {
		return kit.Failed(replayName, "--store: "+err.Error(), "")
	}
	defer store.Close()
	tail, err := ops.Open(ctx, r.tail)
	if err != nil {
		return kit.Failed(replayName, "--tail: "+err.Error(), "")
	}
	defer tail.Close()
	m := storeMove{backupReplay: r, lists: store, previous: tail, result: result, base: base, ends: ends}
	switch err := m.run(ctx); {
	case isBreak(err), errors.Is(err, ops.ErrNoSavepoint):
		return kit.Failed(replayName, "--store: "+err.Error(), "see \"If the store cannot be rewound\" in docs/guides/operate/backup.md")
	case err != nil:
		return kit.Failed(replayName, err.Error(), "")
	}
	return nil
}

type storeMove struct {
	*backupReplay
	lists, previous *ops.Store
	result          backup.Cluster
	// Both have the last position of each partition.
	base, ends map[int32]int64
}

func (m storeMove) run(ctx context.Context) error {
	needsRewind, err := m.prepareTail(ctx)
	if err == nil && needsRewind {
		err = m.rewind(ctx)
	}
	if err == nil {
		err = ops.MarkTail(ctx, m.previous, m.result.ID)
	}
	if err != nil || !needsRewind {
		return err
	}
	m.progress("applying the archive to the operations store")
	return m.fillStore(ctx, m.lists, m.base, m.ends)
}

// prepareTail reports whether the store must be rewound. Otherwise it leaves the store at the end of the replay. It empties the tail of
// an earlier replay only if a recovery has read it.
func (m storeMove) prepareTail(ctx context.Context) (needsRewind bool, err error) {
	mark, err := ops.TailMark(ctx, m.previous)
	if err != nil || mark == 0 {
		return true, err
	}
	// Only the archive shows the recovery if the store is lost or behind.
	if err := m.fillUpTo(ctx, m.ends); err != nil {
		return false, err
	}
	isNeeded, err := m.lists.IsTailNeeded(ctx, m.previous)
	if err != nil {
		return false, err
	}
	if !isNeeded {
		return true, ops.ClearTail(ctx, m.previous)
	}
	partitions, err := m.lists.Partitions(ctx)
	if err != nil {
		return false, err
	}
	if slices.ContainsFunc(partitions, func(p ops.PartitionProgress) bool { return p.Position > m.ends[p.Partition] }) {
		return false, errors.New("the recovery of the last restore has not finished, and only --tail has what it needs. " +
			"Name another, empty --tail. Recover, move that tail to the place of the earlier one, and recover again")
	}
	return false, nil
}

// fillUpTo gives the store the archive's records that it lacks, up to ends if that is not nil.
func (m storeMove) fillUpTo(ctx context.Context, ends map[int32]int64) error {
	known, err := m.savepoints(ctx)
	if err != nil {
		return err
	}
	m.progress("adding the archive's records that the operations store lacks")
	return m.fillStore(ctx, m.lists, known, ends)
}

func (m storeMove) rewind(ctx context.Context) error {
	state, err := m.lists.ReadRewindState(ctx)
	if err == nil && !state.Begun {
		err = m.catchUp(ctx)
	}
	if err != nil {
		return err
	}
	m.progress("rewinding the operations store to backup %d", m.result.ReplayedFrom)
	return m.lists.Rewind(ctx, m.previous, m.result.ReplayedFrom, m.base)
}

// catchUp gives the store all that the archive has. That rebuilds a lost store, and brings what follows the cut into the tail.
func (m storeMove) catchUp(ctx context.Context) error {
	err := m.fillUpTo(ctx, nil)
	if !isBreak(err) || !m.acceptLoss {
		return err
	}
	// A break after the base is the loss that was accepted. After an earlier one, the store would lack payments that the engine has.
	known, readErr := m.savepoints(ctx)
	if readErr == nil && len(known) == len(m.base) {
		return nil
	}
	return errors.Join(err, readErr)
}

// savepoints returns the base's last position in each partition where the store has reached it.
func (m storeMove) savepoints(ctx context.Context) (map[int32]int64, error) {
	passed, err := m.lists.SavepointPartitions(ctx, m.result.ReplayedFrom)
	reached := maps.Clone(m.base)
	maps.DeleteFunc(reached, func(partition int32, _ int64) bool { return !slices.Contains(passed, partition) })
	return reached, err
}
