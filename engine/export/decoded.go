package export

import (
	"sync"
	"weak"

	"github.com/payhub/payhub/engine/record"
)

// sharedEntries is how many log entries one exporter may be behind another and still use its batches.
const sharedEntries = 1024

// DecodedBatches lets the exporters of a partition decode each log entry once. It holds weak pointers, so it keeps no batch in memory.
// It is safe for concurrent use.
type DecodedBatches [sharedEntries]struct {
	mu    sync.Mutex
	index uint64
	batch weak.Pointer[record.Batch]
}

// decode returns the batch of a committed entry. The caller must not change it.
func (d *DecodedBatches) decode(index uint64, entry []byte) (*record.Batch, error) {
	slot := &d[index%sharedEntries]
	slot.mu.Lock()
	defer slot.mu.Unlock()
	batch := slot.batch.Value()
	if batch != nil && slot.index == index {
		return batch, nil
	}
	batch, err := record.DecodeBatch(entry)
	if err != nil {
		return nil, err
	}
	slot.index, slot.batch = index, weak.Make(batch)
	return batch, nil
}
