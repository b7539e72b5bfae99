//go:build integration || slow

package cluster

import (
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/platform/certificate/certificatetest"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/test/chaos/fleet"
)

// alone makes a stranger a gateway alone, and gives a client of it.
func (g *group) alone(n *fleet.Node) *sdk.Client {
	g.t.Helper()
	n.Settings["roles"], n.Settings["engine.nodeId"] = "[gateway]", "0"
	client, err := sdk.Dial("passthrough:///" + n.GRPC)
	g.must(err)
	g.t.Cleanup(func() { client.Close() })
	return client
}

// TestAGatewayAlone has everything between processes encrypted and proven. A gateway alone with what belongs to the cluster serves
// every partition although it is no broker, also after its restart and while nodes restart; one with a node's certificate, or
// without the secret of the gossip, is refused and says so.
func TestAGatewayAlone(t *testing.T) {
	authority := certificatetest.NewAuthority(t, "nodes")
	g := lay(t, shape{strangers: 2, settings: map[string]string{"gossip.keys": "[" + gossipKey() + "]", "engine.secret": "besides"}})
	for _, n := range g.members {
		for key, value := range nodeFiles(authority.Node(t, int32(n.ID), "payhub").Write(t, t.TempDir(), authority)) {
			n.Settings[key] = value
		}
	}
	g.must(g.StartThese(t.Context(), g.members...))
	g.whole()
	g.deploy(0)
	own := authority.Issue(t, certificatetest.Options{Name: "gateway", DNS: []string{"gateway.payhub"}, IPs: []net.IP{net.IPv4(127, 0, 0, 1)}})
	gateway := g.stranger(0, nodeFiles(own.Write(t, t.TempDir(), authority)))
	g.clients, g.members = append(g.clients, g.alone(gateway)), append(g.members, gateway)
	last := len(g.members) - 1
	g.must(g.StartThese(t.Context(), gateway))
	g.whole()
	testkit.Succeeds(t, "the gateway lists the nodes and not itself", func() error {
		if answer, err := g.topology(last); err != nil || len(answer.GetBrokers()) != 3 || answer.GetClusterSize() != 3 {
			return fmt.Errorf("%v, %v", answer, err)
		}
		return nil
	})
	g.operatedAt(gateway)
	l := &ledger{jobs: map[int64][]got{}}
	g.worker(last, "cluster.work", l)
	for restarts := range 3 {
		for p := 1; p <= g.Partitions; p++ {
			instance, at := g.instanceOn(last, p)
			t.Logf("a job of partition %d came after %v", p, g.delivered(l, instance, at).Round(time.Millisecond))
		}
		n := g.members[last-restarts] // the gateway, then nodes
		g.must(n.Terminate())
		g.must(g.StartThese(t.Context(), n))
		g.whole()
	}
	g.refusals(authority)
}

// operatedAt gives operators' commands to a gateway alone, which has nodes carry them out.
func (g *group) operatedAt(gateway *fleet.Node) {
	g.t.Helper()
	for _, c := range []struct{ command, want string }{
		{"cluster status", "2           active  up"},
		{"cluster plan --factor 1", "PARTITION_LEAVE"},
		{"rebalance", "rebalance: done"},
		{"exporter list", "EXPORTER"},
		{"backup list", "backup.store"},
	} {
		testkit.Contains(g.t, c.want, func() string {
			out, _ := g.command(append(strings.Fields(c.command), "--management-address", gateway.Management)...)
			return out
		})
	}
}

// refusals starts a gateway that may not be one.
func (g *group) refusals(authority *certificatetest.Authority) {
	g.t.Helper()
	stranger := g.stranger(0, nodeFiles(authority.Node(g.t, 1, "payhub").Write(g.t, g.t.TempDir(), authority)))
	g.alone(stranger)
	g.refusesToStart(stranger, "the certificate of gateway-", "is for node-1.payhub and not for gateway.payhub")
	for key, value := range nodeFiles(authority.Issue(g.t, certificatetest.Options{Name: "any", IPs: []net.IP{net.IPv4(127, 0, 0, 1)}}).Write(g.t, g.t.TempDir(), authority)) {
		stranger.Settings[key] = value
	}
	stranger.Settings["engine.secret"] = "another"
	g.must(stranger.Launch())
	g.waitLog(stranger, "payhub is not ready yet", "has responded to this gateway")
	for _, n := range g.members[:3] {
		testkit.Succeeds(g.t, "the nodes still serve", func() error { return g.knows(n.ID) })
	}
}
