package verify

import (
	"container/heap"
	"context"
	"errors"
	"io"
)

// Source gives the items of one track in their order. After the last one the error is io.EOF. An item is valid
// until the next call.
type Source interface {
	Next(ctx context.Context) (*Item, error)
}

// Reading says which items of a sink are wanted.
type Reading struct {
	// Last is how many of the newest items of each stream or track are wanted, about; 0 is all.
	Last int64
	// Follow waits at the end for what comes, in place of io.EOF.
	Follow bool
	// Since lets a source leave out the items that were decided before this time, in ms since the epoch.
	Since int64
}

// Merge visits the items of all sources, the oldest first, so that those of one stream come nearly in the order
// in which they were sent, wherever the sink has put them. It holds one item of each source.
func Merge(ctx context.Context, sources []Source, visit func(*Item)) error {
	var waiting queue
	advance := func(source Source) error {
		item, err := source.Next(ctx)
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err == nil {
			heap.Push(&waiting, entry{item, source})
		}
		return err
	}
	for _, source := range sources {
		if err := advance(source); err != nil {
			return err
		}
	}
	for len(waiting) > 0 {
		next := heap.Pop(&waiting).(entry)
		visit(next.item)
		if err := advance(next.source); err != nil {
			return err
		}
	}
	return nil
}

type entry struct {
	item   *Item
	source Source
}

// queue is a heap of the first items of all sources.
type queue []entry

func (q queue) Len() int { return len(q) }

func (q queue) Less(i, j int) bool {
	a, b := q[i].item, q[j].item
	if a.Time != b.Time {
		return a.Time < b.Time
	}
	return a.Link.Sequence < b.Link.Sequence
}

func (q queue) Swap(i, j int) { q[i], q[j] = q[j], q[i] }

func (q *queue) Push(x any) { *q = append(*q, x.(entry)) }

func (q *queue) Pop() any {
	last := (*q)[len(*q)-1]
	*q = (*q)[:len(*q)-1]
	return last
}
