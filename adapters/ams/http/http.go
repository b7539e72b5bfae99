// Package http connects an account system through a small REST contract, so that its adapter can be written in any language.
// openapi.yaml is the contract.
//
// The remote adapter executes each reference at most once and reports whether it did. Package guard adds the rest of ams.System:
// status, fences, and the rule that a hold ends once. Only the error codes of the contract are rejections. Any other response to a
// write is an unknown outcome.
package http

import (
	"cmp"
	"context"
	_ "embed" // the contract
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"golang.org/x/oauth2"
	"golang.org/x/oauth2/clientcredentials"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/guard"
	"github.com/payhub/payhub/internal/payment/admitted"
	"github.com/payhub/payhub/internal/platform/oauth"
	"github.com/payhub/payhub/internal/wire"
)

// OpenAPI is the contract as an OpenAPI 3 document in YAML.
//
//go:embed openapi.yaml
var OpenAPI string

// Options configure the connection to an adapter.
type Options struct {
	// URL is the base URL of the adapter.
	URL string
	// Notes store the guard's decisions durably.
	Notes guard.Notes
	// DebitHolds is for a core without holds. A hold is then a debit, a release credits it back, and a booking sends nothing.
	DebitHolds bool
	// Stateless is for an adapter that stores no references, and finds postings in its core. See [ams.Capabilities.AtMostOnce].
	Stateless bool
	// SendInstruction adds the parties and the description to each write. The adapter must ignore them when it compares two bodies.
	SendInstruction bool
	// SendCustomData adds the caller's customData to each validation and credit. It is no part of a comparison of two bodies either.
	SendCustomData bool
	// Validate has POST /validations check each credit beforehand, with its amount and its payer.
	Validate bool
	// NeedsReceipt is [ams.Capabilities.NeedsReceipt].
	NeedsReceipt bool
	// Attributes names those of an account that callers and schemes may see.
	Attributes []string
	// HTTP sends the requests and carries the TLS configuration. Nil means a default client. Redirects are never followed.
	HTTP *http.Client
	// OAuth gets bearer tokens by the client credentials grant. Nil sends none.
	OAuth *clientcredentials.Config
	// TokenHTTP sends the token requests. Nil means HTTP.
	TokenHTTP *http.Client
	// Timeout bounds one request. Zero means 8 seconds.
	Timeout time.Duration
	// Now is the clock. Nil means time.Now.
	Now func() time.Time
}

// New returns the account system. It sends no request.
func New(options Options) (*guard.Guard, error) {
	c, err := newCore(options)
	if err != nil {
		return nil, err
	}
	return guard.New(c, options.Notes, options.Now), nil
}

func newCore(options Options) (*core, error) {
	base, err := url.Parse(options.URL)
	switch {
	case err != nil || base.Host == "" || base.Scheme != "http" && base.Scheme != "https" || strings.ContainsAny(options.URL, "?#"):
		return nil, errors.New("url must be an address such as https://bank.example/payhub, without a query") // not quoted: it may hold a password
	case options.Notes == nil:
		return nil, errors.New("intent records (Notes) are required")
	}
	client := *cmp.Or(options.HTTP, &http.Client{})
	client.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	options.HTTP, options.TokenHTTP = &client, cmp.Or(options.TokenHTTP, &client)
	options.URL, options.Timeout = strings.TrimSuffix(options.URL, "/"), cmp.Or(options.Timeout, 8*time.Second)
	c := &core{Options: options}
	if options.OAuth != nil {
		c.tokens = oauth.NewSource(oauth.ClientCredentials(options.OAuth, options.TokenHTTP), time.Now)
	}
	return c, nil
}

// core is the remote adapter without the guard.
type core struct {
	Options
	tokens *oauth.Source // nil without OAuth
}

var _ ams.HoldLister = (*core)(nil)

// Can reports the capabilities of the contract.
func (c *core) Can() ams.Capabilities {
	return ams.Capabilities{
		NativeHold: !c.DebitHolds, Reverse: true, AtMostOnce: c.Stateless, NeedsReceipt: c.NeedsReceipt, RequestTimeout: c.Timeout,
	}
}

