package raftlog

import (
	"io"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

// Settings of a transport. A connection carries one call at a time, so the pool has one for
// heartbeats, one for entries, one for votes and one for a state on its way.
const (
	transportPool    = 4
	transportTimeout = 2 * time.Second
	// One parcel of entries is under way per follower, in a call of its own: a partition proposes one entry at a time, so
	// raft's pipelining would gain nothing, and its sender can wait for ever for a receiver that has gone.
	transportFlights = 1
)

// NewTransport connects the replicas of one partition over a stream layer. A call fails after 2 s without
// a response, and a state gets that time per 256 KiB. A large call gets longer while its peer responds to others. The replica closes it.
func NewTransport(layer raft.StreamLayer, logger hclog.Logger) *raft.NetworkTransport {
	if logger == nil {
		logger = hclog.NewNullLogger()
	}
	layer = &renewingLayer{StreamLayer: layer, calls: map[*renewingConn]bool{}}
	return raft.NewNetworkTransportWithConfig(&raft.NetworkTransportConfig{
		Stream: layer, Logger: logger, MaxPool: transportPool, MaxRPCsInFlight: transportFlights,
		Timeout: transportTimeout, MsgpackUseNewTimeFormat: true,
	})
}

// watched is a transport that remembers how far the log of each follower surely agrees with the
// leader's. Raft may be stopped and started again on it, so it does not close with raft.
type watched struct {
	raft.Transport
	raft.WithPreVote
	gone chan raft.ServerID // a leader whose process has ended

	replicates func(id raft.ServerID, term uint64) bool // see Replica.replicates
	calls      atomic.Uint64                            // numbers the calls with entries or a heartbeat as they begin
	hurried    signal
	beat       time.Duration // raft's shortest pause between two heartbeats
	confirming atomic.Int32  // counts the calls of Replica.Confirm that wait for heartbeats

	mu        sync.Mutex
	followers map[raft.ServerID]match
	voters    map[raft.ServerID]time.Time // when each last answered a request for a vote
}

// match is what a follower has acknowledged in a term of the leader.
type match struct {
	term, index uint64
	call        uint64    // the newest that it has answered
	heard       time.Time // when it last responded
	fed         time.Time // when it last accepted entries
	installing  uint64    // the index of the newest state that was sent to it
}

// transport is what a replica needs of one: votes are asked for before a term is begun, so that a
// member that was away does not disturb the others when it comes back.
type transport interface {
	raft.Transport
	raft.WithPreVote
}

func watch(t transport, replicates func(raft.ServerID, uint64) bool, beat time.Duration) *watched {
	return &watched{
		Transport: t, WithPreVote: t, gone: make(chan raft.ServerID, 1), replicates: replicates, beat: beat,
		followers: map[raft.ServerID]match{}, voters: map[raft.ServerID]time.Time{},
	}
}

// AppendEntries sends entries or a heartbeat. The first answer in a term to a call with entries
// proves that the logs agree up to there; from then on the follower's log only grows along the
// leader's, so that the end it tells with each heartbeat is known to agree too.
func (w *watched) AppendEntries(id raft.ServerID, target raft.ServerAddress, args *raft.AppendEntriesRequest,
	resp *raft.AppendEntriesResponse,
) error {
	call := w.calls.Add(1)
	sent := args.PrevLogEntry + uint64(len(args.Entries)) // 0 for a heartbeat
	// Raft sends heartbeats until its last call to a follower returns. Those of a former leader would keep renewing that call, and
	// keep the follower from electing another.
	if sent == 0 && !w.replicates(id, args.Term) {
		return raft.ErrNotLeader
	}
	if sent == 0 && w.needsNoHeartbeat(id, args.Term) {
		resp.Term, resp.Success = args.Term, true
		return nil
	}
	err := w.appendInParts(id, target, args, resp)
	if err != nil && sent > 0 {
		w.awaitReturn(id, args.Term)
	}
	if err != nil || !resp.Success {
		return err
	}
	if sent == 0 && w.matched(id, args.Term) > 0 {
		sent = resp.LastLog
	}
	news := match{term: args.Term, index: sent, call: call, heard: time.Now()}
	if len(args.Entries) > 0 {
		news.fed = news.heard
	}
	w.agrees(id, news)
	return nil
}

// InstallSnapshot sends a state, with which a follower's log agrees up to its index.
func (w *watched) InstallSnapshot(id raft.ServerID, target raft.ServerAddress, args *raft.InstallSnapshotRequest,
	resp *raft.InstallSnapshotResponse, data io.Reader,
) error {
	w.agrees(id, match{term: args.Term, installing: args.LastLogIndex})
	err := w.Transport.InstallSnapshot(id, target, args, resp, data)
	if err != nil {
		w.awaitReturn(id, args.Term)
	} else if resp.Success {
		w.agrees(id, match{term: args.Term, index: args.LastLogIndex})
	}
	return err
}

// RequestVote asks for a vote.
func (w *watched) RequestVote(id raft.ServerID, target raft.ServerAddress, args *raft.RequestVoteRequest, resp *raft.RequestVoteResponse) error {
	return w.asked(id, w.Transport.RequestVote(id, target, args, resp))
}

// RequestPreVote asks whether a vote would be given.
func (w *watched) RequestPreVote(id raft.ServerID, target raft.ServerAddress, args *raft.RequestPreVoteRequest, resp *raft.RequestPreVoteResponse) error {
	return w.asked(id, w.WithPreVote.RequestPreVote(id, target, args, resp))
}

// asked notes when a voter has answered.
func (w *watched) asked(id raft.ServerID, err error) error {
	if err == nil {
		w.mu.Lock()
		w.voters[id] = time.Now()
		w.mu.Unlock()
	}
	return err
}

// answered is when a voter last answered.
func (w *watched) answered(id raft.ServerID) time.Time {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.voters[id]
}

// agrees notes what a follower has acknowledged. A late answer of an earlier term changes nothing.
func (w *watched) agrees(id raft.ServerID, news match) {
	w.mu.Lock()
	defer w.mu.Unlock()
	switch known := w.followers[id]; {
	case news.term > known.term:
		w.followers[id] = news
	case news.term == known.term:
		known.index, known.call = max(known.index, news.index), max(known.call, news.call)
		known.installing = max(known.installing, news.installing)
		if news.heard.After(known.heard) {
			known.heard = news.heard
		}
		if news.fed.After(known.fed) {
			known.fed = news.fed
		}
		w.followers[id] = known
	}
}

// followed tells whether a follower has accepted the leader of a term in a call that began after the one with a number.
func (w *watched) followed(id raft.ServerID, term, after uint64) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	m := w.followers[id]
	return m.term == term && m.call > after
}

// forget drops what is known of a follower.
func (w *watched) forget(id raft.ServerID) {
	w.mu.Lock()
	defer w.mu.Unlock()
	delete(w.followers, id)
}

// matched is the index up to which a follower's log surely agrees in a term, 0 if nothing is known.
func (w *watched) matched(id raft.ServerID, term uint64) uint64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	if m := w.followers[id]; m.term == term {
		return m.index
	}
	return 0
}

// close closes the transport under the watch, and its connections to others; those from others are
// the stream layer's.
func (w *watched) close() error {
	if c, ok := w.Transport.(interface{ CloseStreams() }); ok {
		c.CloseStreams()
	}
	if c, ok := w.Transport.(raft.WithClose); ok {
		return c.Close()
	}
	return nil
}
