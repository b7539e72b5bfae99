// Package fineracttest makes Fineract doubles with the adapter in front of them: the subject that the conformance kit runs on.
package fineracttest

import (
	"errors"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/amstest"
	"github.com/payhub/payhub/adapters/ams/fineract"
	"github.com/payhub/payhub/adapters/ams/guard"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/platform/network"
	"github.com/payhub/payhub/internal/sim/fineractdouble"
)

// Tenant is the tenant of every subject's Fineract.
const Tenant = "green"

// Subject is a double behind HTTP on loopback, and the adapter. Its clock stands still until it is moved.
type Subject struct {
	Double *fineractdouble.Server
	Server *httptest.Server

	network amstest.Network
	client  *http.Client
	notes   *guard.Memory
	system  *guard.Guard
	now     atomic.Int64
}

var (
	_ amstest.Subject   = (*Subject)(nil)
	_ amstest.Networked = (*Subject)(nil)
)

// New is the amstest.Factory of Fineract doubles with moderate faults: optimistic locks, and commands that take a moment.
func New() (amstest.Subject, error) {
	return Make(fineractdouble.Options{Seed: 1, Conflicts: 0.05, Slow: 200 * time.Microsecond})
}

// Make makes a subject; tenant, clock and credentials are set by it.
func Make(options fineractdouble.Options) (*Subject, error) {
	s := &Subject{notes: guard.NewMemory()}
	s.now.Store(time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC).UnixMilli())
	options.Tenants, options.User, options.Password, options.Now = []string{Tenant, "other"}, "mifos", "password", s.Now
	s.Double = fineractdouble.New(options)
	listener, err := network.Listen("127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	s.Server = &httptest.Server{Listener: listener, Config: &http.Server{Handler: s.Double}}
	s.Server.Start()
	return s, s.start()
}

// Moves reports whether a command reserves or moves money: the kit's faults are meant for those, not for a quote or a query.
func Moves(r *http.Request) bool {
	return !strings.HasSuffix(r.URL.Path, "/quotes") && !strings.HasSuffix(r.URL.Path, "/query")
}

// start makes the adapter anew, as a process that restarts does. What it noted stays.
func (s *Subject) start() (err error) {
	s.client = &http.Client{Transport: s.network.Around(&http.Transport{DialContext: network.Dialer(&net.Dialer{}), MaxIdleConnsPerHost: 32}, Moves)}
	s.system, err = fineract.New(fineract.Options{
		URL: s.Server.URL + fineractdouble.Root, Tenant: Tenant, User: "mifos", Password: "password", Notes: s.notes, HTTP: s.client, Now: s.Now,
	})
	return err
}

// Now is the clock of both.
func (s *Subject) Now() time.Time { return time.UnixMilli(s.now.Load()).UTC() }

// System is the adapter.
func (s *Subject) System() ams.System { return s.system }

// Network is where faults are made.
func (s *Subject) Network() *amstest.Network { return &s.network }

// OpenAccount opens an account.
func (s *Subject) OpenAccount(account ams.Account, holder string, opening money.Amount, alias ams.PartyID) error {
	return s.Double.OpenAccount(fineractdouble.Account{Tenant: Tenant, ExternalID: string(account), Holder: holder, Opening: opening, Aliases: []ams.PartyID{alias}})
}

// SetStanding blocks, unblocks or closes an account.
func (s *Subject) SetStanding(account ams.Account, standing ams.Standing) error {
	return s.Double.SetStanding(Tenant, string(account), standing)
}

// Advance moves the clock.
func (s *Subject) Advance(by time.Duration) error {
	s.now.Add(by.Milliseconds())
	return nil
}

// Restart restarts the adapter.
func (s *Subject) Restart() error { return s.start() }

// Totals is zero per currency when the double's books are in order: Fineract keeps the other side of every transaction in its
// general ledger, which the double has none of.
func (s *Subject) Totals() ([]money.Amount, error) { return nil, s.Double.Check(Tenant) }

// Close proves the books and ends the double.
func (s *Subject) Close() error {
	err := s.Double.Check(Tenant)
	s.Server.Close()
	return errors.Join(err)
}
