package logarchive

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/payhub/payhub/engine/backup"
)

// parallelListings lets payhub doctor list hundreds of ranges in its time.
const parallelListings = 8

// partitionCheck is one pass of a [Verifier] over one partition.
type partitionCheck struct {
	Verdict
	store       backup.Store
	now         func() time.Time
	rereadAfter time.Duration
	budget      Budget
	deadline    time.Time
	// known has the readings of earlier passes, and is shared. listed gets those of all objects of this pass.
	known, listed map[string]reading

	// reached is the index up to which the archive has been followed.
	reached uint64
	// isInterrupted is true after a gap or an unread object. Until then stays, but the search for damage goes on.
	isInterrupted bool
}

func (c *partitionCheck) run(ctx context.Context, base backup.Cluster, partition int32, head Head) (err error) {
	manifest := backup.Manifest{Created: base.Created} // A partition that was added since begins empty.
	var parts []backup.StoredPart
	if partition <= base.Partitions {
		if manifest, err = backup.ReadManifest(ctx, c.store, &base, partition); err != nil {
			return err
		}
		if parts, err = backup.StoredParts(ctx, c.store, &manifest); err != nil {
			return err
		}
	}
	// The archive comes first, so that a large backup does not use up its time.
	if err := c.checkArchive(ctx, head, manifest); err != nil {
		return err
	}
	return c.checkParts(ctx, parts)
}

// read returns the latest reading of an object. It calls verify for a new one if that is due, and bytes and time are left.
func (c *partitionCheck) read(name string, bytesLeft int64, verify func() ([]span, error)) (reading, error) {
	latest, now := c.known[name], c.now()
	isStale := c.rereadAfter > 0 && now.Sub(latest.at) >= c.rereadAfter
	isDue := latest.at.IsZero() || latest.damage != "" || isStale
	if isDue && bytesLeft > 0 && now.Before(c.deadline) {
		spans, err := verify()
		latest = reading{at: now, spans: spans}
		switch {
		case errors.Is(err, backup.ErrNotFound):
			latest.damage = name + " is missing"
		case errors.Is(err, errDamaged):
			latest.damage = name + " does not match its checksum"
		case err != nil:
			return reading{}, err
		}
	}
	c.listed[name] = latest
	return latest, nil
}

func (c *partitionCheck) checkParts(ctx context.Context, parts []backup.StoredPart) error {
	var damage []string
	slices.SortStableFunc(parts, func(a, b backup.StoredPart) int { return c.known[a.Name].at.Compare(c.known[b.Name].at) })
	for _, part := range parts {
		if part.IsMissing {
			damage = append(damage, part.Name+" is missing")
			continue
		}
		latest, err := c.read(part.Name, c.budget.BackupBytes, func() ([]span, error) { return nil, c.verifyPart(ctx, part) })
		switch {
		case err != nil:
			return err
		case latest.damage != "":
			damage = append(damage, latest.damage)
		case latest.at.IsZero(), part.SHA256 == "":
			c.UnreadBytes += part.Size
		}
	}
	if len(damage) > 0 {
		c.Damage, c.Until = slices.Min(damage), 0
	}
	return nil
}

func (c *partitionCheck) verifyPart(ctx context.Context, part backup.StoredPart) error {
	if part.SHA256 == "" {
		return nil
	}
	c.budget.BackupBytes -= part.Size
	in, err := c.store.Get(ctx, part.Name)
	if err != nil {
		return err
	}
	defer in.Close()
	sum := sha256.New()
	if _, err := io.Copy(sum, in); err != nil {
		return err
	}
	if hex.EncodeToString(sum.Sum(nil)) != part.SHA256 {
		return errDamaged
	}
	return nil
}

// checkArchive follows the objects that [Read] would read after a backup. The head is zero if there is no archive.
func (c *partitionCheck) checkArchive(ctx context.Context, head Head, manifest backup.Manifest) error {
	c.Until, c.reached = manifest.Created, manifest.Index
	position := manifest.Position
	noteGap := func() {
		c.isInterrupted = true
		if head.Since <= manifest.Created { // Otherwise the entries were never archived, which the Maintainer knows from the head.
			c.Damage = cmp.Or(c.Damage, fmt.Sprintf("the archive of partition %d lacks the segment after entry %d", head.Partition, c.reached))
		}
	}
	for _, timeline := range append(slices.Clone(head.Ancestors), head.Timeline) {
		if timeline.End.Position < position || timeline.End.Index <= c.reached {
			continue
		}
		segments, err := listNeeded(ctx, c.store, head.Partition, timeline, position)
		if err != nil {
			return err
		}
		for _, segment := range segments {
			if segment.last.Index <= c.reached || c.reached >= timeline.End.Index {
				continue
			}
			if err := c.follow(ctx, segment, timeline.End, noteGap); err != nil {
				return err
			}
		}
		if c.reached < timeline.End.Index {
			noteGap()
		}
		c.reached, position = timeline.End.Index, timeline.End.Position
	}
	if !c.isInterrupted {
		c.Until = head.CompleteUntil()
	}
	c.Until = max(manifest.Created, min(c.Until, head.CompleteUntil()))
	return nil
}

// follow advances over a segment or a pack, whose entries count up to the end of their timeline.
func (c *partitionCheck) follow(ctx context.Context, segment segmentName, end Mark, noteGap func()) error {
	latest, err := c.read(segment.String(), c.budget.ArchiveBytes, func() ([]span, error) {
		object, err := get(ctx, c.store, segment.String())
		if err != nil {
			return nil, err
		}
		c.budget.ArchiveBytes -= int64(len(object))
		return spansOf(object, segment.last.Index)
	})
	if err != nil {
		return err
	}
	if len(latest.spans) == 0 {
		c.Damage, c.isInterrupted = cmp.Or(c.Damage, latest.damage), true
	}
	for _, covered := range latest.spans {
		if covered.after > c.reached && c.reached < end.Index {
			noteGap()
		}
		c.reached = max(c.reached, covered.last)
	}
	c.reached = segment.last.Index
	if !c.isInterrupted {
		c.Until = min(segment.last.Time, end.Time)
	}
	return nil
}

// listNeeded lists the objects of a timeline that no pack has replaced, from the range of a position on.
func listNeeded(ctx context.Context, store backup.Store, partition int32, timeline Timeline, position int64) ([]segmentName, error) {
	first := position >> rangeBits
	ranges := make([][]segmentName, timeline.End.Position>>rangeBits-first+1)
	listing, ctx := errgroup.WithContext(ctx)
	listing.SetLimit(parallelListings)
	for i := range ranges {
		listing.Go(func() error {
			segments, err := listSegments(ctx, store, rangeFolder(partition, timeline.StartedAt, first+int64(i)))
			_, ranges[i] = splitAtPack(segments)
			return err
		})
	}
	err := listing.Wait()
	return slices.Concat(ranges...), err
}
