package node

import (
	"context"
	"fmt"
	"net"
	"path/filepath"
	"slices"

	"github.com/hashicorp/raft"

	"github.com/payhub/payhub/engine/cluster"
	"github.com/payhub/payhub/engine/cluster/gossip"
	"github.com/payhub/payhub/engine/cluster/link"
)

// peersName is the file with the addresses at which other nodes were last seen.
const peersName = "peers.json"

// routing are the settings of the router.
func (n *Node) routing() cluster.Config {
	host, port := splitAddress(n.config.GRPCAddress)
	c := cluster.Config{
		ClusterID: n.config.Cluster.ID, NodeID: n.config.ID, ServerID: string(n.log.ServerID()), Version: n.config.Program.Zeebe,
		ClusterSize: int32(n.config.Cluster.Size), ReplicationFactor: int32(n.config.Cluster.Factor), Host: host, Port: port,
		Partitions: int32(n.config.Cluster.Partitions), MessagePartitions: int32(n.config.Cluster.Partitions), Logger: n.config.Logger,
	}
	if !n.config.single() {
		c.Peers, c.Tell, c.Replica = n.peers, n.tell, n.replicaHealth
		c.Dial = func(ctx context.Context, server string) (net.Conn, error) { return n.link.DialRPC(ctx, server) }
	}
	return c
}

// introduce says who this node is.
func (n *Node) introduce() {
	n.company.log = n.config.Logger
	n.company.self = gossip.Member{
		Node: n.config.ID, Generation: n.generation(), Zone: n.config.Zone, Version: n.config.Program.Zeebe,
		ClusterID: n.config.Cluster.ID, GRPCAddress: n.config.GRPCAddress,
	}
	n.router = cluster.NewRouter(n.routing())
	n.router.IgnoreLeaders(func(server string) bool { return isOfLostCluster(n.configuration(), server) })
}

// connect opens the connections to other nodes and joins gossip.
func (n *Node) connect(ctx context.Context) error {
	return n.join(ctx, entry{
		network: n.config.Network, program: n.config.Program, peersFile: filepath.Join(n.config.Data, peersName),
		accept: n.accept, gone: n.gone, configured: n.heard, calls: n.handlers(), now: n.config.Now, fatal: n.config.Fatal,
	})
}

// gone tells this node's partitions that the process of another node has ended.
func (n *Node) gone(server string) {
	for _, h := range n.Hosted() {
		h.Replica.Gone(raft.ServerID(server))
	}
}

// accept refuses nodes that do not belong here; the reason goes to them too.
func (n *Node) accept(peer link.Identity) error {
	c := n.configuration()
	if c != nil && peer.Format < c.Format {
		return fmt.Errorf("the cluster writes data format %d, and %s runs payhub %s, which reads %d at most: start it with payhub %s or a newer one",
			c.Format, peer.ServerID(), peer.Version, peer.Format, n.config.Program.Version)
	}
	if peer.Gateway() {
		return nil // it has no data that could differ
	}
	if peer.Node == n.config.ID {
		return fmt.Errorf("node %d is this node: each node needs an engine.nodeId of its own", peer.Node)
	}
	if c == nil {
		return nil
	}
	if slices.Contains(c.Abandoned, peer.ServerID()) {
		return fmt.Errorf("the cluster was recovered without %s: its data must not come back (start it again: it sets its data aside and starts empty)",
			peer.ServerID())
	}
	if m, ok := c.Member(peer.Node); ok && m.Generation != peer.Generation && n.seen(peer.Node, m.Generation) {
		return fmt.Errorf("node %d is up with the disk it is known by: a second process must not use its engine.nodeId", peer.Node)
	}
	return nil
}

// handlers are what nodes may ask of this one, by name.
func (n *Node) handlers() map[string]handler {
	return map[string]handler{
		backupCreate: n.backups.answerCreate, backupWorking: n.backups.answerWorking,
		manageRebalance: n.rebalanceHere, manageDisk: n.answerDisk,
		manageExporting: n.exportingHere, manageKeepLog: n.keepLogHere, manageExporter: n.exporterHere, manageExporters: n.exportersHere,
		managePauses: n.pausesHere,
		recoverLook:  n.look, recoverAdopt: n.adoptRecovered, recoverStop: n.stopCopy, recoverAlone: n.goOnAlone, recoverForget: n.forgetCopy,
		manageStanding: n.standing, manageRenew: n.coordinator.renew,
		manageChange: n.coordinator.plan, manageCancel: n.coordinator.cancel, manageStatus: n.coordinator.status,
		manageKeys: n.answerKeys, manageHash: n.hashes, manageDiffers: n.differs,
		manageJoin: n.admit, manageLeave: n.leave, manageMembers: n.members,
	}
}

// ask calls a node, which may be this one.
func (n *Node) ask(ctx context.Context, server, name string, body []byte) ([]byte, error) {
	if server == string(n.log.ServerID()) {
		return n.handlers()[name](ctx, server, body)
	}
	return n.router.Calls().Call(ctx, server, name, body)
}
