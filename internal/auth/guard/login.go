package guard

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"path"
	"strings"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"

	"github.com/payhub/payhub/internal/platform/httpguard"
)

const (
	consolePath = "/console/"
	// loginCookie is followed by the state, so that several tabs can log in at once.
	loginCookie = "payhub-login-"
	loginTime   = 10 * time.Minute
	// loggedOutCookie makes the next login ask for credentials, although the provider may still have a session.
	loggedOutCookie = "payhub-logged-out"
)

// pendingLogin binds a login to the browser that started it.
type pendingLogin struct {
	Verifier, Nonce, Return string
	Started                 time.Time
}

// oauth returns the client's configuration. The redirect URL follows the request's host, and the provider accepts only registered ones.
func (s *sessions) oauth(ctx context.Context, r *http.Request) (*oauth2.Config, error) {
	p, err := s.keys.get(ctx)
	if err != nil {
		return nil, err
	}
	redirect := url.URL{Scheme: "http", Host: r.Host, Path: "/auth/callback"}
	if isHTTPS(r) {
		redirect.Scheme = "https"
	}
	return &oauth2.Config{
		ClientID: s.ClientID, ClientSecret: s.ClientSecret, RedirectURL: redirect.String(), Scopes: s.Scopes,
		Endpoint: oauth2.Endpoint{AuthURL: p.Authorization, TokenURL: p.Token},
	}, nil
}

// login serves GET /auth/login?return=PATH.
func (s *sessions) login(w http.ResponseWriter, r *http.Request) {
	config, err := s.oauth(r.Context(), r)
	if err != nil {
		httpguard.Reject(w, http.StatusServiceUnavailable, err.Error())
		return
	}
	state := rand.Text()
	pending := pendingLogin{oauth2.GenerateVerifier(), rand.Text(), returnPath(r.URL.Query().Get("return")), time.Now()}
	if err := s.seal(w, r, loginCookie+state, pending, loginTime); err != nil {
		httpguard.Reject(w, http.StatusBadRequest, err.Error())
		return
	}
	options := []oauth2.AuthCodeOption{oauth2.S256ChallengeOption(pending.Verifier), oidc.Nonce(pending.Nonce)}
	options = append(options, oauth2.SetAuthURLParam("audience", s.Audience)) // without it, Auth0 issues an opaque token
	if _, err := r.Cookie(cookie(r, loggedOutCookie).Name); err == nil {
		options = append(options, oauth2.SetAuthURLParam("prompt", "login"))
	}
	w.Header().Set("Cache-Control", "no-store")
	http.Redirect(w, r, config.AuthCodeURL(state, options...), http.StatusFound)
}

