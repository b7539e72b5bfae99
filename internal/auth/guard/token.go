package guard

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/netip"
	"net/url"
	"strings"
	"sync"
	"time"
	"unicode"

	"github.com/coreos/go-oidc/v3/oidc"

	"github.com/payhub/payhub/internal/auth"
)

// OIDC describes the identity provider.
type OIDC struct {
	Issuer, Audience string
	// UsernameClaim and GroupsClaim are claims of the access token. Dots reach into objects.
	UsernameClaim, GroupsClaim string
	// ClientID enables the console's login. SessionKey seals its cookies, and is the same on every node.
	ClientID, ClientSecret, SessionKey string
	Scopes                             []string
	IdleTimeout, MaxAge                time.Duration
	// DeviceClientID is the public client of payhub login.
	DeviceClientID string
	// Client calls the provider.
	Client *http.Client
}

const (
	maxTokenSize = 32 << 10
	// A verified token is cached for cacheTime, or until it expires. A full cache is emptied.
	cacheTime = time.Minute
	cacheSize = 4096
)

// provider verifies access tokens.
type provider struct {
	OIDC
	policy   func() *auth.Policy
	keys     *keySet
	verifier *oidc.IDTokenVerifier

	mu    sync.RWMutex
	cache map[string]cached
}

type cached struct {
	subject *auth.Subject
	until   time.Time
	policy  *auth.Policy // that gave the subject its roles
}

func newProvider(c OIDC, policy func() *auth.Policy, log *slog.Logger) (*provider, error) {
	u, err := url.Parse(c.Issuer)
	if err != nil || u.Host == "" || u.Scheme != "https" && (u.Scheme != "http" || !isLoopback(u.Hostname())) {
		return nil, fmt.Errorf("oidc.issuer is %q: it must be an https URL, or an http URL on loopback", c.Issuer)
	}
	if c.Audience == "" {
		return nil, errors.New("oidc.audience is empty: without it, a token for any other application would be accepted")
	}
	if c.Audience == c.ClientID || c.Audience == c.DeviceClientID {
		return nil, errors.New("oidc.audience is the id of a login's client, so an ID token would pass as an access token: use a separate audience")
	}
	p := &provider{OIDC: c, policy: policy, cache: map[string]cached{}}
	p.keys = &keySet{issuer: c.Issuer, client: c.Client, log: log, fetching: make(chan struct{}, 1)}
	p.verifier = p.verifierFor(c.Audience)
	return p, nil
}

func isLoopback(host string) bool {
	address, err := netip.ParseAddr(host)
	return host == "localhost" || err == nil && address.IsLoopback()
}

func (p *provider) verifierFor(audience string) *oidc.IDTokenVerifier {
	c := &oidc.Config{ClientID: audience}
	for _, a := range algorithms {
		c.SupportedSigningAlgs = append(c.SupportedSigningAlgs, string(a))
	}
	return oidc.NewVerifier(p.Issuer, p.keys, c)
}

// identity is what payhub keeps of a token.
type identity struct {
	Subject     string    `json:"sub"`
	Name        string    `json:"name"`
	DisplayName string    `json:"displayName"`
	Groups      []string  `json:"groups"`
	Expiry      time.Time `json:"expiry"`
}

func (p *provider) member(id identity, via string) *auth.Subject {
	s := p.policy().Member(id.Name, via, id.Groups)
	if id.Subject != "" {
		s.ID = p.Issuer + "#" + id.Subject // an issuer has no fragment
	}
	s.DisplayName, s.Groups = id.DisplayName, id.Groups
	return s
}

func (p *provider) subject(ctx context.Context, token string) (*auth.Subject, error) {
	now, policy := time.Now(), p.policy()
	p.mu.RLock()
	hit := p.cache[token]
	p.mu.RUnlock()
	if now.Before(hit.until) && hit.policy == policy {
		return hit.subject, nil
	}
	id, err := p.verify(ctx, token)
	if err != nil {
		return nil, err
	}
	hit = cached{p.member(id, "token"), now.Add(min(cacheTime, id.Expiry.Sub(now))), policy}
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.cache) >= cacheSize {
		clear(p.cache)
	}
	p.cache[token] = hit
	return hit.subject, nil
}

func (p *provider) verify(ctx context.Context, token string) (identity, error) {
	if len(token) > maxTokenSize {
		return identity{}, errors.New("the token is too long")
	}
	if _, err := p.keys.get(ctx); err != nil {
		return identity{}, err
	}
	verified, err := p.verifier.Verify(ctx, token)
	if err != nil {
		return identity{}, fmt.Errorf("the token is invalid: %.200s", strings.TrimPrefix(err.Error(), "oidc: "))
	}
	var claims map[string]any
	if err := verified.Claims(&claims); err != nil {
		return identity{}, fmt.Errorf("the token is invalid: %w", err)
	}
	name, _ := claim(claims, p.UsernameClaim).(string)
	name = cmp.Or(name, verified.Subject)
	if name == "" || len(name) > 128 || strings.ContainsFunc(name, unicode.IsControl) {
		return identity{}, fmt.Errorf("the token is invalid: %s or sub must be printable text of 1 to 128 bytes", p.UsernameClaim)
	}
	if name == processName || strings.HasPrefix(name, keyNamePrefix) {
		return identity{}, fmt.Errorf("the token is invalid: the name %q is reserved", name)
	}
	if hasGroupOverage(claims, p.GroupsClaim) {
		return identity{}, errors.New("the user has too many groups for a token, so the provider left them out: " +
			"have it emit only the groups assigned to the application, or use app roles (oidc.groupsClaim: roles)")
	}
	display, _ := claims["name"].(string)
	return identity{verified.Subject, name, cmp.Or(display, name), texts(claim(claims, p.GroupsClaim)), verified.Expiry}, nil
}

// hasGroupOverage reports whether a token refers to another source for its groups, as Entra ID's do above 200 groups.
func hasGroupOverage(claims map[string]any, groupsClaim string) bool {
	elsewhere, _ := claims["_claim_names"].(map[string]any)
	return claim(claims, groupsClaim) == nil && elsewhere[groupsClaim] != nil
}

// claim finds a claim by its whole name, which may be a URL, or else by a path with dots.
func claim(claims map[string]any, name string) any {
	if value, ok := claims[name]; ok {
		return value
	}
	first, rest, _ := strings.Cut(name, ".")
	if inner, ok := claims[first].(map[string]any); ok {
		return claim(inner, rest)
	}
	return nil
}

func texts(value any) (all []string) {
	switch v := value.(type) {
	case string:
		return []string{v}
	case []any:
		for _, item := range v {
			if text, ok := item.(string); ok {
				all = append(all, text)
			}
		}
	}
	return all
}
