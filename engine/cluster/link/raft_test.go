package link_test

import (
	"bytes"
	"fmt"
	"io"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/payhub/payhub/engine/cluster/link"
	"github.com/payhub/payhub/internal/testkit"
)

// ledger is a state machine that keeps what was applied.
type ledger struct {
	mu   sync.Mutex
	data []byte
}

func (l *ledger) Apply(entry *raft.Log) any {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.data = append(l.data, entry.Data...)
	return len(l.data)
}

func (l *ledger) Snapshot() (raft.FSMSnapshot, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return ledgerSnapshot(bytes.Clone(l.data)), nil
}

func (l *ledger) Restore(r io.ReadCloser) error {
	data, err := io.ReadAll(r)
	l.mu.Lock()
	defer l.mu.Unlock()
	l.data = data
	return err
}

func (l *ledger) size() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(l.data)
}

type ledgerSnapshot []byte

func (s ledgerSnapshot) Persist(sink raft.SnapshotSink) error {
	if _, err := sink.Write(s); err != nil {
		return err
	}
	return sink.Close()
}

func (ledgerSnapshot) Release() {}

// replica is one member of a Raft group over a link. Its stores outlive a stop.
type replica struct {
	*raft.Raft
	node      *node
	partition uint16
	state     *ledger
	store     *raft.InmemStore
	snapshots *raft.InmemSnapshotStore
}

func newReplica(n *node, partition uint16) *replica {
	return &replica{node: n, partition: partition, store: raft.NewInmemStore(), snapshots: raft.NewInmemSnapshotStore()}
}

// run starts the replica on a stream.
func (r *replica) run(t *testing.T, stream raft.StreamLayer) {
	t.Helper()
	config := raft.DefaultConfig()
	config.LocalID = raft.ServerID(r.node.id.ServerID())
	// Long enough for a busy machine, and well below the two seconds that the snapshot takes over a thin line.
	config.HeartbeatTimeout, config.ElectionTimeout = 900*time.Millisecond, 900*time.Millisecond
	config.LeaderLeaseTimeout, config.CommitTimeout = 800*time.Millisecond, 5*time.Millisecond
	config.TrailingLogs, config.Logger = 2, hclog.NewNullLogger()
	config.ShutdownOnRemove = false
	r.state = &ledger{}
	transport := raft.NewNetworkTransportWithConfig(&raft.NetworkTransportConfig{
		Stream: stream, MaxPool: 3, Timeout: 2 * time.Second, Logger: hclog.NewNullLogger(),
	})
	var err error
	if r.Raft, err = raft.NewRaft(config, r.state, r.store, r.store, r.snapshots, transport); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(r.stop)
}

// stop ends Raft and, as closing its transport does, its stream; twice is the same as once.
func (r *replica) stop() { _ = r.Shutdown().Error() }

// group starts a replica of a partition on each node.
func group(t *testing.T, partition uint16, nodes ...*node) (replicas []*replica) {
	t.Helper()
	var members raft.Configuration
	for _, n := range nodes {
		id := n.id.ServerID()
		members.Servers = append(members.Servers, raft.Server{ID: raft.ServerID(id), Address: raft.ServerAddress(id)})
		replicas = append(replicas, newReplica(n, partition))
	}
	for _, r := range replicas {
		r.run(t, r.node.Raft(partition))
		if err := r.BootstrapCluster(members).Error(); err != nil {
			t.Fatal(err)
		}
	}
	return replicas
}

// leader waits for a leader among replicas that knows that it is one.
func leader(t *testing.T, replicas []*replica) (leads *replica) {
	t.Helper()
	testkit.Eventually(t, "a leader", func() bool {
		for _, r := range replicas {
			if r.State() == raft.Leader && r.VerifyLeader().Error() == nil {
				leads = r
				return true
			}
		}
		return false
	})
	return leads
}

// writeUpTo writes entries of 10 bytes through whichever replica leads, until the state has a size.
func writeUpTo(t *testing.T, replicas []*replica, size int) {
	t.Helper()
	testkit.Succeeds(t, "the entries are applied", func() error {
		to := leader(t, replicas)
		err := to.Barrier(0).Error() // an entry of an earlier attempt may still be committed
		for err == nil && to.state.size() < size {
			err = to.Apply(make([]byte, 10), 0).Error()
		}
		return err
	})
}

// others is a list without one.
func others(replicas []*replica, without *replica) (rest []*replica) {
	for _, r := range replicas {
		if r != without {
			rest = append(rest, r)
		}
	}
	return rest
}

// agree waits until all replicas have applied so many bytes.
func agree(t *testing.T, size int, replicas ...*replica) {
	t.Helper()
	for _, r := range replicas {
		testkit.Eventually(t, fmt.Sprintf("%d bytes at %s", size, r.node.id.ServerID()), func() bool { return r.state.size() == size })
	}
}

func TestRaftElectsReplicatesAndSurvivesALeader(t *testing.T) {
	guarded(t, func(t *testing.T, guard func(int32) func(*link.Config)) {
		d := &directory{}
		nodes := []*node{start(t, d, identity(0), guard(0)), start(t, d, identity(1), guard(1)), start(t, d, identity(2), guard(2))}
		one, two := group(t, 1, nodes...), group(t, 2, nodes...) // several groups over the same links
		writeUpTo(t, one, 500)
		writeUpTo(t, two, 300)
		agree(t, 500, one...)
		agree(t, 300, two...)

		first := leader(t, one)
		first.node.CloseRaft(1) // the network of that replica goes, nothing else does
		rest := others(one, first)
		writeUpTo(t, rest, 600)
		agree(t, 600, rest...)
		writeUpTo(t, two, 400)
		agree(t, 400, two...)

		first.stop()
		first.run(t, first.node.Raft(1)) // reopened with its stores
		agree(t, 600, one...)
	})
}
