package node

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/payhub/payhub/engine/cluster"
	"github.com/payhub/payhub/engine/cluster/gossip"
	"github.com/payhub/payhub/engine/cluster/link"
	"github.com/payhub/payhub/engine/cluster/placement"
	"github.com/payhub/payhub/internal/platform/certificate"
)

// Network is how a node and the others reach each other.
type Network struct {
	// ContactPoints are gossip addresses of nodes to join.
	ContactPoints []string
	// Listener takes connections of other nodes; Advertise is where they reach it, "" the bound address.
	Listener  net.Listener
	Advertise string
	// GossipSockets are those of gossip, GossipAdvertise is where others reach them, "" the bound address.
	GossipSockets   *gossip.Sockets
	GossipAdvertise string
	// TLS proves nodes to each other; nil: plain connections. Secret does without certificates.
	TLS    *certificate.Source
	Secret string
	// GossipKeys encrypt gossip, the first is used to send; none: plain.
	GossipKeys [][]byte
	// ReadGossipKeys gives the keys as the configuration says now, for their rotation; nil: it cannot be read again.
	ReadGossipKeys func() ([][]byte, error)
	// Calls are further calls that the process serves to other nodes from the moment it joins, by name. from is the
	// caller's server id.
	Calls map[string]func(ctx context.Context, from string, body []byte) ([]byte, error)
}

// company is a process among the others of its cluster, a node or a gateway alone: its connections, gossip, and
// the router over both. Its zero value is alone.
type company struct {
	self   gossip.Member
	keys   func() ([][]byte, error) // Network.ReadGossipKeys
	log    *slog.Logger
	router *cluster.Router
	link   *link.Link                    // nil where it is alone for good
	talk   atomic.Pointer[gossip.Gossip] // nil until it has joined

	meeting   sync.Mutex
	addresses map[string]string // of nodes by server id, as last seen

	serving sync.WaitGroup // what others are answered by, until the link is closed
}

// entry is what it takes to join.
type entry struct {
	network   *Network
	program   Program
	peersFile string // "": none
	accept    func(link.Identity) error
	gone      func(serverID string) // is told of nodes whose process has ended; nil: it does not matter
	// configured takes the cluster's configuration when gossip brings one.
	configured func(version uint64, document []byte)
	calls      map[string]handler
	now        func() time.Time // the wall clock; nil: time.Now
	fatal      func(error)
}

// handler answers a call of another node, from is its server id.
type handler func(ctx context.Context, from string, body []byte) ([]byte, error)

// join opens the connections to other nodes and joins gossip.
func (c *company) join(ctx context.Context, e entry) error {
	var secret []byte
	if e.network.Secret != "" {
		secret = []byte(e.network.Secret)
	}
	c.addresses = map[string]string{}
	var err error
	c.link, err = link.Open(link.Config{
		Listener: e.network.Listener, Secret: secret, TLS: e.network.TLS, Logger: c.log,
		Self: link.Identity{
			ClusterID: c.self.ClusterID, Node: c.self.Node, Generation: c.self.Generation, Version: e.program.Version, Format: e.program.Formats.Newest,
		},
		Resolve: c.resolve, Accept: e.accept, Gone: e.gone, Now: e.now,
	})
	if err != nil {
		return err
	}
	c.keys = e.network.ReadGossipKeys
	c.router.Calls().Handle(manageKeys, c.answerKeys)
	for name, h := range e.calls {
		c.router.Calls().Handle(name, h)
	}
	for name, h := range e.network.Calls {
		c.router.Calls().Handle(name, h)
	}
	c.serving.Add(1)
	go func() {
		defer c.serving.Done()
		if err := c.router.Serve(c.link.RPC()); err != nil {
			e.fatal(fmt.Errorf("requests from other nodes are no longer served: %w", err))
		}
	}()
	if c.self.NodeAddress = e.network.Advertise; c.self.NodeAddress == "" {
		c.self.NodeAddress = e.network.Listener.Addr().String()
	}
	talk, err := gossip.Join(ctx, gossip.Config{
		Self: c.self, Sockets: e.network.GossipSockets, Advertise: e.network.GossipAdvertise,
		ContactPoints: e.network.ContactPoints, Keys: e.network.GossipKeys, PeersFile: e.peersFile, Logger: c.log,
		Changed: c.membersChanged, Fact: func(name string, version uint64, body []byte) { c.fact(e, name, version, body) },
	})
	if err != nil {
		return err
	}
	c.talk.Store(talk)
	c.membersChanged()
	return nil
}

