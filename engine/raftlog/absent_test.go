package raftlog

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

// oneByOne is a transport that sends entries in calls of their own, as the real one does.
type oneByOne struct {
	*raft.InmemTransport
	answered func() // is called before the sender has the answer
}

// AppendEntriesPipeline implements raft.Transport.
func (oneByOne) AppendEntriesPipeline(raft.ServerID, raft.ServerAddress) (raft.AppendPipeline, error) {
	return nil, raft.ErrPipelineReplicationNotSupported
}

// AppendEntries implements raft.Transport.
func (o oneByOne) AppendEntries(id raft.ServerID, to raft.ServerAddress, args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	defer o.answered()
	return o.InmemTransport.AppendEntries(id, to, args, resp)
}

// threeVoters have elected a leader.
func threeVoters(t *testing.T, answered func()) (b *bubble, leader *bubbleNode, followers []*bubbleNode) {
	b = votersOver(t, 3, 300*time.Millisecond, func(link *raft.InmemTransport) raft.Transport { return oneByOne{link, answered} })
	leader = b.elected(t)
	time.Sleep(time.Second)
	return b, leader, slices.DeleteFunc(slices.Clone(b.nodes), func(n *bubbleNode) bool { return n == leader })
}

// commit says how long a leader takes to commit a row.
func (n *bubbleNode) commit() time.Duration {
	began := time.Now()
	entry, rows := batch("key", "value")
	must(n.b.t, n.r.Propose(n.r.Term(), entry, rows))
	return time.Since(began)
}

func (n *bubbleNode) setCut(cut bool) {
	n.cut = cut
	n.b.connect()
}

func TestAFollowerThatIsBackMakesAMajorityAtOnce(t *testing.T) {
	for _, away := range []time.Duration{time.Second, 12 * time.Second, 25 * time.Second, time.Minute} {
		synctest.Test(t, func(t *testing.T) {
			b, leader, followers := threeVoters(t, func() {})
			defer b.end()
			followers[0].setCut(true)
			leader.commit()
			time.Sleep(away)
			followers[0].setCut(false)
			time.Sleep(300 * time.Millisecond)
			followers[1].setCut(true)
			if took := leader.commit(); took > 100*time.Millisecond {
				t.Errorf("away for %v: the next commit took %v", away, took)
			}
		})
	}
}

func TestLeadershipThatIsHandedToAnAbsentFollowerStays(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b, leader, followers := threeVoters(t, func() {})
		defer b.end()
		followers[0].setCut(true)
		leader.commit()
		for range 4 {
			time.Sleep(time.Second)
			if err := leader.r.TransferTo(followers[0].node.ServerID()); err == nil {
				t.Error("it was handed over")
			}
			if took := leader.commit(); took > 15*time.Second { // raft's longest rest, and not for as long as the follower is away
				t.Errorf("the next commit took %v", took)
			}
		}
	})
}
