package mcm

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"golang.org/x/oauth2/clientcredentials"

	"github.com/payhub/payhub/internal/platform/oauth"
)

const maxResponseBytes = 32 << 20

var errNotFound = errors.New("404 Not Found")

// Service says how a Connection Manager is reached.
type Service struct {
	URL    string                   // of the API, such as https://mcm.example/api
	OAuth  clientcredentials.Config // without a TokenURL, no token is sent
	Client *http.Client
}

type client struct {
	Service
	tokens *oauth.Source
}

func newClient(s Service, now func() time.Time) *client {
	return &client{Service: s, tokens: oauth.NewSource(oauth.ClientCredentials(&s.OAuth, s.Client), now)}
}

// call sends body as JSON unless it is nil, and decodes the response into result.
func (c *client) call(ctx context.Context, method, path string, body, result any) error {
	var text bytes.Buffer
	if body != nil {
		if err := json.NewEncoder(&text).Encode(body); err != nil {
			return err
		}
	}
	request, err := http.NewRequestWithContext(ctx, method, strings.TrimSuffix(c.URL, "/")+path, &text)
	if err != nil {
		return err
	}
	if body != nil {
		request.Header.Set("Content-Type", "application/json")
	}
	accessToken := ""
	if c.OAuth.TokenURL != "" {
		token, err := c.tokens.Token(ctx)
		if err != nil {
			return fmt.Errorf("token for the Connection Manager: %w", err)
		}
		accessToken = token.AccessToken
		request.Header.Set("Authorization", "Bearer "+accessToken)
	}
	response, err := c.Client.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode == http.StatusUnauthorized {
		c.tokens.Invalidate(accessToken)
	}
	switch {
	case response.StatusCode == http.StatusNotFound:
		err = errNotFound
	case response.StatusCode/100 != 2:
		err = failureOf(response)
	default:
		err = json.NewDecoder(io.LimitReader(response.Body, maxResponseBytes)).Decode(result)
	}
	if err != nil {
		return fmt.Errorf("the Connection Manager's response to %s %s: %w", method, path, err)
	}
	return nil
}

// failureOf adds the Connection Manager's explanation to a status.
func failureOf(response *http.Response) error {
	var body struct{ Message string }
	_ = json.NewDecoder(io.LimitReader(response.Body, 64<<10)).Decode(&body) // a gateway's page has none
	if body.Message == "" {
		return errors.New(response.Status)
	}
	return fmt.Errorf("%s: %.300q", response.Status, body.Message)
}
