//go:build integration || slow

package node

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/engine/backup"
	"github.com/payhub/payhub/engine/cluster/link"
	"github.com/payhub/payhub/engine/cluster/placement"
	"github.com/payhub/payhub/engine/dataformat"
	"github.com/payhub/payhub/engine/state"
	"github.com/payhub/payhub/internal/testkit"
)

// TestAnUpgradeToANewDataFormat replaces the program of three nodes by one that reads one more data format, one after the other and once
// back, while a client works. Then the cluster writes that format, and the older program is told what is needed.
func TestAnUpgradeToANewDataFormat(t *testing.T) {
	format := dataformat.Known().Newest
	older := Program{Version: "1.0.0", Formats: dataformat.Range{Oldest: format, Newest: format}}
	newer := Program{Version: "1.1.0", Formats: dataformat.Range{Oldest: format, Newest: format + 1}}
	program := older
	w := newWorld(t, shape{nodes: 3, partitions: 1, factor: 3, change: func(c *Config) { c.Program = program }})
	w.deploy(w.node(0))
	served := w.keepBusy()
	run := func(p Program, ids ...int32) {
		t.Helper()
		program = p
		for _, id := range ids {
			w.stop(id)
			w.start(id)
			w.waitFor("the cluster is whole", w.ready)
		}
	}
	raise := func(by int32) error {
		_, err := w.node(by).Change(t.Context(), Wish{RaiseFormat: true}, false)
		return err
	}

	run(newer, 0, 1)
	w.refused("raising while node 2 runs the older program", func() error { return raise(0) }, "runs payhub 1.0.0, which reads data format")
	run(older, 1)
	run(newer, 1, 2)
	gateway := w.gateway(func(c *GatewayConfig) { c.Program = older })
	w.waitFor("the nodes see the gateway", func() error {
		for _, n := range w.running() {
			if seen := len(n.everyone()); seen != 4 {
				return fmt.Errorf("node %d sees %d processes", n.config.ID, seen)
			}
		}
		return nil
	})
	w.refused("raising while a gateway runs the older program", func() error { return raise(0) }, "gateway-")
	if err := gateway.Close(); err != nil {
		t.Error(err)
	}
	w.waitFor("the format is raised", func() error { return raise(1) })
	w.waitFor("every replica has the new format in its state", func() error { return w.writes(format + 1) })
	if n := served(); n == 0 {
		t.Error("nothing was asked for meanwhile")
	}

	w.stop(2)
	program = older
	needed := fmt.Sprintf("has format %d, this version of payhub knows %d at most: a newer version wrote it (start payhub 1.1.0", format+1, format)
	w.refused("the older program on its data", func() error { return <-w.begin(2)[0] }, needed)
	stranger := link.Identity{Node: 2, Generation: "empty", Version: "1.0.0", Format: format}
	w.refused("the older program on another disk", func() error { return w.node(0).accept(stranger) }, "start it with payhub 1.1.0")
	w.refused("raising while node 2 is down", func() error { return raise(0) }, "cannot be queried for its data formats")
	program = newer
	w.start(2)
	w.waitFor("the cluster is whole", w.ready)
}

// refused waits until a request is refused with some words: leadership and gossip may be on their way.
func (w *world) refused(what string, ask func() error, says string) {
	w.t.Helper()
	w.waitFor(what+" is refused", func() error {
		if err := ask(); err == nil || !strings.Contains(err.Error(), says) {
			return fmt.Errorf("it is told %v, want %q", err, says)
		}
		return nil
	})
}

// writes is an error until every node knows that the cluster writes a data format, and its replica of partition 1 has it in its state.
func (w *world) writes(format int) error {
	for _, n := range w.running() {
		store := n.partition(1).Replica.Store()
		lock := store.RLocker()
		lock.Lock()
		writes := state.NewView(store, nil).Format()
		lock.Unlock()
		if c := n.configuration(); c.Format != format || writes != format {
			return fmt.Errorf("node %d knows of format %d and has %d", n.config.ID, c.Format, writes)
		}
	}
	return nil
}

// TestANodeAloneRaisesItsDataFormat: nobody has to agree.
func TestANodeAloneRaisesItsDataFormat(t *testing.T) {
	data, format := t.TempDir(), dataformat.Known().Newest
	open := func(newest int) (*Node, error) {
		return Open(t.Context(), Config{
			Data: data, Program: Program{Version: "1.1.0", Formats: dataformat.Range{Oldest: format, Newest: newest}},
			Cluster: Cluster{ID: "test", Size: 1, Partitions: 1, Factor: 1}, MinFree: 1 << 20, Logger: (&world{t: t}).logger(0), Fatal: func(err error) { t.Error(err) },
		})
	}
	n, err := open(format + 1)
	if err != nil {
		t.Fatal(err)
	}
	for _, dryRun := range []bool{true, false, false} {
		p, err := n.Change(t.Context(), Wish{RaiseFormat: true}, dryRun)
		if err != nil || len(p.Operations()) > 1 {
			t.Errorf("raised to %+v: %v", p.Next, err)
		}
		if now := n.Configuration().Format; (now == format) != dryRun {
			t.Errorf("dry run %v: it writes format %d", dryRun, now)
		}
	}
	if err := n.Close(); err != nil {
		t.Error(err)
	}
	if _, err := open(format); err == nil || !strings.Contains(err.Error(), "start payhub 1.1.0 or a newer one") {
		t.Errorf("the older program: %v", err)
	}
}

