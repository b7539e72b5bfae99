package opsstore_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/export"
	"github.com/payhub/payhub/internal/ops/opsstore"
	"github.com/payhub/payhub/internal/testkit/opstest"
)

// While Kafka fills the store, the engine's exporter acknowledges records when they are there, and not before; it says why they do not come.
func TestRecordsAreAcknowledgedWhenTheyHaveComeThroughKafka(t *testing.T) {
	store := open(t, opstest.NewFile(t))
	defer store.Close()
	records, asked, away := many(20), 0, errors.New("no broker answers")
	e := opsstore.NewArrivals(store, func() error {
		switch asked++; asked {
		case 1:
			return away
		case 3: // it has waited, and now the records come
			send(t, store, records, atEnd(records))
		}
		return nil
	})
	if err := errors.Join(e.Configure(export.Context{ID: opsstore.ID, Partition: 1}), e.Open(t.Context())); err != nil {
		t.Fatal(err)
	}
	for i := range records {
		if opsstore.Accept(&records[i]) {
			if err := e.Export(t.Context(), &records[i]); err != nil {
				t.Fatal(err)
			}
		}
	}
	if _, err := e.Flush(t.Context()); !errors.Is(err, away) {
		t.Errorf("while nothing comes: %v", err)
	}
	if _, err := e.Flush(t.Context()); err != nil || asked != 3 {
		t.Errorf("when all is there: %v, asked %d times", err, asked)
	}
	younger := records[0]
	younger.Timestamp = records[len(records)-1].Timestamp + 1
	if err := e.Export(t.Context(), &younger); err == nil || !strings.Contains(err.Error(), "records of another log") {
		t.Errorf("a record of another log: %v", err)
	}
}
