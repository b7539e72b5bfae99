//go:build slow

package chaos

import (
	"fmt"
	"testing"
	"time"
)

// TestGatewaysAlone has clients and workers speak to two processes that are gateways and hubs without an engine. It kills the
// leader of each partition in turn, and then each of the gateways: whoever is left takes commands to new leaders, and brings their
// jobs to the workers.
func TestGatewaysAlone(t *testing.T) {
	onlyLong(t) // in the short form test/cluster has a gateway alone
	a := enter(t, form{nodes: 5, factor: 3, gateways: 2})
	a.calm(2 * time.Second)
	nodes, gateways := a.cluster.Nodes[:3], a.cluster.Nodes[3:]
	for i := range rounds(t, 3, 30) {
		n := a.leader(1+i%a.cluster.Partitions, nodes...)
		a.harm(fmt.Sprintf("kill node %d, which leads partition %d", n.ID, 1+i%a.cluster.Partitions), n.Kill)
		a.calm(a.between(1*time.Second, 3*time.Second))
		a.restart(n)
		a.calm(a.between(500*time.Millisecond, 2*time.Second))
	}
	for range rounds(t, 1, 5) {
		for _, g := range gateways {
			a.harm(fmt.Sprintf("kill the gateway %d", g.ID), g.Kill)
			a.calm(a.between(500*time.Millisecond, time.Second))
			a.restart(g)
			a.calm(a.between(500*time.Millisecond, time.Second))
		}
	}
	a.settle("gateways alone, leaders and gateways killed")
}
