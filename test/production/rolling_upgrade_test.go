package production

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"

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

// awaitExit accepts one failure: the release exits with 1 if a call to a slow place outlasts its drain timeout.
func (s *site) awaitExit(id int) {
	err := s.nodes[id].Wait()
	log, _ := os.ReadFile(s.log(id)) // Without the log, any failure counts.
	if !bytes.Contains(log, []byte("handlers were still running at the end of the drain timeout")) {
		must(s.t, err)
	}
}

// Both versions serve the same payments for a while, and any new data format is raised with payments open.
func TestARollingUpgradeFromTheLastRelease(t *testing.T) {
	testkit.Torture(t)
	const pause = 12 * time.Second
	world := badday.NewWorld(t)
	s, b := startInWorld(t, world, releasedBinary(t), "")
	day := world.Begin(b, testkit.Seed(t))
	day.Traffic(130, 8*pause)
	s.install(dev.Binary(t))
	for id, node := range s.nodes {
		time.Sleep(pause)
		day.Disruption("a node is upgraded", func() {
			b.down[id].Store(true)
			must(t, node.Process.Signal(syscall.SIGTERM))
			s.awaitExit(id)
			s.nodes[id] = nil
			s.start()
			b.down[id].Store(false)
		})
	}
	time.Sleep(pause)
	s.until("users/admin", "payhub cluster raise-format --management-address "+s.management[0], "")
	day.End().Expect(t)
}
