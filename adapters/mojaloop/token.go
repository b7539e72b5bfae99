package mojaloop

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	"golang.org/x/oauth2"

	"github.com/payhub/payhub/internal/platform/oauth"
)

// OAuth is a client's registration for the client credentials grant (RFC 6749 §4.4).
type OAuth struct {
	TokenURL, ClientID, ClientSecret string
}

// tokens gets and keeps the token.
type tokens struct {
	OAuth
	client *http.Client
	source *oauth.Source
}

func newTokens(registration OAuth, client *http.Client, now func() time.Time) *tokens {
	t := &tokens{OAuth: registration, client: client}
	t.source = oauth.NewSource(t.fetch, now)
	return t
}

// token is the one to send; "" when the hub wants none.
func (t *tokens) token(ctx context.Context) (string, error) {
	if t.TokenURL == "" {
		return "", nil
	}
	token, err := t.source.Token(ctx)
	if err != nil {
		return "", fmt.Errorf("token for the hub: %w", err)
	}
	return token.AccessToken, nil
}

// forget drops a token that the hub refused.
func (t *tokens) forget(token string) { t.source.Invalidate(token) }

// fetch reads the response as JSON whatever its Content-Type, which oauth.ClientCredentials does not.
func (t *tokens) fetch(ctx context.Context) (*oauth2.Token, time.Duration, error) {
	form := url.Values{"grant_type": {"client_credentials"}}
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, t.TokenURL, strings.NewReader(form.Encode()))
	if err != nil {
		return nil, 0, err
	}
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	r.SetBasicAuth(url.QueryEscape(t.ClientID), url.QueryEscape(t.ClientSecret))
	answer, err := t.client.Do(r)
	if err != nil {
		return nil, 0, err
	}
	defer answer.Body.Close()
	text, err := io.ReadAll(io.LimitReader(answer.Body, 1<<20))
	if err != nil {
		return nil, 0, err
	}
	var body struct {
		AccessToken string  `json:"access_token"`
		ExpiresIn   float64 `json:"expires_in"` // seconds
	}
	if answer.StatusCode != http.StatusOK || json.Unmarshal(text, &body) != nil || body.AccessToken == "" {
		return nil, 0, fmt.Errorf("the authorization server responded with %s without an access_token", answer.Status)
	}
	return &oauth2.Token{AccessToken: body.AccessToken}, time.Duration(body.ExpiresIn * float64(time.Second)), nil
}