// returnPath allows only pages of the console, so that a login cannot redirect to another site.
func returnPath(wanted string) string {
	u, err := url.Parse(wanted)
	if err != nil || len(wanted) > 1000 || !strings.HasPrefix(wanted, consolePath) || strings.Contains(wanted, `\`) ||
		!strings.HasPrefix(path.Clean(u.Path)+"/", consolePath) {
		return consolePath
	}
	return wanted
}

// callback serves GET /auth/callback.
func (s *sessions) callback(w http.ResponseWriter, r *http.Request) {
	entry := Entry{What: "login", Remote: r.RemoteAddr, Outcome: completed}
	name := loginCookie + r.URL.Query().Get("state")
	var pending pendingLogin
	var started session
	err := errors.New("this browser has started no such login, or it took too long")
	if s.open(r, name, &pending) == nil && time.Since(pending.Started) < loginTime {
		clearCookie(w, r, name)
		started, err = s.exchange(r, pending)
	}
	if err == nil {
		err = s.sealSession(w, r, started)
	}
	if err != nil {
		entry.Outcome, entry.Reason = denied, err.Error()
		s.trail.record(entry)
		httpguard.Reject(w, http.StatusUnauthorized, "the login failed: "+err.Error()+"; open "+consolePath+" to try again")
		return
	}
	entry.Who, entry.Via = started.Name, "session"
	if started.Refresh == "" {
		entry.Reason = "the provider issued no refresh token, so the session ends with its access token: add offline_access to oidc.scopes"
	}
	s.trail.record(entry)
	clearCookie(w, r, loggedOutCookie)
	http.Redirect(w, r, pending.Return, http.StatusSeeOther)
}

func (s *sessions) exchange(r *http.Request, pending pendingLogin) (started session, err error) {
	if reason := r.URL.Query().Get("error"); reason != "" {
		return started, fmt.Errorf("the provider responded %.60q", reason)
	}
	ctx, cancel := s.providerContext(r)
	defer cancel()
	config, err := s.oauth(ctx, r)
	if err != nil {
		return started, err
	}
	token, err := config.Exchange(ctx, r.URL.Query().Get("code"), oauth2.VerifierOption(pending.Verifier))
	if err != nil {
		return started, fmt.Errorf("%.200s", err)
	}
	raw, _ := token.Extra("id_token").(string)
	id, err := s.verifierFor(s.ClientID).Verify(ctx, raw)
	if err != nil {
		return started, err
	}
	if id.Nonce != pending.Nonce {
		return started, errors.New("the ID token is of another login")
	}
	started = session{Login: rand.Text(), Refresh: token.RefreshToken, Started: time.Now(), Active: time.Now()}
	started.identity, err = s.verify(ctx, token.AccessToken)
	return started, err
}

// logout serves POST /auth/logout.
func (s *sessions) logout(w http.ResponseWriter, r *http.Request) {
	var current session
	if s.open(r, sessionCookie, &current) == nil {
		entry := Entry{Who: current.Name, Via: "session", What: "logout", Remote: r.RemoteAddr, Outcome: completed}
		if err := s.end(r.Context(), current); err != nil {
			entry.Reason = "other nodes were not notified: " + err.Error() + "; "
		}
		if err := s.revoke(r, current.Refresh); err != nil {
			entry.Reason += "the refresh token was not revoked: " + err.Error()
		}
		s.trail.record(entry)
	}
	for part := range maxCookieParts {
		clearCookie(w, r, partName(sessionCookie, part))
	}
	mark := cookie(r, loggedOutCookie)
	mark.Value = "1"
	http.SetCookie(w, mark)
	if r.Header.Get("Sec-Fetch-Mode") == "navigate" {
		http.Redirect(w, r, consolePath, http.StatusSeeOther)
		return
	}
	w.WriteHeader(http.StatusNoContent)
}

// revoke ends a refresh token at the provider (RFC 7009), so that a copy of the cookie cannot be renewed.
func (s *sessions) revoke(r *http.Request, refresh string) error {
	ctx, cancel := s.providerContext(r)
	defer cancel()
	p, err := s.keys.get(ctx)
	if err != nil || refresh == "" {
		return err
	}
	if p.Revocation == "" {
		return errors.New("the provider has no revocation endpoint")
	}
	form := url.Values{"token": {refresh}, "token_type_hint": {"refresh_token"}, "client_id": {s.ClientID}}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, p.Revocation, strings.NewReader(form.Encode()))
	if err != nil {
		return err
	}
	request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	if s.ClientSecret != "" {
		request.SetBasicAuth(url.QueryEscape(s.ClientID), url.QueryEscape(s.ClientSecret))
	}
	response, err := s.Client.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("status %d", response.StatusCode)
	}
	return nil
}

// DeviceConfig is what payhub login needs for the device flow.
type DeviceConfig struct {
	ClientID  string   `json:"clientId"`
	DeviceURL string   `json:"deviceAuthorizationEndpoint"`
	TokenURL  string   `json:"tokenEndpoint"`
	Scopes    []string `json:"scopes"`
	Audience  string   `json:"audience"`
}

// deviceConfig serves GET /auth/config.
func (p *provider) deviceConfig(w http.ResponseWriter, r *http.Request) {
	switch endpoints, err := p.keys.get(r.Context()); {
	case err != nil:
		httpguard.Reject(w, http.StatusServiceUnavailable, err.Error())
	case p.DeviceClientID == "" || endpoints.Device == "":
		httpguard.Reject(w, http.StatusNotFound, "the device flow needs gateway.security.oidc.deviceClientId and a provider that supports it")
	default:
		writeJSON(w, http.StatusOK, DeviceConfig{p.DeviceClientID, endpoints.Device, endpoints.Token, p.Scopes, p.Audience})
	}
}
