//go:build integration || slow

package node

import (
	"context"
	"errors"
	"fmt"
	"net"
	"testing"
	"time"

	"github.com/payhub/payhub/engine/cluster"
	"github.com/payhub/payhub/engine/cluster/gossip"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/internal/testkit"
)

// gateway starts a gateway alone; it is closed at the end of the test at the latest.
func (w *world) gateway(change func(*GatewayConfig)) *Gateway {
	w.t.Helper()
	ctx, cancel := context.WithTimeout(w.t.Context(), testkit.Timeout)
	defer cancel()
	g, err := w.openGateway(ctx, change)
	if err != nil {
		w.t.Fatal(err)
	}
	w.t.Cleanup(func() { g.Close() }) //nolint:errcheck // the test is over
	return g
}

func (w *world) openGateway(ctx context.Context, change func(*GatewayConfig)) (*Gateway, error) {
	w.t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		w.t.Fatal(err)
	}
	sockets, err := gossip.Bind("127.0.0.1:0")
	if err != nil {
		w.t.Fatal(err)
	}
	c := GatewayConfig{
		ClusterID: "test", Program: Program{Version: "test"}, GRPCAddress: "127.0.0.1:30000", Logger: w.logger(-1),
		Network: &Network{Listener: listener, GossipSockets: sockets, ContactPoints: w.known},
		Fatal:   func(err error) { w.t.Errorf("the gateway failed: %v", err) },
	}
	if change != nil {
		change(&c)
	}
	return OpenGateway(ctx, c)
}

// knowsAll is an error until a router knows the leaders of partitions, and its topology is that of the nodes.
func knowsAll(r *cluster.Router, nodes, partitions int) error {
	t := r.Topology()
	if len(t.Brokers) != nodes || int(t.PartitionsCount) != partitions || int(t.ClusterSize) != nodes || t.ReplicationFactor != 3 {
		return fmt.Errorf("it knows %d nodes of %d, %d partitions, factor %d", len(t.Brokers), t.ClusterSize, t.PartitionsCount, t.ReplicationFactor)
	}
	leads := 0
	for _, b := range t.Brokers {
		if b.NodeID < 0 {
			return fmt.Errorf("a gateway is listed as %+v", b)
		}
		if len(b.Partitions) != partitions {
			return fmt.Errorf("node %d is said to have %d partitions", b.NodeID, len(b.Partitions))
		}
		for _, p := range b.Partitions {
			if p.Role == cluster.Leader {
				leads++
			}
		}
	}
	if leads != partitions {
		return fmt.Errorf("%d of %d partitions have a leader", leads, partitions)
	}
	return nil
}

// take receives jobs until all instances had theirs, and completes them.
func take(ctx context.Context, r *cluster.Router, s cluster.JobStream, wanted map[int64]bool) error {
	for len(wanted) > 0 {
		job, err := s.Recv(ctx)
		if err != nil {
			return fmt.Errorf("%d instances had no job: %w", len(wanted), err)
		}
		s.Grant(1)
		complete := func() (record.Record, error) {
			return r.Submit(ctx, record.PartitionOf(job.Key), record.NewCommand(job.Key, record.JobComplete, &record.Job{}))
		}
		answer, err := complete()
		unknown := false
		for ctx.Err() == nil && (errors.Is(err, cluster.ErrOutcomeUnknown) || errors.Is(err, cluster.ErrUnavailable)) { // the leader changed
			unknown = unknown || errors.Is(err, cluster.ErrOutcomeUnknown)
			answer, err = complete()
		}
		if err != nil || answer.IsRejection() && !(unknown && answer.RejectionType == record.NotFound) {
			return fmt.Errorf("job %d: %v %s", job.Key, err, answer.RejectionReason)
		}
		delete(wanted, job.Job.ProcessInstanceKey)
	}
	return nil
}

func TestAGatewayAloneServesAllPartitionsWhileLeadersEnd(t *testing.T) {
	w := newWorld(t, shape{nodes: 3, partitions: 3, factor: 3})
	w.deploy(w.node(0))
	first, second := w.gateway(nil), w.gateway(nil)
	for _, r := range []*cluster.Router{first.Router(), second.Router(), w.node(1).Router()} {
		w.waitFor("everybody knows the nodes, and no gateway among them", func() error { return knowsAll(r, 3, 3) })
	}
	w.waitFor("the gateway is ready", first.Ready)
	stream, err := second.Router().OpenJobStream(t.Context(), cluster.StreamRequest{Type: "work", Worker: "w", Timeout: 60_000})
	if err != nil {
		t.Fatal(err)
	}
	defer stream.Close()
	stream.Grant(100)
	for _, ending := range []int32{0, 1} {
		w.roundOfJobs(first.Router(), second.Router(), stream)
		w.stop(ending)
		w.roundOfJobs(first.Router(), second.Router(), stream)
		w.start(ending)
		w.waitFor("the cluster is whole", w.ready)
	}
	if err := first.Close(); err != nil {
		t.Error(err)
	}
	w.waitFor("the gateway that ended is forgotten", func() error {
		for _, n := range w.running() {
			if len(n.everyone()) != 4 {
				return fmt.Errorf("node %d sees %v", n.config.ID, n.everyone())
			}
		}
		return nil
	})
}

// roundOfJobs starts an instance on each partition through one router; the stream of another has their jobs.
func (w *world) roundOfJobs(starts, works *cluster.Router, stream cluster.JobStream) {
	w.t.Helper()
	ctx, cancel := context.WithTimeout(w.t.Context(), testkit.Timeout)
	defer cancel()
	wanted := map[int64]bool{}
	for id := int32(1); id <= 3; id++ {
		w.waitFor("an instance is made", func() error {
			key, err := createAt(ctx, starts, id)
			if err == nil {
				wanted[key] = true
			}
			return err
		})
	}
	if err := take(ctx, works, stream, wanted); err != nil {
		w.t.Fatal(err)
	}
}

func TestAGatewayAloneLearnsOfNewPartitionsAndNodes(t *testing.T) {
	w := newWorld(t, shape{nodes: 3, partitions: 1, factor: 3})
	w.deploy(w.node(0))
	g := w.gateway(nil)
	w.waitFor("the gateway knows one partition", func() error { return knowsAll(g.Router(), 3, 1) })
	w.waitFor("the change begins", func() error {
		_, err := w.node(0).Change(t.Context(), Wish{Scale: &Scale{Partitions: 3}}, false)
		return err
	})
	w.waitFor("the gateway knows three partitions", func() error { return knowsAll(g.Router(), 3, 3) })
	w.waitFor("an instance is made on the third", func() error {
		_, err := createAt(t.Context(), g.Router(), 3)
		return err
	})
}

func TestAGatewayAloneOfAnotherClusterWaits(t *testing.T) {
	w := newWorld(t, shape{nodes: 1, partitions: 1, factor: 1, change: nil})
	ctx, cancel := context.WithTimeout(t.Context(), time.Second)
	defer cancel()
	if g, err := w.openGateway(ctx, func(c *GatewayConfig) { c.ClusterID = "other" }); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("it is a member of a cluster that is not its own: %v, %v", g, err)
	}
	if _, err := w.openGateway(t.Context(), func(c *GatewayConfig) { c.Network.ContactPoints = nil }); err == nil {
		t.Error("a gateway that cannot find anybody starts")
	}
}