// call sends one request.
func (c *core) call(ctx context.Context, method, path string, body any) (response, error) {
	ctx, cancel := context.WithTimeout(ctx, c.Timeout)
	defer cancel()
	header := paymentHeader(ctx)
	if c.Stateless {
		header.Set(HeaderAtMostOnce, "true")
	}
	token, err := c.bearer(ctx)
	if err != nil {
		return response{}, wire.NotSent{Cause: fmt.Errorf("get an OAuth2 token: %w", err)}
	}
	if token != nil {
		header.Set("Authorization", token.Type()+" "+token.AccessToken)
	}
	reply, err := wire.Call(ctx, c.HTTP, wire.Request{Method: method, URL: c.URL + path, Header: header, Body: body})
	if reply.Status == http.StatusUnauthorized && token != nil {
		c.tokens.Invalidate(token.AccessToken)
	}
	route, _, _ := strings.Cut(path[1:], "?")
	route, _, _ = strings.Cut(route, "/")
	var failed *url.Error
	if errors.As(err, &failed) {
		failed.URL = "/" + route // the rest names customers, and errors are logged
	}
	return response{Reply: reply, request: method + " /" + route}, err
}

// paymentHeader has the payment's id, and the provider's receipt of a credit. They are outside the body, which adapters compare when a
// reference is repeated.
func paymentHeader(ctx context.Context) http.Header {
	header, receipt := http.Header{}, ams.ProviderReceiptOf(ctx)
	if id := admitted.PaymentOf(ctx).TransactionID; id != "" {
		header.Set("Payhub-Transaction-Id", url.PathEscape(id))
	}
	if receipt.Rail != "" {
		header.Set("Payhub-Rail", url.PathEscape(receipt.Rail))
	}
	if receipt.Number != "" {
		header.Set("Payhub-Receipt", url.PathEscape(receipt.Number))
	}
	return header
}

// customData returns the caller's data, if the tenant has opted in. No request may go out without it, because it can name the loan.
func (c *core) customData(ctx context.Context) (json.RawMessage, error) {
	read := admitted.PaymentOf(ctx).CustomData
	if !c.SendCustomData || read == nil {
		return nil, nil
	}
	data, err := read(ctx)
	if err != nil {
		return nil, fmt.Errorf("read the caller's customData: %w", err)
	}
	return data, nil
}

// bearer returns a valid token, or nil without OAuth.
func (c *core) bearer(ctx context.Context) (*oauth2.Token, error) {
	if c.tokens == nil {
		return nil, nil
	}
	return c.tokens.Token(ctx)
}

// response is what the adapter returned for a request.
type response struct {
	wire.Reply
	request string
}

// problem is the contract's error body.
type problem struct {
	Code    ams.Code `json:"code"`
	Message string   `json:"message"`
}

// rejection returns the error body if the response has this status and one of these codes.
func (r response) rejection(status int, codes ...ams.Code) (p problem, ok bool) {
	ok = r.Status == status && json.Unmarshal(r.Body, &p) == nil && slices.Contains(codes, p.Code)
	p.Message = cmp.Or(p.Message, "the account system gave no reason")
	return p, ok
}

// decode reads a successful response.
func (r response) decode(into any) error {
	if r.Status != http.StatusOK && r.Status != http.StatusCreated {
		var p problem
		_ = json.Unmarshal(r.Body, &p) // any other body is reported as having no code
		return fmt.Errorf("%s returned HTTP %d with code %.64q, which is neither a result nor a rejection of the contract", r.request, r.Status, p.Code)
	}
	if err := json.Unmarshal(r.Body, into); err != nil {
		return fmt.Errorf("%s returned an invalid body: %w", r.request, err)
	}
	return nil
}

// get reads a resource and converts it. A 404 counts only with the code that is given: a bare one may come from a proxy.
// A failed read has had no effect, so it is NotSent.
func get[W, T any](ctx context.Context, c *core, path string, missing ams.Code, convert func(W) (T, error)) ams.Outcome[T] {
	r, err := c.call(ctx, http.MethodGet, path, nil)
	if err != nil {
		return ams.NotSent[T](err)
	}
	if p, ok := r.rejection(http.StatusNotFound, missing); ok && missing != "" {
		return ams.Rejected[T](p.Code, "%.256s", p.Message)
	}
	var body W
	if err := r.decode(&body); err != nil {
		return ams.NotSent[T](err)
	}
	value, err := convert(body)
	if err != nil {
		return ams.NotSent[T](fmt.Errorf("%s returned an invalid body: %w", r.request, err))
	}
	return ams.Done(value)
}
