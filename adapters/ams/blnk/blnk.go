// Package blnk connects Blnk, an open ledger, as an account system through its HTTP API.
//
// An ams.Account is the id of a balance. A hold is an inflight transaction from the account to the institution's clearing balance,
// booked by its commit and released by its void; a credit goes from clearing to the account. The reference of an operation is the
// reference of its transaction, which Blnk keeps unique for ever; bookings and releases have none there and are found as the
// children of their hold. Everything is sent with skip_queue, so that an answer says what has happened.
//
// Blnk stores nothing when it refuses. So that a refusal stays one whatever arrives late, its reference is then taken by a
// transaction between two balances of payhub's own, which is voided. An expiry is not told to Blnk: it would give the money back
// although a scheme may still commit. A part of a hold is never committed, although Blnk can: such a commit has no reference, so
// sent twice it would debit twice. A balance that is kept at another precision than Options.Precision is rejected.
// Blnk has no standing of an account and no fees. What Blnk lacks beside that is added by package guard.
//
// This package is not part of the supported API, and may change in any release.
package blnk

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/guard"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/platform/retry"
	"github.com/payhub/payhub/internal/wire"
)

// Options are how a Blnk is reached.
type Options struct {
	// URL is where its API begins, e.g. http://blnk:5001.
	URL string
	// Key is the value of X-Blnk-Key; empty sends none.
	Key string
	// Clearing is the indicator of the institution's clearing balances, one per currency; empty is @payhub-clearing.
	Clearing string
	// Precision is how many of Blnk's units make one unit of a currency, a power of ten. Zero means each currency's minor unit.
	Precision int64
	// Notes keep what was decided, durably (see guard.Notes).
	Notes guard.Notes
	// HTTP sends the requests; nil means a client of its own.
	HTTP *http.Client
	// Timeout bounds one request. Zero means 8 seconds.
	Timeout time.Duration
	// Now is the clock; nil means time.Now.
	Now func() time.Time
}

// New makes the account system. It sends nothing. The error says which option is missing.
func New(options Options) (*guard.Guard, error) {
	switch {
	case options.URL == "":
		return nil, errors.New("blnk: the URL is missing")
	case options.Precision != 0 && strings.TrimRight(strconv.FormatInt(options.Precision, 10), "0") != "1":
		return nil, fmt.Errorf("blnk: the precision %d is not a power of ten", options.Precision)
	case options.Notes == nil:
		return nil, errors.New("blnk: intent records (Notes) are required, because Blnk has no references for bookings and releases")
	}
	if _, err := url.Parse(options.URL); err != nil {
		return nil, fmt.Errorf("blnk: URL: %w", err)
	}
	c := &core{options: options, url: strings.TrimSuffix(options.URL, "/"), http: options.HTTP}
	if c.http == nil {
		c.http = &http.Client{}
	}
	if c.options.Timeout == 0 {
		c.options.Timeout = 8 * time.Second
	}
	if c.options.Clearing == "" {
		c.options.Clearing = "@payhub-clearing"
	}
	return guard.New(c, options.Notes, options.Now), nil
}

// core is Blnk without the guard.
type core struct {
	options Options
	url     string
	http    *http.Client
}

var (
	_ guard.Core     = (*core)(nil)
	_ ams.HoldLister = (*core)(nil)
)

// Can says what Blnk can do by itself.
func (c *core) Can() ams.Capabilities {
	return ams.Capabilities{NativeHold: true, Reverse: true, HoldSurvivesFreeze: true, RequestTimeout: c.options.Timeout}
}

// Health reads balances.
func (c *core) Health(ctx context.Context) error {
	reply, err := c.call(ctx, http.MethodGet, "/balances?limit=1", nil)
	if err != nil {
		return fmt.Errorf("blnk at %s cannot be read: %w", c.url, err)
	}
	if reply.Status != http.StatusOK {
		return fmt.Errorf("blnk at %s returned %d to a read: %s", c.url, reply.Status, parseFailure(reply).Text())
	}
	return nil
}

