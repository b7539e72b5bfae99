package raftlog

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

// slowLink limits the rate at which a node receives. The sender's writes never block, as behind a large socket buffer.
type slowLink struct {
	net.Listener
	bitsPerSecond int
	packet        int         // the most bytes of one connection that queue ahead of another's
	frozen        atomic.Bool // nothing arrives, and no connection closes

	mu   sync.Mutex
	idle time.Time // when the queued packets have passed
}

func (l *slowLink) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	return &slowConn{Conn: c, link: l, packet: make([]byte, l.packet)}, err
}

type slowConn struct {
	net.Conn
	link    *slowLink
	packet  []byte
	arrived bytes.Reader
}

func (c *slowConn) Read(p []byte) (int, error) {
	for l := c.link; c.arrived.Len() == 0; {
		n, err := c.Conn.Read(c.packet)
		if err != nil {
			return 0, err
		}
		l.mu.Lock()
		wait := max(time.Until(l.idle), 0) + time.Duration(8*n)*time.Second/time.Duration(l.bitsPerSecond)
		l.idle = time.Now().Add(wait)
		l.mu.Unlock()
		time.Sleep(wait)
		if !l.frozen.Load() {
			c.arrived.Reset(c.packet[:n])
		}
	}
	return c.arrived.Read(p)
}

// joinBehind adds an empty member behind a slow link.
func (c *lan) joinBehind(link *slowLink) *member {
	m := c.open(c.t.TempDir())
	m.layer = c.network.layer(c.t, m.node.ServerID())
	link.Listener, m.layer.Listener = m.layer.Listener, link
	config := quiet()
	config.Transport = NewTransport(m.layer, nil)
	var err error
	m.Replica, err = m.node.OpenReplica(config)
	must(c.t, err)
	must(c.t, c.leader().AddNonvoter(m.node.ServerID()))
	return m
}

// putNoise commits rows that cannot be compressed.
func (c *lan) putNoise(rows, size int) {
	noise, value := rand.NewChaCha8([32]byte{}), make([]byte, size)
	for i := range rows {
		_, _ = noise.Read(value)
		c.put(fmt.Sprint("row", i), string(value))
	}
}

func TestAFollowerCatchesUpAtTheSpeedOfItsLink(t *testing.T) {
	for _, c := range []struct {
		name                                 string
		entries, size, bitsPerSecond, packet int
	}{
		{"8 MB at 20 Mbit", 32, 250_000, 20e6, 8 << 10},
		{"heartbeats queue behind entries", 32, 250_000, 20e6, 8 << 20},
		{"one entry takes 8 s", 1, 1e6, 1e6, 8 << 10},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				cluster := newLAN(t, 1, nil)
				defer cluster.stop()
				cluster.putNoise(c.entries, c.size)
				follower := cluster.joinBehind(&slowLink{bitsPerSecond: c.bitsPerSecond, packet: c.packet})
				time.Sleep(time.Duration(8*c.entries*c.size/c.bitsPerSecond+2) * time.Second)
				if _, behind := cluster.leader().CaughtUp(follower.node.ServerID()); behind > 0 {
					t.Errorf("the follower lacks %d entries", behind)
				}
			})
		})
	}
}

func TestCompactionWaitsForAFollowerThatCatchesUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newLAN(t, 1, func(c *ReplicaConfig) { c.Trailing, c.SnapshotInterval, c.Exporters = 2, 3*time.Second, []string{} })
		defer c.stop()
		write := func(seconds int) {
			for range seconds {
				c.put("key", "value")
				time.Sleep(time.Second)
			}
		}
		c.putNoise(5, 100_000)
		write(5)
		link := &slowLink{bitsPerSecond: 400e3, packet: 4 << 10} // the state takes 10 s
		follower, leader := c.joinBehind(link), c.leader()
		write(18)
		if _, behind := leader.CaughtUp(follower.node.ServerID()); behind > 0 {
			t.Errorf("the follower lacks %d entries", behind)
		}
		link.frozen.Store(true)
		write(10)
		if kept := bounds(t, leader.view); kept[1]-kept[0] > 5 {
			t.Errorf("entries %d to %d are kept for a silent follower", kept[0], kept[1])
		}
	})
}

func TestALongCallEndsWhenItsPeerFallsSilent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newLAN(t, 1, nil)
		defer c.stop()
		link := &slowLink{bitsPerSecond: 1e6, packet: 8 << 10}
		peer := voter(c.joinBehind(link))
		silentFrom := time.Now().Add(5 * time.Second)
		time.AfterFunc(time.Until(silentFrom), func() { link.frozen.Store(true) })
		request := &raft.AppendEntriesRequest{Entries: []*raft.Log{{Data: slices.Repeat([]byte{1}, 2<<20)}}}
		err := c.leader().config.Transport.AppendEntries(peer.ID, peer.Address, request, &raft.AppendEntriesResponse{})
		if now := time.Now(); err == nil || now.Before(silentFrom) || now.After(silentFrom.Add(transportTimeout)) {
			t.Errorf("the call ended %v after the peer fell silent: %v", now.Sub(silentFrom), err)
		}
	})
}

func TestALongCallDoesNotDelayALeadersStop(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newLAN(t, 1, nil)
		defer c.stop()
		c.putNoise(1, 2<<20)
		c.joinBehind(&slowLink{bitsPerSecond: 1e6, packet: 8 << 10})
		time.Sleep(3 * time.Second)
		late := time.AfterFunc(transportTimeout+time.Second, func() { t.Error("the leader waits for its call") })
		defer late.Stop()
		c.leader().stopMember(t)
	})
}

func TestAPartCommitsNothingBeyondItsOwnEntries(t *testing.T) {
	entries := []*raft.Log{{Index: 5, Term: 2, Data: make([]byte, appendBytes+1)}, {Index: 6, Term: 3}}
	part, rest := splitAppend(&raft.AppendEntriesRequest{PrevLogEntry: 4, PrevLogTerm: 1, Entries: entries, LeaderCommitIndex: 6})
	describe := func(r *raft.AppendEntriesRequest) string {
		return fmt.Sprintf("%d after %d/%d, commit %d", len(r.Entries), r.PrevLogEntry, r.PrevLogTerm, r.LeaderCommitIndex)
	}
	if got, want := describe(part)+"; "+describe(rest), "1 after 4/1, commit 5; 1 after 5/2, commit 6"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
