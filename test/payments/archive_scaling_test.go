//go:build integration || slow

package payments_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// growing is an archived hub that can add partitions. Its settings keep the three that it was formed with.
type growing struct {
	*archived
	// paid has each payment's id by its key.
	paid map[string]string
}

func startGrowing(t *testing.T) growing {
	gossip := hubtest.FreeAddress(t)
	a := startArchived(t, "--engine.initialContactPoints", "["+gossip+"]", "--gossip-listen", gossip, "--node-listen", "127.0.0.1:0")
	return growing{a, map[string]string{}}
}

func (g growing) scale(partitions int32) {
	g.run("cluster", "scale", "--partitions", fmt.Sprint(partitions), "--management-address", g.Addresses.Management)
}

// payUntilOn makes payments until one runs on a partition.
func (g growing) payUntilOn(partition int32) {
	for on := int32(0); on != partition; {
		key := fmt.Sprint("payment ", len(g.paid))
		g.paid[key] = payWithLegs(g.t, g.Process, key, "1.00")
		time.Sleep(time.Second) // the operations store catches up
		on = partitionOf(g.t, g.Process, g.paid[key])
	}
}

// expectPaidOnce repeats every key, and checks the books and the list. They also have the payment from before the backup.
func (g growing) expectPaidOnce() {
	g.t.Helper()
	expectRepeats(g.t, g.Process, g.paid)
	count := len(g.paid) + 1
	testkit.Contains(g.t, fmt.Sprintf("green %d.00 (held 0.00), blue %d.00", 1000-count, count), g.Money)
	testkit.Contains(g.t, fmt.Sprintf("lists %d payments", count), func() string {
		var list struct{ Items []struct{} }
		g.Ask("GET", "/api/v1/transfers?limit=1000", "").JSON(g.t, &list)
		return fmt.Sprintf("the store lists %d payments", len(list.Items))
	})
}

func (g growing) objects(pattern string) []string {
	names, err := filepath.Glob(filepath.Join(g.backups, "archive", pattern))
	if err != nil {
		g.t.Fatal(err)
	}
	return names
}

// lose deletes the archive's objects that match a pattern, except for some.
func (g growing) lose(pattern string, except []string) {
	for _, name := range g.objects(pattern) {
		if slices.Contains(except, name) {
			continue
		}
		if err := os.Remove(name); err != nil {
			g.t.Fatal(err)
		}
	}
}

// Both restores begin with the backup of three partitions, and the second also crosses the first.
func TestARestoreCreatesThePartitionsThatWereAddedAfterItsBackup(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		g := startGrowing(t)
		for _, partitions := range []int32{4, 6} {
			g.scale(partitions)
			g.payUntilOn(partitions)
			g.stop()
			if first, again := g.run(g.replay()...), g.run(g.replay()...); first != again {
				t.Errorf("a replay prints\n%s\nand its repetition\n%s", first, again)
			}
			g.restoreAndRecover("payments: 0 recreated, 0 updated")
			g.payUntilOn(partitions)
			g.expectPaidOnce()
		}
	})
}

func TestARestoreAcrossAddedPartitionsWithADamagedArchive(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		g := startGrowing(t)
		time.Sleep(5 * time.Second)
		beforeScaling := g.objects("1/*/*/*")
		g.scale(5)
		g.payUntilOn(5)
		g.stop()

		// Partition 1 ends before it has added the others, so the restored cluster lacks them.
		g.lose("1/*/*/*", beforeScaling)
		g.expectFailure("partition 1 is good only until", g.replay()...)
		if out := g.run(g.replay("--accept-loss")...); strings.Contains(out, "\n4 ") {
			t.Errorf("the result has partition 4:\n%s", out)
		}
		g.restoreAndRecover("the restored work continues")
		g.expectPaidOnce()

		// A new partition 4 is not confused with the old one, and the old partition 5 is forgotten.
		g.scale(4)
		g.payUntilOn(4)
		g.stop()
		g.run(g.replay()...)
		g.restoreAndRecover("payments: 0 recreated, 0 updated")
		g.expectPaidOnce()

		// An added partition without an archive begins empty.
		g.run("backup", "create", "--management-address", g.Addresses.Management)
		g.scale(6)
		g.payUntilOn(6)
		g.stop()
		g.lose("heads/p6-*/*", nil)
		g.expectFailure("partition 6 is good only until", g.replay()...)
		g.run(g.replay("--accept-loss")...)
		g.restoreAndRecover("the restored work continues")
		g.payUntilOn(6)
		g.expectPaidOnce()
	})
}
