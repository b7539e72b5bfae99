//go:build integration || slow

package cluster

import (
	"testing"

	"github.com/payhub/payhub/internal/platform/certificate/certificatetest"
)

// TestAClusterIsSecuredLater stops a cluster without any protection, switches mTLS between nodes and gossip keys on, starts it with
// what it had, and then replaces the gossip key node after node while clients work, as docs/guides/operate/security.md says it.
func TestAClusterIsSecuredLater(t *testing.T) {
	g := form(t, shape{})
	g.deploy(0)
	for _, n := range g.members {
		g.must(n.Terminate())
	}
	nodes, first, second := certificatetest.NewAuthority(t, "nodes"), gossipKey(), gossipKey()
	for _, n := range g.members {
		for key, value := range nodeFiles(nodes.Node(t, int32(n.ID), "payhub").Write(t, t.TempDir(), nodes)) {
			n.Settings[key] = value
		}
		n.Settings["gossip.keys"] = "[" + first + "]"
	}
	g.must(g.StartThese(t.Context(), g.members...))
	g.whole()
	busy := g.busy(true)
	for _, keys := range []string{first + ", " + second, second + ", " + first, second} {
		for _, n := range g.members {
			g.must(n.Terminate())
			n.Settings["gossip.keys"] = "[" + keys + "]"
			g.must(g.StartThese(t.Context(), n))
			g.whole()
		}
	}
	busy.end("while the gossip key is replaced node after node")
	g.unchanged()
}
