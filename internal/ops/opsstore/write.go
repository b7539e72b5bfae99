package opsstore

import (
	"context"
	"errors"
	"log/slog"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment/entry"
)

// writer writes records of one partition to the store.
type writer struct {
	store     *ops.Store
	partition int32
	log       *slog.Logger
}

// write stores records and advances stored, also if it fails after some of them. A record that the database can never
// accept is found by bisection and skipped: otherwise it would block all later ones.
func (w writer) write(ctx context.Context, stored *ops.Progress, records []*record.Record, topics *ops.TopicProgress) error {
	changes := project(w.partition, stored.Position, records)
	changes.Topics = topics
	err := w.store.Apply(ctx, changes)
	if unstorable(err) {
		if half := len(records) / 2; half > 0 {
			if err := w.write(ctx, stored, records[:half], nil); err != nil {
				return err
			}
			return w.write(ctx, stored, records[half:], topics)
		}
		cause, r, empty := err, records[0], ops.NewChanges(w.partition, stored.Position)
		empty.Progress, empty.Topics = changes.Progress, topics
		if entry.IsRecord(r) {
			if err := ops.NewEventLog(w.store).NoteGap(ctx, w.partition, r.Position); err != nil {
				return err
			}
		}
		if err = w.store.Apply(ctx, empty); err == nil {
			w.log.Error("the operations store rejects a record, which is skipped; lists lack its change until the store is rebuilt",
				"partition", w.partition, "position", r.Position, "key", r.Key, "valueType", r.ValueType.String(), "error", cause)
		}
	}
	if err == nil {
		*stored = changes.Progress
	}
	return err
}

// unstorable reports whether PostgreSQL rejected a value: SQLSTATE class 22 (data exception) or 54 (program limit exceeded).
func unstorable(err error) bool {
	var rejected *pgconn.PgError
	return errors.As(err, &rejected) && (strings.HasPrefix(rejected.Code, "22") || strings.HasPrefix(rejected.Code, "54"))
}
