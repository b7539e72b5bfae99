package http

import (
	"context"
	"errors"
	"fmt"
	nethttp "net/http"
	"net/url"
	"strings"
	"sync"
	"time"

	"golang.org/x/oauth2"
	"golang.org/x/oauth2/clientcredentials"

	"github.com/payhub/payhub/internal/platform/oauth"
)

// Authentication says how a request proves who sends it. Its fields are named as in Camunda's REST connector.
type Authentication struct {
	Type     string `json:"type" label:"Type" enum:"noAuth,basic,bearer,apiKey,oauth-client-credentials-flow" default:"noAuth"`
	Username string `json:"username" label:"User" secret:"true"`
	Password string `json:"password" label:"Password" secret:"true"`
	Token    string `json:"token" label:"Bearer token" secret:"true"`

	APIKeyLocation string `json:"apiKeyLocation" label:"API key in" enum:"headers,query" default:"headers"`
	APIKeyName     string `json:"name" label:"API key name"`
	APIKeyValue    string `json:"value" label:"API key" secret:"true"`

	TokenURL     string `json:"oauthTokenEndpoint" label:"Token endpoint" secret:"true"`
	ClientID     string `json:"clientId" label:"Client id" secret:"true"`
	ClientSecret string `json:"clientSecret" label:"Client secret" secret:"true"`
	ClientAuth   string `json:"clientAuthentication" label:"Client authentication" enum:"basicAuthHeader,credentialsBody" default:"basicAuthHeader"`
	Audience     string `json:"audience" label:"Audience"`
	Scopes       string `json:"scopes" label:"Scopes" doc:"Separated by spaces."`
}

// authenticate puts the proof into a request. The error means that nothing was sent.
func (c *caller) authenticate(ctx context.Context, r *nethttp.Request, a Authentication) error {
	switch a.Type {
	case "basic":
		r.SetBasicAuth(a.Username, a.Password)
	case "bearer":
		r.Header.Set("Authorization", "Bearer "+a.Token)
	case "apiKey":
		if a.APIKeyName == "" {
			return errors.New("authentication.name is missing: it is the name of the API key's header or parameter")
		}
		if a.APIKeyLocation == "query" {
			addParameters(r.URL, map[string]string{a.APIKeyName: a.APIKeyValue})
		} else {
			r.Header.Set(a.APIKeyName, a.APIKeyValue)
		}
	case "oauth-client-credentials-flow":
		token, err := c.tokens.source(a).Token(ctx)
		if err != nil {
			return fmt.Errorf("no token: %w", err)
		}
		token.SetAuthHeader(r)
	}
	return nil
}

// mayAskForToken reports whether an authentication needs no token endpoint, or one at an allowed host.
func (c *caller) mayAskForToken(a Authentication) bool {
	if a.Type != "oauth-client-credentials-flow" {
		return true
	}
	endpoint, err := url.Parse(a.TokenURL)
	return err == nil && c.allowed(endpoint.Hostname())
}

// tokens keeps the token of each client registration until it expires.
type tokens struct {
	client *nethttp.Client

	mu      sync.Mutex
	sources map[Authentication]*oauth.Source
}

func newTokens(client *nethttp.Client) *tokens {
	return &tokens{client: client, sources: map[Authentication]*oauth.Source{}}
}

// maxSources bounds the registrations that are remembered: a model could make up any number.
const maxSources = 256

func (t *tokens) source(a Authentication) *oauth.Source {
	t.mu.Lock()
	defer t.mu.Unlock()
	source, known := t.sources[a]
	if !known {
		config := clientcredentials.Config{
			ClientID: a.ClientID, ClientSecret: a.ClientSecret, TokenURL: a.TokenURL, Scopes: strings.Fields(a.Scopes), AuthStyle: oauth2.AuthStyleInHeader,
		}
		client := *t.client
		if a.ClientAuth == "credentialsBody" {
			config.AuthStyle = oauth2.AuthStyleInParams
		} else {
			client.Transport = basicAuth{next: client.Transport, user: a.ClientID, password: a.ClientSecret}
		}
		if a.Audience != "" {
			config.EndpointParams = map[string][]string{"audience": {a.Audience}}
		}
		if len(t.sources) >= maxSources {
			clear(t.sources)
		}
		source = oauth.NewSource(oauth.ClientCredentials(&config, &client), time.Now)
		t.sources[a] = source
	}
	return source
}

// forget drops the token of a request that the service rejected, so that the next attempt gets a new one.
func (t *tokens) forget(a Authentication, rejected *nethttp.Request) {
	_, token, _ := strings.Cut(rejected.Header.Get("Authorization"), " ")
	t.source(a).Invalidate(token)
}

// basicAuth sends a client's credentials as they are, like Camunda's runtime, and not form-encoded as RFC 6749 has it.
type basicAuth struct {
	next           nethttp.RoundTripper
	user, password string
}

// RoundTrip implements net/http.RoundTripper.
func (b basicAuth) RoundTrip(r *nethttp.Request) (*nethttp.Response, error) {
	r = r.Clone(r.Context())
	r.SetBasicAuth(b.user, b.password)
	return b.next.RoundTrip(r)
}
