package gsma

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdk/limit"
	"github.com/payhub/payhub/internal/platform/providertext"
	"github.com/payhub/payhub/internal/wire"
)

// Config says where a provider is and how a client shows who it is.
type Config struct {
	// BaseURL is the provider's API, e.g. https://provider.example/v1.2/mm.
	BaseURL string
	// CallbackURL is where this hub's Callbacks handler is reached by the provider, without the tenant and payment that the client
	// adds; empty asks for no callback, and requests are polled for.
	CallbackURL string
	// Tenant is whose client it is; it stands in callback URLs.
	Tenant string
	// APIKey and ClientID are sent when set (X-API-Key, X-Client-Id); Token, when set, gives the bearer token of a request.
	APIKey, ClientID string
	Token            func(context.Context) (string, error)
	// TokenRejected, when set, is called with a token that the provider has rejected, so that Token can replace it.
	TokenRejected func(token string)
	// Timeout is how long one call may take; 0 is 10 s.
	Timeout time.Duration
	// HTTP is the client used; nil is one of its own without redirects.
	HTTP *http.Client
	// Now is the clock of X-Date; nil is time.Now.
	Now func() time.Time
}

// Client speaks to one provider. It is safe for use by many goroutines.
type Client struct {
	config Config
	http   *http.Client
}

// New makes a client; the base URL must be absolute.
func New(config Config) (*Client, error) {
	base, err := url.Parse(config.BaseURL)
	if err != nil || base.Host == "" {
		return nil, fmt.Errorf("gsma: the base URL %q is not absolute (give the provider's API, such as https://provider.example/v1.2/mm)", config.BaseURL)
	}
	config.BaseURL = strings.TrimSuffix(config.BaseURL, "/")
	config.CallbackURL = strings.TrimSuffix(config.CallbackURL, "/")
	if config.Timeout <= 0 {
		config.Timeout = 10 * time.Second
	}
	if config.Now == nil {
		config.Now = time.Now
	}
	c := &Client{config: config, http: config.HTTP}
	if c.http == nil {
		c.http = &http.Client{CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	}
	return c, nil
}

// maxAnswer bounds what is read of an answer.
const maxAnswer = 1 << 20

// ErrNotSent marks an error after which the request surely did not reach the provider.
var ErrNotSent = errors.New("gsma: the request did not reach the provider (it may be repeated)")

// errUnattributed marks a 429 without the provider's own error code. A gateway may send one after the provider has executed the request.
var errUnattributed = errors.New("the request may have been executed")

// call sends one request. An answer that is not a success is the *Error it carries, or an error that says nothing about what the
// provider did, unless it is ErrNotSent, or *sdk.Busy without errUnattributed.
func (c *Client) call(ctx context.Context, method, path string, header http.Header, body, into any) (status int, err error) {
	ctx, cancel := context.WithTimeout(ctx, c.config.Timeout)
	defer cancel()
	request, err := c.request(ctx, method, path, header, body)
	if err != nil {
		return 0, fmt.Errorf("%w: %w", ErrNotSent, err)
	}
	response, err := wire.Do(c.http, request)
	if wire.IsNotSent(err) {
		return 0, fmt.Errorf("%w: %w", ErrNotSent, err)
	}
	if err != nil {
		return 0, err
	}
	defer func() { _ = response.Body.Close() }() // read to its end, or of no use
	text, err := io.ReadAll(io.LimitReader(response.Body, maxAnswer))
	if err != nil {
		return response.StatusCode, err
	}
	if response.StatusCode/100 == 2 {
		if err := json.Unmarshal(text, into); err != nil {
			invalid := fmt.Errorf("gsma: %s %s returned %d and no JSON object", method, path, response.StatusCode)
			return response.StatusCode, providertext.Wrap(invalid, "the body is not the API's JSON")
		}
		return response.StatusCode, nil
	}
	err = c.failure(method, path, response, text)
	if errors.Is(err, ErrNotSent) && c.config.TokenRejected != nil { // the provider rejected the credentials
		c.config.TokenRejected(strings.TrimPrefix(request.Header.Get("Authorization"), "Bearer "))
	}
	return response.StatusCode, err
}

// failure is what an answer says that is not a success.
func (c *Client) failure(method, path string, response *http.Response, text []byte) error {
	said := &Error{}
	known := json.Unmarshal(text, said) == nil && said.Code != ""
	what := providertext.Wrap(fmt.Errorf("gsma: %s %s returned %d", method, path, response.StatusCode), said.Code+" "+said.Description)
	switch status := response.StatusCode; {
	case status == http.StatusTooManyRequests || said.is("rateLimitError"):
		after, _ := limit.RetryAfter(response.Header, c.config.Now())
		if !said.is("rateLimitError") {
			what = fmt.Errorf("%w: %w", what, errUnattributed)
		}
		return &sdk.Busy{After: after, Cause: what}
	case status/100 == 4 && said.is("requestDeclined"): // by the debit party; it comes with 401
		return said
	case status == http.StatusUnauthorized || status == http.StatusForbidden:
		return fmt.Errorf("%w: %w (check the credentials for the provider)", ErrNotSent, what)
	case known && status/100 == 4:
		return said
	default:
		return what
	}
}

func (c *Client) request(ctx context.Context, method, path string, header http.Header, body any) (*http.Request, error) {
	var content io.Reader
	if body != nil {
		text, err := json.Marshal(body)
		if err != nil {
			return nil, err
		}
		content = bytes.NewReader(text)
	}
	r, err := http.NewRequestWithContext(ctx, method, c.config.BaseURL+path, content)
	if err != nil {
		return nil, err
	}
	for name, values := range header {
		r.Header[name] = values
	}
	r.Header.Set("Accept", "application/json")
	r.Header.Set("X-Date", c.config.Now().UTC().Format(time.RFC3339))
	if body != nil {
		r.Header.Set("Content-Type", "application/json")
	}
	if c.config.APIKey != "" {
		r.Header.Set("X-API-Key", c.config.APIKey)
	}
	if c.config.ClientID != "" {
		r.Header.Set("X-Client-Id", c.config.ClientID)
	}
	if c.config.Token != nil {
		token, err := c.config.Token(ctx)
		if err != nil {
			return nil, err
		}
		r.Header.Set("Authorization", "Bearer "+token)
	}
	return r, nil
}
