package raftlog

import (
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"github.com/payhub/payhub/engine/internal/storage"
)

// slowVotes is a transport on which votes take a while, and everything else does not.
type slowVotes struct {
	*raft.InmemTransport
	takes func() time.Duration
}

// RequestVote implements raft.Transport.
func (s slowVotes) RequestVote(id raft.ServerID, target raft.ServerAddress, args *raft.RequestVoteRequest, resp *raft.RequestVoteResponse) error {
	time.Sleep(s.takes())
	return s.InmemTransport.RequestVote(id, target, args, resp)
}

// RequestPreVote implements raft.WithPreVote.
func (s slowVotes) RequestPreVote(id raft.ServerID, target raft.ServerAddress, args *raft.RequestPreVoteRequest, resp *raft.RequestPreVoteResponse) error {
	time.Sleep(s.takes())
	return s.InmemTransport.RequestPreVote(id, target, args, resp)
}

// TestElectionsAreWonAlthoughVotesTakeLongerThanTheHeartbeat has votes that take up to six heartbeats of 300 ms, with which
// elections at the usual times overtake each other for ever; with these, thousands of elections took 53 s at most. It cuts off
// each leader, and times are the usual ones again when votes are quick.
func TestElectionsAreWonAlthoughVotesTakeLongerThanTheHeartbeat(t *testing.T) {
	for _, slow := range []time.Duration{0, 400 * time.Millisecond, time.Second, 1800 * time.Millisecond} {
		t.Run(fmt.Sprint(slow), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { electUnder(t, slow) })
		})
	}
}

func electUnder(t *testing.T, slow time.Duration) {
	var takes atomic.Int64 // nanoseconds
	takes.Store(int64(slow))
	b := voters(t, 3, 300*time.Millisecond, func() time.Duration { return time.Duration(takes.Load()) })
	began := time.Now()
	for round := range 3 {
		leader := b.elected(t)
		t.Logf("votes of %v, round %d: a leader after %v", slow, round, time.Since(began))
		time.Sleep(time.Second)
		leader.cut = true
		b.connect()
		began = time.Now()
		for leader.r.Leader() == leader.node.ServerID() {
			time.Sleep(time.Millisecond)
		}
		leader.cut = false
		b.connect()
	}
	takes.Store(0)
	b.elected(t)
	time.Sleep(30 * time.Second)
	for _, n := range b.nodes {
		if c := n.r.Raft().ReloadableConfig(); c.ElectionTimeout != 300*time.Millisecond || c.HeartbeatTimeout != c.ElectionTimeout {
			t.Errorf("node %d: times of %v after 30 s with a leader", n.number, c.ElectionTimeout)
		}
	}
	b.end()
}

// voters are a cluster in simulated time that proposes nothing, and whose votes take a while.
func voters(t *testing.T, size int, heartbeat time.Duration, takes func() time.Duration) *bubble {
	return votersOver(t, size, heartbeat, func(link *raft.InmemTransport) raft.Transport { return slowVotes{link, takes} })
}

// votersOver are a cluster in simulated time that proposes nothing, over transports of the test's making.
func votersOver(t *testing.T, size int, heartbeat time.Duration, over func(*raft.InmemTransport) raft.Transport) *bubble {
	b := &bubble{t: t, links: map[raft.ServerAddress]*raft.InmemTransport{}}
	var voters []raft.Server
	for i := range size {
		n := &bubbleNode{b: b, number: i, dir: t.TempDir(), files: newFaultDisk(), states: storage.NewMemoryDisk()}
		n.openNode()
		b.nodes = append(b.nodes, n)
		voters = append(voters, raft.Server{ID: n.node.ServerID(), Address: n.address()})
	}
	for _, n := range b.nodes {
		address, link := raft.NewInmemTransport(n.address())
		b.links[address] = link
		var err error
		n.r, err = n.node.OpenReplica(ReplicaConfig{
			Partition: 1, Transport: over(link), Voters: voters, Heartbeat: heartbeat,
			OpenState: func(dir string) (State, error) { return n.states.Open(dir) },
		})
		must(t, err)
		b.connect()
	}
	return b
}

// end closes all members.
func (b *bubble) end() {
	for _, n := range b.nodes {
		must(b.t, n.r.Close())
		must(b.t, n.node.Close())
	}
}

// elected waits for a member that leads, as a majority confirms, and is not among those left out.
func (b *bubble) elected(t *testing.T, but ...*bubbleNode) *bubbleNode {
	t.Helper()
	for end := time.Now().Add(2 * time.Minute); time.Now().Before(end); time.Sleep(time.Millisecond) {
		for _, n := range b.nodes {
			if !slices.Contains(but, n) && n.r.Raft().State() == raft.Leader && n.r.Raft().VerifyLeader().Error() == nil {
				return n
			}
		}
	}
	t.Fatal("nobody was elected within two minutes")
	return nil
}

func TestTheTimeForElectionsGrowsWhileAMajorityElectsNobody(t *testing.T) {
	const usual = 300 * time.Millisecond
	at := time.Unix(0, 0)
	p := electionPace{usual: usual, now: usual}
	for _, c := range []struct {
		what            string
		after           time.Duration
		known, majority bool
		want            time.Duration
	}{
		{"a leader", 0, true, true, usual},
		{"alone", time.Minute, false, false, usual},
		{"a majority that elects nobody yet", time.Hour, false, true, usual},
		{"for four elections", 1200 * time.Millisecond, false, true, 2 * usual},
		{"for eight", 1200 * time.Millisecond, false, true, 4 * usual},
		{"a leader that has just come", 0, true, true, 4 * usual},
		{"and went", time.Second, false, true, 4 * usual},
		{"for very long", time.Hour, false, true, 16 * usual},
		{"a leader again", 0, true, true, 16 * usual},
		{"that lasts", 3 * time.Second, true, true, usual},
		{"a new loss", time.Minute, false, true, usual},
		{"for four elections", 1200 * time.Millisecond, false, true, 2 * usual},
		{"alone", time.Millisecond, false, false, usual},
	} {
		at = at.Add(c.after)
		if got := p.next(at, c.known, c.majority); got != c.want {
			t.Errorf("%s: %v, not %v", c.what, got, c.want)
		}
	}
}
