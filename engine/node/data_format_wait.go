package node

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/hashicorp/raft"

	"github.com/payhub/payhub/engine/cluster/placement"
	"github.com/payhub/payhub/engine/dataformat"
	"github.com/payhub/payhub/internal/platform/retry"
)

// raiseRetry is the interval at which a waiting member checks whether all members are upgraded.
const raiseRetry = 250 * time.Millisecond

// mustRaise reports whether a cluster writes a data format at which this program executes no commands.
func mustRaise(c *placement.Configuration) bool { return c.Format < dataformat.OldestWritten }

// AwaitsRaise is an error while the cluster's data format is below [dataformat.OldestWritten]. It says what the operator has to do.
// The node then replicates, votes and serves membership changes, but writes nothing that the release before could not read.
func (n *Node) AwaitsRaise() error {
	c := n.configuration()
	if !mustRaise(c) {
		return nil
	}
	blocker := ""
	if err := n.raiseBlocker.Load(); err != nil {
		blocker = fmt.Sprintf(" It waits because %v.", *err)
	}
	return fmt.Errorf("the cluster writes data format %d, and this version of payhub executes no commands below format %d.%s "+
		"Upgrade every node and gateway, and the cluster raises its format by itself; until then you can roll back. "+
		"If a node is lost for good, run payhub cluster replace, or payhub cluster scale --remove; without a quorum, payhub cluster recover",
		c.Format, dataformat.OldestWritten, blocker)
}

// raiseWhenUpgraded raises a data format that this program does not write, as soon as every process of the cluster reads a newer one.
func (n *Node) raiseWhenUpgraded() {
	defer n.tasks.Done()
	for mustRaise(n.configuration()) {
		if err := n.requestRaise(); err != nil {
			n.raiseBlocker.Store(&err)
		} else {
			n.raiseBlocker.Store(nil)
		}
		if !retry.Sleep(n.ctx, raiseRetry) {
			return
		}
	}
}

// requestRaise checks the members before it calls the coordinator, which may run an old release and would raise to a format of its own.
func (n *Node) requestRaise() error {
	if older := n.notUpgraded(); len(older) > 0 {
		n.transferLeadership(older)
		return fmt.Errorf("these run an older version: %s", strings.Join(older, ", "))
	}
	c := n.configuration()
	if absent := n.absent(); len(absent) > 0 {
		return fmt.Errorf("these nodes are down: %s", strings.Join(absent, ", "))
	}
	if c.Change != nil {
		return fmt.Errorf("change %d is in progress (payhub cluster status, payhub cluster cancel)", c.Change.ID)
	}
	if format, err := n.readByAll(c); err != nil || format < dataformat.OldestWritten {
		return err
	}
	_, err := n.Change(n.ctx, Wish{RaiseFormat: true}, false)
	return err
}

// notUpgraded lists the server ids of the running processes that cannot read [dataformat.OldestWritten].
func (n *Node) notUpgraded() (servers []string) {
	for _, m := range n.everyone() {
		if m.ServerID() == string(n.log.ServerID()) {
			continue
		}
		ctx, cancel := context.WithTimeout(n.ctx, probeTime)
		peer, err := n.link.Probe(ctx, m.NodeAddress)
		cancel()
		if err == nil && peer.Format < dataformat.OldestWritten {
			servers = append(servers, m.ServerID())
		}
	}
	return servers
}

// transferLeadership gives the partitions that this node leads to nodes that still execute commands, so that upgrading one node by
// mistake stalls no partition.
func (n *Node) transferLeadership(servers []string) {
	for _, h := range n.Hosted() {
		for _, server := range servers {
			to := raft.ServerID(server)
			if !h.Partition.Leads() || !h.Replica.Voter(to) {
				continue
			}
			if caughtUp, _ := h.Replica.CaughtUp(to); caughtUp && h.Replica.TransferTo(to) == nil {
				break
			}
		}
	}
}
