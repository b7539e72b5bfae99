package simhub

import (
	"container/heap"
	"time"
)

// queue are things to do, the earliest first; of those due at the same time the one that was put in first.
type queue struct {
	items items
	seq   int
}

type item struct {
	at  time.Time
	seq int
	do  func(now time.Time)
}

type items []item

func (q items) Len() int { return len(q) }
func (q items) Less(i, j int) bool {
	return q[i].at.Before(q[j].at) || q[i].at.Equal(q[j].at) && q[i].seq < q[j].seq
}
func (q items) Swap(i, j int) { q[i], q[j] = q[j], q[i] }
func (q *items) Push(x any)   { *q = append(*q, x.(item)) }
func (q *items) Pop() any {
	last := len(*q) - 1
	x := (*q)[last]
	(*q)[last] = item{}
	*q = (*q)[:last]
	return x
}

func (q *queue) push(at time.Time, do func(time.Time)) {
	q.seq++
	heap.Push(&q.items, item{at: at, seq: q.seq, do: do})
}

// pop takes the first thing if it is due.
func (q *queue) pop(now time.Time) (do func(time.Time), due bool) {
	if len(q.items) == 0 || q.items[0].at.After(now) {
		return nil, false
	}
	return heap.Pop(&q.items).(item).do, true
}

// next is when the first thing is due.
func (q *queue) next() (time.Time, bool) {
	if len(q.items) == 0 {
		return time.Time{}, false
	}
	return q.items[0].at, true
}
