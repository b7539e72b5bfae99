package http

import (
	"context"
	"errors"
	"fmt"
	nethttp "net/http"
	"strings"
	"sync"

	"golang.org/x/oauth2"
	"golang.org/x/oauth2/clientcredentials"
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
			query := r.URL.Query()
			query.Set(a.APIKeyName, a.APIKeyValue)
			r.URL.RawQuery = query.Encode()
		} else {
			r.Header.Set(a.APIKeyName, a.APIKeyValue)
		}
	case "oauth-client-credentials-flow":
		token, err := c.tokens.get(ctx, a)
		if err != nil {
			return err
		}
		token.SetAuthHeader(r)
	}
	return nil
}

// tokens keeps the token of each client registration until it expires.
type tokens struct {
	client *nethttp.Client

	mu      sync.Mutex
	sources map[Authentication]oauth2.TokenSource
}

func newTokens(client *nethttp.Client) *tokens {
	return &tokens{client: client, sources: map[Authentication]oauth2.TokenSource{}}
}

// maxSources bounds the registrations that are remembered: a model could make up any number.
const maxSources = 256

func (t *tokens) get(ctx context.Context, a Authentication) (*oauth2.Token, error) {
	t.mu.Lock()
	source, known := t.sources[a]
	if !known {
		config := clientcredentials.Config{
			ClientID: a.ClientID, ClientSecret: a.ClientSecret, TokenURL: a.TokenURL, Scopes: strings.Fields(a.Scopes), AuthStyle: oauth2.AuthStyleInHeader,
		}
		if a.ClientAuth == "credentialsBody" {
			config.AuthStyle = oauth2.AuthStyleInParams
		}
		if a.Audience != "" {
			config.EndpointParams = map[string][]string{"audience": {a.Audience}}
		}
		if len(t.sources) >= maxSources {
			clear(t.sources)
		}
		// The source outlives the job: it gets tokens for later ones too.
		source = config.TokenSource(context.WithValue(context.WithoutCancel(ctx), oauth2.HTTPClient, t.client))
		t.sources[a] = source
	}
	t.mu.Unlock()
	token, err := source.Token()
	var refused *oauth2.RetrieveError
	if errors.As(err, &refused) { // its text has the answer's body
		return nil, fmt.Errorf("the token endpoint responded %s %s", refused.Response.Status, refused.ErrorCode)
	}
	if err != nil {
		return nil, fmt.Errorf("no token: %w", err)
	}
	return token, nil
}

// forget drops a token that a service refused, so that the next attempt gets a new one.
func (t *tokens) forget(a Authentication) {
	t.mu.Lock()
	defer t.mu.Unlock()
	delete(t.sources, a)
}
