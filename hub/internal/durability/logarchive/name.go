package logarchive

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/payhub/payhub/engine/backup"
)

const packSuffix = ".pack"

// segmentName names an object with entries.
type segmentName struct {
	partition int32
	timeline  int64
	// last is its last entry, without the hash.
	last Mark
	// isPack is true if it has all segments of its range up to that entry.
	isPack bool
}

func rangeFolder(partition int32, timeline, number int64) string {
	return fmt.Sprintf("archive/%d/%d/%012d/", partition, timeline, number)
}

func (n segmentName) String() string {
	folder := rangeFolder(n.partition, n.timeline, n.last.Position>>rangeBits)
	name := fmt.Sprintf("%s%020d-%020d-%013d", folder, n.last.Position, n.last.Index, n.last.Time)
	if n.isPack {
		return name + packSuffix
	}
	return name
}

// parseSegmentName accepts a name only if it prints as it was read.
func parseSegmentName(name string) (n segmentName, ok bool) {
	var number int64
	_, err := fmt.Sscanf(name, "archive/%d/%d/%d/%d-%d-%d", &n.partition, &n.timeline, &number, &n.last.Position, &n.last.Index, &n.last.Time)
	n.isPack = strings.HasSuffix(name, packSuffix)
	return n, err == nil && n.String() == name
}

// listSegments returns the segments and packs in a folder, and no other object. Those of one timeline are in the order of their entries.
func listSegments(ctx context.Context, store backup.Store, folder string) (segments []segmentName, err error) {
	names, err := store.List(ctx, folder)
	for _, name := range names {
		if segment, ok := parseSegmentName(name); ok {
			segments = append(segments, segment)
		}
	}
	return segments, err
}

// splitAtPack divides a range into the objects that its newest pack has replaced, and those that a reader needs.
func splitAtPack(segments []segmentName) (replaced, needed []segmentName) {
	for i, segment := range slices.Backward(segments) {
		if segment.isPack {
			return segments[:i], segments[i:]
		}
	}
	return nil, segments
}

const (
	// headPattern begins a file's name with a letter, because the expiry of an earlier release deletes each that begins with numbers.
	headPattern = headsFolder + "p%d-%d/h%013d-%d-%d.json"
	// countdownFrom turns a head's time into a countdown, so that the newest heads come first in their folder. In a versioned bucket
	// each deleted head leaves a marker, and SeaweedFS lists nothing of a folder that follows a whole page of those.
	countdownFrom = 9_999_999_999_999
)

// headName has all that orders heads, so a reader gets only the newest.
type headName struct {
	partition, node     int32
	timeline, writtenAt int64
	index               uint64
}

func (h Head) name(node int32) headName {
	return headName{partition: h.Partition, node: node, timeline: h.StartedAt, writtenAt: h.WrittenAt, index: h.End.Index}
}

func (n headName) String() string {
	return fmt.Sprintf(headPattern, n.partition, n.timeline, countdownFrom-n.writtenAt, n.index, n.node)
}

// parseHeadName accepts a name only if it prints as it was read.
func parseHeadName(name string) (n headName, ok bool) {
	var countdown int64
	_, err := fmt.Sscanf(name, headPattern, &n.partition, &n.timeline, &countdown, &n.index, &n.node)
	n.writtenAt = countdownFrom - countdown
	return n, err == nil && n.String() == name
}

// compare orders the heads of a partition. The index counts before the time, because a deposed leader may still write for a moment.
func (n headName) compare(other headName) int {
	return cmp.Or(
		cmp.Compare(n.timeline, other.timeline), cmp.Compare(n.index, other.index), cmp.Compare(n.writtenAt, other.writtenAt),
		cmp.Compare(n.node, other.node),
	)
}
