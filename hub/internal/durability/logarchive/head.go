package logarchive

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/engine/backup"
)

const (
	headsFolder = "archive/heads/"
	headFormat  = 1
	// maxListings bounds the attempts of a reader whose heads are deleted before it has read them.
	maxListings = 5
)

// Mark is an entry of a partition's log.
type Mark struct {
	Index    uint64 `json:"index"`
	Position int64  `json:"position"`
	// Time is when the entry was decided. All times are ms since the epoch.
	Time int64  `json:"time"`
	Hash string `json:"hash,omitempty"`
}

// Timeline is the part of a partition's history from its first entry or a restore up to the next restore.
type Timeline struct {
	// StartedAt names it. It is the time of the restore, or of the first entry.
	StartedAt int64 `json:"startedAt"`
	// Backup is what was restored, and Partitions is how many that has. Both are 0 in a partition's first timeline.
	Backup     int64 `json:"backupId,omitempty"`
	Partitions int32 `json:"partitions,omitempty"`
	// End is its last entry. The next timeline continues there.
	End Mark `json:"end"`
}

func (t Timeline) isRestore() bool { return t.Backup != 0 }

// Progress is how far a partition is archived. The writer keeps it in the log.
type Progress struct {
	Timeline
	// Ancestors are the earlier timelines, oldest first.
	Ancestors []Timeline `json:"ancestors,omitempty"`
	// Since is the time of the first entry after the last gap; 0 if the archive begins with the first entry.
	Since int64 `json:"since"`
}

// Head is what a node has last said about a partition's archive.
type Head struct {
	Format    int   `json:"format"`
	Partition int32 `json:"partitionId"`
	Progress
	WrittenAt int64 `json:"writtenAt"`
	// Idle is true if the log had no further entry then.
	Idle      bool   `json:"idle,omitempty"`
	Signature []byte `json:"signature,omitempty"`

	// isDerived is true if it was made from the segments, in place of a missing head.
	isDerived bool
}

// CompleteUntil returns the time up to which the archive has every entry.
func (h Head) CompleteUntil() int64 {
	if h.Idle {
		return h.WrittenAt
	}
	return min(h.End.Time, h.WrittenAt) // A partition's time may be ahead of the clock.
}

// signed returns what the signature is of. The prefix keeps it apart from all else that the audit key signs.
func (h Head) signed() []byte {
	h.Signature = nil
	text, _ := json.Marshal(h) // A head has only numbers and strings.
	return append([]byte("payhub log archive head "), text...)
}

func (h Head) signedBy(keys []ed25519.PublicKey) bool {
	return slices.ContainsFunc(keys, func(key ed25519.PublicKey) bool { return ed25519.Verify(key, h.signed(), h.Signature) })
}

func writeHead(ctx context.Context, store backup.Store, node int32, h Head) error {
	text, err := json.Marshal(h)
	if err != nil {
		return err
	}
	return put(ctx, store, h.name(node).String(), text)
}

// Heads has the newest head of each partition.
type Heads map[int32]Head

// ReadHeads returns no heads if the store has no archive. If there are keys, one of them must have signed each head that is returned.
func ReadHeads(ctx context.Context, store backup.Store, keys []ed25519.PublicKey) (Heads, error) {
	heads, err := readNewestHeads(ctx, store)
	for listings := 1; errors.Is(err, backup.ErrNotFound) && listings < maxListings; listings++ {
		heads, err = readNewestHeads(ctx, store)
	}
	if err != nil {
		return nil, err
	}
	for _, partition := range heads.Partitions() {
		if len(keys) > 0 && !heads[partition].signedBy(keys) {
			return nil, fmt.Errorf("the archive of partition %d is not signed by the audit key: "+
				"the key was replaced and its public half is missing, or the archive was changed or is another cluster's", partition)
		}
	}
	maps.DeleteFunc(heads, func(_ int32, h Head) bool { return heads.wasRemoved(h) })
	return heads, nil
}

func readNewestHeads(ctx context.Context, store backup.Store) (Heads, error) {
	names, err := store.List(ctx, headsFolder)
	if err != nil {
		return nil, err
	}
	heads := Heads{}
	for _, name := range headsToRead(names) {
		h, err := readHead(ctx, store, name)
		if err != nil {
			return nil, err
		}
		if known, isKnown := heads[h.Partition]; !isKnown || h.name(0).compare(known.name(0)) > 0 {
			heads[h.Partition] = h
		}
	}
	return heads, nil
}

// headsToRead returns each partition's newest head, and all those of other releases, whose names do not show their order.
func headsToRead(names []string) (selected []string) {
	byPartition := map[int32][]headName{}
	for _, name := range names {
		if parsed, ok := parseHeadName(name); ok {
			byPartition[parsed.partition] = append(byPartition[parsed.partition], parsed)
		} else if strings.HasSuffix(name, ".json") {
			selected = append(selected, name)
		}
	}
	for _, heads := range byPartition {
		selected = append(selected, slices.MaxFunc(heads, headName.compare).String())
	}
	return selected
}

// missedRestore returns a later restore that a head has not followed.
func (h Heads) missedRestore(head Head) (latest Timeline, missed bool) {
	for _, other := range h {
		if other.isRestore() && other.Backup != head.Backup && other.StartedAt > max(head.StartedAt, latest.StartedAt) {
			latest, missed = other.Timeline, true
		}
	}
	return latest, missed
}

// wasRemoved reports whether a restore has gone back to before a head's partition was added.
func (h Heads) wasRemoved(head Head) bool {
	restore, missed := h.missedRestore(head)
	return missed && head.Partition > restore.Partitions
}

func readHead(ctx context.Context, store backup.Store, name string) (h Head, err error) {
	text, err := get(ctx, store, name)
	if err != nil {
		return h, err
	}
	if err := json.Unmarshal(text, &h); err != nil {
		return h, fmt.Errorf("%s: %w: %w", name, errDamaged, err)
	}
	if h.Format > headFormat {
		return h, &backup.NewerFormatError{What: name, Found: h.Format, Known: headFormat}
	}
	if parsed, ok := parseHeadName(name); ok && h.name(parsed.node) != parsed {
		return h, fmt.Errorf("%s: %w: its content does not match its name", name, errDamaged)
	}
	return h, nil
}

// Partitions lists the partitions in ascending order.
func (h Heads) Partitions() []int32 { return slices.Sorted(maps.Keys(h)) }

// LastWritten returns the time of the newest head.
func (h Heads) LastWritten() (newest int64) {
	for _, head := range h {
		newest = max(newest, head.WrittenAt)
	}
	return newest
}

// Span returns the times between which the archive has the whole log of all partitions. They are zero if there is no head.
func (h Heads) Span() (since, until time.Time) {
	for _, head := range h {
		if begins := time.UnixMilli(head.Since); begins.After(since) {
			since = begins
		}
		if ends := time.UnixMilli(head.CompleteUntil()); until.IsZero() || ends.Before(until) {
			until = ends
		}
	}
	return since, until
}

func put(ctx context.Context, store backup.Store, name string, content []byte) error {
	return store.Put(ctx, name, bytes.NewReader(content), int64(len(content)))
}

func get(ctx context.Context, store backup.Store, name string) ([]byte, error) {
	in, err := store.Get(ctx, name)
	if err != nil {
		return nil, err
	}
	defer in.Close()
	return io.ReadAll(in)
}
