package mpesa

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/oauth2"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdk/limit"
	"github.com/payhub/payhub/internal/platform/oauth"
	"github.com/payhub/payhub/internal/platform/providertext"
	"github.com/payhub/payhub/internal/wire"
)

// Config says where M-PESA is and who asks.
type Config struct {
	// BaseURL is the API, e.g. https://api.safaricom.co.ke.
	BaseURL string
	// CallbackURL is where this hub's Callbacks handler is reached, without the tenant and payment that the client adds. Daraja
	// takes no push without one.
	CallbackURL string
	// Tenant is whose client it is; it stands in callback URLs.
	Tenant string
	// Shortcode is the business that is paid, Passkey its secret for pushes.
	Shortcode, Passkey string
	// Till is the Buy Goods till that is paid, with Shortcode as its store or head office number; empty pays Shortcode as a Pay Bill.
	Till string
	// ConsumerKey and ConsumerSecret are exchanged for bearer tokens.
	ConsumerKey, ConsumerSecret string
	// Timeout is how long one call may take; 0 is 10 s.
	Timeout time.Duration
	// HTTP is the client used; nil is one of its own without redirects.
	HTTP *http.Client
	// Now is the clock; nil is time.Now.
	Now func() time.Time
	// Tokens lets the clients of one app share its token. If it is nil, the client has a token of its own.
	Tokens ShareTokens
}

// Client speaks to M-PESA for one business. It is safe for use by many goroutines.
type Client struct {
	config Config
	http   *http.Client
	tokens TokenSource
	// skipV2Until is when Query tries version 2 again, in Unix seconds.
	skipV2Until atomic.Int64
}

// New makes a client. URLs must be absolute, and nothing of who asks may be missing.
func New(config Config) (*Client, error) {
	for name, text := range map[string]string{"url": config.BaseURL, "callbackUrl": config.CallbackURL} {
		if at, err := url.Parse(text); err != nil || at.Host == "" {
			return nil, fmt.Errorf("mpesa: %s %q is not absolute (give one such as https://api.safaricom.co.ke)", name, text)
		}
	}
	if config.Shortcode == "" || config.Passkey == "" || config.ConsumerKey == "" || config.ConsumerSecret == "" {
		return nil, errors.New("mpesa: shortcode, passkey, consumerKey and consumerSecret are all needed (Daraja's portal gives them)")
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
	c.tokens = oauth.NewSource(c.fetchToken, config.Now)
	if c.http == nil {
		c.http = &http.Client{CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	}
	if config.Tokens != nil {
		c.tokens = config.Tokens(config.BaseURL+"\x00"+config.ConsumerKey+"\x00"+config.ConsumerSecret, c.fetchToken)
	}
	return c, nil
}

// maxAnswer bounds what is read of an answer or a callback.
const maxAnswer = 1 << 20

// ErrNotSent marks an error after which the request surely did nothing at M-PESA.
var ErrNotSent = errors.New("mpesa: the request did nothing (it may be repeated)")

// Fault is the error object of Daraja.
type Fault struct {
	Status    int    `json:"-"` // of HTTP
	RequestID string `json:"requestId"`
	Code      string `json:"errorCode"`
	Message   string `json:"errorMessage"`
}

// Error gives the status, the code and the message, in which long numbers are masked.
func (f *Fault) Error() string {
	return providertext.Append("mpesa: status "+strconv.Itoa(f.Status)+", error code "+f.Code, f.Message)
}

// Post calls any other endpoint of Daraja with the client's token, which a second client of the same app would invalidate. The error
// is ErrNotSent, *sdk.Busy, the *Fault that was returned, or one that leaves the outcome unknown.
func (c *Client) Post(ctx context.Context, path string, body, into any) error {
	return c.post(ctx, path, body, into)
}

// post sends one request with a token. Its error is ErrNotSent, *sdk.Busy, the *Fault that was answered, or one that says nothing about
// what was done.
func (c *Client) post(ctx context.Context, path string, body, into any) error {
	ctx, cancel := context.WithTimeout(ctx, c.config.Timeout)
	defer cancel()
	for attempt := 1; ; attempt++ {
		if err := c.postOnce(ctx, path, body, into); !errors.Is(err, errToken) || attempt == tokenAttempts {
			return err
		}
	}
}

// tokenAttempts bounds how often one request is sent with a new token. A new token ends the app's previous one, so even a fresh
// one may be rejected.
const tokenAttempts = 3

var errToken = errors.New("the token was rejected (check the consumer key and secret)")

func (c *Client) postOnce(ctx context.Context, path string, body, into any) error {
	token, err := c.tokens.Token(ctx)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrNotSent, err)
	}
	text, err := json.Marshal(body)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrNotSent, err)
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, c.config.BaseURL+path, bytes.NewReader(text))
	if err != nil {
		return fmt.Errorf("%w: %w", ErrNotSent, err)
	}
	r.GetBody = nil // never sent twice behind our back
	r.Header.Set("Content-Type", "application/json")
	r.Header.Set("Authorization", "Bearer "+token.AccessToken)
	if err = c.do(r, into); errors.Is(err, errToken) {
		c.tokens.Invalidate(token.AccessToken)
	}
	return err
}

