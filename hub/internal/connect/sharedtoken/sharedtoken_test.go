package sharedtoken

import (
	"bytes"
	"context"
	"encoding/base64"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/oauth2"
)

// network has the nodes of a cluster, and a provider at which each token ends the previous one.
type network struct {
	t       *testing.T
	members []string
	nodes   map[string]*Tokens
	sources map[string]*Source
	frozen  sync.Map // by node
	issued  atomic.Int64
}

func tokenNumber(n int64) string { return fmt.Sprint("access-token-", n) }

func inNetwork(t *testing.T, size int, test func(*network)) {
	synctest.Test(t, func(t *testing.T) {
		n := &network{t: t, nodes: map[string]*Tokens{}, sources: map[string]*Source{}}
		for i := range size {
			n.members = append(n.members, fmt.Sprint(i))
			n.start(fmt.Sprint(i), true)
		}
		test(n)
	})
}

func (n *network) fetch(context.Context) (*oauth2.Token, time.Duration, error) {
	time.Sleep(100 * time.Millisecond)
	return &oauth2.Token{AccessToken: tokenNumber(n.issued.Add(1))}, time.Hour, nil
}

func (n *network) start(id string, holds bool) {
	call := func(ctx context.Context, server, _ string, body []byte) ([]byte, error) {
		if _, frozen := n.frozen.Load(server); frozen {
			<-ctx.Done()
			return nil, ctx.Err()
		}
		reply, err := n.nodes[server].Respond(ctx, id, body)
		for _, secret := range []string{"access-token", "credentials", base64.StdEncoding.EncodeToString([]byte("access-token"))} {
			if bytes.Contains(append(body, reply...), []byte(secret)) {
				n.t.Errorf("%s was sent in plain text", secret)
			}
		}
		return reply, err
	}
	n.nodes[id] = &Tokens{}
	n.nodes[id].Join(Cluster{Self: id, Members: func() []string { return n.members }, Call: call, Holds: holds})
	n.sources[id] = n.nodes[id].Source("credentials", n.fetch)
}

// send makes a request as a client does, which tries three tokens.
func (n *network) send(id string) {
	for range 3 {
		token, err := n.sources[id].Token(n.t.Context())
		if err != nil {
			n.t.Errorf("node %s: %v", id, err)
			return
		}
		if time.Sleep(10 * time.Millisecond); token.AccessToken == tokenNumber(n.issued.Load()) {
			return
		}
		n.sources[id].Invalidate(token.AccessToken)
	}
	n.t.Errorf("the provider has rejected three tokens of node %s", id)
}

// traffic sends requests from some nodes at once, and checks how many tokens that takes at most.
func (n *network) traffic(what string, tokens int64, ids ...string) {
	n.t.Helper()
	before := n.issued.Load()
	var sending sync.WaitGroup
	for _, id := range ids {
		for range 4 {
			sending.Go(func() {
				for range 20 {
					n.send(id)
				}
			})
		}
	}
	sending.Wait()
	if got := n.issued.Load() - before; got > tokens {
		n.t.Errorf("%s: %d tokens were fetched, want at most %d", what, got, tokens)
	}
}

func TestNodesShareOneToken(t *testing.T) {
	for _, size := range []int{3, 30} {
		inNetwork(t, size, func(n *network) {
			n.traffic("at the start", 1, n.members...)
			time.Sleep(time.Hour)
			n.traffic("after the expiry", 1, n.members...)
			n.issued.Add(1)
			n.traffic("after a revocation", 1, n.members[1:]...)
			n.traffic("at the holder", 0, "0")
		})
	}
}

func TestNodesGoOnWithoutTheHolder(t *testing.T) {
	inNetwork(t, 3, func(n *network) {
		n.traffic("at the start", 1, n.members...)
		n.frozen.Store("0", true)
		n.issued.Add(1)
		n.traffic("without the holder", 2, "1", "2")
		n.frozen.Store("1", true)
		n.issued.Add(1)
		n.traffic("alone", 1, "2")
		n.frozen.Clear()
		n.traffic("together again", 1, n.members...)
		n.start("0", true)
		n.traffic("after a restart of the holder", 1, n.members...)
		n.start("0", false)
		n.traffic("with a first node that holds none", 0, n.members...)
	})
}

func TestOnlyMembersWithTheAppGetItsToken(t *testing.T) {
	inNetwork(t, 2, func(n *network) {
		n.send("0")
		n.start("stranger", true)
		for _, source := range []*Source{n.sources["stranger"], n.nodes["1"].Source("another app", n.fetch)} {
			if token, err := source.Token(n.t.Context()); err != nil || token.AccessToken == tokenNumber(1) {
				n.t.Errorf("got %v, %v; want a token of its own", token, err)
			}
		}
	})
}
