package ops

import (
	"context"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
)

// WebhookEntry is the name of the journal entries that create, change or delete a webhook.
const WebhookEntry = "webhook"

// writeWebhookChanges copies those entries for the recovery after a restore.
func writeWebhookChanges(t *transaction, c *Changes) {
	for key, change := range c.Payments { // it has the entries of all journals
		for _, e := range change.Journal {
			if e.Kind == record.JournalClient && e.Name == WebhookEntry {
				t.exec("INSERT INTO webhook_changes (register, sequence, timestamp, entry) VALUES (?, ?, ?, ?) ON CONFLICT DO NOTHING",
					key, e.Sequence, e.At.UnixMilli(), string(e.Variables))
			}
		}
	}
}

// WebhookChanges returns the entries of all tenants' webhooks, each register's in order.
func (s *Store) WebhookChanges(ctx context.Context) (entries []sdk.JournalEntry, err error) {
	err = s.each(ctx, "SELECT sequence, timestamp, entry FROM webhook_changes ORDER BY register, sequence", nil, func(r row) error {
		e := sdk.JournalEntry{Kind: record.JournalClient, Name: WebhookEntry}
		var at int64
		err := r.Scan(&e.Sequence, &at, (*[]byte)(&e.Variables))
		e.At = time.UnixMilli(at)
		entries = append(entries, e)
		return err
	})
	return entries, err
}

// ForgetWebhook deletes the entries that have the address of a deleted webhook. The deletion stays, so that a recovery repeats it.
func (s *Store) ForgetWebhook(ctx context.Context, id string) error {
	return s.update(ctx, func(t *transaction) {
		t.exec(`DELETE FROM webhook_changes WHERE entry LIKE ? ESCAPE '!' AND entry NOT LIKE '%"deleted":true%'`,
			`%"id":"`+likeText(id)+`"%`)
	})
}
