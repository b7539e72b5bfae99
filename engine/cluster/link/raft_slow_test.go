//go:build slow

package link_test

import (
	"errors"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/payhub/payhub/internal/testkit"
)

// write applies n entries of a size.
func write(t *testing.T, to *replica, n, size int) {
	t.Helper()
	for range n {
		if err := to.Apply(make([]byte, size), 5*time.Second).Error(); err != nil {
			t.Fatal(err)
		}
	}
}

// slow is a stream layer whose connections write little per second, as over a thin line, and that
// counts what is on its way.
type slow struct {
	raft.StreamLayer
	perSecond int
	longest   atomic.Int64
}

func (s *slow) Dial(address raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	c, err := s.StreamLayer.Dial(address, timeout)
	if err != nil {
		return nil, err
	}
	return &slowConn{Conn: c, layer: s}, nil
}

type slowConn struct {
	net.Conn
	layer *slow
	sent  int64
}

func (c *slowConn) Write(p []byte) (int, error) {
	time.Sleep(time.Duration(len(p)) * time.Second / time.Duration(c.layer.perSecond))
	n, err := c.Conn.Write(p)
	c.sent += int64(n)
	if c.sent > c.layer.longest.Load() {
		c.layer.longest.Store(c.sent)
	}
	return n, err
}

func TestHeartbeatsDoNotWaitBehindASnapshot(t *testing.T) {
	// This is a latency mark: any stall of 800 ms changes the leader.
	d := &directory{}
	nodes := []*node{start(t, d, identity(0)), start(t, d, identity(1))}
	replicas := group(t, 1, nodes...)
	leads := leader(t, replicas)
	const size = 4 << 20
	write(t, leads, 16, size/16)
	agree(t, size, replicas...)
	leads.stop() // both begin again over a thin line
	followed := others(replicas, leads)[0]
	followed.stop()
	lines := map[*replica]*slow{}
	for _, r := range replicas {
		lines[r] = &slow{StreamLayer: r.node.Raft(1), perSecond: 2 << 20}
		r.run(t, lines[r])
	}
	leads = leader(t, replicas)
	if err := leads.Snapshot().Error(); err != nil && !errors.Is(err, raft.ErrNothingNewToSnapshot) {
		t.Fatal(err)
	}
	write(t, leads, 5, 10) // the entries before the snapshot leave the log
	if err := leads.Snapshot().Error(); err != nil {
		t.Fatal(err)
	}

	late := newReplica(start(t, d, identity(2)), 1)
	late.run(t, late.node.Raft(1))
	term := leads.CurrentTerm()
	begin := time.Now()
	if err := leads.AddNonvoter("2-g2", "2-g2", 0, 5*time.Second).Error(); err != nil {
		t.Fatal(err)
	}
	written, longest := size+50, time.Duration(0)
	for late.state.size() < size {
		if time.Now().After(begin.Add(testkit.Timeout)) {
			t.Fatal("the snapshot did not arrive")
		}
		sent := time.Now()
		write(t, leads, 1, 1)
		written++
		longest = max(longest, time.Since(sent))
	}
	took := time.Since(begin)
	agree(t, written, append(replicas, late)...)
	if leads.CurrentTerm() != term || leads.State() != raft.Leader {
		t.Errorf("the leadership changed from term %d to %d", term, leads.CurrentTerm())
	}
	if sent := lines[leads].longest.Load(); sent < size || took < time.Second {
		t.Errorf("%d bytes went over one connection in %v: that was no snapshot over a thin line", sent, took)
	}
	if longest > took/2 { // behind the snapshot it would take as long as that
		t.Errorf("while the snapshot was sent, in %v, a write took %v", took, longest)
	}
	t.Logf("snapshot of %d bytes in %v; %d writes meanwhile, the slowest %v", size, took, written-size-50, longest)
}
