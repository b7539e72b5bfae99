package ops

import (
	"context"
	"encoding/json"
	"errors"
	"time"
)

// The states of a [WebhookDelivery].
const (
	DeliveryPending   = "pending"
	DeliverySucceeded = "succeeded"
	DeliveryFailed    = "failed"
)

// DeliveriesInTrouble is a filter of [WebhookQueue.List]: the failed deliveries, and the pending ones whose attempts have failed so far.
const DeliveriesInTrouble = "in trouble"

// WebhookDelivery is one event on its way to one webhook.
type WebhookDelivery struct {
	EventID string          `json:"id"`
	Event   json.RawMessage `json:"event"`
	State   string          `json:"state"`
	// Failures counts the failed attempts since the delivery was queued or resent.
	Failures int              `json:"-"`
	Attempts []WebhookAttempt `json:"attempts"`
	// At is the time of the event. DueAt is that of the next attempt, or of the last one unless the delivery is pending.
	At    time.Time `json:"-"`
	DueAt time.Time `json:"-"`
	// Scope identifies the accounts that Event was rendered for. It is empty for all of a tenant's, and if an earlier release queued it.
	Scope string `json:"-"`
	// TraceParent is the trace that each attempt continues, or empty.
	TraceParent string `json:"-"`
}

// WebhookAttempt is one request to a receiver. Error is empty if it succeeded.
type WebhookAttempt struct {
	At     time.Time `json:"at"`
	Status int       `json:"status,omitempty"`
	Error  string    `json:"error,omitempty"`
}

// WebhookQueue has one webhook's cursor in the event feed, and its deliveries. Several nodes may work on it at once.
type WebhookQueue struct {
	Store           *Store
	Tenant, Webhook string
}

// WebhookQueues lists the queues that were opened and not dropped.
func (s *Store) WebhookQueues(ctx context.Context) (queues []WebhookQueue, err error) {
	err = s.each(ctx, "SELECT tenant, webhook FROM webhook_cursors", nil, func(r row) error {
		q := WebhookQueue{Store: s}
		err := r.Scan(&q.Tenant, &q.Webhook)
		queues = append(queues, q)
		return err
	})
	return queues, err
}

// DueWebhooks returns the ids of the webhooks that have a delivery to attempt at a time.
func (s *Store) DueWebhooks(ctx context.Context, now time.Time) (ids []string, err error) {
	const query = `SELECT webhook FROM webhook_cursors AS c
		WHERE (SELECT min(due_at) FROM webhook_deliveries AS d WHERE d.webhook = c.webhook AND state = 'pending') <= ?`
	err = s.each(ctx, query, []any{now.UnixMilli()}, func(r row) error {
		var id string
		err := r.Scan(&id)
		ids = append(ids, id)
		return err
	})
	return ids, err
}

// Open creates the queue with an empty cursor, unless it exists.
func (q WebhookQueue) Open(ctx context.Context) error {
	return q.Store.update(ctx, func(t *transaction) {
		t.exec("INSERT INTO webhook_cursors (webhook, tenant, next) VALUES (?, ?, '') ON CONFLICT DO NOTHING", q.Webhook, q.Tenant)
	})
}

const headQuery = `SELECT coalesce((SELECT next FROM webhook_cursors WHERE webhook = ?), ''),
	coalesce((SELECT min(due_at) FROM webhook_deliveries WHERE webhook = ? AND state = 'pending'), 0)`

// Head returns the cursor, and when the next delivery is due; zero if none is pending.
func (q WebhookQueue) Head(ctx context.Context) (cursor string, dueAt time.Time, err error) {
	var millis int64
	err = q.Store.one(ctx, headQuery, []any{q.Webhook, q.Webhook}, func(r row) error { return r.Scan(&cursor, &millis) })
	return cursor, timeUnlessZero(millis), err
}

