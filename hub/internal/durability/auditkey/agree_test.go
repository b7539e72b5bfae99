package auditkey

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"encoding/base64"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// network connects the rings of the members a, b and c.
type network struct {
	t       *testing.T
	mu      sync.Mutex
	rings   map[string]*Ring
	absent  error // of a call to a node without a ring
	traffic []byte
}

func inNetwork(t *testing.T, test func(*network)) {
	synctest.Test(t, func(t *testing.T) { test(&network{t: t, rings: map[string]*Ring{}, absent: errors.New("down")}) })
}

func keyOf(n byte) ed25519.PrivateKey { return ed25519.NewKeyFromSeed(bytes.Repeat([]byte{n}, 32)) }

// start runs a node. A key of its own is as old as its number says.
func (n *network) start(id string, c Config) *Ring {
	if c.Data == "" {
		c.Data = n.t.TempDir()
	}
	c.File, c.Needed, c.Now, c.Log = filepath.Join(c.Data, "audit.key"), true, time.Now, slog.New(slog.DiscardHandler)
	var err error
	if c.Key != nil {
		made := time.Unix(int64(c.Key[0]), 0)
		err = errors.Join(writeKey(c.File, c.Key), os.Chtimes(c.File, made, made))
	}
	r, failed := Open(c)
	if err = errors.Join(err, failed); err != nil {
		n.t.Fatal(err)
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.rings[id] = r
	members := []string{"a", "b", "c"}
	call := func(_ context.Context, server, _ string, body []byte) ([]byte, error) {
		n.mu.Lock()
		defer n.mu.Unlock()
		if n.rings[server] == nil {
			return nil, n.absent
		}
		response, err := n.rings[server].Respond(slices.Contains(members, id), body)
		n.traffic = append(n.traffic, response...)
		return response, err
	}
	var running sync.WaitGroup
	running.Go(func() { r.Run(n.t.Context(), Cluster{id, func() []string { return members }, call}, func() {}) })
	n.t.Cleanup(running.Wait)
	return r
}

// agree checks that all nodes come to sign with a key, and know a number of keys.
func (n *network) agree(want ed25519.PrivateKey, known int) {
	n.t.Helper()
	time.Sleep(time.Minute)
	synctest.Wait()
	if want == nil {
		want = n.rings["a"].Key()
	}
	for id, r := range n.rings {
		if r.Key() == nil || !r.Key().Equal(want) {
			n.t.Fatalf("node %s signs with another key", id)
		}
		if keys, err := PublicKeys(r.config.Data, want.Public().(ed25519.PublicKey)); err != nil || len(keys) != known {
			n.t.Errorf("node %s knows %d keys, want %d: %v", id, len(keys), known, err)
		}
	}
	if bytes.Contains(n.traffic, []byte(base64.StdEncoding.EncodeToString(want.Seed())[:40])) {
		n.t.Error("the private key was sent in plain text")
	}
}

func TestANewClusterCreatesOneKey(t *testing.T) {
	inNetwork(t, func(n *network) {
		for _, id := range []string{"c", "b", "a"} {
			n.start(id, Config{})
			time.Sleep(time.Second)
		}
		n.agree(nil, 1)
	})
}

func TestOnlyAMajorityCreatesAKey(t *testing.T) {
	inNetwork(t, func(n *network) {
		b := n.start("b", Config{})
		if time.Sleep(time.Minute); b.Key() != nil {
			n.t.Fatal("one node of three created a key")
		}
		n.start("c", Config{})
		<-b.Ready()
		n.start("a", Config{})
		n.agree(b.Key(), 1)
	})
}

func TestNodesOfAnEarlierVersionAreNotWaitedFor(t *testing.T) {
	inNetwork(t, func(n *network) {
		n.absent = status.Error(codes.Unimplemented, "unknown call")
		n.start("a", Config{})
		n.agree(nil, 1)
	})
}

func TestExistingKeysConvergeOnTheOldestAndStayKnown(t *testing.T) {
	inNetwork(t, func(n *network) {
		a := n.start("a", Config{Key: keyOf(2)})
		n.start("b", Config{Key: keyOf(1)})
		n.start("c", Config{Key: keyOf(3)})
		n.agree(keyOf(1), 3)
		if retired, _ := filepath.Glob(a.config.File + ".retired-*"); len(retired) != 1 {
			n.t.Errorf("retired keys: %v", retired)
		}
	})
}

func TestAConfiguredKeyWins(t *testing.T) {
	inNetwork(t, func(n *network) {
		n.start("a", Config{Key: keyOf(1)})
		n.start("b", Config{Key: keyOf(2), Configured: true})
		n.agree(keyOf(2), 2)
	})
}

func TestAReplacedKeyFileRotatesTheKey(t *testing.T) {
	inNetwork(t, func(n *network) {
		before := &Ring{config: Config{Data: n.t.TempDir()}}
		if err := before.store(state{Current: keyOf(1).Public().(ed25519.PublicKey)}); err != nil {
			n.t.Fatal(err)
		}
		n.start("a", Config{Key: keyOf(1)})
		n.start("b", Config{Key: keyOf(2), Data: before.config.Data})
		n.agree(keyOf(2), 2)
	})
}

func TestOnlyMembersGetTheKey(t *testing.T) {
	inNetwork(t, func(n *network) {
		n.start("a", Config{Key: keyOf(1)})
		gateway := n.start("gateway", Config{})
		if time.Sleep(time.Minute); gateway.Key() != nil {
			n.t.Error("a caller that is no member has a key")
		}
	})
}
