//go:build integration || slow

package node

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/engine/cluster/placement"
	"github.com/payhub/payhub/engine/internal/storage"
	"github.com/payhub/payhub/engine/raftlog"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// TestACopyThatWasFoundWrongComesBackAnew: a node whose rows are not those of the others, though every checksum on its disk is right, and
// then one whose log is damaged, is started again as service managers do it, with all its data. None of that data is used again.
func TestACopyThatWasFoundWrongComesBackAnew(t *testing.T) {
	const wrong = 2
	w := newWorld(t, shape{nodes: 3, partitions: 1, factor: 3})
	w.deploy(w.node(0))
	old := w.node(wrong).generation()
	written := func(h *Hosted) (last int64) {
		if err := h.Replica.ReadState(func(view *state.View) { last = position(view) }); err != nil {
			t.Fatal(err)
		}
		return last
	}
	deployed := written(w.awaitLeader(1).partition(1))
	w.waitFor("it has rows", func() error {
		if written(w.node(wrong).partition(1)) < deployed {
			return errors.New("the deployment has not reached it")
		}
		return nil
	})
	w.stop(wrong)
	w.loseARow(wrong)
	w.start(wrong)
	w.waitFor("all replicas are there", w.settled)
	if w.compare() {
		t.Fatal("the replicas do not differ")
	}
	w.waitFor("the one that differs ends", func() error {
		if leader := w.leader(1); leader != nil && w.ended(wrong) != nil { // a replica that lags behind is left out of a comparison
			leader.compareMembers(leader.partition(1))
		}
		return w.ended(wrong)
	})
	w.crash(wrong)
	w.start(wrong)
	w.isMended(wrong, 1)
	if !w.compare() {
		t.Error("the new copy does not have the rows of the others")
	}
	w.stop(wrong)
	w.damageLog(wrong)
	w.start(wrong)
	w.isAnew(wrong, old, 2)
}

// loseARow writes the state of a node that does not run anew, without one of its rows.
func (w *world) loseARow(id int32) {
	w.t.Helper()
	dir := filepath.Join(w.data(id), "partitions", "1", "state")
	was, err := storage.Open(dir, storage.Options{Ordered: state.Ordered})
	if err != nil {
		w.t.Fatal(err)
	}
	var rows []record.Row
	frozen, err := was.Freeze()
	if err == nil {
		err = frozen.Visit(func(key, value []byte) bool {
			rows = append(rows, record.Row{Op: record.RowInsert, Key: bytes.Clone(key), Value: bytes.Clone(value)})
			return true
		})
		frozen.Close()
	}
	index, note := was.AppliedIndex(), was.Note()
	if err := errors.Join(err, was.Close(), os.RemoveAll(dir)); err != nil || len(rows) < 2 {
		w.t.Fatalf("there are %d rows: %v", len(rows), err)
	}
	is, err := storage.Open(dir, storage.Options{Ordered: state.Ordered})
	if err != nil {
		w.t.Fatal(err)
	}
	is.ApplyNoted(index, rows[:len(rows)-1], note)
	if err := is.Close(); err != nil {
		w.t.Fatal(err)
	}
}

// compare has all replicas sum up their rows at one entry, and the leader compare them; equal tells whether they agree.
func (w *world) compare() (equal bool) {
	w.t.Helper()
	var asked time.Time
	sums := map[raftlog.StateSum]bool{}
	w.waitFor("all replicas have read their rows", func() error {
		leader := w.leader(1)
		if leader == nil {
			return errors.New("nobody leads")
		}
		if time.Since(asked) > time.Second { // a replica leaves out what comes while it still reads
			asked = time.Now()
			if _, err := leader.partition(1).Replica.Scan(); err != nil {
				return err
			}
		}
		clear(sums)
		at := map[uint64]bool{}
		for _, n := range w.running() {
			sum, _ := n.partition(1).Replica.StateSum()
			sums[sum], at[sum.Index] = true, true
		}
		if len(at) > 1 || at[0] {
			return fmt.Errorf("they are at %v", at)
		}
		leader.compareMembers(leader.partition(1))
		return nil
	})
	return len(sums) == 1
}