// WebhookClaim is the input of [WebhookQueue.Claim].
type WebhookClaim struct {
	// New are the events between the cursors From and To. They are dropped if another node has moved the cursor.
	From, To string
	New      []WebhookDelivery
	// Up to Limit deliveries that are due at Now are leased until LeaseEnd.
	Now, LeaseEnd time.Time
	Limit         int
}

const deliveryColumns = "event_id, event, state, failures, attempts, event_at, due_at, scope, trace"

// Claim queues new events, moves the cursor and leases deliveries, in one transaction. Those with the fewest failures go first, so
// events that a receiver always rejects block no others.
func (q WebhookQueue) Claim(ctx context.Context, c WebhookClaim) (leased []WebhookDelivery, err error) {
	const (
		lock = `INSERT INTO webhook_cursors (webhook, tenant, next) VALUES (?, ?, '')
			ON CONFLICT (webhook) DO UPDATE SET tenant = excluded.tenant`
		enqueue = "INSERT INTO webhook_deliveries (webhook, " + deliveryColumns + `)
			SELECT webhook, ?, ?, 'pending', 0, '[]', ?, ?, ?, ? FROM webhook_cursors WHERE webhook = ? AND next = ? ON CONFLICT DO NOTHING`
		lease = `UPDATE webhook_deliveries SET due_at = ? WHERE webhook = ? AND event_id IN (SELECT event_id FROM webhook_deliveries
			WHERE webhook = ? AND state = 'pending' AND due_at <= ? ORDER BY failures, due_at, event_at LIMIT ?) RETURNING ` + deliveryColumns
	)
	write := script{lock: q.Webhook}
	write.add(lock, q.Webhook, q.Tenant)
	for _, d := range c.New {
		write.add(enqueue, d.EventID, string(d.Event), d.At.UnixMilli(), c.Now.UnixMilli(), d.Scope, d.TraceParent, q.Webhook, c.From)
	}
	write.add("UPDATE webhook_cursors SET next = ? WHERE webhook = ? AND next = ?", c.To, q.Webhook, c.From)
	write.add(lease, c.LeaseEnd.UnixMilli(), q.Webhook, q.Webhook, c.Now.UnixMilli(), c.Limit)
	err = q.Store.updateShared(ctx, write, collectDeliveries(&leased))
	return leased, err
}

func collectDeliveries(into *[]WebhookDelivery) func(row) error {
	return func(r row) error {
		var d WebhookDelivery
		var event, attempts []byte
		var at, dueAt int64
		err := r.Scan(&d.EventID, &event, &d.State, &d.Failures, &attempts, &at, &dueAt, &d.Scope, &d.TraceParent)
		err = errors.Join(err, json.Unmarshal(attempts, &d.Attempts))
		d.Event, d.At, d.DueAt = event, time.UnixMilli(at).UTC(), time.UnixMilli(dueAt).UTC()
		*into = append(*into, d)
		return err
	}
}

// Finish stores the results of leased deliveries, except those that were resent or leased again since.
func (q WebhookQueue) Finish(ctx context.Context, leaseEnd time.Time, deliveries []WebhookDelivery) error {
	const finish = `UPDATE webhook_deliveries SET state = ?, failures = ?, attempts = ?, due_at = ?
		WHERE webhook = ? AND event_id = ? AND due_at = ?`
	write := script{lock: q.Webhook}
	write.add("UPDATE webhook_cursors SET tenant = tenant WHERE webhook = ?", q.Webhook)
	for _, d := range deliveries {
		attempts, err := json.Marshal(d.Attempts)
		if err != nil {
			return err
		}
		write.add(finish, d.State, d.Failures, string(attempts), d.DueAt.UnixMilli(), q.Webhook, d.EventID, leaseEnd.UnixMilli())
	}
	return q.Store.updateShared(ctx, write, func(row) error { return nil })
}

