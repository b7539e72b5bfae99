package http_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/oauth2/clientcredentials"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/amstest"
	"github.com/payhub/payhub/adapters/ams/guard"
	amshttp "github.com/payhub/payhub/adapters/ams/http"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/sim/amskit"
	"github.com/payhub/payhub/internal/sim/amskit/bank"
	"github.com/payhub/payhub/internal/testkit"
)

// direct calls a handler without a socket.
type direct http.HandlerFunc

func (d direct) RoundTrip(r *http.Request) (*http.Response, error) {
	if err := r.Context().Err(); err != nil {
		return nil, err
	}
	w := httptest.NewRecorder()
	d(w, r.Clone(r.Context()))
	return w.Result(), nil
}

func TestReferenceServerPassesTheKit(t *testing.T) {
	testkit.Checks(t, 10)
	for name, debit := range map[string]bool{"native holds": false, "debit holds": true} {
		factory := func() (amstest.Subject, error) {
			return amskit.Target{URL: "http://adapter.test", Transport: direct(bank.Handler(bank.NewCore(), true).ServeHTTP), DebitHolds: debit}.Subject()
		}
		rules := amstest.Rules()
		for _, row := range amstest.Matrix() {
			rules = append(rules, row.Rules()...)
		}
		t.Run(name, func(t *testing.T) {
			skipped := 0
			synctest.Test(t, func(t *testing.T) {
				for _, r := range amstest.Report(factory, rules) {
					if r.Failed {
						t.Errorf("%s: %s", r.Rule, r.Found)
					}
					if r.Skipped {
						skipped++
					}
				}
			})
			// Partial bookings, holds on frozen accounts and, without native holds, the row that lists holds.
			if want := map[bool]int{false: 2, true: 2 + len(amstest.Columns())}[debit]; skipped != want {
				t.Errorf("%d rules were skipped, want %d", skipped, want)
			}
		})
	}
}

func system(t *testing.T, o amshttp.Options, handler direct) ams.System {
	o.Timeout = time.Hour
	o.URL, o.Notes, o.HTTP = "http://adapter.test", guard.NewMemory(), &http.Client{Transport: handler}
	s, err := amshttp.New(o)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestOnlyListedCodesReject(t *testing.T) {
	const receipt = `{"reference":"r","account":"a","amount":"1.000","currency":"USD"}`
	for _, c := range []struct {
		status int
		body   string
		want   ams.Kind
	}{
		{200, receipt, ams.KindDone},
		{201, receipt, ams.KindDone},
		{422, `{"code":"ACCOUNT_FROZEN"}`, ams.KindRejected},
		{429, ``, ams.KindNotSent},
		{202, receipt, ams.KindUnknown},
		{200, `{}`, ams.KindUnknown},
		{200, `{"code":"ACCOUNT_FROZEN"}`, ams.KindUnknown},
		{200, strings.Replace(receipt, "1.000", "100", 1), ams.KindUnknown},
		{200, strings.Replace(receipt, `"r"`, `"other"`, 1), ams.KindUnknown},
		{307, ``, ams.KindUnknown},
		{401, ``, ams.KindUnknown},
		{422, `{"code":"TIMEOUT"}`, ams.KindUnknown},
		{422, `{"code":"HOLD_RELEASED"}`, ams.KindUnknown},
		{500, `{"code":"ACCOUNT_FROZEN"}`, ams.KindUnknown},
	} {
		s := system(t, amshttp.Options{}, func(w http.ResponseWriter, r *http.Request) {
			status, body := c.status, c.body
			switch r.URL.Path {
			case "/operations":
				status, body = 404, `{"code":"OPERATION_NOT_FOUND"}`
			case "/elsewhere":
				t.Error("a redirect was followed")
			}
			w.Header().Set("Location", "/elsewhere")
			w.WriteHeader(status)
			fmt.Fprint(w, body)
		})
		if got := s.Credit(t.Context(), ams.CreditRequest{Reference: "r", Account: "a", Amount: money.Amount{Minor: 100, Currency: "USD"}}); got.Kind() != c.want {
			t.Errorf("%d %s: got %s, want %s", c.status, c.body, got, c.want)
		}
	}
}

func TestTokenIsCachedUntilItIsRevoked(t *testing.T) {
	issued, valid := 0, "Bearer t1"
	s := system(t, amshttp.Options{OAuth: &clientcredentials.Config{TokenURL: "http://adapter.test/token", ClientID: "hub"}}, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/token" {
			issued++
			w.Header().Set("Content-Type", "application/json")
			fmt.Fprintf(w, `{"access_token":"t%d","token_type":"bearer"}`, issued)
		} else if r.Header.Get("Authorization") != valid {
			w.WriteHeader(http.StatusUnauthorized)
		}
	})
	healthy := func() bool { return s.Health(t.Context()) == nil }
	got := []bool{healthy(), healthy()}
	valid = "Bearer t2"
	if got = append(got, healthy(), healthy()); fmt.Sprint(got) != "[true true false true]" || issued != 2 {
		t.Errorf("healthy: %v with %d tokens", got, issued)
	}
}

func TestWriteWithoutTokenIsNotSent(t *testing.T) {
	s := system(t, amshttp.Options{OAuth: &clientcredentials.Config{TokenURL: "http://adapter.test/token"}}, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/token" {
			t.Errorf("%s was called", r.URL.Path)
		}
		w.WriteHeader(http.StatusServiceUnavailable)
	})
	if got := s.Credit(t.Context(), ams.CreditRequest{Reference: "r", Account: "a", Amount: money.Amount{Minor: 1, Currency: "USD"}}); got.Kind() != ams.KindNotSent {
		t.Errorf("got %s", got)
	}
}
