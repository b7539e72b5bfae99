//go:build integration || slow

package upgrade

import (
	"fmt"
	"maps"
	"os"
	"testing"
)

// A rolling upgrade needs the new version to serve while other members are down or old, and to leave the data open to a rollback.
func TestAClusterOfTheLastRelease(t *testing.T) {
	if *release != "" {
		writeClusterArchive(t, *release)
	}
	t.Parallel()
	format := releasedFormats[len(releasedFormats)-1]
	t.Run("pays before its last member is upgraded, and keeps its format", func(t *testing.T) {
		t.Parallel()
		c := openCluster(t, format)
		before := c.formatFiles()
		must(t, c.StartThese(t.Context(), c.Nodes[:2]...))
		c.finish()
		must(t, c.StartThese(t.Context(), c.Nodes[2]))
		c.node(2).awaitState(c.payments["running-a"], "COMMITTED")
		c.wantFormat(format)
		if after := c.formatFiles(); !maps.Equal(before, after) {
			t.Errorf("the upgrade has changed the files by which a release opens the data:\n%v\nbefore:\n%v", after, before)
		}
	})
	// The repository has no released binary. test/production builds one, and upgrades an installation under load.
	if released := os.Getenv("RELEASE_BIN"); released != "" {
		t.Run("is upgraded and rolled back node by node", func(t *testing.T) {
			t.Parallel()
			testRollingUpgrade(t, format, released)
		})
	}
}

// testRollingUpgrade pays through every node after each step, so that each version reads what the other has written.
func testRollingUpgrade(t *testing.T, format int, released string) {
	c := openCluster(t, format)
	current := c.Binary
	c.Binary = released
	must(t, c.Start(t.Context()))
	must(t, c.Nodes[1].Terminate())
	c.Binary = current
	must(t, c.StartThese(t.Context(), c.Nodes[1]))
	c.finish()
	for step, s := range []struct {
		node   int
		binary string
	}{{2, current}, {0, current}, {1, released}, {2, released}} {
		must(t, c.Nodes[s.node].Terminate())
		c.Binary = s.binary
		must(t, c.StartThese(t.Context(), c.Nodes[s.node]))
		for id := range c.Nodes {
			c.node((id+1)%len(c.Nodes)).awaitState(c.node(id).pay(fmt.Sprint(step, "-", id), "0.01"), "COMMITTED")
		}
	}
	c.wantFormat(format)
	c.bank.expectBooks("872.88", "127.12")
}
