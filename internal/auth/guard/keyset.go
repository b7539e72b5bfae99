package guard

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"github.com/go-jose/go-jose/v4"
)

const (
	// minRefresh is the shortest time between two fetches, however many tokens have an unknown key.
	minRefresh = time.Second
	// maxKeyAge is the age at which keys are fetched again, so that a withdrawn key stops working.
	maxKeyAge = 5 * time.Minute
	// providerTimeout bounds a call of the identity provider.
	providerTimeout = 5 * time.Second
)

// algorithms are those accepted in tokens. All are asymmetric.
var algorithms = []jose.SignatureAlgorithm{
	jose.RS256, jose.RS384, jose.RS512, jose.PS256, jose.PS384, jose.PS512, jose.ES256, jose.ES384, jose.ES512, jose.EdDSA,
}

// published is what the provider publishes: its endpoints and its signing keys.
type published struct {
	Authorization string `json:"authorization_endpoint"`
	Token         string `json:"token_endpoint"`
	Device        string `json:"device_authorization_endpoint"`
	Revocation    string `json:"revocation_endpoint"`
	JWKS          string `json:"jwks_uri"`
	keys          []jose.JSONWebKey
}

// keySet implements oidc.KeySet. Unlike oidc.RemoteKeySet, it limits the rate of fetches and drops withdrawn keys. The last keys stay
// in force while the provider is down.
type keySet struct {
	issuer string
	client *http.Client
	log    *slog.Logger

	current   atomic.Pointer[published]
	attempted atomic.Pointer[time.Time] // the start of the last finished fetch
	fetching  chan struct{}             // a lock that a caller can stop waiting for
	failing   atomic.Bool
}

// get returns the published data, and fetches it if there is none yet.
func (k *keySet) get(ctx context.Context) (*published, error) {
	if k.current.Load() == nil {
		k.refresh(ctx)
	}
	p := k.current.Load()
	if p == nil {
		return nil, errProviderDown
	}
	if time.Since(*k.attempted.Load()) > maxKeyAge {
		k.fetchIfIdle(time.Now())
	}
	return p, nil
}

func (k *keySet) fetchIfIdle(asked time.Time) {
	select {
	case k.fetching <- struct{}{}:
		go k.fetchAfter(asked)
	default:
	}
}

// refresh returns when a fetch that started after the call has finished. It waits for the rate limit instead of failing, so that
// the first tokens of a new key are accepted.
func (k *keySet) refresh(ctx context.Context) {
	asked := time.Now()
	select {
	case k.fetching <- struct{}{}:
		k.fetchAfter(asked)
	case <-ctx.Done():
	}
}

// fetchAfter releases k.fetching.
func (k *keySet) fetchAfter(asked time.Time) {
	defer func() { <-k.fetching }()
	if last := k.attempted.Load(); last != nil {
		if last.After(asked) {
			return
		}
		time.Sleep(time.Until(last.Add(minRefresh)))
	}
	started := time.Now()
	p, err := k.fetch()
	k.attempted.Store(&started)
	if err == nil {
		k.current.Store(p)
	}
	if !k.failing.Swap(err != nil) && err != nil {
		k.log.Error("the identity provider's keys cannot be fetched; known keys stay in force", "error", err)
	}
}

func (k *keySet) fetch() (*published, error) {
	ctx, cancel := context.WithTimeout(oidc.ClientContext(context.Background(), k.client), providerTimeout)
	defer cancel()
	discovered, err := oidc.NewProvider(ctx, k.issuer)
	if err != nil {
		return nil, err
	}
	p := &published{}
	if err := discovered.Claims(p); err != nil {
		return nil, err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, p.JWKS, nil)
	if err != nil {
		return nil, err
	}
	response, err := k.client.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	var set struct{ Keys []json.RawMessage }
	if err := json.NewDecoder(io.LimitReader(response.Body, 1<<20)).Decode(&set); err != nil {
		return nil, fmt.Errorf("%s responded with status %d: %w", p.JWKS, response.StatusCode, err)
	}
	for _, raw := range set.Keys {
		var key jose.JSONWebKey
		if key.UnmarshalJSON(raw) == nil && key.IsPublic() && key.Use != "enc" { // RFC 7517 says to skip keys of unknown types
			p.keys = append(p.keys, key)
		}
	}
	if len(p.keys) == 0 {
		return nil, fmt.Errorf("%s lists no signing key", p.JWKS)
	}
	return p, nil
}

// VerifySignature implements oidc.KeySet. The caller has loaded the keys with get.
func (k *keySet) VerifySignature(ctx context.Context, token string) ([]byte, error) {
	signed, err := jose.ParseSignedCompact(token, algorithms)
	if err != nil {
		return nil, err
	}
	payload, known := k.current.Load().verify(signed)
	if payload == nil && !known {
		k.refresh(ctx)
		payload, _ = k.current.Load().verify(signed)
	}
	if payload == nil {
		return nil, errors.New("no key of the provider has signed it")
	}
	return payload, nil
}

// verify returns the payload if a key has signed it, and whether the token names a known key.
func (p *published) verify(signed *jose.JSONWebSignature) (payload []byte, known bool) {
	id := signed.Signatures[0].Header.KeyID
	for _, key := range p.keys {
		if id != "" && key.KeyID != id {
			continue
		}
		if payload, err := signed.Verify(key); err == nil {
			return payload, true
		}
		known = id != ""
	}
	return nil, known
}
