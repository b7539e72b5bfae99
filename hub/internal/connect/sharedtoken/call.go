package sharedtoken

import (
	"context"
	"crypto/hpke"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"slices"
	"time"

	"golang.org/x/oauth2"
)

// CallName is the call between nodes that Tokens.Respond serves.
const CallName = "provider.token"

const (
	// callTimeout includes the holder's request to the provider.
	callTimeout = 3 * time.Second
	// holdersTimeout bounds the calls to all members. It leaves a node time to fetch its own token.
	holdersTimeout = 6 * time.Second
)

type request struct {
	App digest `json:"app"`
	// Spent is the digest of the token that the caller can no longer use.
	Spent digest `json:"spent"`
	// Recipient is the caller's one-time HPKE key: the link between nodes may be plain text.
	Recipient []byte `json:"recipient"`
}

type response struct {
	Sealed []byte `json:"sealed"`
	// Lifetime is what remains of it, so that clocks need not agree. 0 is unknown.
	Lifetime time.Duration `json:"lifetime"`
}

// fromHolder returns the token of the first member before this node that gives one, or nil. A member may be down, run an earlier
// version, lack the app or fail to reach the provider. If the provider is the cause, this node's own request reports it.
func (t *Tokens) fromHolder(ctx context.Context, a *app) (*oauth2.Token, time.Duration) {
	c := t.cluster.Load()
	if c == nil {
		return nil, 0
	}
	ctx, cancel := context.WithTimeout(ctx, holdersTimeout)
	defer cancel()
	for _, server := range c.Members() {
		if server == c.Self && c.Holds {
			break
		}
		if server == c.Self {
			continue
		}
		if token, lifetime, err := c.request(ctx, server, a); err == nil {
			return token, lifetime
		}
	}
	return nil, 0
}

func (c *Cluster) request(ctx context.Context, server string, a *app) (*oauth2.Token, time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	key, err := hpke.MLKEM768X25519().GenerateKey()
	if err != nil {
		return nil, 0, err
	}
	spent := sha256.Sum256([]byte(*a.latest.Load()))
	body, _ := json.Marshal(request{App: a.id, Spent: spent, Recipient: key.PublicKey().Bytes()}) // bytes cannot fail
	if body, err = c.Call(ctx, server, CallName, body); err != nil {
		return nil, 0, err
	}
	var r response
	if err := json.Unmarshal(body, &r); err != nil {
		return nil, 0, err
	}
	token, err := hpke.Open(key, hpke.HKDFSHA256(), hpke.AES256GCM(), a.secret[:], r.Sealed)
	return &oauth2.Token{AccessToken: string(token)}, r.Lifetime, err
}

// Respond serves the call of another node, whose server id is from. It renews the token only if that node has spent the current one.
func (t *Tokens) Respond(ctx context.Context, from string, body []byte) ([]byte, error) {
	c := t.cluster.Load()
	if c == nil || !c.Holds || !slices.Contains(c.Members(), from) {
		return nil, errors.New("this node holds no tokens for the caller")
	}
	var r request
	if err := json.Unmarshal(body, &r); err != nil {
		return nil, err
	}
	recipient, err := hpke.MLKEM768X25519().NewPublicKey(r.Recipient)
	if err != nil {
		return nil, err
	}
	known, found := t.apps.Load(r.App)
	if !found {
		return nil, errors.New("this node does not have the app")
	}
	a := known.(*app)
	if latest := *a.latest.Load(); sha256.Sum256([]byte(latest)) == r.Spent {
		a.source.Invalidate(latest)
	}
	token, err := a.source.Token(ctx)
	if err != nil {
		return nil, err
	}
	var reply response
	if !token.Expiry.IsZero() {
		reply.Lifetime = time.Until(token.Expiry)
	}
	if reply.Sealed, err = hpke.Seal(recipient, hpke.HKDFSHA256(), hpke.AES256GCM(), a.secret[:], []byte(token.AccessToken)); err != nil {
		return nil, err
	}
	return json.Marshal(reply)
}
