package archive_test

import (
	"errors"
	"testing"
	"time"

	"github.com/payhub/payhub/hub/internal/records/archive"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/testkit/opstest"
)

func TestAStoreThatLacksRecordsIsNotCurrent(t *testing.T) {
	store, err := ops.Open(t.Context(), opstest.NewFile(t))
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()
	changes := ops.NewChanges(1, 0)
	changes.Progress.Position, changes.Instances[7] = 1, &ops.InstanceChange{New: &ops.Instance{ProcessID: "payment-record"}}
	old := archive.New(store, time.Hour, time.Now)
	if err := errors.Join(store.Apply(t.Context(), changes), old.AwaitInstance(t.Context(), 7)); err != nil {
		t.Fatal(err)
	}
	if err := store.Skip(t.Context(), 1, 1, ops.Progress{Position: 5}, 4); err != nil {
		t.Fatal(err)
	}
	if err := old.AwaitInstance(t.Context(), 7); !errors.Is(err, archive.ErrUnavailable) {
		t.Errorf("with missing records: %v", err)
	}
}
