//go:build integration || slow

package node

import (
	"context"
	"io"
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/backup"
	"github.com/payhub/payhub/engine/core"
	"github.com/payhub/payhub/engine/partition"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/internal/testkit"
)

// delayingStore calls a function between the description of backup 1 and its checkpoint.
type delayingStore struct {
	backup.Store
	meanwhile func()
}

func (s *delayingStore) Put(ctx context.Context, name string, content io.ReadSeeker, size int64) error {
	if meanwhile := s.meanwhile; meanwhile != nil && strings.HasSuffix(name, "cluster.json") {
		s.meanwhile = nil
		meanwhile()
	}
	return s.Store.Put(ctx, name, content, size)
}

func expectOvertaken(t *testing.T, s backup.Status) {
	t.Helper()
	if s.State != backup.Failed || !strings.Contains(s.FailureReason, "partition 3 was added") {
		t.Errorf("the backup of %d partitions is %s: %s", len(s.Details), s.State, s.FailureReason)
	}
}

func TestABackupFailsIfPartitionsAreAddedBeforeItsCheckpoint(t *testing.T) {
	store := &delayingStore{Store: backup.Folder(t.TempDir())}
	w := newWorld(t, shape{nodes: 1, partitions: 2, factor: 1, change: func(c *Config) { c.Backups.Store = store }})
	store.meanwhile = func() { w.changed(0, Wish{Scale: &Scale{Partitions: 3}}) }
	if err := w.node(0).Backups().begin(t.Context(), requested{ID: 1}); err != nil {
		t.Fatal(err)
	}
	expectOvertaken(t, ended(t, w.node(0), 1))
	if s := backUp(t, w.node(0), 2); s.State != backup.Completed || len(s.Details) != 3 {
		t.Errorf("the next backup: %+v", s)
	}
}

// A home that takes its checkpoint late, for example after an election, may already have moved a payment to an added partition.
func TestABackupFailsIfAPaymentMovesToAPartitionThatItLacks(t *testing.T) {
	n := alone(t, t.TempDir(), 2, backup.Folder(t.TempDir()))
	defer close1(t, n)
	w := &world{t: t}
	w.deploy(n)
	w.create(n, 2)
	n.partition(2).Partition.Post(record.NewCommand(-1, record.CreatedOnceCreate, &record.CreatedOnce{
		TenantID: "t", IdempotencyKey: "k", BpmnProcessID: "work", Version: -1, Move: record.Move{Target: 3},
		Extras: record.CreateExtras{Rules: record.JournalRules{Steps: record.StepRules{JobTypePrefix: "work"}}},
	}))
	testkit.Eventually(t, "the payment is moving", func() bool {
		var found core.Lookup
		lookUp := func(m partition.Machine) {
			found = m.(*core.Core).Lookup(core.LookupRequest{TenantID: "t", IdempotencyKey: "k"})
		}
		return n.partition(2).Partition.Query(t.Context(), lookUp) == nil && found.State == record.InstanceMoving
	})
	expectOvertaken(t, backUp(t, n, 1))
}
