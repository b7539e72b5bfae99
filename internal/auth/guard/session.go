package guard

import (
	"context"
	"crypto/aes"
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"sync/atomic"
	"time"

	"golang.org/x/oauth2"
	"golang.org/x/sync/singleflight"

	"github.com/payhub/payhub/internal/auth"
)

const (
	sessionCookie = "payhub-session"
	// maxCookieSize leaves room for the name within the 4096 bytes that browsers keep.
	maxCookieSize = 4000
	// maxCookieParts is how many cookies a value may be split into. Proxies commonly limit a header to 8 KiB.
	maxCookieParts = 2
	// renewalGrace is how long a request with the previous cookie gets the result of its renewal.
	renewalGrace = 30 * time.Second
	// touchInterval is how often an active session's cookie is rewritten.
	touchInterval = 10 * time.Second
)

var (
	errSessionEnded = errors.New("the session has ended")
	errCookieSize   = errors.New("the session does not fit into a cookie")
)

// sessions keeps console sessions in sealed cookies, so that every node with the key can serve them.
type sessions struct {
	*provider
	trail      *Trail
	aead       cipher.AEAD
	refreshing singleflight.Group
	renewed    expiring[session] // by the refresh token that was used
	// ended and checked have the sessions that are known to be logged out, and not to be.
	ended, checked expiring[bool]
	shared         atomic.Pointer[Logouts]
}

// session is the content of a cookie. It is renewed at the provider whenever its access token would have expired, so a logout,
// a disabled account or a changed role takes effect on every node by then.
type session struct {
	identity
	Login   string    `json:"login"` // a random value
	Refresh string    `json:"refresh"`
	Started time.Time `json:"started"`
	Active  time.Time `json:"active"`
}

// id stays the same when the session is renewed.
func (s session) id() string {
	return fmt.Sprintf("%x", sha256.Sum256(fmt.Append(nil, s.Started.UnixNano(), " ", s.Login)))
}

func newSessions(p *provider, trail *Trail) (*sessions, error) {
	if len(p.SessionKey) < 32 {
		return nil, errors.New("oidc.sessionKey needs at least 32 characters, the same on every node (openssl rand -base64 32)")
	}
	if p.IdleTimeout < time.Minute || p.MaxAge < p.IdleTimeout {
		return nil, errors.New("oidc.idleTimeout must be at least 1m, and oidc.maxAge at least as long")
	}
	key, err := hkdf.Key(sha256.New, []byte(p.SessionKey), nil, "payhub session "+p.Issuer, 32)
	if err != nil {
		return nil, err
	}
	block, err := aes.NewCipher(key)
	if err != nil {
		return nil, err
	}
	aead, err := cipher.NewGCMWithRandomNonce(block)
	return &sessions{provider: p, trail: trail, aead: aead}, err
}

// cookie returns a cookie without a value. Over TLS its prefix keeps other hosts of the domain from setting it.
func cookie(r *http.Request, name string) *http.Cookie {
	c := &http.Cookie{Name: name, Path: "/", HttpOnly: true, SameSite: http.SameSiteLaxMode, Secure: isHTTPS(r)}
	if c.Secure {
		c.Name = "__Host-" + name
	}
	return c
}

// isHTTPS believes a proxy, because a listener without TLS is on loopback.
func isHTTPS(r *http.Request) bool {
	return r.TLS != nil || r.Header.Get("X-Forwarded-Proto") == "https"
}

func clearCookie(w http.ResponseWriter, r *http.Request, name string) {
	c := cookie(r, name)
	c.MaxAge = -1
	http.SetCookie(w, c)
}

// seal sets a cookie. A zero lifetime lasts until the browser closes.
func (s *sessions) seal(w http.ResponseWriter, r *http.Request, name string, value any, lifetime time.Duration) error {
	plain, err := json.Marshal(value)
	if err != nil {
		return err
	}
	text := base64.RawURLEncoding.EncodeToString(s.aead.Seal(nil, nil, plain, []byte(name)))
	if len(text) > maxCookieParts*maxCookieSize {
		return errCookieSize
	}
	for part := range maxCookieParts {
		c := cookie(r, partName(name, part))
		size := min(len(text), maxCookieSize)
		c.Value, c.MaxAge, text = text[:size], int(lifetime.Seconds()), text[size:]
		if size > 0 {
			http.SetCookie(w, c)
		} else if _, err := r.Cookie(c.Name); err == nil {
			clearCookie(w, r, partName(name, part))
		}
	}
	return nil
}

