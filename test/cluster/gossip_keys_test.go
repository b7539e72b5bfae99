//go:build integration || slow

package cluster

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/test/chaos/fleet"
)

// TestGossipKeysAreReplacedWithoutRestart writes other gossip keys into the files of three nodes and a gateway alone and has
// them taken up by payhub cluster gossip-keys --reload, in three rounds, while clients work: no process is started again, and
// none is taken for dead. A key that would come too soon is refused.
func TestGossipKeysAreReplacedWithoutRestart(t *testing.T) {
	g := lay(t, shape{strangers: 1})
	first, second := gossipKey(), gossipKey()
	writeTo := func(nodes []*fleet.Node, keys ...string) {
		for _, n := range nodes {
			file := filepath.Join(n.Folder, "payhub.yaml")
			g.must(os.WriteFile(file, []byte("gossip:\n  keys: ["+strings.Join(keys, ", ")+"]\n"), 0o600))
			n.Settings["config"] = file
		}
	}
	write := func(keys ...string) { writeTo(g.Nodes, keys...) }
	write(first)
	gateway := g.stranger(0, nil)
	g.alone(gateway)
	g.must(g.StartThese(t.Context(), g.Nodes...))
	g.whole()
	g.deploy(0)
	busy := g.busy(!testkit.InSlowTier()) // a stall alone can change a leader, and fail a request
	testkit.Succeeds(t, "all processes are reached", func() error { _, err := g.reload(); return err })
	writeTo(g.Nodes[:1], second)
	testkit.Contains(t, "would forget key", func() string {
		said, err := g.reload()
		if err == nil {
			t.Fatalf("a key that the others lack is accepted: %s", said)
		}
		return said
	})
	for _, keys := range [][]string{{first, second}, {second, first}, {second}} {
		write(keys...)
		g.waitFor(10*time.Second, "the keys are taken up", func() error {
			said, err := g.reload()
			if rows := strings.Count(said, "\n") - strings.Count(said, "warning:"); err == nil && rows != 1+len(g.Nodes) {
				return fmt.Errorf("%d rows: %s", rows, said)
			} else if err != nil {
				return fmt.Errorf("%w: %s", err, said)
			}
			return nil
		})
		time.Sleep(testkit.Scale(time.Second, 3*time.Second)) // probes are exchanged with these keys; three seconds of failed ones are fatal
	}
	busy.end("while the gossip key is replaced")
	for _, n := range g.Nodes {
		if strings.Contains(strings.ToLower(n.Log()), "no installed keys could decrypt") {
			t.Errorf("process %d could not decrypt gossip:\n%s", n.ID, n.LastWords())
		}
		if testkit.InSlowTier() && strings.Contains(n.Log(), "node is gone") { // a stall of a second looks the same
			t.Errorf("process %d took another one for dead:\n%s", n.ID, n.LastWords())
		}
	}
	g.must(gateway.Terminate()) // what it starts with is the new key alone
	g.must(g.StartThese(t.Context(), gateway))
}

// reload runs the command at the first node.
func (g *group) reload() (said string, err error) {
	c := exec.Command(g.Binary, "cluster", "gossip-keys", "--reload", "--management-address", g.Nodes[0].Management)
	c.Env = fleet.Environment()
	out, err := c.CombinedOutput()
	return string(out), err
}
