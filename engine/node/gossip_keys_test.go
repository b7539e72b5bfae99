//go:build integration || slow

package node

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/payhub/payhub/engine/cluster/gossip"
)

// keyFiles are the keys that configurations say, by node; -1 is a gateway alone.
type keyFiles struct {
	mu   sync.Mutex
	keys map[int32][][]byte
}

func (f *keyFiles) write(keys [][]byte, ids ...int32) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, id := range ids {
		f.keys[id] = keys
	}
}

func (f *keyFiles) network(n *Network, id int32) {
	f.mu.Lock()
	defer f.mu.Unlock()
	n.GossipKeys = f.keys[id]
	n.ReadGossipKeys = func() ([][]byte, error) {
		f.mu.Lock()
		defer f.mu.Unlock()
		if len(f.keys[id]) == 0 {
			return nil, errors.New("the file is gone")
		}
		return f.keys[id], nil
	}
}

// TestGossipKeysAreReplacedWhileAllWork replaces the key of three nodes and a gateway alone in three rounds, in which facts travel.
func TestGossipKeysAreReplacedWhileAllWork(t *testing.T) {
	first, second := []byte("0123456789abcdef"), []byte("fedcba9876543210fedcba9876543210")
	files := &keyFiles{keys: map[int32][][]byte{}}
	all := []int32{0, 1, 2, -1}
	files.write([][]byte{first}, all...)
	w := newWorld(t, shape{nodes: 3, partitions: 1, factor: 3, change: func(c *Config) { files.network(c.Network, c.ID) }})
	g := w.gateway(func(c *GatewayConfig) { files.network(c.Network, -1) })
	allSeen := func() error {
		for _, n := range w.running() {
			if len(n.everyone()) != 4 {
				return fmt.Errorf("node %d sees %v", n.config.ID, n.everyone())
			}
		}
		return nil
	}
	w.waitFor("all see each other", allSeen)
	fact := uint64(0)
	for _, keys := range [][][]byte{{first, second}, {second, first}, {second}, {first}} { // The last one skips two rounds.
		files.write(keys, all...)
		w.waitFor("the keys are taken up", func() error { return reload(w.node(1), false, keys) })
		fact++
		w.node(0).tell("leader.77", fact, []byte("someone"))
		for _, c := range []*company{&w.node(1).company, &w.node(2).company, &g.company} {
			w.waitFor("a fact travels", func() error {
				if version, _ := c.talk.Load().Known("leader.77"); version != fact {
					return fmt.Errorf("%s knows version %d of %d", c.self.ServerID(), version, fact)
				}
				return nil
			})
		}
	}
	time.Sleep(time.Second)                        // who is not understood is dead by now
	w.waitFor("all still see each other", allSeen) // a stalled node comes back, one with a wrong key does not
}

// reload has keys taken up and compares what is in force with them.
func reload(n *Node, force bool, keys [][]byte) error {
	var want []string
	for _, key := range keys {
		want = append(want, gossip.KeyName(key))
	}
	members, err := n.ReloadGossipKeys(n.ctx, force)
	for _, m := range members {
		if !slices.Equal(m.InForce, want) || !slices.Equal(m.Configured, want) {
			err = errors.Join(err, fmt.Errorf("%s has %v of %v", m.Server, m.InForce, m.Configured))
		}
	}
	return err
}

func TestGossipKeysThatWouldKeepNodesApartAreRefused(t *testing.T) {
	first, second := []byte("0123456789abcdef"), []byte("fedcba9876543210fedcba9876543210")
	files := &keyFiles{keys: map[int32][][]byte{}}
	files.write([][]byte{first}, 0, 1, 2)
	w := newWorld(t, shape{nodes: 3, partitions: 1, factor: 3, change: func(c *Config) { files.network(c.Network, c.ID) }})
	w.waitFor("all are asked", func() error { return reload(w.node(0), false, [][]byte{first}) })
	for _, c := range []struct {
		what string
		keys map[int32][][]byte
		want string
	}{
		{"another key at once on some", map[int32][][]byte{0: {second}, 1: {second}, 2: {first}}, "would forget"},
		{"a new key in front that nobody knows", map[int32][][]byte{0: {second, first}, 1: {first, second}, 2: {first, second}}, "does not know yet"},
		{"a node that forgets what others use", map[int32][][]byte{0: {first}, 1: {first, second}, 2: {second}}, "would forget"},
		{"no keys", map[int32][][]byte{0: {first}, 1: nil, 2: {first}}, "the file is gone"},
	} {
		for id, keys := range c.keys {
			files.write(keys, id)
		}
		if _, err := w.node(0).ReloadGossipKeys(t.Context(), true); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v", c.what, err)
		}
		files.write([][]byte{first}, 0, 1, 2)
		w.waitFor("nothing has happened", func() error { return reload(w.node(2), false, [][]byte{first}) })
	}
	w.stop(2)
	w.waitFor("the node is missed", func() error {
		if _, err := w.node(0).ReloadGossipKeys(t.Context(), false); err == nil || !strings.Contains(err.Error(), "cannot be queried") {
			return fmt.Errorf("it is not refused: %v", err)
		}
		return nil
	})
	w.waitFor("the reload is forced", func() error { return reload(w.node(0), true, [][]byte{first}) })
}

func TestKeysAreUnderstoodInEveryOrderOfChanges(t *testing.T) {
	member := func(server, inForce, configured string) MemberKeys {
		return MemberKeys{Server: server, InForce: strings.Fields(inForce), Configured: strings.Fields(configured)}
	}
	for _, c := range []struct {
		what string
		all  []MemberKeys
		want string
	}{
		{"the second key is added", []MemberKeys{member("a", "1", "1 2"), member("b", "1", "1 2")}, ""},
		{"half of them have it already", []MemberKeys{member("a", "1 2", "1 2"), member("b", "1", "1 2")}, ""},
		{"it becomes the first", []MemberKeys{member("a", "1 2", "2 1"), member("b", "1 2", "2 1")}, ""},
		{"at one of them", []MemberKeys{member("a", "1 2", "2 1"), member("b", "1 2", "1 2")}, ""},
		{"the old one goes", []MemberKeys{member("a", "2 1", "2"), member("b", "2 1", "2")}, ""},
		{"at one of them, and another uses it", []MemberKeys{member("a", "2 1", "2"), member("b", "1 2", "2")}, "a would forget key 1"},
		{"it is the first before all have it", []MemberKeys{member("a", "1 2", "2 1"), member("b", "1", "1 2")}, "which b does not know"},
		{"plain", []MemberKeys{member("a", "", "")}, "has no gossip keys"},
		{"to be plain", []MemberKeys{member("a", "1", "")}, "has no gossip keys"},
	} {
		err := understood(c.all)
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v", c.what, err)
		}
	}
}
