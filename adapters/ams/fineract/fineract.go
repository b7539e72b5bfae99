package fineract

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	"golang.org/x/oauth2/clientcredentials"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/guard"
	"github.com/payhub/payhub/internal/payment/admitted"
	"github.com/payhub/payhub/internal/platform/fastjson"
	"github.com/payhub/payhub/internal/platform/oauth"
	"github.com/payhub/payhub/internal/wire"
)

// Options are how a Fineract is reached.
type Options struct {
	// URL is where its API begins, e.g. https://bank.example/fineract-provider/api/v1.
	URL string
	// Tenant is the value of Fineract-Platform-TenantId.
	Tenant string
	// User and Password are those of HTTP Basic; empty with OAuth.
	User, Password string
	// OAuth gets tokens by client credentials; nil with HTTP Basic. Fineract takes one or the other.
	OAuth *clientcredentials.Config
	// Notes keep what was decided, durably (see guard.Notes).
	Notes guard.Notes
	// HTTP sends the requests; nil means a client of its own with timeouts. Tokens are fetched with it too.
	HTTP *http.Client
	// Timeout bounds one request. Zero means 8 seconds.
	Timeout time.Duration
	// Zone is the time zone of the tenant, in which its days begin. Nil means UTC.
	Zone *time.Location
	// PaymentTypes are the ids of Fineract's payment types by counterparty: the id of a rail or of another tenant, Internal, or Default,
	// which is required. With them, payments with legs use the savings API, and the system is an ams.Transferer.
	PaymentTypes map[string]int64
	// ClearingAccounts are the ids of the ledger accounts that those payment types are mapped to, under the same keys. Only a leg on an
	// account of the general ledger needs them.
	ClearingAccounts map[string]int64
	// Now is the clock; nil means time.Now.
	Now func() time.Time
	// NeedsReceipt is [ams.Capabilities.NeedsReceipt].
	NeedsReceipt bool
	// Disburses is [ams.Capabilities.Disburses].
	Disburses bool
	// Backdates dates the repayment of a rail's money on the day on which the borrower paid, if Fineract accepts that day.
	Backdates bool
	// Attributes names those of a loan that a lookup shows: amountDue and dueDate. They cost one more read.
	Attributes []string
	// AttributesTable names a data table on savings accounts. An account's row has its attributes, which only its own tenant reads.
	AttributesTable string
}

// New makes the account system. It sends nothing. The error says which option is missing.
func New(options Options) (*guard.Guard, error) {
	c, err := newCore(options)
	if err = cmp.Or(err, checkAttributes(options.Attributes)); err != nil {
		return nil, err
	}
	return c.guard, nil
}

func newCore(options Options) (*core, error) {
	if err := options.checkPaymentTypes(); err != nil {
		return nil, fmt.Errorf("fineract: %w", err)
	}
	switch {
	case options.URL == "" || options.Tenant == "":
		return nil, errors.New("fineract: URL and tenant are needed")
	case (options.User == "") == (options.OAuth == nil):
		return nil, errors.New("fineract: either user and password or OAuth client credentials are needed, not both")
	case options.Notes == nil:
		return nil, errors.New("fineract: intent records (Notes) are required, because Fineract has no status by reference and accepts a booking after a release")
	}
	if _, err := url.Parse(options.URL); err != nil {
		return nil, fmt.Errorf("fineract: URL: %w", err)
	}
	c := &core{options: options, url: strings.TrimSuffix(options.URL, "/"), http: options.HTTP, locks: newAccountLocks()}
	c.date = make(chan cachedDate, 1)
	c.date <- cachedDate{}
	if c.http == nil {
		c.http = &http.Client{}
	}
	if c.options.Timeout == 0 {
		c.options.Timeout = 8 * time.Second
	}
	if c.options.Now == nil {
		c.options.Now = time.Now
	}
	if c.options.Zone == nil {
		c.options.Zone = time.UTC
	}
	if options.OAuth != nil {
		c.tokens = oauth.NewSource(oauth.ClientCredentials(options.OAuth, c.http), c.options.Now)
	}
	c.guard = guard.New(c, options.Notes, options.Now)
	return c, nil
}

func (o Options) checkPaymentTypes() error {
	if len(o.PaymentTypes) > 0 && o.PaymentTypes[Default] == 0 {
		return fmt.Errorf("paymentTypes needs the key %q", Default)
	}
	for key, id := range o.PaymentTypes {
		if id <= 0 {
			return fmt.Errorf("paymentTypes.%s is %d, which is not the id of a payment type", key, id)
		}
		if len(o.ClearingAccounts) > 0 && o.ClearingAccounts[key] <= 0 {
			return fmt.Errorf("clearingAccounts needs the id of a ledger account for the key %q of paymentTypes", key)
		}
	}
	for key := range o.ClearingAccounts {
		if o.PaymentTypes[key] == 0 {
			return fmt.Errorf("clearingAccounts has the key %q, which paymentTypes lacks", key)
		}
	}
	return nil
}

// core is Fineract without the guard.
type core struct {
	options Options
	url     string
	http    *http.Client
	tokens  *oauth.Source
	locks   accountLocks
	guard   *guard.Guard // around this core

	indexEnds indexEnds
	date      chan cachedDate // holds the cache while it is not being read
}