// fact takes what gossip spreads: the cluster's configuration, or who leads a partition.
func (c *company) fact(e entry, name string, version uint64, body []byte) {
	if name == configurationFact {
		e.configured(version, body)
		return
	}
	if id, ok := strings.CutPrefix(name, "leader."); ok {
		if partition, err := strconv.ParseInt(id, 10, 32); err == nil {
			c.router.Announced(int32(partition), version, string(body))
		}
	}
}

// everyone is who gossip sees now, gateways alone and this process included; nobody before it has joined.
func (c *company) everyone() []gossip.Member {
	if g := c.talk.Load(); g != nil {
		return g.Members()
	}
	return nil
}

// nodes are those that gossip sees now, without gateways alone.
func (c *company) nodes() []gossip.Member {
	return slices.DeleteFunc(c.everyone(), gossip.Member.Gateway)
}

// seen tells whether gossip sees a node with a generation now.
func (c *company) seen(id int32, generation string) bool {
	return includes(c.nodes(), id, generation)
}

func includes(nodes []gossip.Member, id int32, generation string) bool {
	return slices.ContainsFunc(nodes, func(m gossip.Member) bool { return m.Node == id && m.Generation == generation })
}

// resolve finds the address of a node by its name in Raft: where it was last seen. Gossip may take a
// busy node for dead; whether it answers shows when it is called.
func (c *company) resolve(server string) (string, error) {
	c.meeting.Lock()
	defer c.meeting.Unlock()
	if address, ok := c.addresses[server]; ok {
		return address, nil
	}
	return "", fmt.Errorf("node %s was not seen yet", server)
}

// peers are the other processes that are alive now.
func (c *company) peers() []cluster.Peer {
	var list []cluster.Peer
	for _, m := range c.everyone() {
		if m.ServerID() == c.self.ServerID() {
			continue
		}
		host, port := splitAddress(m.GRPCAddress)
		list = append(list, cluster.Peer{ServerID: m.ServerID(), NodeID: m.Node, Host: host, Port: port, Version: m.Version})
	}
	return list
}

// tell makes a fact known to everyone.
func (c *company) tell(name string, version uint64, body []byte) {
	if g := c.talk.Load(); g != nil {
		g.Tell(name, version, body)
	}
}

// membersChanged is called by gossip when a node came or went.
func (c *company) membersChanged() {
	everyone := c.everyone()
	c.meeting.Lock()
	for _, m := range everyone {
		c.addresses[m.ServerID()] = m.NodeAddress
	}
	for server := range c.addresses { // a gateway alone never comes back under its name
		if strings.HasPrefix(server, "gateway-") && !slices.ContainsFunc(everyone, func(m gossip.Member) bool { return m.ServerID() == server }) {
			delete(c.addresses, server)
		}
	}
	c.meeting.Unlock()
	c.router.MembersChanged()
}

// configured tells the router what the cluster's configuration is.
func (c *company) configured(now *placement.Configuration) {
	c.router.SetShape(cluster.Shape{
		Nodes: int32(len(now.Members)), ReplicationFactor: int32(now.ReplicationFactor),
		Partitions: now.RoutedPartitions, MessagePartitions: now.MessagePartitions, Format: now.Format,
	})
}

// reviewLeaders drops the leaders of a lost cluster that were announced before this configuration was in force.
func (c *company) reviewLeaders(now *placement.Configuration) {
	if followsLoss(now) {
		c.router.ReviewLeaders()
	}
}

// goodbye bounds the time that telling others of this node's end may take.
const goodbye = time.Second

// leaveGossip tells other nodes that this one ends, so that they need not find out.
func (c *company) leaveGossip() error {
	g := c.talk.Swap(nil)
	if g == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), goodbye)
	defer cancel()
	if err := g.Leave(ctx); err != nil {
		c.log.Info("other nodes could not be notified of this node's shutdown", "error", err)
	}
	return g.Close()
}

// closeLink ends all connections, and waits for what was served on them.
func (c *company) closeLink() (err error) {
	if c.link != nil {
		err = c.link.Close()
	}
	c.serving.Wait()
	return err
}

func splitAddress(address string) (host string, port int32) {
	host, text, err := net.SplitHostPort(address)
	if err != nil {
		return address, 0
	}
	number, _ := strconv.ParseUint(text, 10, 16) //nolint:errcheck // 0 where it is none
	return host, int32(number)
}