// sealSession sets the session cookie. If the user has too many groups for a cookie, it keeps those that have a role.
func (s *sessions) sealSession(w http.ResponseWriter, r *http.Request, current session) error {
	err := s.seal(w, r, sessionCookie, current, 0)
	if errors.Is(err, errCookieSize) {
		current.Groups = s.policy().Bound(current.Groups)
		err = s.seal(w, r, sessionCookie, current, 0)
	}
	return err
}

// partName returns the name of the cookie that has a part of a long value.
func partName(name string, part int) string {
	if part == 0 {
		return name
	}
	return name + "." + strconv.Itoa(part)
}

func (s *sessions) open(r *http.Request, name string, into any) error {
	text := ""
	for part := 0; part < maxCookieParts && len(text) == part*maxCookieSize; part++ { // only a full part has a successor
		if c, err := r.Cookie(cookie(r, partName(name, part)).Name); err == nil {
			text += c.Value
		}
	}
	if text == "" {
		return errNoCredential
	}
	sealed, err := base64.RawURLEncoding.DecodeString(text)
	if err == nil {
		sealed, err = s.aead.Open(nil, nil, sealed, []byte(name))
	}
	if err != nil || json.Unmarshal(sealed, into) != nil {
		return errors.New("the session cookie is invalid")
	}
	return nil
}

// subject returns the user of a session, and renews its cookie unless w is nil.
func (s *sessions) subject(w http.ResponseWriter, r *http.Request) (*auth.Subject, error) {
	var current session
	if err := s.open(r, sessionCookie, &current); err != nil {
		return nil, err
	}
	now := time.Now()
	expired := !now.Before(current.Expiry)
	if now.Sub(current.Active) >= s.IdleTimeout || now.Sub(current.Started) >= s.MaxAge || expired && (w == nil || current.Refresh == "") {
		return nil, errSessionEnded
	}
	if s.hasEnded(r.Context(), current) {
		return nil, errSessionEnded
	}
	if expired {
		renewed, err, _ := s.refreshing.Do(current.Refresh, func() (any, error) { return s.renewOnce(r, current) })
		if err != nil {
			return nil, err
		}
		current = renewed.(session)
	}
	// The console polls and reopens its event stream while the user is away, so neither is activity.
	active := r.URL.Path != "/api/v1/events" && r.Header.Get("X-User-Idle") == "" && now.Sub(current.Active) >= touchInterval
	if active {
		current.Active = now
	}
	if w != nil && (active || expired) {
		if err := s.sealSession(w, r, current); err != nil {
			return nil, err
		}
	}
	return s.member(current.identity, "session"), nil
}

// renewOnce uses a refresh token once. A page sends several requests with one cookie, and a provider that rotates refresh tokens
// ends the session if it sees one twice.
func (s *sessions) renewOnce(r *http.Request, current session) (session, error) {
	if renewed, ok := s.renewed.get(current.Refresh); ok {
		return renewed, nil
	}
	renewed, err := s.renew(r, current)
	if err == nil {
		s.renewed.put(current.Refresh, renewed, min(renewalGrace, time.Until(renewed.Expiry)))
	}
	return renewed, err
}

// isTransient reports whether the status of a provider's response says nothing about the token.
func isTransient(status int) bool {
	return status == http.StatusTooManyRequests || status == http.StatusRequestTimeout || status >= http.StatusInternalServerError
}

func (s *sessions) renew(r *http.Request, current session) (session, error) {
	ctx, cancel := s.providerContext(r)
	defer cancel()
	config, err := s.oauth(ctx, r)
	if err != nil {
		return current, err
	}
	token, err := config.TokenSource(ctx, &oauth2.Token{RefreshToken: current.Refresh}).Token()
	var rejected *oauth2.RetrieveError
	switch {
	case errors.As(err, &rejected) && !isTransient(rejected.Response.StatusCode):
		return current, errSessionEnded
	case err != nil:
		return current, errProviderDown
	}
	current.Refresh = token.RefreshToken
	current.identity, err = s.verify(ctx, token.AccessToken)
	return current, err
}

func (s *sessions) providerContext(r *http.Request) (context.Context, context.CancelFunc) {
	return context.WithTimeout(context.WithValue(context.WithoutCancel(r.Context()), oauth2.HTTPClient, s.Client), 2*providerTimeout)
}