var (
	_ guard.Core      = (*core)(nil)
	_ guard.Charger   = (*core)(nil)
	_ guard.Validator = (*core)(nil)
	_ ams.HoldLister  = (*core)(nil)
)

// Can says what Fineract can do by itself.
func (c *core) Can() ams.Capabilities {
	return ams.Capabilities{
		NativeHold: true, Reverse: true, Fees: true, Loans: true, Transfers: len(c.options.PaymentTypes) > 0, RequestTimeout: c.options.Timeout,
		SerialWrites: true, NeedsReceipt: c.options.NeedsReceipt, Disburses: c.options.Disburses,
	}
}

// Health reads accounts: the health of the interoperation API says nothing about the database.
func (c *core) Health(ctx context.Context) error {
	reply, err := c.call(ctx, http.MethodGet, "/savingsaccounts?limit=1", "", nil)
	if err != nil {
		return fmt.Errorf("fineract at %s cannot be read: %w", c.url, err)
	}
	if reply.Status != http.StatusOK {
		return fmt.Errorf("fineract at %s returned %s to a read: %s", c.url, http.StatusText(reply.Status), reason(reply))
	}
	return nil
}

// call sends a request with a body and an Idempotency-Key, either of which may be missing.
func (c *core) call(ctx context.Context, method, path, key string, body any) (wire.Reply, error) {
	return c.send(ctx, wire.Request{Method: method, URL: c.url + path, Body: body}, key)
}

// send sends one request within the time for one.
func (c *core) send(ctx context.Context, request wire.Request, key string) (wire.Reply, error) {
	ctx, cancel := context.WithTimeout(ctx, c.options.Timeout)
	defer cancel()
	header := http.Header{"Fineract-Platform-Tenantid": {c.options.Tenant}}
	if key != "" {
		header.Set("Idempotency-Key", key)
	}
	request.Header = header
	if call, _ := admitted.CallOf(ctx); request.Method == http.MethodPost && !strings.HasSuffix(request.URL, "/query") {
		clear(call.Cache) // the books may change
	}
	r := &http.Request{Header: header}
	if c.tokens == nil {
		r.SetBasicAuth(c.options.User, c.options.Password)
		return wire.Call(ctx, c.http, request)
	}
	token, err := c.tokens.Token(ctx)
	if err != nil {
		return wire.Reply{}, wire.NotSent{Cause: fmt.Errorf("no token for fineract: %w", err)}
	}
	token.SetAuthHeader(r)
	reply, err := wire.Call(ctx, c.http, request)
	if reply.Status == http.StatusUnauthorized {
		c.tokens.Invalidate(token.AccessToken)
	}
	return reply, err
}

// ask reads something.
func ask[T any](ctx context.Context, c *core, path string) ams.Outcome[T] {
	return then(c.read(ctx, path, nil), func(body []byte) ams.Outcome[T] {
		value, err := fastjson.Decode[T](body)
		if err != nil {
			return ams.NotSent[T](fmt.Errorf("fineract's response to %s cannot be read: %w", path, err))
		}
		return ams.Done(value)
	})
}

// errForbidden marks a read for which the user lacks a permission.
var errForbidden = errors.New("403")

// read gets a body, or has stream read it (see wire.Request); a read without an answer has had no effect.
func (c *core) read(ctx context.Context, path string, stream func(io.Reader) error) ams.Outcome[[]byte] {
	reply, err := c.send(ctx, wire.Request{Method: http.MethodGet, URL: c.url + path, Stream: stream}, "")
	switch {
	case err != nil:
		return ams.NotSent[[]byte](fmt.Errorf("read %s from fineract: %w", path, err))
	case reply.Status == http.StatusOK:
		return ams.Done(reply.Body)
	}
	if no, definite := refusal(reply); definite {
		return ams.Rejected[[]byte](no.Code, "%s", no.Reason)
	}
	if reply.Status == http.StatusForbidden {
		return ams.NotSent[[]byte](fmt.Errorf("fineract returned %w to %s: %s", errForbidden, path, reason(reply)))
	}
	if reply.Status == http.StatusNotFound {
		return ams.NotSent[[]byte](fmt.Errorf("fineract returned %w for %s", errNoRoute, path))
	}
	return ams.NotSent[[]byte](fmt.Errorf("fineract returned %d to %s: %s", reply.Status, path, reason(reply)))
}

// cached reads something once in a call of a payment with legs.
func cached[T any](ctx context.Context, account ams.Account, read func() ams.Outcome[T]) ams.Outcome[T] {
	call, _ := admitted.CallOf(ctx)
	if value, ok := call.Cache[account].(T); ok {
		return ams.Done(value)
	}
	outcome := read()
	if value, ok := outcome.Value(); ok {
		call.Cache[account] = value
	}
	return outcome
}

// passOn converts an outcome that is not Done.
func passOn[R, T any](outcome ams.Outcome[T]) ams.Outcome[R] {
	return then(outcome, func(T) ams.Outcome[R] { return ams.Unknown[R](errors.New("an outcome was dropped")) })
}

// then goes on with the value of a Done outcome and passes every other kind on.
func then[T, R any](outcome ams.Outcome[T], next func(T) ams.Outcome[R]) ams.Outcome[R] {
	return ams.Match(outcome, next,
		func(r ams.Rejection) ams.Outcome[R] { return ams.Rejected[R](r.Code, "%s", r.Reason) },
		ams.Unknown[R], ams.NotSent[R])
}
