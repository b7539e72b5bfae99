//go:build slow

package chaos

import (
	"errors"
	"net/http"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/test/chaos/fleet"
)

// TestRegionLost goes through docs/guides/operate/backup.md with real processes, under load: both nodes of a zone are killed, the
// others say that they cannot go on, and refuse; payhub's own command has them go on, and the lost ones come back as new nodes.
func TestRegionLost(t *testing.T) {
	onlyLong(t)
	a := enter(t, form{nodes: 4, before: func(a *arena) {
		for i, zone := range []string{"a", "a", "b", "b"} {
			a.cluster.Nodes[i].Settings = map[string]string{"engine.zone": zone}
		}
	}})
	left, lost := a.cluster.Nodes[:2], a.cluster.Nodes[2:]
	a.calm(5 * time.Second)
	a.harm("zone b is lost", func() error { return errors.Join(lost[0].Kill(), lost[1].Kill()) })
	for i, n := range left {
		a.doors.All[lost[i].ID].Shut(true)
		eventually(t, 30*time.Second, "who is left says why it is not ready", func() bool {
			_, err := a.manage(n, http.MethodGet, "/health/ready", nil, nil)
			return err != nil && strings.Contains(err.Error(), "a quorum of its nodes must be up")
		})
	}
	a.calm(time.Second) // a leader may answer until its lease is over
	a.refused(left[0])

	began := time.Now()
	a.payhub(left[0], "cluster", "recover", "--lost-zone", "b", "--yes-i-am-sure-they-are-down")
	a.must(a.cluster.Whole(a.ctx))
	t.Logf("zone a leads every partition %s after it was asked to go on", time.Since(began).Round(time.Millisecond))
	a.calm(5 * time.Second)

	for _, n := range lost {
		a.must(n.Launch())
		if ended, _ := n.Ended(time.Minute); !ended {
			t.Fatalf("node %d goes on although it was given up:\n%s", n.ID, n.LastWords())
		}
		a.must(n.Launch())
	}
	a.payhub(left[1], "cluster", "scale", "--add", "2,3", "--factor", "4")
	for _, n := range lost {
		a.must(n.Ready(a.ctx))
		a.doors.All[n.ID].Shut(false)
	}
	a.calm(5 * time.Second)
	a.harm("a node of zone a is killed", left[0].Kill) // three of four must agree: both that came back are needed now
	eventually(t, 30*time.Second, "writes go on", func() bool { return a.goesOn(time.Second) })
	a.restart(left[0])
	a.settle("region lost")
}

// payhub runs a command against a node's management until it is accepted: who has just ended is seen for some seconds.
func (a *arena) payhub(n *fleet.Node, args ...string) {
	a.Helper()
	var said []byte
	end := time.Now().Add(time.Minute)
	for {
		c := exec.CommandContext(a.ctx, a.cluster.Binary, append(args, "--management-address", n.Management)...)
		c.Env = fleet.Environment()
		var err error
		if said, err = c.CombinedOutput(); err == nil {
			break
		}
		if time.Now().After(end) {
			a.Fatalf("payhub %s: %v\n%s", strings.Join(args, " "), err, said)
		}
		a.calm(200 * time.Millisecond)
	}
	a.Logf("payhub %s:\n%s", strings.Join(args, " "), said)
}
