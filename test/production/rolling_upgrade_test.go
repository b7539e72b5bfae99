//go:build slow

package production

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/engine/dataformat"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/test/badday"
	"github.com/payhub/payhub/test/payments/dev"
)

const lastRelease = "d9c5d79a"

// releasedBinary builds the last release from the history, unless RELEASE_BIN names its binary.
func releasedBinary(t *testing.T) string {
	if file := os.Getenv("RELEASE_BIN"); file != "" {
		return file
	}
	const script = `git -C "$0" archive "$1" | tar -x && go build ./cmd/payhub`
	build := exec.Command("bash", "-euo", "pipefail", "-c", script, dev.Root(), lastRelease)
	build.Dir = t.TempDir()
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("build %s: %v\n%s", lastRelease, err, out)
	}
	return filepath.Join(build.Dir, "payhub")
}

// install sets the program of the nodes that start from now on, and that of the CLI.
func (s *site) install(binary string) {
	link := filepath.Join(s.bin, "payhub")
	must(s.t, os.Remove(link))
	must(s.t, os.Symlink(binary, link))
}

// knownFlags leaves out of a node's flags what the changelog says to add only with that node's upgrade.
func (s *site) knownFlags(id int) []string {
	flags := slices.Clone(s.flags[id])
	if installed, _ := os.Readlink(filepath.Join(s.bin, "payhub")); installed != dev.Binary(s.t) {
		for i := range flags {
			flags[i] = strings.Replace(flags[i], "unsigned: true, ", "", 1)
		}
	}
	return flags
}

// awaitExit accepts one failure: the release exits with 1 if a call to a slow place outlasts its drain timeout.
func (s *site) awaitExit(id int) {
	err := s.nodes[id].Wait()
	log, _ := os.ReadFile(s.log(id)) // Without the log, any failure counts.
	if !bytes.Contains(log, []byte("handlers were still running at the end of the drain timeout")) {
		must(s.t, err)
	}
}

// Both versions serve the same payments for a while, and the new data format is raised with payments open. The site has turned a rule
// off, so the changelog demands an edit. The leading command is killed once.
func TestARollingUpgradeFromTheLastRelease(t *testing.T) {
	const pause = 12 * time.Second
	world, guide := badday.NewWorld(t), readUpgradeGuide(t)
	s, b := startInWorld(t, world, releasedBinary(t), "")
	s.sh("", "sed -i 's/likeCamunda: true/likeCamunda: false/' node-*/payhub.yaml")
	s.mock("editor", `sed -i 's/likeCamunda: false/likeCamunda: true/' "$@"`)
	s.mock("sudo", "ln -sf "+dev.Binary(t)+" "+s.bin+"/payhub") // All nodes share this machine and its program.
	s.mock("scp", fmt.Sprint("sleep ", pause.Seconds()))
	s.mock("ssh", "")
	day := world.Begin(b, testkit.Seed(t))
	day.Traffic(130, 8*pause)

	commands := slices.Collect(strings.Lines(guide.roll))
	s.sh("", commands[0])
	if _, err := s.try("", commands[1]); err == nil || !strings.Contains(err.Error(), "connectors.http.likeCamunda") {
		t.Fatalf("the line to change is not named: %v", err)
	}
	s.sh("", commands[2])
	out := s.lead(chore{
		script: s.withFlags(strings.Join(commands[3:], ""), ""), killAt: []string{"[4/6]"},
		around: func(id int, supervise func()) {
			day.Disruption("a node is upgraded", func() {
				b.down[id].Store(true)
				supervise()
				s.start()
				b.down[id].Store(false)
			})
		},
	})
	if restarts := strings.Count(out, "supervisor: restart"); restarts != len(s.nodes) || !strings.Contains(out, "raise-format") {
		t.Errorf("%d restarts, or no word of the raise", restarts)
	}
	time.Sleep(pause)
	s.sh("users/admin", strings.Replace(guide.raise, "payhub doctor", "payhub doctor >doctor.txt || true", 1)+guide.update)
	s.until("users/admin", "payhub cluster status", fmt.Sprintf("data format %d\n", dataformat.Known().Newest))
	t.Log(s.sh("", "cat doctor.txt"))
	day.End().Expect(t)
}