// ended is an error until damage has ended a node.
func (w *world) ended(id int32) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !damaged(w.fatal[id]) {
		return fmt.Errorf("it ended with %v", w.fatal[id])
	}
	return nil
}

// crash ends a node that has an error already.
func (w *world) crash(id int32) {
	w.mu.Lock()
	n := w.nodes[id]
	delete(w.nodes, id)
	w.mu.Unlock()
	n.Close() //nolint:errcheck // it says again what was wrong
}

// damageLog changes a byte in the middle of what a node that does not run has logged.
func (w *world) damageLog(id int32) {
	w.t.Helper()
	segments, err := filepath.Glob(filepath.Join(w.data(id), "log", "*.log"))
	if err != nil || len(segments) == 0 {
		w.t.Fatalf("there is no log to damage: %v", err)
	}
	content, err := os.ReadFile(segments[0])
	if err != nil {
		w.t.Fatal(err)
	}
	content[len(strings.TrimRight(string(content), "\x00"))/2] ^= 1
	if err := os.WriteFile(segments[0], content, 0o600); err != nil {
		w.t.Fatal(err)
	}
}

// isAnew waits until a node is a member again under another generation, with the rows that the others have and a
// vote; its old data is in the folder damaged-count.
func (w *world) isAnew(id int32, old string, count int) {
	w.t.Helper()
	w.waitFor("the node has a vote again", w.settled)
	if w.node(id).generation() == old {
		w.t.Errorf("node %d is still %s", id, old)
	}
	if !w.compare() {
		w.t.Errorf("node %d does not have the rows of the others", id)
	}
	aside := filepath.Join(w.data(id), fmt.Sprint("damaged-", count))
	for name, want := range map[string]string{"node.json": old, damageNote: "damaged"} {
		if text, err := os.ReadFile(filepath.Join(aside, name)); err != nil || !strings.Contains(string(text), want) {
			w.t.Errorf("%s has %q, %v; expected %q in it", filepath.Join(aside, name), text, err, want)
		}
	}
}

// Damaged data that no majority has stays where it is, and the node out, until somebody mends it.
func TestDamagedDataThatNobodyElseHasIsNotReplaced(t *testing.T) {
	w := newWorld(t, shape{nodes: 1, partitions: 1, factor: 1})
	generation := w.node(0).generation()
	w.stop(0)
	note := filepath.Join(w.data(0), damageNote)
	if err := noteDamage(note, "an entry was wrong"); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		err := <-w.begin(0)[0]
		for _, want := range []string{"an entry was wrong", "restore it from a backup", "docs/guides/operate/backup.md", "remove " + note} {
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("the node starts with %v; expected %q", err, want)
			}
		}
	}
	if err := os.Remove(note); err != nil {
		t.Fatal(err)
	}
	w.start(0)
	if now := w.node(0).generation(); now != generation {
		t.Errorf("the node was %s and is %s", generation, now)
	}
}

func TestWhatTheOthersCanReplace(t *testing.T) {
	formed := func(factor int) *placement.Configuration {
		c, err := placement.Form("test", []placement.Member{{Node: 0, Generation: "a"}, {Node: 1, Generation: "b"}, {Node: 2, Generation: "c"}}, 3, factor)
		if err != nil {
			t.Fatal(err)
		}
		return c
	}
	for name, c := range map[string]struct {
		network *Network
		known   *placement.Configuration
		minFree uint64
		want    string // "": it can be replaced
	}{
		"two others have it": {&Network{}, formed(3), 0, ""},
		"one other has it":   {&Network{}, formed(2), 0, "no quorum without"},
		"nobody else has it": {&Network{}, formed(1), 0, "restore it from a backup"},
		"a single node":      {nil, formed(1), 0, "a single node needs its backup"},
		"nobody knows":       {&Network{}, nil, 0, copyName},
		"there is no room":   {&Network{}, formed(3), 1 << 62, "make room"},
	} {
		n := &Node{config: Config{Data: t.TempDir(), ID: 1, Network: c.network, MinFree: c.minFree}}
		if err := os.Mkdir(filepath.Join(n.config.Data, "partitions"), 0o700); err != nil { // a crash came when the log was moved
			t.Fatal(err)
		}
		n.current.Store(c.known)
		if err := n.replaceable(); (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v; expected %q", name, err, c.want)
		}
	}
}