func (c *core) call(ctx context.Context, method, path string, body any) (wire.Reply, error) {
	return c.send(ctx, wire.Request{Method: method, URL: c.url + path, Body: body})
}

// writePadding is more than Blnk's JSON decoder reads ahead.
const writePadding = 4096

// write sends a change. Blnk releases its locks under the request's context, so a cancelled write leaves the account and the clearing
// balance locked for five minutes. A write therefore outlives its caller's context. It also ends in blanks that Blnk leaves unread:
// Go's HTTP server watches for a closed connection only after the body's end, so the write survives a timeout or a crash of payhub too.
//
// A write that meets a lock has had no effect. Locks last milliseconds, so it is repeated here.
func (c *core) write(ctx context.Context, method, path string, body any) (reply wire.Reply, err error) {
	if err := ctx.Err(); err != nil {
		return wire.Reply{}, wire.NotSent{Cause: err}
	}
	for range (retry.Backoff{Min: 10 * time.Millisecond, StopAt: 2 * time.Second}).Attempts(ctx) {
		reply, err = c.send(context.WithoutCancel(ctx), wire.Request{Method: method, URL: c.url + path, Body: body, Padding: writePadding})
		if err != nil || reply.Status != http.StatusLocked {
			break
		}
	}
	return reply, err
}

func (c *core) send(ctx context.Context, request wire.Request) (wire.Reply, error) {
	ctx, cancel := context.WithTimeout(ctx, c.options.Timeout)
	defer cancel()
	request.Header = http.Header{}
	if c.options.Key != "" {
		request.Header.Set("X-Blnk-Key", c.options.Key)
	}
	return wire.Call(ctx, c.http, request)
}

// failure is Blnk's error body.
type failure struct {
	Error  string `json:"error"`
	Errors string `json:"errors"`
	Detail struct {
		Code    string `json:"code"`
		Message string `json:"message"`
	} `json:"error_detail"`
}

func parseFailure(reply wire.Reply) (f failure) {
	if json.Unmarshal(reply.Body, &f) != nil {
		f.Error = fmt.Sprintf("HTTP %d", reply.Status)
	}
	return f
}

// Text is what went wrong, for people.
func (f failure) Text() string {
	for _, text := range []string{f.Detail.Message, f.Error, f.Errors} {
		if text != "" {
			return strings.TrimSpace(text + " " + f.Detail.Code)
		}
	}
	return "no reason given"
}

// ask reads something; a read without an answer has had no effect. found is false when Blnk has no such thing.
func ask[T any](ctx context.Context, c *core, method, path string, body any) (value T, found bool, err error) {
	reply, err := c.call(ctx, method, path, body)
	if err != nil {
		return value, false, err
	}
	if strings.HasSuffix(parseFailure(reply).Detail.Code, "_NOT_FOUND") { // a bare 404 may be a proxy's
		return value, false, nil
	}
	if reply.Status != http.StatusOK && reply.Status != http.StatusCreated {
		return value, false, fmt.Errorf("blnk returned %d to %s: %s", reply.Status, path, parseFailure(reply).Text())
	}
	if err := json.Unmarshal(reply.Body, &value); err != nil {
		return value, false, fmt.Errorf("blnk's response to %s cannot be read: %w", path, err)
	}
	return value, true, nil
}

// balance is a balance; amounts are in units of its precision.
type balance struct {
	ID            string      `json:"balance_id"`
	IdentityID    string      `json:"identity_id"`
	Currency      string      `json:"currency"`
	Balance       json.Number `json:"balance"`
	InflightDebit json.Number `json:"inflight_debit_balance"`
}

func (c *core) balance(ctx context.Context, id ams.Account) ams.Outcome[balance] {
	if id == "" {
		return ams.Rejected[balance](ams.CodeAccountNotFound, "no account is named")
	}
	b, found, err := ask[balance](ctx, c, http.MethodGet, "/balances/"+url.PathEscape(string(id)), nil)
	switch {
	case err != nil:
		return ams.NotSent[balance](err)
	case !found:
		return ams.Rejected[balance](ams.CodeAccountNotFound, "there is no balance %q", id)
	default:
		return c.checkPrecision(ctx, b)
	}
}

