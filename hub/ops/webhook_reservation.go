package ops

import (
	"context"
	"time"

	"github.com/payhub/payhub/hub/internal/opsqueue"
)

func init() {
	opsqueue.Reserve = func(ctx context.Context, queue any, now time.Time, period time.Duration) (opsqueue.Head, error) {
		return reserveQueue(ctx, queue.(WebhookQueue), now, period)
	}
}

// reserveQueue implements [opsqueue.Reserve].
func reserveQueue(ctx context.Context, q WebhookQueue, now time.Time, period time.Duration) (head opsqueue.Head, err error) {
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
