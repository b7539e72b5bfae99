package logarchive

import (
	"context"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/payhub/payhub/engine/backup"
)

const (
	// headRetention is how long a head outlives the one that follows it. A listing is not atomic, and could otherwise miss both.
	headRetention = time.Minute
	// orphanAge is the age from which a node deletes the superseded heads of another node, which may be gone.
	orphanAge = 5 * time.Minute
)

// HeadExpiry deletes superseded heads. Each node deletes its own, because the coordinator may run a release that does not know them.
type HeadExpiry struct {
	Store backup.Store
	Node  int32
}

// Run keeps the last head of each timeline, and the heads of earlier releases, whose nodes overwrite them.
func (e HeadExpiry) Run(ctx context.Context, now time.Time) error {
	names, err := e.Store.List(ctx, headsFolder)
	if err != nil {
		return err
	}
	byTimeline := map[headName][]headName{}
	for _, name := range names {
		if head, ok := parseHeadName(name); ok && now.Sub(time.UnixMilli(head.writtenAt)) >= headRetention {
			timeline := headName{partition: head.partition, timeline: head.timeline}
			byTimeline[timeline] = append(byTimeline[timeline], head)
		}
	}
	var timelines errgroup.Group
	for _, heads := range byTimeline {
		timelines.Go(func() error { return e.keepNewest(ctx, heads, now) })
	}
	return timelines.Wait()
}

func (e HeadExpiry) keepNewest(ctx context.Context, heads []headName, now time.Time) error {
	newest := slices.MaxFunc(heads, headName.compare)
	superseded := slices.DeleteFunc(heads, func(head headName) bool {
		isLeftToItsNode := head.node != e.Node && now.Sub(time.UnixMilli(head.writtenAt)) < orphanAge
		return head == newest || isLeftToItsNode
	})
	if len(superseded) == 0 {
		return nil
	}
	if _, err := readHead(ctx, e.Store, newest.String()); err != nil { // A damaged head supersedes nothing.
		return err
	}
	return deleteAll(ctx, e.Store, superseded)
}