// Resend makes a delivery due, whatever its state. It returns [ErrNotFound] for an unknown event.
func (q WebhookQueue) Resend(ctx context.Context, eventID string, now time.Time) (WebhookDelivery, error) {
	const resend = "UPDATE webhook_deliveries SET state = 'pending', failures = 0, due_at = ? WHERE webhook = ? AND event_id = ? RETURNING "
	var found []WebhookDelivery
	err := q.Store.update(ctx, func(t *transaction) {
		t.each(resend+deliveryColumns, []any{now.UnixMilli(), q.Webhook, eventID}, collectDeliveries(&found))
	})
	switch {
	case err != nil:
		return WebhookDelivery{}, err
	case len(found) == 0:
		return WebhookDelivery{}, ErrNotFound
	}
	return found[0], nil
}

// List returns deliveries, the newest event first. state may be empty, and after is nil for the first page.
func (q WebhookQueue) List(ctx context.Context, state string, after *WebhookDelivery, limit int) (found []WebhookDelivery, err error) {
	query, args := "SELECT "+deliveryColumns+" FROM webhook_deliveries WHERE webhook = ?", []any{q.Webhook}
	switch state {
	case "":
	case DeliveriesInTrouble:
		query += " AND (state = 'failed' OR state = 'pending' AND failures > 0)"
	default:
		query, args = query+" AND state = ?", append(args, state)
	}
	if after != nil {
		query, args = query+" AND (event_at, event_id) < (?, ?)", append(args, after.At.UnixMilli(), after.EventID)
	}
	err = q.Store.each(ctx, query+" ORDER BY event_at DESC, event_id DESC LIMIT ?", append(args, limit), collectDeliveries(&found))
	return found, err
}

// Of returns the delivery of an event, or none.
func (q WebhookQueue) Of(ctx context.Context, eventID string) (found []WebhookDelivery, err error) {
	const query = "SELECT " + deliveryColumns + " FROM webhook_deliveries WHERE webhook = ? AND event_id = ?"
	err = q.Store.each(ctx, query, []any{q.Webhook, eventID}, collectDeliveries(&found))
	return found, err
}

// Prune deletes the deliveries that ended before a time.
func (q WebhookQueue) Prune(ctx context.Context, before time.Time) error {
	return q.delete(ctx, " AND state IN ('succeeded', 'failed') AND due_at < ?", before.UnixMilli())
}

// PrunePending deletes the pending deliveries that have been due since before a time, as those of a paused webhook are.
func (q WebhookQueue) PrunePending(ctx context.Context, before time.Time) error {
	return q.delete(ctx, " AND state = 'pending' AND due_at < ?", before.UnixMilli())
}

// Drop deletes the queue.
func (q WebhookQueue) Drop(ctx context.Context) error {
	if err := q.delete(ctx, ""); err != nil {
		return err
	}
	return q.Store.update(ctx, func(t *transaction) { t.exec("DELETE FROM webhook_cursors WHERE webhook = ?", q.Webhook) })
}

// delete works in small transactions, because in a file the exporter waits for each.
func (q WebhookQueue) delete(ctx context.Context, condition string, args ...any) error {
	first := "SELECT 1 FROM webhook_deliveries WHERE webhook = ?" + condition + " LIMIT 1"
	err := q.Store.one(ctx, first, append([]any{q.Webhook}, args...), func(row) error { return nil })
	if errors.Is(err, ErrNotFound) { // an idle webhook costs no write
		return nil
	}
	deletion := "DELETE FROM webhook_deliveries WHERE webhook = ? AND event_id IN " +
		"(SELECT event_id FROM webhook_deliveries WHERE webhook = ?" + condition + " LIMIT ?) RETURNING 1"
	args = append(append([]any{q.Webhook, q.Webhook}, args...), retentionStep)
	for {
		n := 0
		err := q.Store.updateAside(ctx, func(t *transaction) {
			t.each(deletion, args, func(row) error { n++; return nil })
		})
		if err != nil || n < retentionStep {
			return err
		}
	}
}
