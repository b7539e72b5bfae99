package opsstore

import (
	"encoding/json"
	"slices"

	"github.com/payhub/payhub/engine/record"
)

// ReadRecord reads an exported record for the store. A value type or intent that only a newer version knows is no
// error: the record keeps its position and time, and Accept rejects it. Nor is a payment event.
func ReadRecord(text []byte) (r record.Record, partition int32, err error) {
	if r, partition, err = record.ReadEnvelope(text); err == nil {
		return r, partition, nil
	}
	var e struct {
		PartitionID         int32
		Position, Timestamp int64
		ValueType, Intent   string
		LogPosition         int64 `json:"logposition,string"` // of a payment event
	}
	if json.Unmarshal(text, &e) != nil || e.PartitionID <= 0 || e.ValueType == "" && e.LogPosition == 0 {
		return r, 0, err
	}
	types := record.ValueTypes()
	if i := slices.IndexFunc(types, func(t record.ValueType) bool { return t.String() == e.ValueType }); i >= 0 {
		if _, known := types[i].IntentNamed(e.Intent); known {
			return r, 0, err
		}
	}
	return record.Record{Type: record.Command, Position: max(e.Position, e.LogPosition), Timestamp: e.Timestamp}, e.PartitionID, nil
}