func TestANodeAloneRaisesAnOldDataFormatAsItOpens(t *testing.T) {
	w := newWorld(t, shape{nodes: 1, partitions: 1, factor: 1, change: func(c *Config) {
		if err := errors.Join(c.Network.Listener.Close(), c.Network.GossipSockets.Close()); err != nil {
			t.Error(err)
		}
		c.Network = nil
	}})
	old := *w.node(0).configuration()
	old.Format = 1
	w.stop(0)
	if err := os.WriteFile(filepath.Join(w.data(0), copyName), old.Encode(), 0o600); err != nil {
		t.Fatal(err)
	}
	w.start(0)
	if format := w.node(0).configuration().Format; format != dataformat.Known().Newest || w.node(0).Ready() != nil {
		t.Errorf("it writes format %d; ready: %v", format, w.node(0).Ready())
	}
}

func TestTheFormatOfTheLastReleaseOutlastsAStartAndARestore(t *testing.T) {
	store, data := backup.Folder(filepath.Join(t.TempDir(), "store")), t.TempDir()
	expect := func(n *Node, want int) {
		t.Helper()
		if got := n.Configuration().Format; got != want {
			t.Errorf("the node writes data format %d, want %d", got, want)
		}
	}
	restored := func(id int64) *Node {
		target := backup.Target{Data: t.TempDir(), Size: 1, Factor: 1}
		restore(t, store, id, target)
		return alone(t, target.Data, 1, store)
	}
	const note = `{"format":1,"dataFormat":9,"clusterSize":1,"replicationFactor":1,"partitions":1,"messagePartitions":1,` +
		`"configurationVersion":1}`
	if err := os.WriteFile(filepath.Join(data, backup.NoteName), []byte(note), 0o600); err != nil {
		t.Fatal(err)
	}
	close1(t, alone(t, data, 1, store))
	n := alone(t, data, 1, store)
	expect(n, dataformat.OldestWritten)
	backUp(t, n, 7)
	close1(t, n)

	n = restored(7)
	expect(n, dataformat.OldestWritten)
	if _, err := n.Change(t.Context(), Wish{RaiseFormat: true}, false); err != nil {
		t.Error(err)
	}
	backUp(t, n, 8)
	close1(t, n)

	n = restored(8)
	expect(n, dataformat.Known().Newest)
	close1(t, n)
}

func TestAGatewayWaitsForTheRaiseOfAnOldDataFormat(t *testing.T) {
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	var g Gateway
	g.known.Store(&placement.Configuration{Format: dataformat.OldestWritten - 1})
	if err := g.awaitConfiguration(ended); err == nil || !strings.Contains(g.missing(), "the upgrade of every member") {
		t.Errorf("it has started (%v), or waits for %s", err, g.missing())
	}
	g.known.Store(&placement.Configuration{Format: dataformat.OldestWritten})
	if err := g.awaitConfiguration(ended); err != nil {
		t.Errorf("after the raise: %v", err)
	}
}

// keepBusy has a client start instances, one after the other. What one node does not answer it asks of the next; a request fails when
// none of them serves it for long, or one refuses it. served ends it and says how many there were.
func (w *world) keepBusy() (served func() int) {
	ctx, cancel := context.WithCancel(w.t.Context())
	count, ended := 0, make(chan error, 1)
	go func() {
		for ctx.Err() == nil {
			if err := w.createSomewhere(ctx); err != nil {
				ended <- err
				return
			}
			count++
		}
		ended <- nil
	}()
	return func() int {
		w.t.Helper()
		cancel()
		if err := <-ended; err != nil {
			w.t.Errorf("a request failed after %d: %v", count, err)
		}
		return count
	}
}

func (w *world) createSomewhere(ctx context.Context) error {
	within, cancel := context.WithTimeout(ctx, testkit.Timeout)
	defer cancel()
	var last error
	for {
		for _, n := range w.running() {
			_, err := create(within, n, 1)
			switch {
			case err == nil || ctx.Err() != nil:
				return nil
			case within.Err() != nil:
				return errors.Join(last, err)
			case strings.HasPrefix(err.Error(), "rejected"):
				return err
			}
			last = err
		}
		select {
		case <-time.After(10 * time.Millisecond): // as clients do
		case <-within.Done():
		}
	}
}
