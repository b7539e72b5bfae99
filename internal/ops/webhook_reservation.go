package ops

import (
	"context"
	"time"
)

// QueueHead is the state of a webhook's queue.
type QueueHead struct {
	Cursor string
	// DueAt is when the next delivery is due, and zero if none is pending.
	DueAt time.Time
	// ReservedUntil is zero unless another node works on the queue.
	ReservedUntil time.Time
}

// ReserveQueue returns the head of a queue, and reserves the queue for this node for at most a period unless another node has.
// A reservation only spares the others the same work. The queue is as correct when a node ignores it, as an earlier release does.
func ReserveQueue(ctx context.Context, q WebhookQueue, now time.Time, period time.Duration) (head QueueHead, err error) {
	if !q.Store.server { // A file has one node.
		head.Cursor, head.DueAt, err = q.Head(ctx)
		return head, err
	}
	// The holder renews after half of the period. A reservation that ends too late is from a clock that is ahead.
	const reserve = `UPDATE webhook_cursors SET node = ?, reserved_until = ? WHERE webhook = ?
		AND (reserved_until <= ? OR node = ? AND reserved_until <= ? OR reserved_until > ?)`
	node, at, length := q.Store.node, now.UnixMilli(), period.Milliseconds()
	write := script{lock: q.Webhook}
	write.add(reserve, node, at+length, q.Webhook, at, node, at+length/2, at+2*length)
	write.add(headQuery+", coalesce((SELECT reserved_until FROM webhook_cursors WHERE webhook = ? AND node <> ?), 0)",
		q.Webhook, q.Webhook, q.Webhook, node)
	var dueAt, reservedUntil int64
	err = q.Store.updateShared(ctx, write, func(r row) error { return r.Scan(&head.Cursor, &dueAt, &reservedUntil) })
	head.DueAt, head.ReservedUntil = timeUnlessZero(dueAt), timeUnlessZero(reservedUntil)
	return head, err
}

func timeUnlessZero(millis int64) time.Time {
	if millis <= 0 {
		return time.Time{}
	}
	return time.UnixMilli(millis)
}
