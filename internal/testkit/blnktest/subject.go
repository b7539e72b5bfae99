// Package blnktest makes Blnk doubles with the adapter in front of them: the subject that the conformance kit runs on.
package blnktest

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/amstest"
	"github.com/payhub/payhub/adapters/ams/blnk"
	"github.com/payhub/payhub/adapters/ams/guard"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/sim/blnkdouble"
)

// Subject is a double behind HTTP on loopback, and the adapter. Its clock stands still until it is moved.
type Subject struct {
	Double *blnkdouble.Server
	Server *httptest.Server

	network amstest.Network
	notes   *guard.Memory
	system  *guard.Guard
	now     atomic.Int64
}

var (
	_ amstest.Subject   = (*Subject)(nil)
	_ amstest.Networked = (*Subject)(nil)
)

// New is the amstest.Factory of Blnk doubles.
func New() (amstest.Subject, error) {
	s := &Subject{notes: guard.NewMemory()}
	s.now.Store(time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC).UnixMilli())
	s.Double = blnkdouble.New(s.Now)
	s.Server = httptest.NewServer(s.Double)
	return s, s.Restart()
}

// Restart makes the adapter anew, as a process that restarts does. What it noted stays.
func (s *Subject) Restart() (err error) {
	changes := func(r *http.Request) bool { return !strings.HasSuffix(r.URL.Path, "/filter") }
	client := &http.Client{Transport: s.network.Around(&http.Transport{MaxIdleConnsPerHost: 32}, changes)}
	s.system, err = blnk.New(blnk.Options{URL: s.Server.URL, Notes: s.notes, HTTP: client, Now: s.Now})
	return err
}

// Now is the clock of both.
func (s *Subject) Now() time.Time { return time.UnixMilli(s.now.Load()).UTC() }

// System is the adapter.
func (s *Subject) System() ams.System { return s.system }

// Network is where faults are made.
func (s *Subject) Network() *amstest.Network { return &s.network }

// OpenAccount opens a balance with an identity.
func (s *Subject) OpenAccount(account ams.Account, holder string, opening money.Amount, alias ams.PartyID) error {
	first, last, _ := strings.Cut(holder, " ")
	return s.Double.OpenBalance(string(account), first, last, alias.Identifier, string(opening.Currency), opening.Minor)
}

// SetStanding is errors.ErrUnsupported: Blnk has no such thing.
func (s *Subject) SetStanding(ams.Account, ams.Standing) error { return errors.ErrUnsupported }

// Advance moves the clock.
func (s *Subject) Advance(by time.Duration) error {
	s.now.Add(by.Milliseconds())
	return nil
}

// Totals sums all balances.
func (s *Subject) Totals() (totals []money.Amount, err error) {
	for currency, sum := range s.Double.Totals() {
		totals = append(totals, money.Amount{Minor: sum, Currency: money.Currency(currency)})
	}
	return totals, s.Double.Check()
}

// Close proves the books and ends the double.
func (s *Subject) Close() error {
	err := s.Double.Check()
	s.Server.Close()
	return err
}
