// Package sharedtoken lets the nodes of a cluster use one access token for each app. It is for providers at which each new token ends
// the previous one.
//
// A node that needs a token requests it from the members before it in the cluster's order, and fetches its own if none of them has one
// to give. So the first reachable member holds the token, without an election. If two nodes fetch anyway, the provider rejects the older
// token, and its node turns to the holder again. Tokens stay out of the replicated log, where exporters and backups would see them.
package sharedtoken

import (
	"context"
	"crypto/sha256"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/oauth2"

	"github.com/payhub/payhub/internal/platform/oauth"
)

// Cluster is how a node reaches the others.
type Cluster struct {
	// Self is this node's server id. Members returns the ids of all nodes, in the same order on each.
	Self    string
	Members func() []string
	Call    func(ctx context.Context, server, name string, body []byte) ([]byte, error)
	// Holds is false for a node that fetches no tokens for others.
	Holds bool
}

// Tokens has one node's tokens. Its clients share them also without a cluster. The zero value is ready, and safe for concurrent use.
type Tokens struct {
	cluster atomic.Pointer[Cluster]
	apps    sync.Map // *app by id
}

// Join starts the sharing with other nodes.
func (t *Tokens) Join(c Cluster) { t.cluster.Store(&c) }

type digest = [sha256.Size]byte

// app is one registration at a provider.
type app struct {
	// id names the app to other nodes. secret is never sent, and is needed to decrypt its token.
	id, secret digest
	source     *oauth.Source
	// fetch is that of the client that was used last. Those of replaced settings may no longer work.
	fetch atomic.Pointer[oauth.Fetch]
	// latest is the last access token that source got, valid or not.
	latest atomic.Pointer[string]
}

// Source is one client's access to the token of its app. Its methods are those of oauth.Source.
type Source struct {
	app   *app
	fetch oauth.Fetch
}

// Source returns the source for a client. credentials are the provider's address and the app's key and secret, in any fixed form.
func (t *Tokens) Source(credentials string, fetch oauth.Fetch) *Source {
	a := &app{secret: sha256.Sum256([]byte("payhub token secret " + credentials))}
	a.id = sha256.Sum256([]byte("payhub token id " + credentials))
	a.source = oauth.NewSource(func(ctx context.Context) (*oauth2.Token, time.Duration, error) { return t.renew(ctx, a) }, time.Now)
	a.fetch.Store(&fetch)
	a.latest.Store(new(""))
	known, _ := t.apps.LoadOrStore(a.id, a)
	return &Source{app: known.(*app), fetch: fetch}
}

// Token returns the app's token.
func (s *Source) Token(ctx context.Context) (*oauth2.Token, error) {
	s.app.fetch.Store(&s.fetch)
	return s.app.source.Token(ctx)
}

// Invalidate drops a token that the provider has rejected.
func (s *Source) Invalidate(accessToken string) { s.app.source.Invalidate(accessToken) }

// renew replaces a token that has expired or was rejected.
func (t *Tokens) renew(ctx context.Context, a *app) (token *oauth2.Token, lifetime time.Duration, err error) {
	token, lifetime = t.fromHolder(ctx, a)
	if token == nil {
		if token, lifetime, err = (*a.fetch.Load())(ctx); err != nil {
			return nil, 0, err
		}
	}
	if lifetime > 0 {
		token.Expiry = time.Now().Add(lifetime)
	}
	a.latest.Store(&token.AccessToken)
	return token, lifetime, nil
}