func (c *Client) do(r *http.Request, into any) error {
	response, err := wire.Do(c.http, r)
	if wire.IsNotSent(err) {
		return fmt.Errorf("%w: %w", ErrNotSent, err)
	}
	if err != nil {
		return err
	}
	defer func() { _ = response.Body.Close() }() // read to its end, or of no use
	text, err := io.ReadAll(io.LimitReader(response.Body, maxAnswer))
	if err != nil {
		return err
	}
	said := &Fault{Status: response.StatusCode}
	_ = json.Unmarshal(text, said) // what is no fault of Daraja has no code
	switch status := response.StatusCode; {
	case status/100 == 2:
		if err := json.Unmarshal(text, into); err != nil {
			return fmt.Errorf("mpesa: %s returned %d and no JSON object", r.URL.Path, status)
		}
		return nil
	case said.throttled() || isPolicyLimit(text): // Any other 429 may come from a gateway after M-PESA has executed the request.
		after, _ := limit.RetryAfter(response.Header, c.config.Now())
		return &sdk.Busy{After: after, Cause: said}
	case status == http.StatusUnauthorized || status == http.StatusForbidden || said.invalidToken():
		return fmt.Errorf("%w: %w: %w", ErrNotSent, said, errToken)
	}
	return said
}

// fetchToken requests a token. Daraja's grant is a GET, so it is not that of RFC 6749.
func (c *Client) fetchToken(ctx context.Context) (*oauth2.Token, time.Duration, error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, c.config.BaseURL+"/oauth/v1/generate?grant_type=client_credentials", nil)
	if err != nil {
		return nil, 0, err
	}
	r.SetBasicAuth(c.config.ConsumerKey, c.config.ConsumerSecret)
	response, err := c.http.Do(r)
	if err != nil {
		return nil, 0, err
	}
	defer func() { _ = response.Body.Close() }() // read to its end, or of no use
	if _, busy, refused := limit.Refused(response, c.config.Now()); refused {
		return nil, 0, busy
	}
	var made struct {
		Token   string `json:"access_token"`
		Expires digits `json:"expires_in"` // seconds, as text
		Message string `json:"errorMessage"`
	}
	err = json.NewDecoder(io.LimitReader(response.Body, maxAnswer)).Decode(&made)
	if response.StatusCode != http.StatusOK || err != nil || made.Token == "" {
		err = fmt.Errorf("mpesa: the token request returned %d (check the consumer key and secret)", response.StatusCode)
		return nil, 0, providertext.Wrap(err, made.Message)
	}
	seconds, _ := strconv.Atoi(string(made.Expires))
	return &oauth2.Token{AccessToken: made.Token}, time.Duration(seconds) * time.Second, nil
}

// nairobi is the zone of Daraja's timestamps.
var nairobi = time.FixedZone("EAT", 3*60*60)

// signed gives a timestamp and the password that belongs to it.
func (c *Client) signed() (timestamp, password string) {
	timestamp = c.config.Now().In(nairobi).Format("20060102150405")
	return timestamp, base64.StdEncoding.EncodeToString([]byte(c.config.Shortcode + c.config.Passkey + timestamp))
}

// digits is a code or number that is written as a JSON number or a string. Some result codes have letters.
type digits string

func (d *digits) UnmarshalJSON(data []byte) error {
	if json.Unmarshal(data, (*string)(d)) == nil {
		return nil
	}
	var number json.Number
	if err := json.Unmarshal(data, &number); err != nil {
		return errors.New("mpesa: a numeric field is not a number")
	}
	*d = digits(number.String())
	return nil
}
