package mojaloop

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"
)

// OAuth is a client's registration for the client credentials grant (RFC 6749 §4.4).
type OAuth struct {
	TokenURL, ClientID, ClientSecret string
}

// tokens gets and keeps the token.
type tokens struct {
	OAuth
	client *http.Client
	now    func() time.Time

	mu      sync.Mutex
	current string
	until   time.Time
}

// tokenMargin is how long before its end a token is replaced, so that it does not end on its way.
const tokenMargin = 30 * time.Second

// token is the one to send; "" when the hub wants none.
func (t *tokens) token(ctx context.Context) (string, error) {
	if t.TokenURL == "" {
		return "", nil
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.current != "" && t.now().Before(t.until) {
		return t.current, nil
	}
	token, lifetime, err := t.fetch(ctx)
	if err != nil {
		return "", fmt.Errorf("token for the hub: %w", err)
	}
	t.current, t.until = token, t.now().Add(max(lifetime-tokenMargin, lifetime/2))
	return token, nil
}

// forget drops a token that the hub refused.
func (t *tokens) forget(token string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.current == token {
		t.current = ""
	}
}

func (t *tokens) fetch(ctx context.Context) (token string, lifetime time.Duration, err error) {
	form := url.Values{"grant_type": {"client_credentials"}}
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, t.TokenURL, strings.NewReader(form.Encode()))
	if err != nil {
		return "", 0, err
	}
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	r.SetBasicAuth(url.QueryEscape(t.ClientID), url.QueryEscape(t.ClientSecret))
	answer, err := t.client.Do(r)
	if err != nil {
		return "", 0, err
	}
	defer answer.Body.Close()
	text, err := io.ReadAll(io.LimitReader(answer.Body, 1<<20))
	if err != nil {
		return "", 0, err
	}
	var body struct {
		AccessToken string  `json:"access_token"`
		ExpiresIn   float64 `json:"expires_in"` // seconds
	}
	if answer.StatusCode != http.StatusOK || json.Unmarshal(text, &body) != nil || body.AccessToken == "" {
		return "", 0, fmt.Errorf("the authorization server responded with %s without an access_token", answer.Status)
	}
	if body.ExpiresIn <= 0 {
		body.ExpiresIn = 300
	}
	return body.AccessToken, time.Duration(body.ExpiresIn * float64(time.Second)), nil
}
