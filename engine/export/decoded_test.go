package export

import (
	"errors"
	"testing"

	"github.com/payhub/payhub/engine/record"
)

func TestExportersShareOnlyTheBatchOfTheSameEntry(t *testing.T) {
	var batches DecodedBatches
	decode := func(index uint64) *record.Batch {
		batch, err := batches.decode(index, (&record.Batch{Now: int64(index)}).Append(nil))
		if err != nil || batch.Now != int64(index) {
			t.Fatalf("entry %d gave %+v and %v", index, batch, err)
		}
		return batch
	}
	first := decode(7)
	if decode(7) != first {
		t.Error("the entry was decoded twice")
	}
	if _, err := batches.decode(7+sharedEntries, []byte("damaged")); !errors.Is(err, record.ErrBatchDamaged) {
		t.Errorf("a damaged entry gave %v", err)
	}
	if decode(7+sharedEntries) == first {
		t.Error("two entries share a batch")
	}
	decode(7)
}
