package blnk_test

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/blnk"
	"github.com/payhub/payhub/adapters/ams/guard"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/testkit/blnktest"
)

// withAlice is a simulated Blnk with one balance.
func withAlice(t *testing.T, opening int64) *blnktest.Subject {
	t.Helper()
	subject, err := blnktest.New()
	if err == nil {
		t.Cleanup(func() { _ = subject.Close() })
		err = subject.OpenAccount("alice", "Alice A", money.Amount{Minor: opening, Currency: "USD"}, ams.PartyID{})
	}
	if err != nil {
		t.Fatal(err)
	}
	return subject.(*blnktest.Subject)
}

func TestAReferenceWithASlashIsBooked(t *testing.T) {
	system, amount := withAlice(t, 1000).System(), money.Amount{Minor: 100, Currency: "USD"}
	system.Hold(t.Context(), ams.HoldRequest{Reference: "a/b:hold", Account: "alice", Amount: amount})
	if err := system.Book(t.Context(), ams.BookRequest{Reference: "a/b:book", Hold: "a/b:hold", Amount: amount}).Err(); err != nil {
		t.Error(err)
	}
}

// 100.00 at precision 10000 must not be read as 10,000.00.
func TestABalanceOfAnotherPrecisionIsRejected(t *testing.T) {
	subject := withAlice(t, 0)
	subject.Double.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest(http.MethodPost, "/transactions", strings.NewReader(
		`{"precise_amount":1000000,"precision":10000,"reference":"open","source":"@world","destination":"alice","currency":"USD","allow_overdraft":true}`)))
	held := subject.System().Hold(t.Context(), ams.HoldRequest{Reference: "t:hold", Account: "alice", Amount: money.Amount{Minor: 500000, Currency: "USD"}})
	if no, _ := held.Rejection(); no.Code != ams.CodeUnsupported {
		t.Errorf("the hold is %s", held)
	}
}

type transport func(*http.Request) (*http.Response, error)

func (f transport) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

// direct is an adapter that calls the simulator without a network. before may replace each request that makes a transaction.
func direct(t *testing.T, subject *blnktest.Subject, precision int64, before func(*http.Request) *http.Request) ams.System {
	t.Helper()
	client := &http.Client{Transport: transport(func(r *http.Request) (*http.Response, error) {
		if before != nil && r.URL.Path == "/transactions" {
			r = before(r)
		}
		w := httptest.NewRecorder()
		subject.Double.ServeHTTP(w, r)
		return w.Result(), nil
	})}
	system, err := blnk.New(blnk.Options{URL: subject.Server.URL, Precision: precision, Notes: guard.NewMemory(), HTTP: client, Timeout: time.Minute})
	if err != nil {
		t.Fatal(err)
	}
	return system
}

func usd(cents int64) money.Amount { return money.Amount{Minor: cents, Currency: "USD"} }

func TestAmountsAreScaledToTheConfiguredPrecision(t *testing.T) {
	subject, ctx := withAlice(t, 0), t.Context()
	subject.Double.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest(http.MethodPost, "/transactions", strings.NewReader(
		`{"precise_amount":1000099,"precision":10000,"reference":"open","source":"@world","destination":"alice","currency":"USD","allow_overdraft":true}`)))
	system := direct(t, subject, 10000, nil)
	for range 2 { // the second adapter meets the references of the first
		tooMuch := system.Hold(ctx, ams.HoldRequest{Reference: "a:hold", Account: "alice", Amount: usd(10001)})
		if no, _ := tooMuch.Rejection(); no.Code != ams.CodeInsufficientFunds {
			t.Errorf("the hold of 100.01 is %s", tooMuch)
		}
		if err := system.Hold(ctx, ams.HoldRequest{Reference: "b:hold", Account: "alice", Amount: usd(1050)}).Err(); err != nil {
			t.Error(err)
		}
		system = direct(t, subject, 10000, nil)
	}
	if got, _ := system.Balance(ctx, "alice").Value(); got.Ledger != usd(10000) || got.Held != usd(1050) {
		t.Errorf("the balance is %+v", got)
	}
}

func TestACoarsePrecisionRejectsCents(t *testing.T) {
	got := direct(t, withAlice(t, 0), 1, nil).Credit(t.Context(), ams.CreditRequest{Reference: "t:credit", Account: "alice", Amount: usd(150)})
	if no, _ := got.Rejection(); no.Code != ams.CodeInvalidRequest {
		t.Errorf("the credit is %s", got)
	}
	if _, err := blnk.New(blnk.Options{URL: "http://localhost", Precision: 250, Notes: guard.NewMemory()}); err == nil {
		t.Error("the precision 250 was accepted")
	}
}

// watched is a request body as Go's HTTP server has it: once it has been read to its end, a closed connection cancels the request.
type watched struct {
	io.ReadCloser
	left   int64
	cancel func()
}

func (w *watched) Read(p []byte) (int, error) {
	n, err := w.ReadCloser.Read(p)
	if w.left -= int64(n); w.left == 0 {
		w.cancel()
	}
	return n, err
}

func TestAnInterruptedWriteLeavesNoLock(t *testing.T) {
	for name, interrupt := range map[string]func(r *http.Request, giveUp func()) *http.Request{
		"the caller gives up": func(r *http.Request, giveUp func()) *http.Request {
			giveUp()
			return r
		},
		"the connection closes": func(r *http.Request, _ func()) *http.Request {
			ctx, cancel := context.WithCancel(r.Context())
			r = r.WithContext(ctx)
			r.Body = &watched{r.Body, r.ContentLength, cancel}
			return r
		},
	} {
		t.Run(name, func(t *testing.T) {
			subject := withAlice(t, 0)
			ctx, giveUp := context.WithCancel(t.Context())
			defer giveUp()
			first := direct(t, subject, 0, func(r *http.Request) *http.Request { return interrupt(r, giveUp) })
			first.Credit(ctx, ams.CreditRequest{Reference: "a:credit", Account: "alice", Amount: usd(1)})
			if err := subject.System().Credit(t.Context(), ams.CreditRequest{Reference: "b:credit", Account: "alice", Amount: usd(1)}).Err(); err != nil {
				t.Error(err)
			}
		})
	}
}

func TestAWriteThatMeetsALockIsRepeated(t *testing.T) {
	subject := withAlice(t, 0)
	cancelled, cancel := context.WithCancel(t.Context())
	cancel()
	subject.Double.ServeHTTP(httptest.NewRecorder(), httptest.NewRequestWithContext(cancelled, http.MethodPost, "/transactions", strings.NewReader(
		`{"precise_amount":1,"reference":"locking","source":"@world","destination":"alice","currency":"USD","allow_overdraft":true}`)))
	system := direct(t, subject, 0, func(r *http.Request) *http.Request {
		_ = subject.Advance(2 * time.Minute) // the third write finds the lock expired
		return r
	})
	if err := system.Credit(t.Context(), ams.CreditRequest{Reference: "t:credit", Account: "alice", Amount: usd(1)}).Err(); err != nil {
		t.Error(err)
	}
}
