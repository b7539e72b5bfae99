package logarchive

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/payhub/payhub/engine/backup"
	"github.com/payhub/payhub/engine/dataformat"
	"github.com/payhub/payhub/engine/export"
	"github.com/payhub/payhub/engine/raftlog"
)

const (
	// simultaneous is how far apart the ends of busy partitions may be if they have stopped together.
	simultaneous = 5 * time.Second
	// skippedKeys exceeds what a partition uses in weeks. Other partitions, providers and callers may still know the keys of lost
	// instances, and must not reach new ones by them.
	skippedKeys = 1 << 32
)

// Replay applies the archive to a backup. Call [Replay.Plan], [Replay.Write] and [Replay.Close] in this order.
type Replay struct {
	Store backup.Store
	Heads Heads
	Base  backup.Cluster
	// WithoutHeads ends a partition that has no head at its last segment, and adds that end to Heads.
	WithoutHeads bool
	// Work is an empty folder with room for the backup and the log that follows it.
	Work string
	// Prepare takes what else a restore needs to the result. It may be nil.
	Prepare func(result backup.Cluster) error

	// unused has the partitions that were added after the cut.
	parts, unused []*part
	configuration latestConfiguration
}

type part struct {
	Cut
	head     Head
	manifest backup.Manifest
	dir      string
	state    *raftlog.Extension
	history  *history
}

// Cut is where a partition ends.
type Cut struct {
	Partition int32 `json:"partitionId"`
	// Entries counts those that follow the backup, and Position is the last record.
	Entries  int   `json:"entries"`
	Position int64 `json:"position"`
	// Until is the time up to which nothing is lost, in ms since the epoch.
	Until int64 `json:"until"`
	// Problem says why that is before the end of the other partitions' archives. It is empty if the archive is intact.
	Problem string `json:"problem,omitempty"`
}

// Plan verifies the backup and the archive, and finds the latest cut. It changes nothing outside the work folder.
func (r *Replay) Plan(ctx context.Context) ([]Cut, error) {
	r.configuration = configurationOf(r.Base)
	for range r.Base.Partitions {
		r.addPart(r.Base.Created)
	}
	var histories []*history
	for i := 0; i < len(r.parts); i++ { // The scan of partition 1 appends the partitions that were added.
		p := r.parts[i]
		if err := r.open(ctx, p); err != nil {
			return nil, err
		}
		if err := r.replaceMissingHead(ctx, p); err != nil {
			return nil, err
		}
		if err := r.scan(ctx, p); err != nil {
			return nil, err
		}
		histories = append(histories, p.history)
	}
	r.align()
	if err := cut(histories); err != nil {
		return nil, err
	}
	r.parts, r.unused = r.parts[:histories[0].partitions], r.parts[histories[0].partitions:]
	var cuts []Cut
	for _, p := range r.parts {
		p.Entries, p.Position = len(p.history.entries), p.manifest.Position
		if p.Entries > 0 {
			p.Position = p.history.entries[p.Entries-1].position
		}
		if p.history.firstDropped != 0 {
			p.Until = p.history.firstDropped
		}
		cuts = append(cuts, p.Cut)
	}
	return cuts, nil
}

// addPart appends the next partition, which exists since a time.
func (r *Replay) addPart(since int64) {
	partition := int32(len(r.parts)) + 1
	r.parts = append(r.parts, &part{
		Cut: Cut{Partition: partition}, head: r.Heads[partition], dir: filepath.Join(r.Work, fmt.Sprint(partition)),
		manifest: backup.Manifest{Partition: partition, Version: r.Base.Version, Created: since},
		history:  newHistory(partition, r.Base.Partitions),
	})
}

// open gives a partition its state at the time of the backup, which is empty if it was added later.
func (r *Replay) open(ctx context.Context, p *part) (err error) {
	if p.Partition > r.Base.Partitions {
		var empty raftlog.CheckpointInfo
		empty, err = raftlog.CreateCheckpoint(p.dir, uint16(p.Partition))
		p.manifest.Hash = empty.Hash
	} else {
		err = r.download(ctx, p)
	}
	if err != nil {
		return err
	}
	if p.state, err = raftlog.Extend(p.dir); err != nil {
		return err
	}
	p.state.Read(p.history.readCounters)
	return nil
}

func (r *Replay) download(ctx context.Context, p *part) (err error) {
	if p.manifest, err = backup.ReadManifest(ctx, r.Store, &r.Base, p.Partition); err != nil {
		return err
	}
	if err := dataformat.Known().Check(fmt.Sprint("backup ", r.Base.ID), p.manifest.DataFormat, ""); err != nil {
		return err
	}
	return backup.Download(ctx, r.Store, &p.manifest, p.dir)
}

func (r *Replay) replaceMissingHead(ctx context.Context, p *part) error {
	if !r.WithoutHeads || p.head.End.Index > 0 {
		return nil
	}
	derived, err := deriveHead(ctx, r.Store, p.Partition)
	if derived.isDerived {
		p.head, r.Heads[p.Partition] = derived, derived
	}
	return err
}

// checkpoint is the backup's last entry.
func (p *part) checkpoint() Mark {
	return Mark{Index: p.manifest.Index, Position: p.manifest.Position, Time: p.manifest.Created, Hash: p.manifest.Hash}
}

