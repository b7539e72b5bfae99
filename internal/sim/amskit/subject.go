// Package amskit tests adapters of the account system contract in adapters/ams/http.
package amskit

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"strings"
	"time"

	"golang.org/x/oauth2"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/amstest"
	"github.com/payhub/payhub/adapters/ams/guard"
	amshttp "github.com/payhub/payhub/adapters/ams/http"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/platform/faultproxy"
	"github.com/payhub/payhub/internal/wire"
)

// Target is an adapter under test.
type Target struct {
	URL string
	// Transport carries the TLS configuration. Nil means http.DefaultTransport.
	Transport http.RoundTripper
	// Token is a bearer token, or empty.
	Token string
	// DebitHolds is for a core without holds.
	DebitHolds bool
	// SendInstruction is for an adapter whose tenant has that setting.
	SendInstruction bool
	// Stateless is for an adapter whose tenant has that setting.
	Stateless bool
	// Provider carries the adapter's requests to its core, which takes amounts in Unit. Both are optional.
	Provider *faultproxy.Proxy
	Unit     faultproxy.Unit
	// Stall permits the check that waits for the adapter's own timeout.
	Stall bool
	// Timeout bounds one request. Zero means 8 seconds, as in a hub.
	Timeout time.Duration
}

// subject is one check's view of a target. Its accounts and references carry a random prefix, so runs never meet.
type subject struct {
	amstest.Renamed
	Target
	network amstest.Network
	notes   *guard.Memory
	ahead   time.Duration
	// header goes with each request that bypasses the guard.
	header http.Header
	// remedy says how to enable the check, if it is skipped for something that the adapter could serve.
	remedy string
	// pattern recognizes the adapter's postings at its core. It is nil if the kit cannot.
	pattern *faultproxy.Pattern
}

// Subject is the amstest.Factory of the target.
func (t Target) Subject() (amstest.Subject, error) {
	s, err := t.subject()
	return kitSubject{s}, err
}

// kitSubject resolves the clash between the field Renamed.System and the method that amstest.Subject needs.
type kitSubject struct{ *subject }

// System returns the adapter behind payhub's client and guard.
func (s kitSubject) System() ams.System { return s.Renamed }

func (t Target) subject() (*subject, error) {
	if t.Transport == nil {
		t.Transport = http.DefaultTransport
	}
	if t.Token != "" {
		t.Transport = &oauth2.Transport{Source: oauth2.StaticTokenSource(&oauth2.Token{AccessToken: t.Token}), Base: t.Transport}
	}
	s := &subject{Target: t, notes: guard.NewMemory(), Renamed: amstest.Renamed{Prefix: "kit" + rand.Text()[:8] + "-"}}
	return s, s.Restart()
}

// Restart recreates payhub's side. The adapter keeps running.
func (s *subject) Restart() (err error) {
	s.Renamed.System, err = amshttp.New(amshttp.Options{
		URL: s.URL, Notes: s.notes, DebitHolds: s.DebitHolds, Timeout: s.Timeout, HTTP: &http.Client{Transport: s.network.Around(s.Transport, nil)},
		Stateless: s.Stateless, Now: func() time.Time { return time.Now().Add(s.ahead) },
	})
	return err
}

// Network is where the kit injects faults.
func (s *subject) Network() *amstest.Network { return &s.network }

// Advance moves payhub's clock, which alone decides whether a hold has expired.
func (s *subject) Advance(by time.Duration) error {
	s.ahead += by
	return nil
}

// Totals returns nothing: the contract does not expose the institution's own accounts.
func (s *subject) Totals() ([]money.Amount, error) { return nil, nil }

// OpenAccount opens an account in the adapter's sandbox.
func (s *subject) OpenAccount(account ams.Account, holder string, opening money.Amount, alias ams.PartyID) error {
	return s.sandbox(account, "", object{"name": holder, "currency": opening.Currency, "balance": opening.Decimal(), "msisdn": s.Alias(alias).Identifier})
}

// SetStanding sets the status of an account in the adapter's sandbox.
func (s *subject) SetStanding(account ams.Account, standing ams.Standing) error {
	return s.sandbox(account, "/status", object{"status": standing})
}

func (s *subject) sandbox(account ams.Account, below string, body object) error {
	r := s.call(http.MethodPut, "/sandbox/accounts/"+url.PathEscape(string(s.Account(account)))+below, body)
	switch {
	case r.status == http.StatusNotImplemented:
		s.remedy = "serve PUT /sandbox/accounts/{account}" + below
		return fmt.Errorf("%s: %w", r, errors.ErrUnsupported)
	case r.status/100 != 2:
		return errors.New(r.String())
	}
	return nil
}

// Close releases the holds that the check left open, so that they do not pile up in the sandbox.
func (s *subject) Close() error {
	holds, _ := s.HeldBefore(context.Background(), time.Now().Add(s.ahead+time.Hour), 1000).Value() // listing is optional
	for _, h := range holds {
		s.Release(context.Background(), ams.ReleaseRequest{Reference: h.Reference + ":cleanup", Hold: h.Reference})
	}
	return nil
}

type object = map[string]any

// exchange is a request with its response.
type exchange struct {
	request string
	status  int
	body    []byte
	err     error
}

// call sends a request past the guard and the injected faults.
func (s *subject) call(method, path string, body any) exchange {
	client := &http.Client{Transport: s.Transport, Timeout: cmp.Or(s.Timeout, 8*time.Second), CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	header := http.Header{}
	maps.Copy(header, s.header)
	if s.Stateless {
		header.Set(amshttp.HeaderAtMostOnce, "true")
	}
	request := wire.Request{Method: method, URL: strings.TrimSuffix(s.URL, "/") + path, Header: header, Body: body}
	reply, err := wire.Call(context.Background(), client, request)
	if sdk.IsBusy(err) {
		reply.Status, err = http.StatusTooManyRequests, nil
	}
	e := exchange{request: method + " " + path, status: reply.Status, body: reply.Body, err: err}
	if body != nil {
		text, _ := json.Marshal(body) // it has just been sent
		e.request += " " + string(text)
	}
	return e
}

// String shows the exchange to the adapter's author.
func (e exchange) String() string {
	if e.err != nil {
		return fmt.Sprintf("%s failed: %v", e.request, e.err)
	}
	return fmt.Sprintf("%s returned %d %.300s", e.request, e.status, strings.Join(strings.Fields(string(e.body)), " "))
}
