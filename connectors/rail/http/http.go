// Package http connects a rail through a small REST contract, so that its adapter can be written in any language. openapi.yaml is
// the contract.
//
// Only a response with the status 200 and a listed state says anything about an operation. A request is not sent only if no
// connection was ever made for it. Everything else is an unknown outcome.
//
// This package is not part of the supported API, and may change in any release.
package http

import (
	"cmp"
	"context"
	_ "embed" // the contract
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/oauth2/clientcredentials"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/sdk/limit"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/platform/cached"
	"github.com/payhub/payhub/internal/platform/oauth"
	"github.com/payhub/payhub/internal/platform/providertext"
	"github.com/payhub/payhub/internal/wire"
)

// OpenAPI is the contract as an OpenAPI 3 document in YAML.
//
//go:embed openapi.yaml
var OpenAPI string

// Options configure the connection to an adapter. Only URL is required.
type Options struct {
	// URL is the base URL of the adapter.
	URL string
	// HTTP sends the requests and carries the TLS configuration. Redirects are never followed.
	HTTP *http.Client
	// OAuth gets bearer tokens by the client credentials grant, and TokenHTTP sends those requests.
	OAuth     *clientcredentials.Config
	TokenHTTP *http.Client
	// Log gets the causes of failed requests. They name internal addresses, so a result, which callers read, leaves them out.
	Log *slog.Logger
}

// Rail is a remote adapter.
type Rail struct {
	url          string
	client       *http.Client
	tokens       *oauth.Source // nil without OAuth
	log          *slog.Logger
	capabilities cached.Value[capabilities]
	// noQuery is set once the capabilities say so. A query does not wait for them.
	noQuery atomic.Bool
	// resendFor goes with noQuery, and becomes [rail.Result.ResendFor].
	resendFor atomic.Int64
}

// New returns the rail. It sends no request.
func New(o Options) (*Rail, error) {
	base, err := url.Parse(o.URL)
	isWeb := err == nil && base.Host != "" && (base.Scheme == "http" || base.Scheme == "https")
	if !isWeb || strings.ContainsAny(o.URL, "?#") {
		return nil, errors.New("url must be an address such as https://adapter.bank.example, without a query") // it may hold a password
	}
	client := *cmp.Or(o.HTTP, &http.Client{})
	client.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	r := &Rail{url: strings.TrimSuffix(o.URL, "/"), client: &client, log: cmp.Or(o.Log, slog.New(slog.DiscardHandler))}
	if o.OAuth != nil {
		r.tokens = oauth.NewSource(oauth.ClientCredentials(o.OAuth, cmp.Or(o.TokenHTTP, &client)), time.Now)
	}
	return r, nil
}

// Identity implements rail.Identifier.
func (r *Rail) Identity() (address, account string) { return r.url, "" }

// Capabilities implements rail.Rail.
func (r *Rail) Capabilities(ctx context.Context) (rail.Capabilities, error) {
	can, err := r.capabilities.Get(ctx, r.readCapabilities)
	return rail.Capabilities{
		Operations: can.Operations, Idempotent: can.Idempotent, Statement: can.Statement, Issuer: can.Issuer, Requires: can.Requires,
		NoQuery: can.NoQuery, NeverNone: can.NoQuery, QuotesCharge: can.ChargeQuote, BankCodes: can.BankCodes, Cancels: can.Cancel,
		Submissions: can.submissions,
	}, err
}

// Rules implements rail.RuleDeclarer.
func (r *Rail) Rules(ctx context.Context) (rail.Rules, error) {
	can, err := r.capabilities.Get(ctx, r.readCapabilities)
	return can.Rules, err
}

func (r *Rail) readCapabilities(ctx context.Context) (capabilities, error) {
	var can capabilities
	if failed := r.call(ctx, "GET /capabilities", wire.Request{Method: http.MethodGet, URL: "/capabilities"}, &can); failed != nil {
		return capabilities{}, errors.New(failed.reason)
	}
	if can.Operations == nil { // the response of a catch-all route must not be cached
		return capabilities{}, errors.New("GET /capabilities returned no list of operations")
	}
	var err error
	if can.submissions, err = can.Submissions.parse(); err != nil {
		return capabilities{}, fmt.Errorf("GET /capabilities returned invalid submissions: %w", err)
	}
	r.resendFor.Store(int64(time.Duration(can.ResendWithinSeconds) * time.Second))
	r.noQuery.Store(can.NoQuery)
	return can, nil
}

