//go:build integration || slow

package cluster

import (
	"bytes"
	"errors"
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

// command runs the program and returns all that it printed.
func (g *group) command(args ...string) (string, error) {
	c := exec.Command(g.Binary, args...)
	c.Env = fleet.Environment()
	out, err := c.CombinedOutput()
	return string(out), err
}

// succeeds repeats a command until it succeeds, as an operator does during a leader change.
func (g *group) succeeds(args ...string) {
	g.t.Helper()
	testkit.Succeeds(g.t, strings.Join(args, " "), func() error {
		if out, err := g.command(args...); err != nil {
			return fmt.Errorf("%w: %s", err, out)
		}
		return nil
	})
}

// exportOn creates a record and waits until an audit folder has grown. Leadership may move meanwhile.
func (g *group) exportOn(leader *fleet.Node) {
	size := func() (total int64) {
		files, _ := filepath.Glob(filepath.Join(g.Folder, "*", "audit", "*", "*.jsonl")) // the pattern is valid
		for _, file := range files {
			if about, err := os.Stat(file); err == nil {
				total += about.Size()
			}
		}
		return total
	}
	before := size()
	g.deploy(leader.ID)
	g.instanceOn(leader.ID, 1)
	g.waitFor(time.Minute, "the leader exports", func() error {
		if size() == before {
			return errNotYet
		}
		return nil
	})
}

func TestTheAuditStreamVerifiesAcrossLeadersAndShowsGaps(t *testing.T) {
	for _, ownKeys := range []bool{false, true} { // earlier versions made a key on each node
		t.Run(fmt.Sprint("own keys ", ownKeys), func(t *testing.T) {
			g := lay(t, shape{partitions: 1})
			verify := []string{"audit", "verify"}
			for _, n := range g.members {
				verify = append(verify, filepath.Join(n.Folder, "audit"))
				g.must(os.MkdirAll(verify[len(verify)-1], 0o700))
				n.Settings["exporters"] = fmt.Sprintf("[{kind: file, dir: %q}]", verify[len(verify)-1])
				if ownKeys {
					testkit.SigningKey(t, n.Data(), "audit.key")
				}
			}
			g.must(g.StartThese(t.Context(), g.members...))
			g.whole()
			leader, err := g.Leader(t.Context(), 1)
			g.must(err)
			g.exportOn(leader)
			g.waitFor(patience, "all nodes have one key", func() error {
				want, err := os.ReadFile(filepath.Join(leader.Data(), "audit.key"))
				for _, n := range g.members {
					if got, _ := os.ReadFile(filepath.Join(n.Data(), "audit.key")); !bytes.Equal(got, want) {
						return fmt.Errorf("node %d has another", n.ID)
					}
				}
				return err
			})
			g.must(leader.Terminate())

			g.waitFor(time.Minute, "another node leads", func() (err error) { leader, err = g.Leader(t.Context(), 1, g.Running()...); return err })
			g.exportOn(leader)

			keys, err := g.command("audit", "key", "--data", leader.Data())
			g.must(err)
			verify = append(verify, "--public-key", keys, "--management-address", leader.Management)
			g.succeeds(verify...)
			for _, action := range []string{"disable", "enable"} {
				g.instanceOn(leader.ID, 1)
				g.succeeds("exporter", action, "file", "--management-address", leader.Management)
			}
			g.exportOn(leader)
			g.waitFor(time.Minute, "verify reports the gap", func() error {
				if out, err := g.command(verify...); err == nil || !strings.Contains(out, "were never exported") {
					return errors.New(out)
				}
				return nil
			})
		})
	}
}