func (r *Replay) scan(ctx context.Context, p *part) error {
	p.Until = max(p.manifest.Created, p.head.CompleteUntil())
	if p.Problem = r.checkHead(p); p.Problem != "" {
		p.Until = p.manifest.Created
		return nil
	}
	err := Read(ctx, r.Store, p.head, p.checkpoint(), func(e Entry) error {
		p.history.add(e)
		for p.Partition == 1 && len(r.parts) < int(p.history.partitions) {
			r.addPart(e.Time)
		}
		return r.configuration.follow(e)
	})
	if broken := (*BreakError)(nil); errors.As(err, &broken) {
		p.Until, p.Problem = broken.LastGood, broken.Error()
		return nil
	}
	endsEarly := r.Heads.LastWritten()-p.Until > 3*export.IdleInterval.Milliseconds()
	if err == nil && endsEarly && !p.head.isDerived { // Segments do not show for how long a partition was idle.
		p.Problem = (&BreakError{Partition: p.Partition, LastGood: p.Until, Reason: "it had stopped or was behind"}).Error()
	}
	return err
}

// checkHead returns why a partition's archive cannot be used at all, or "".
func (r *Replay) checkHead(p *part) string {
	unusable := &BreakError{Partition: p.Partition, LastGood: p.manifest.Created, Reason: "it has no head (see --without-heads)"}
	if p.head.Partition == 0 {
		return unusable.Error()
	}
	if p.head.CompleteUntil() > p.manifest.Completed && p.head.End.Position < p.manifest.Position {
		unusable.Reason = "it is newer than the backup and has fewer records, so it is another cluster's"
		return unusable.Error()
	}
	if restore, missed := r.Heads.missedRestore(p.head); missed {
		unusable.Reason = fmt.Sprintf("it has not followed the restore of backup %d", restore.Backup)
		return unusable.Error()
	}
	return ""
}

// align ends all partitions at the time of the busy one that ends first. The hub's own calls connect partitions too, as when a batch
// starts its rows, and only time orders those. A partition that has stopped much earlier does not hold the others back.
func (r *Replay) align() {
	for _, first := range r.parts {
		if first.head.Idle || first.Problem != "" || r.Heads.LastWritten()-first.Until > simultaneous.Milliseconds() {
			continue
		}
		for _, p := range r.parts {
			if p.head.End.Time-p.head.WrittenAt < simultaneous.Milliseconds() { // Otherwise its time is ahead, and orders nothing.
				p.history.dropAfter(first.Until)
			}
		}
	}
}

// Write applies the archive up to the cut, and stores the result as a new backup. If the newest backup in that store already is that
// result, it returns that one. The backup is stored only after Prepare has succeeded, so that no node restores half a replay.
func (r *Replay) Write(ctx context.Context, to backup.Store, now func() int64) (backup.Cluster, error) {
	result := r.Base
	result.ReplayedFrom, result.Attempt, result.Periodic = r.Base.ID, rand.Text(), true
	result.Partitions, result.Created = int32(len(r.parts)), r.parts[0].Until
	result.ConfigurationVersion, result.Configuration = r.configuration.version, r.configuration.document
	for _, p := range r.parts {
		result.Created = min(result.Created, p.Until)
		if err := r.apply(ctx, p); err != nil {
			return result, fmt.Errorf("partition %d: %w", p.Partition, err)
		}
	}
	ids, err := backup.IDs(ctx, to)
	if err != nil {
		return result, err
	}
	result.ID = slices.Max(append(ids, r.Base.ID)) + 1
	earlier, same, err := r.findResult(ctx, to, result.ID-1)
	if same {
		result = earlier
	}
	if err == nil && r.Prepare != nil {
		err = r.Prepare(result)
	}
	if same || err != nil {
		return result, err
	}
	if err := backup.Begin(ctx, to, result); err != nil {
		return result, err
	}
	for _, p := range r.parts {
		p.manifest.ID, p.manifest.Attempt = result.ID, result.Attempt
		if err := backup.Upload(ctx, to, p.manifest, p.dir, now); err != nil {
			return result, err
		}
	}
	return result, nil
}

func (r *Replay) apply(ctx context.Context, p *part) error {
	if p.Entries > 0 {
		last, applied := p.history.entries[p.Entries-1].index, uint64(0)
		err := Read(ctx, r.Store, p.head, p.checkpoint(), func(e Entry) error {
			applied = e.Index
			if err := p.state.Apply(e.Index, e.Coded); err != nil || e.Index < last {
				return err
			}
			return ErrStop
		})
		if err != nil || applied != last {
			return errors.Join(errors.New("the archive has changed since it was verified"), err)
		}
	}
	if err := p.state.SkipKeys(skippedKeys); err != nil {
		return err
	}
	info, err := p.state.Finish()
	m := &p.manifest
	m.Index, m.Hash, m.DataFormat, m.Position, m.Created = info.Index, info.Hash, info.Format, p.Position, p.Until
	return err
}

func (r *Replay) findResult(ctx context.Context, store backup.Store, id int64) (found backup.Cluster, same bool, err error) {
	found, complete, err := readBackup(ctx, store, id)
	if !complete || found.ReplayedFrom != r.Base.ID {
		return found, false, err
	}
	for _, p := range r.parts {
		if m, err := backup.ReadManifest(ctx, store, &found, p.Partition); err != nil || m.Hash != p.manifest.Hash {
			return found, false, err
		}
	}
	return found, true, nil
}

// Close removes the work folder.
func (r *Replay) Close() (err error) {
	for _, p := range slices.Concat(r.parts, r.unused) {
		if p.state != nil {
			err = errors.Join(err, p.state.Close())
		}
	}
	return errors.Join(err, os.RemoveAll(r.Work))
}
