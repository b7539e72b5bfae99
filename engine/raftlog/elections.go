package raftlog

import (
	"time"

	"github.com/hashicorp/raft"
)

// On nodes that are starved of processor or disk a vote can take longer than a follower waits for its leader. Then
// every election is overtaken by the next one, and none is won. So the times grow with the time for which a majority
// is there and elects nobody, and are the usual ones again once a leader has lasted.
const (
	// electionGrowth is the most that times grow by.
	electionGrowth = 16
	// electionsLost is how many of the usual times go by before they grow: an election takes one to two of them, and
	// the first may well be split.
	electionsLost = 4
	// electionCalm is how many of the usual times a leader must last.
	electionCalm = 10
)

// electionPace says how long a replica waits for a leader, and for votes.
type electionPace struct {
	usual, now time.Duration
	losing     time.Time // since when a majority elects nobody; zero: it does not
	led        time.Time // since when there has been a leader; zero: there is none
}

// next is the time from now on. known: there is a leader; majority: enough others have answered lately to elect one.
// A replica that is alone, or in a minority, keeps to the usual time: it should vote quickly when others come.
func (p *electionPace) next(at time.Time, known, majority bool) time.Duration {
	switch {
	case known:
		if p.led.IsZero() {
			p.led = at
		}
		if at.Sub(p.led) >= electionCalm*p.usual {
			p.losing, p.now = time.Time{}, p.usual
		}
	case !majority:
		p.led, p.losing, p.now = time.Time{}, time.Time{}, p.usual
	default:
		p.led = time.Time{}
		if p.losing.IsZero() {
			p.losing = at
		}
		for p.now < electionGrowth*p.usual && at.Sub(p.losing) >= electionsLost*p.now {
			p.now *= 2
		}
	}
	return p.now
}

// paceElections keeps raft's times at the pace of its elections until the replica ends, and begins one when it is told that the
// leader's process has ended.
func (r *Replica) paceElections() {
	defer r.running.Done()
	usual := r.config.Heartbeat
	pace := electionPace{usual: usual, now: usual}
	tick := time.NewTicker(usual)
	defer tick.Stop()
	for {
		select {
		case <-r.stop:
			return
		case dead := <-r.transport.gone:
			r.succeed(dead)
			continue
		case <-tick.C:
		}
		at, rf := time.Now(), r.current()
		wanted := pace.next(at, r.Leader() != "", r.majorityAnswers(at.Add(-2*electionGrowth*usual)))
		if rf.State() == raft.Leader {
			wanted = usual // a leader's heartbeats come by it: those of others must not wait for them
		}
		if rf.ReloadableConfig().ElectionTimeout != wanted {
			if err := r.reconfigure(func(c *raft.ReloadableConfig) { c.HeartbeatTimeout, c.ElectionTimeout = wanted, wanted }); err != nil {
				r.node.opts.Logger.Error("the election timeout is unchanged", "partition", r.config.Partition, "error", err)
			}
		}
	}
}

// majorityAnswers tells whether a majority of the voters, this replica among them, has answered a request for a vote
// since a time, whatever the answer was.
func (r *Replica) majorityAnswers(since time.Time) bool {
	return r.majority(func(id raft.ServerID) bool { return r.transport.answered(id).After(since) })
}