// Balance is what Blnk says: what is inflight out of the account is held.
func (c *core) Balance(ctx context.Context, id ams.Account) ams.Outcome[ams.Balance] {
	return then(c.balance(ctx, id), func(b balance) ams.Outcome[ams.Balance] {
		precision := c.precision(money.Currency(b.Currency))
		ledger, _, err := toMinor(b.Balance, precision, b.Currency)
		held, _, err2 := toMinor(b.InflightDebit, precision, b.Currency)
		if err := errors.Join(err, err2); err != nil {
			return ams.NotSent[ams.Balance](fmt.Errorf("blnk's balance %q: %w", id, err))
		}
		available := money.Amount{Minor: ledger.Minor - held.Minor, Currency: ledger.Currency}
		return ams.Done(ams.Balance{Account: id, Ledger: ledger, Held: held, Available: available})
	})
}

// Party is who a balance belongs to, without the name.
func (c *core) Party(ctx context.Context, id ams.Account) ams.Outcome[ams.Party] {
	return then(c.balance(ctx, id), func(b balance) ams.Outcome[ams.Party] { return ams.Done(b.party("")) })
}

func (b balance) party(name string) ams.Party {
	return ams.Party{Account: ams.Account(b.ID), Name: name, Currency: money.Currency(b.Currency), Standing: ams.StandingOpen}
}

type identity struct {
	ID           string `json:"identity_id"`
	First        string `json:"first_name"`
	Last         string `json:"last_name"`
	Organization string `json:"organization_name"`
}

func (i identity) name() string {
	if i.Organization != "" {
		return i.Organization
	}
	return strings.TrimSpace(i.First + " " + i.Last)
}

// LookupParty finds an identity by phone number or e-mail address, and its only balance.
func (c *core) LookupParty(ctx context.Context, id ams.PartyID) ams.Outcome[ams.Party] {
	field, known := map[string]string{"MSISDN": "phone_number", "EMAIL": "email_address"}[id.Type]
	if !known || id.SubID != "" {
		return ams.Rejected[ams.Party](ams.CodePartyNotFound, "blnk's identities are found by MSISDN and EMAIL, not by %s", id.Type)
	}
	people, err := filter[identity](ctx, c, "identities", query{Filters: []condition{is(field, id.Identifier)}, Limit: 2})
	if err != nil {
		return ams.NotSent[ams.Party](err)
	}
	if len(people) != 1 {
		return ams.Rejected[ams.Party](ams.CodePartyNotFound, "%d identities have the %s %s", len(people), id.Type, id.Identifier)
	}
	balances, err := filter[balance](ctx, c, "balances", query{Filters: []condition{is("identity_id", people[0].ID)}, Limit: 2})
	if err != nil {
		return ams.NotSent[ams.Party](err)
	}
	if len(balances) != 1 {
		return ams.Rejected[ams.Party](ams.CodePartyNotFound, "the identity of %s %s has %d balances, one is needed", id.Type, id.Identifier, len(balances))
	}
	return ams.Done(balances[0].party(people[0].name()))
}

// Quote answers that a transfer costs nothing: Blnk has no fees.
func (c *core) Quote(_ context.Context, r ams.QuoteRequest) ams.Outcome[ams.Quote] {
	free := money.Amount{Currency: r.Amount.Currency}
	return ams.Done(ams.Quote{Reference: r.Reference, Amount: r.Amount, Fee: free, Commission: free, Total: r.Amount})
}

// then goes on with the value of a Done outcome and passes every other kind on.
func then[T, R any](outcome ams.Outcome[T], next func(T) ams.Outcome[R]) ams.Outcome[R] {
	return ams.Match(outcome, next,
		func(r ams.Rejection) ams.Outcome[R] { return ams.Rejected[R](r.Code, "%s", r.Reason) },
		ams.Unknown[R], ams.NotSent[R])
}
