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

// The last release, and its data format.
const (
	lastRelease = "bdbd59ee"
	lastFormat  = 9
)

// releasedBinary builds the last release from the history, unless RELEASE_BIN names its binary. It needs a version of its own: an
// upgrade skips the nodes that have the version and the data format of this build.
func releasedBinary(t *testing.T) string {
	if file := os.Getenv("RELEASE_BIN"); file != "" {
		return file
	}
	const script = `git -C "$0" archive "$1" | tar -x
go build -ldflags "-X github.com/payhub/payhub/hub/internal/cli.linkedVersion=$1" ./cmd/payhub`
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

// awaitExit accepts one failure: the release exits with 1 if a call to a slow place outlasts its drain timeout.
func (s *site) awaitExit(id int) {
	err := s.nodes[id].Wait()
	log, _ := os.ReadFile(s.log(id)) // Without the log, any failure counts.
	if !bytes.Contains(log, []byte("handlers were still running at the end of the drain timeout")) {
		must(s.t, err)
	}
}

// Both versions serve the same payments for a while, and the data format is raised with payments open. The release's settings need no
// edit. The leading command is killed once.
func TestARollingUpgradeFromTheLastRelease(t *testing.T) {
	const pause = 12 * time.Second
	world, guide := badday.NewWorld(t), readUpgradeGuide(t)
	s, b := startInWorld(t, world, releasedBinary(t), "")
	s.mock("editor", "")
	s.mock("sudo", "ln -sf "+dev.Binary(t)+" "+s.bin+"/payhub") // All nodes share this machine and its program.
	s.mock("scp", fmt.Sprint("sleep ", pause.Seconds()))
	s.mock("ssh", "")
	day := world.Begin(b, testkit.Seed(t))
	day.Traffic(130, 8*pause)

	commands := slices.Collect(strings.Lines(guide.roll))
	s.sh("", strings.Join(commands[:3], ""))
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
	if restarts := strings.Count(out, "supervisor: restart"); restarts != len(s.nodes) {
		t.Errorf("%d restarts, want %d", restarts, len(s.nodes))
	}
	if named, want := strings.Contains(out, "raise-format"), lastFormat < dataformat.Known().Newest; named != want {
		t.Errorf("the upgrade names the raise of the format: %t, want %t", named, want)
	}
	time.Sleep(pause)
	s.sh("users/admin", strings.Replace(guide.raise, "payhub doctor", "payhub doctor >doctor.txt || true", 1)+guide.update)
	s.until("users/admin", "payhub cluster status", fmt.Sprintf("data format %d\n", dataformat.Known().Newest))
	t.Log(s.sh("", "cat doctor.txt"))
	day.End().Expect(t)
}
