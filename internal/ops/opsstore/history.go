package opsstore

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/payhub/payhub/engine/export"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/internal/ops"
)

// Reached returns how far the store was when the exporter acknowledged with this metadata. Earlier releases kept none, which gives zero.
func Reached(metadata []byte) (reached ops.Progress) {
	_ = json.Unmarshal(metadata, &reached) // empty metadata is not JSON
	return reached
}

// checkHistory fails if the store's last record is not one of this log. A restored log reuses positions, so a store from before the
// restore would skip new records and list lost payments.
func checkHistory(ctx context.Context, c export.Context, stored ops.Progress) error {
	reached := Reached(c.Acknowledged.Metadata)
	if stored.Position == 0 || stored == reached {
		return nil
	}
	if stored.Position == reached.Position {
		return otherLog(stored)
	}
	// The log is retained from the acknowledgement on. A new exporter has none, and may find the record compacted.
	if stored.Position > c.Acknowledged.Record && c.Replay != nil {
		timestamp, known, err := c.Replay.TimeAt(ctx, stored.Position)
		switch {
		case err != nil:
			return err
		case known && timestamp == stored.Timestamp:
			return nil
		case known:
			return otherLog(stored)
		}
	}
	if c.Restored != nil && stored.Position > c.Restored.Position && stored.Timestamp < c.Restored.Time {
		return otherLog(stored)
	}
	return nil
}

// sameLog is an error if the store holds a record's position already, but from before the record came to be.
func sameLog(stored ops.Progress, r *record.Record) error {
	if r.Position > stored.Position || r.Timestamp <= stored.Timestamp {
		return nil
	}
	return otherLog(stored)
}

func otherLog(stored ops.Progress) error {
	message := fmt.Sprintf("operations store: it holds records of another log up to position %d, so it is not filled any further "+
		"(the engine was restored, replaced or set back: see docs/guides/operate/backup.md)", stored.Position)
	return &export.OtherLogError{Position: stored.Position, Time: stored.Timestamp, Message: message}
}
