package node

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/payhub/payhub/engine/cluster/link"
	"github.com/payhub/payhub/engine/cluster/placement"
)

// readByAll is the newest data format that every process of the cluster reads, gateways alone included. All are asked, and nodes that
// are down refuse it: nobody knows what they run when they come back.
func (n *Node) readByAll(now *placement.Configuration) (int, error) {
	if absent := n.absent(); len(absent) > 0 {
		return 0, refuse(FaultConflict, "%s cannot be queried for its data formats: start it, or remove it from the cluster", strings.Join(absent, ", "))
	}
	ctx, cancel := context.WithTimeout(n.ctx, operationCall)
	defer cancel()
	newest := n.config.Program.Formats.Newest
	oldest := link.Identity{Node: n.config.ID, Generation: n.generation(), Version: n.config.Program.Version, Format: newest}
	for _, m := range n.everyone() {
		if m.ServerID() == string(n.log.ServerID()) {
			continue
		}
		peer, err := n.link.Probe(ctx, m.NodeAddress)
		if err != nil {
			return 0, refuse(FaultUnavailable, "%s did not report its data formats: %v (try again)", m.ServerID(), err)
		}
		newest = max(newest, peer.Format)
		if peer.Format < oldest.Format {
			oldest = peer
		}
	}
	if oldest.Format <= now.Format && newest > now.Format {
		return 0, refuse(FaultConflict, "%s runs payhub %s, which reads data format %d at most: upgrade it first", oldest.ServerID(), oldest.Version, oldest.Format)
	}
	return oldest.Format, nil
}

// announceFormat has every member store the configuration that raises the data format. From then on its data folder refuses programs
// that cannot read the new one, so that data may come to it.
func (n *Node) announceFormat(ctx context.Context, c *placement.Configuration) error {
	ctx, cancel := context.WithTimeout(ctx, operationCall)
	defer cancel()
	for _, m := range c.Members {
		if _, err := n.ask(ctx, m.ServerID(), recoverAdopt, c.Encode()); err != nil {
			return fmt.Errorf("%s does not know yet that the data format is being raised: %w", m.ServerID(), err)
		}
	}
	return nil
}

// logPendingRaise reminds the operator of the last step of an upgrade.
func (n *Node) logPendingRaise() {
	if c, newest := n.configuration(), n.config.Program.Formats.Newest; !mustRaise(c) && c.Format < newest {
		n.config.Logger.Warn("the features of the newest data format are off: run payhub cluster raise-format once no rollback is planned",
			"format", c.Format, "newest", newest)
	}
}

// raiseAlone is Change for a node that is a cluster of its own: there is nobody to ask.
func (n *Node) raiseAlone(dryRun bool) (p Planned, err error) {
	at := time.Now().UnixMilli()
	p.Now = n.configuration()
	p.Next, err = placement.Plan(p.Now, placement.Raise{Format: n.config.Program.Formats.Newest, Program: n.config.Program.Version}, at)
	if err != nil || dryRun || p.Next == p.Now {
		return p, err
	}
	raised, err := p.Next.Complete(0, at)
	if err != nil {
		return p, err
	}
	return p, n.adopt(raised)
}
