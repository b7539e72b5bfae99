// Package oauth caches the access tokens of connectors and adapters.
//
// A client calls [Source.Token] before each request, and [Source.Invalidate] when its target has rejected the token.
package oauth

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync/atomic"
	"time"

	"golang.org/x/oauth2"
	"golang.org/x/oauth2/clientcredentials"
)

const (
	// timeout bounds a call of Token, including its wait for the request of another caller.
	timeout = 10 * time.Second
	// margin is how long before its expiry a token is replaced, so that it does not expire in flight.
	margin = time.Minute
	// defaultLifetime is that of a token that was issued without one.
	defaultLifetime = 5 * time.Minute
)

// Fetch requests a new token. A lifetime of zero is unknown.
type Fetch func(context.Context) (token *oauth2.Token, lifetime time.Duration, err error)

// Source caches the token of one client. It sends one token request at a time, and is safe for concurrent use.
type Source struct {
	fetch    Fetch
	now      func() time.Time
	fetching chan struct{} // a lock that a caller can stop waiting for
	cached   atomic.Pointer[cached]
}

type cached struct {
	token *oauth2.Token
	until time.Time
}

// NewSource returns a source without a token.
func NewSource(fetch Fetch, now func() time.Time) *Source {
	return &Source{fetch: fetch, now: now, fetching: make(chan struct{}, 1)}
}

// Token returns the cached token, or requests one within the deadline of ctx and at most ten seconds.
func (s *Source) Token(ctx context.Context) (*oauth2.Token, error) {
	if token := s.valid(); token != nil {
		return token, nil
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	select {
	case s.fetching <- struct{}{}:
		defer func() { <-s.fetching }()
	case <-ctx.Done():
		return nil, fmt.Errorf("wait for the token endpoint: %w", ctx.Err())
	}
	if token := s.valid(); token != nil {
		return token, nil
	}
	token, lifetime, err := s.fetch(ctx)
	if err != nil {
		return nil, err
	}
	if lifetime <= 0 {
		lifetime = defaultLifetime
	}
	s.cached.Store(&cached{token, s.now().Add(max(lifetime-margin, lifetime/2))})
	return token, nil
}

func (s *Source) valid() *oauth2.Token {
	if c := s.cached.Load(); c != nil && s.now().Before(c.until) {
		return c.token
	}
	return nil
}

// Invalidate drops a rejected token, unless it has been replaced already: at some providers a second renewal revokes the first.
func (s *Source) Invalidate(accessToken string) {
	if c := s.cached.Load(); c != nil && c.token.AccessToken == accessToken {
		s.cached.CompareAndSwap(c, nil)
	}
}

// ClientCredentials fetches tokens by the client credentials grant (RFC 6749 §4.4). A nil client is http.DefaultClient.
func ClientCredentials(config *clientcredentials.Config, client *http.Client) Fetch {
	return func(ctx context.Context) (*oauth2.Token, time.Duration, error) {
		token, err := config.Token(context.WithValue(ctx, oauth2.HTTPClient, cmp.Or(client, http.DefaultClient)))
		var rejected *oauth2.RetrieveError
		switch {
		case errors.As(err, &rejected): // its text has the response's body, which may repeat the secret
			return nil, 0, fmt.Errorf("the token endpoint responded %s %s", rejected.Response.Status, rejected.ErrorCode)
		case err != nil:
			return nil, 0, err
		case token.Expiry.IsZero():
			return token, 0, nil
		}
		return token, time.Until(token.Expiry), nil // the library has added the lifetime to the real time
	}
}
