//go:build integration || slow

package payments_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// The older backup precedes an earlier recovery, which says nothing about the tail that the first replay has saved.
func TestASecondReplayKeepsTheTailOfTheFirst(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		a := startArchived(t)
		a.stop()
		a.run(a.replay()...)
		a.restoreAndRecover("payments: 0 recreated")
		a.run("backup", "create", "--backup", "9", "--management-address", a.Addresses.Management)
		time.Sleep(5 * time.Second)
		pattern := filepath.Join(a.backups, "archive/[1-3]/*/*/*")
		kept, _ := filepath.Glob(pattern)
		paid := payWithLegs(t, a.Process, "only in the store", "10.00")
		a.stop()
		segments, _ := filepath.Glob(pattern)
		for _, segment := range segments {
			if slices.Contains(kept, segment) {
				continue
			}
			if err := os.Remove(segment); err != nil {
				t.Fatal(err)
			}
		}

		a.run(a.replay("--accept-loss", "--backup", "7")...)
		a.run(a.replay("--accept-loss")...)
		a.restoreAndRecover("payments: 1 recreated")
		testkit.Contains(t, `"state":"COMMITTED"`, func() string { return a.v1("/payments/" + paid) })
		testkit.Contains(t, "green 989.00 (held 0.00), blue 11.00", a.Money)
	})
}

func TestACleanStopLeavesNothingOutOfTheArchive(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		a := startArchived(t)
		time.Sleep(2 * time.Second)
		paid := payWithLegs(t, a.Process, "at the last moment", "10.00")
		a.End(syscall.SIGTERM)
		journals := a.run("backup", "journals", "--from", a.backups, "--identity", a.identity, "--public-key", a.publicKey)
		if !strings.Contains(journals, paid) {
			t.Errorf("the archive lacks the payment %s", paid)
		}
		members := strings.TrimSpace(a.run(a.replay("--print-members")...))
		a.run(a.replay()...)

		// A node that has lost its disk also learns the keys that have signed before a rotation.
		earlierKey := a.run("audit", "key", "--data", testkit.SigningKey(t, t.TempDir(), "audit.key"))
		a.restoreAndRecover("payments: 0 recreated, 0 updated", "--members", members, "--public-key", earlierKey)
		testkit.Contains(t, `"state":"COMMITTED"`, func() string { return a.v1("/payments/" + paid) })
		if keys := a.run("audit", "key", "--data", a.Data); keys != a.publicKey+earlierKey {
			t.Errorf("the node knows the keys\n%swant\n%s", keys, a.publicKey+earlierKey)
		}
		a.expectFailure("stop the node", "backup", "restore", "--from", a.backups, "--backup", "8", "--data", a.Data, "--replace", "--dry-run")
	})
}
