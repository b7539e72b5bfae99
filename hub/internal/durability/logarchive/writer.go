package logarchive

import (
	"context"
	"crypto/ed25519"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/klauspost/compress/zstd"

	"github.com/payhub/payhub/engine/backup"
	"github.com/payhub/payhub/engine/export"
	"github.com/payhub/payhub/engine/record"
)

// ID is the writer's name among the exporters.
const ID = "log-archive"

// FlushInterval is how long an entry waits for its segment. A restore loses at most two of them and the wait for an idle log.
const FlushInterval = 800 * time.Millisecond

// Writer archives one partition while its node leads it.
type Writer struct {
	store backup.Store
	node  int32
	key   func(context.Context) (ed25519.PrivateKey, error)
	now   func() time.Time

	partition int32
	replay    export.Replay
	encoder   *zstd.Encoder
	// progress includes the entries that wait.
	progress Progress
	waiting  []byte
	// waitingAfter is the index that the waiting entries follow without a gap.
	waitingAfter uint64
	// isNew is true from the partition's first entry until the store is known to have no other history of it.
	isNew bool
}

var _ export.LogExporter = (*Writer)(nil)

// NewWriter returns a writer that signs its heads with what key returns.
func NewWriter(store backup.Store, node int32, key func(context.Context) (ed25519.PrivateKey, error), now func() time.Time) *Writer {
	return &Writer{store: store, node: node, key: key, now: now}
}

// Configure continues where the last leader has acknowledged, or starts the timeline of a restore there.
func (w *Writer) Configure(c export.Context) (err error) {
	w.partition, w.replay = c.Partition, c.Replay
	if w.encoder, err = newEncoder(); err != nil {
		return err
	}
	if len(c.Acknowledged.Metadata) > 0 {
		if err := json.Unmarshal(c.Acknowledged.Metadata, &w.progress); err != nil {
			return fmt.Errorf("the progress of the archive cannot be read: %w", err)
		}
	}
	p, restored := &w.progress, c.Restored
	if restored == nil || p.End.Position > restored.Position || p.StartedAt == restored.Time {
		return nil
	}
	if p.End.Index > 0 {
		p.Ancestors = append(p.Ancestors, p.Timeline)
	}
	p.StartedAt, p.Backup, p.Partitions = restored.Time, restored.Backup, restored.Partitions
	return nil
}

// Open fails if the archive is ahead of the log. Its segments would otherwise mix with those that a restore needs.
func (w *Writer) Open(ctx context.Context) error {
	heads, err := ReadHeads(ctx, w.store, nil)
	if errors.Is(err, errDamaged) { // It proves nothing, and the next head supersedes it.
		return nil
	}
	if err != nil {
		return err
	}
	isAhead, err := w.lacks(ctx, heads[w.partition])
	if isAhead {
		return w.otherLog(heads[w.partition])
	}
	return err
}

// lacks reports whether the log lacks what the partition's newest head has.
func (w *Writer) lacks(ctx context.Context, head Head) (bool, error) {
	own := w.progress
	followsOtherBackup := head.Backup != own.Backup
	switch {
	case head.End.Index == 0, w.replay == nil:
		return false, nil
	case head.WrittenAt < own.StartedAt, followsOtherBackup && head.StartedAt < own.StartedAt: // A restore has left that timeline.
		return false, nil
	case head.End.Position <= own.End.Position: // The head may still be of a restore that was made after this log had stopped.
		return followsOtherBackup && head.End.Time > own.End.Time, nil
	}
	timestamp, known, err := w.replay.TimeAt(ctx, head.End.Position)
	endsEarlier, wasDecidedLater := timestamp == 0, timestamp > head.End.Time
	return err == nil && known && (endsEarlier || wasDecidedLater), err
}

func (w *Writer) otherLog(head Head) error {
	message := fmt.Sprintf("%s has the archive of another log up to %s, so it is not written any further "+
		"(the engine began empty or was set back: see docs/guides/operate/backup.md)", w.store, FormatTime(head.End.Time))
	return &export.OtherLogError{Position: head.End.Position, Time: head.End.Time, Message: message}
}

// Close drops the entries that wait, which the next leader gets again.
func (w *Writer) Close() error { return nil }

// Export ignores the record, which is part of an entry.
func (w *Writer) Export(context.Context, *record.Record) error { return nil }

// ExportEntry keeps an entry for the next segment.
func (w *Writer) ExportEntry(index uint64, entry []byte, batch *record.Batch) {
	if index <= w.progress.End.Index {
		return
	}
	if len(w.waiting) == 0 {
		w.waitingAfter = w.progress.End.Index
	}
	isFirst := batch.FirstPosition == 1
	if isFirst && w.progress.StartedAt == 0 {
		w.progress.StartedAt, w.isNew = batch.Now, true
	}
	if !isFirst && hex.EncodeToString(batch.Previous[:]) != w.progress.End.Hash {
		w.progress.Since, w.waitingAfter = batch.Now, index-1
	}
	w.progress.End = markOf(index, batch)
	w.waiting = appendFrame(w.waiting, index, entry)
}

func markOf(index uint64, batch *record.Batch) Mark {
	return Mark{Index: index, Position: batch.LastPosition(), Time: batch.Now, Hash: hex.EncodeToString(batch.Hash[:])}
}

// Flush writes a segment, and then the head.
func (w *Writer) Flush(ctx context.Context) ([]byte, error) {
	if err := w.write(ctx, false); err != nil {
		return nil, err
	}
	return json.Marshal(w.progress)
}

// Idle renews the head, so that a reader can tell an idle partition from one whose archive has stopped.
func (w *Writer) Idle(ctx context.Context) error { return w.write(ctx, true) }

// checkNew keeps nodes that were started with empty data folders from hiding the archive that they should be restored from.
func (w *Writer) checkNew(ctx context.Context) error {
	if !w.isNew && w.progress.End.Index > 0 {
		return nil
	}
	heads, err := ReadHeads(ctx, w.store, nil)
	if err != nil {
		return err
	}
	if other := heads[w.partition]; other.End.Index > 0 && other.StartedAt != w.progress.StartedAt {
		return w.otherLog(other)
	}
	w.isNew = false
	return nil
}

func (w *Writer) write(ctx context.Context, idle bool) error {
	if err := w.checkNew(ctx); err != nil {
		return err
	}
	head := Head{Format: headFormat, Partition: w.partition, Progress: w.progress, WrittenAt: w.now().UnixMilli(), Idle: idle}
	if len(w.waiting) > 0 {
		segment, err := seal(w.store, w.encoder, w.waiting, span{after: w.waitingAfter, last: head.End.Index})
		if err == nil {
			name := segmentName{partition: w.partition, timeline: head.StartedAt, last: head.End}
			err = put(ctx, w.store, name.String(), segment)
		}
		if err != nil {
			return err
		}
		w.waiting = nil
	}
	key, err := w.key(ctx)
	if err != nil {
		return err
	}
	head.Signature = ed25519.Sign(key, head.signed())
	return writeHead(ctx, w.store, w.node, head)
}
