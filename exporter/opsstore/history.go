package opsstore

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"

	"github.com/payhub/payhub/engine/export"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/hub/ops"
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
		known, same, err := findInLog(ctx, c.Replay, stored)
		switch {
		case err != nil:
			return err
		case same:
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

// findInLog reports whether the log has the store's last record. known is false if the log has been compacted past it.
func findInLog(ctx context.Context, replay export.Replay, stored ops.Progress) (known, same bool, err error) {
	known = true // a log that ends before the position has no such record
	err = replay(ctx, stored.Position-1, math.MaxInt64, func(r *record.Record) error {
		known = r.Position <= stored.Position
		same = known && r.Timestamp == stored.Timestamp
		return errFound
	})
	if errors.Is(err, errFound) {
		err = nil
	}
	return known, same, err
}

var errFound = errors.New("found")

// sameLog is an error if the store holds a record's position already, but from before the record came to be.
func sameLog(stored ops.Progress, r *record.Record) error {
	if r.Position > stored.Position || r.Timestamp <= stored.Timestamp {
		return nil
	}
	return otherLog(stored)
}

// OtherLog is in the failure of an exporter whose store belongs to another history. Failures reach other nodes as text.
const OtherLog = "it holds records of another log"

func otherLog(stored ops.Progress) error {
	return fmt.Errorf("operations store: "+OtherLog+" up to position %d, so it is not filled any further "+
		"(the engine was restored or replaced: docs/guides/operate/backup.md explains how to rewind the store)", stored.Position)
}
