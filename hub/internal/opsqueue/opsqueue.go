// Package opsqueue has what a webhook's sender needs of the operations store beyond its released API.
package opsqueue

import (
	"context"
	"time"
)

// Head is the state of a webhook's queue.
type Head struct {
	Cursor string
	// DueAt is when the next delivery is due, and zero if none is pending.
	DueAt time.Time
	// ReservedUntil is zero unless another node works on the queue.
	ReservedUntil time.Time
}

// Reserve returns the head of an ops.WebhookQueue, and reserves the queue for this node for at most a period unless another node has.
// A reservation only spares the others the same work. The queue is as correct when a node ignores it, as an earlier release does.
// Package ops sets it.
var Reserve func(ctx context.Context, queue any, now time.Time, period time.Duration) (Head, error)