// Send implements rail.Rail.
func (r *Rail) Send(ctx context.Context, op rail.Operation) rail.Result {
	var response outcome
	request := wire.Request{Method: http.MethodPut, URL: pathOf(op), Header: paymentHeader(op), Body: orderOf(op)}
	if failed := r.call(ctx, "PUT /operations", request, &response); failed != nil {
		return failed.result()
	}
	r.logInvalidCharge(response)
	return response.resultOf(op)
}

// Query implements rail.Rail.
func (r *Rail) Query(ctx context.Context, op rail.Operation) rail.Result {
	if r.noQuery.Load() {
		const reason = "the provider has no status query, and the adapter has pushed no result"
		return rail.Result{Reason: reason, ResendFor: time.Duration(r.resendFor.Load())}
	}
	return r.followUp(ctx, "GET /operations", wire.Request{Method: http.MethodGet, URL: pathOf(op)}, op)
}

// Authorize implements rail.Authorizer.
func (r *Rail) Authorize(ctx context.Context, op rail.Operation, otp string) rail.Result {
	request := wire.Request{Method: http.MethodPost, URL: pathOf(op) + "/otp", Body: map[string]string{"otp": otp}}
	return r.followUp(ctx, "POST /operations/otp", request, op)
}

// QuoteCharge implements rail.ChargeQuoter.
func (r *Rail) QuoteCharge(ctx context.Context, op rail.Operation) rail.Result {
	body := orderOf(op)
	body.Deadline, body.ShortReference = "", ""
	var response outcome
	request := wire.Request{Method: http.MethodPost, URL: "/quotes", Header: paymentHeader(op), Body: body}
	if failed := r.call(ctx, "POST /quotes", request, &response); failed != nil {
		return rail.Unanswered(failed.result())
	}
	return response.result()
}

// Cancel implements rail.Canceller.
func (r *Rail) Cancel(ctx context.Context, op rail.Operation) error {
	request := wire.Request{Method: http.MethodPost, URL: pathOf(op) + "/cancel", Header: headerOf(op), Body: struct{}{}}
	if failed := r.call(ctx, "POST /operations/cancel", request, &struct{}{}); failed != nil {
		return errors.New(failed.reason)
	}
	return nil
}

// followUp sends a request about an earlier operation.
func (r *Rail) followUp(ctx context.Context, route string, request wire.Request, op rail.Operation) rail.Result {
	request.Header = headerOf(op)
	var response outcome
	if failed := r.call(ctx, route, request, &response); failed != nil {
		return rail.Unanswered(failed.result())
	}
	r.logInvalidCharge(response)
	return response.resultOf(op)
}

// paymentHeader names an operation's payment for the adapter's log.
func paymentHeader(op rail.Operation) http.Header {
	if op.TransactionID == "" {
		return http.Header{}
	}
	return http.Header{"Payhub-Transaction-Id": {url.PathEscape(op.TransactionID)}}
}

// headerOf lets an adapter without a database find an earlier operation at its provider.
func headerOf(op rail.Operation) http.Header {
	header := paymentHeader(op)
	header.Set("Payhub-Operation-Kind", string(op.Kind))
	header.Set("Payhub-Short-Reference", rail.ShortReference(op.Reference))
	if op.Refunds != nil {
		header.Set("Payhub-Refunds", url.PathEscape(cmp.Or(op.Refunds.ProviderReference, op.Refunds.Reference)))
	}
	if op.ProviderReference != "" {
		header.Set("Payhub-Provider-Reference", url.PathEscape(op.ProviderReference))
	}
	return header
}

// FindParty implements rail.PartyFinder. An adapter without a lookup accepts every party.
func (r *Rail) FindParty(ctx context.Context, p contract.Party) (string, rail.Result) {
	can, err := r.capabilities.Get(ctx, r.readCapabilities)
	if err != nil {
		return "", rail.Result{Reason: err.Error()}
	}
	if !can.PartyLookup {
		return "", rail.Result{State: rail.Done}
	}
	query := url.Values{"type": {p.Type}, "id": {p.ID}}
	if code := rail.BankCodeOf(ctx); code != "" {
		query.Set("bankCode", code)
	}
	if p.SubID != "" {
		query.Set("subId", p.SubID)
	}
	var response outcome
	request := wire.Request{Method: http.MethodGet, URL: "/parties?" + query.Encode()}
	if failed := r.call(ctx, "GET /parties", request, &response); failed != nil {
		return "", rail.Unanswered(failed.result())
	}
	return response.Name, response.result()
}

