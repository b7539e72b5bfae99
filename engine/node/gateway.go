package node

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"sync/atomic"
	"time"

	"github.com/payhub/payhub/engine/cluster"
	"github.com/payhub/payhub/engine/cluster/gossip"
	"github.com/payhub/payhub/engine/cluster/placement"
	"github.com/payhub/payhub/engine/dataformat"
)

// GatewayConfig are the settings of a gateway alone.
type GatewayConfig struct {
	// ClusterID names the cluster; Zone is where the gateway stands, Program what runs.
	ClusterID, Zone string
	Program         Program
	// Network is how nodes are reached, and how they reach the gateway. It needs contact points: a gateway keeps
	// no addresses from one start to the next.
	Network *Network
	// GRPCAddress is where clients reach the gateway.
	GRPCAddress string
	// Fatal is called when the gateway can go on no longer.
	Fatal func(error)
	// Logger gets what an operator should know.
	Logger *slog.Logger
}

// Gateway is a member of a cluster that has no disk, no partitions and no vote: it takes the commands of its
// clients to the nodes, and the jobs of all partitions to its workers. For the nodes it is another process at each
// start. All methods may be called from many goroutines at once.
type Gateway struct {
	company
	reads   dataformat.Range
	known   atomic.Pointer[placement.Configuration]
	changed chan struct{} // there is a newer configuration
}

// OpenGateway joins a cluster as a gateway alone. It returns when it knows the cluster's partitions, which waits for
// the first node that belongs to one and for the raise of an old data format, or with the context's error.
func OpenGateway(ctx context.Context, c GatewayConfig) (*Gateway, error) {
	if len(c.Network.ContactPoints) == 0 {
		return nil, errors.Join(errors.New("a standalone gateway needs contact points (set engine.initialContactPoints to their gossip addresses)"),
			c.Network.Listener.Close(), c.Network.GossipSockets.Close())
	}
	c.Program.setDefaults()
	g := &Gateway{reads: c.Program.Formats, changed: make(chan struct{}, 1)}
	g.log = c.Logger
	g.self = gossip.Member{
		Node: gossip.NoNode, Generation: rand.Text()[:12], Zone: c.Zone, Version: c.Program.Zeebe, ClusterID: c.ClusterID, GRPCAddress: c.GRPCAddress,
	}
	g.router = cluster.NewRouter(cluster.Config{
		ClusterID: c.ClusterID, NodeID: cluster.NoNode, ServerID: g.self.ServerID(), Version: c.Program.Zeebe, Logger: c.Logger,
		Peers: g.peers, Dial: func(ctx context.Context, server string) (net.Conn, error) { return g.link.DialRPC(ctx, server) },
	})
	g.router.IgnoreLeaders(func(server string) bool { return isOfLostCluster(g.known.Load(), server) })
	err := g.join(ctx, entry{network: c.Network, program: c.Program, configured: g.heard, fatal: c.Fatal})
	if err == nil {
		err = g.awaitConfiguration(ctx)
	}
	if err != nil {
		return nil, errors.Join(err, g.Close())
	}
	return g, nil
}

// heard takes the cluster's configuration as gossip brings it. Calls of it come one after the other.
func (g *Gateway) heard(version uint64, document []byte) {
	if now := g.known.Load(); now != nil && version <= uint64(now.Version) {
		return
	}
	c, err := placement.Decode(document, g.reads)
	if err != nil {
		g.log.Error("rejected a cluster configuration from a node", "version", version, "error", err)
		return
	}
	g.configured(c)
	g.known.Store(c)
	g.reviewLeaders(c)
	wake(g.changed)
}

// awaitConfiguration waits for a configuration with a data format that this program writes, and logs from time to time what is missing.
func (g *Gateway) awaitConfiguration(ctx context.Context) error {
	say := time.NewTimer(formationFirst)
	defer say.Stop()
	for g.known.Load() == nil || mustRaise(g.known.Load()) {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-g.changed:
		case <-say.C:
			g.log.Warn("this gateway is waiting to join the cluster", "for", g.missing())
			say.Reset(formationSay)
		}
	}
	return nil
}

// missing says what a starting gateway waits for.
func (g *Gateway) missing() string {
	if c := g.known.Load(); c != nil {
		return fmt.Sprintf("the upgrade of every member: the cluster writes data format %d, and this version of payhub needs %d",
			c.Format, dataformat.OldestWritten)
	}
	if refused := g.talk.Load().Refused(); refused != "" {
		return refused
	}
	if seen := len(g.nodes()); seen > 0 {
		return fmt.Sprintf("the cluster to be formed: %d nodes are there", seen)
	}
	return "a first node, none was seen yet (start one, or correct engine.initialContactPoints)"
}

// Router takes commands to the cluster's partitions.
func (g *Gateway) Router() *cluster.Router { return g.router }

// AnyNode leaves it to Ask which node answers.
const AnyNode int32 = -1

// NodeIDs are the members of the cluster that gossip sees now, by their numbers.
func (g *Gateway) NodeIDs() []int32 {
	var ids []int32
	for _, m := range g.members() {
		ids = append(ids, m.Node)
	}
	slices.Sort(ids)
	return ids
}

// members are the nodes in sight that belong to the cluster: others wait to be added.
func (g *Gateway) members() []gossip.Member {
	now := g.known.Load()
	return slices.DeleteFunc(g.nodes(), func(m gossip.Member) bool {
		known, ok := now.Member(m.Node)
		return !ok || known.Generation != m.Generation
	})
}

// Ask makes a call at a node. AnyNode is the one that coordinates the cluster, and another one while nobody does. Errors:
// *RefusedError; the call may have been carried out when the node did not answer.
func (g *Gateway) Ask(ctx context.Context, id int32, name string, body []byte) ([]byte, error) {
	members, coordinator := g.members(), g.router.Leader(coordinatorPartition)
	at := slices.IndexFunc(members, func(m gossip.Member) bool {
		return m.Node == id || id == AnyNode && m.ServerID() == coordinator
	})
	switch {
	case len(members) == 0:
		return nil, refuse(FaultUnavailable, "this gateway sees no node of its cluster now (check the nodes and retry)")
	case at < 0 && id != AnyNode:
		return nil, refuse(FaultUnknown, "node %d is not seen by this gateway (there are %v)", id, g.NodeIDs())
	case at < 0:
		at = 0
	}
	answer, err := g.router.Calls().Call(ctx, members[at].ServerID(), name, body)
	if err != nil {
		return nil, refuse(FaultUnavailable, "this gateway forwarded the request to node %d, which did not respond: %v (check whether it was applied, and try again)",
			members[at].Node, err)
	}
	return answer, nil
}

// Ready is an error while the gateway has met no partition's leader: there is nobody then who could answer.
func (g *Gateway) Ready() error {
	for _, b := range g.router.Topology().Brokers {
		if slices.ContainsFunc(b.Partitions, func(p cluster.BrokerPartition) bool { return p.Role == cluster.Leader }) {
			return nil // it has said itself what partitions it has
		}
	}
	return fmt.Errorf("of %d known nodes, no partition leader has responded to this gateway (see its log for rejections)", len(g.nodes()))
}

// Close ends the gateway: commands under way end without an answer, jobs that no worker has received go back to
// their partitions.
func (g *Gateway) Close() error {
	g.router.Close()
	return errors.Join(g.leaveGossip(), g.closeLink())
}