// Balance implements rail.BalanceReader.
func (r *Rail) Balance(ctx context.Context) (money.Amount, rail.Result) {
	can, err := r.capabilities.Get(ctx, r.readCapabilities)
	if err != nil {
		return money.Amount{}, rail.Result{Reason: err.Error()}
	}
	if !can.Balance {
		return money.Amount{}, rail.Result{State: rail.None}
	}
	var response decimal
	if failed := r.call(ctx, "GET /balance", wire.Request{Method: http.MethodGet, URL: "/balance"}, &response); failed != nil {
		return money.Amount{}, rail.Result{Reason: failed.reason}
	}
	available, err := response.parse()
	if err != nil {
		return money.Amount{}, rail.Result{Reason: "GET /balance returned no amount of a currency"}
	}
	return available, rail.Result{State: rail.Done}
}

// logInvalidCharge writes at most one line for a response.
func (r *Rail) logInvalidCharge(outcomes ...outcome) {
	for _, o := range outcomes {
		if _, err := o.charge(); err != nil {
			r.log.Warn("a rail's adapter returned an invalid charge", "providerReference", o.ProviderReference, "cause", err)
			return
		}
	}
}

func pathOf(op rail.Operation) string { return "/operations/" + url.PathEscape(op.Reference) }

// failure is why a request has no usable response.
type failure struct {
	reason  string
	notSent bool
	busy    bool // the rail's own limits have held it back
	status  int
}

func (f failure) result() rail.Result {
	switch {
	case f.busy:
		return rail.Result{State: rail.NotSent, Busy: true, Reason: f.reason}
	case f.notSent:
		return rail.Result{State: rail.NotSent, Scope: rail.ScopePlace, Reason: f.reason}
	}
	return rail.Result{Busy: f.status == http.StatusTooManyRequests, Scope: rail.ScopeOfStatus(f.status), Reason: f.reason}
}

// call sends a request, whose URL is a path, and decodes a response with the status 200. route names the request in messages.
func (r *Rail) call(ctx context.Context, route string, request wire.Request, into any) *failure {
	if request.Header == nil {
		request.Header = http.Header{}
	}
	var accessToken string
	if r.tokens != nil {
		token, err := r.tokens.Token(ctx)
		if err != nil {
			return r.failed(failure{reason: "no OAuth2 token for the adapter could be obtained", notSent: true}, err)
		}
		accessToken = token.AccessToken
		request.Header.Set("Authorization", token.Type()+" "+accessToken)
	}
	request.URL = r.url + request.URL
	request.AnyStatus = true // An adapter may pass a 429 on after its provider has accepted the operation.
	reply, err := wire.Call(limit.Patient(ctx), r.client, request)
	switch {
	case wire.IsNotSent(err):
		busy := errors.Is(err, limit.ErrRate) || errors.Is(err, limit.ErrBulkhead)
		return r.failed(failure{reason: route + " could not be sent to the adapter", notSent: true, busy: busy}, err)
	case err != nil:
		return r.failed(failure{reason: route + " got no response from the adapter"}, err)
	}
	if reply.Status == http.StatusUnauthorized && r.tokens != nil {
		r.tokens.Invalidate(accessToken)
	}
	if reply.Status != http.StatusOK {
		var said struct{ Reason string }
		_ = json.Unmarshal(reply.Body, &said) // Any other body has no reason.
		reason := providertext.Append(fmt.Sprintf("%s returned HTTP %d", route, reply.Status), said.Reason)
		return r.failed(failure{reason: reason, status: reply.Status}, err)
	}
	if err := json.Unmarshal(reply.Body, into); err != nil {
		reason := route + " returned a body that is not the contract's"
		if wrong, isJSON := errors.AsType[*json.UnmarshalTypeError](err); isJSON && wrong.Field != "" {
			reason += ": " + wrong.Field + " has the wrong type"
		}
		return r.failed(failure{reason: reason}, err)
	}
	return nil
}

func (r *Rail) failed(f failure, cause error) *failure {
	var transport *url.Error
	if errors.As(cause, &transport) {
		cause = transport.Err // the URL may name a party
	}
	r.log.Warn("a request to a rail's adapter failed", "reason", f.reason, "cause", cause)
	return &f
}
