//go:build integration || slow

package amskit

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/sim/amskit/bank"
)

// fault turns the correct adapter into a broken one.
type fault func(correct http.Handler) http.HandlerFunc

// responding replaces a pattern in the responses of a route, and with a status other than 0 their status too.
func responding(route, pattern, replacement string, status int) fault {
	wrong := regexp.MustCompile(pattern)
	return func(correct http.Handler) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) {
			response := httptest.NewRecorder()
			correct.ServeHTTP(response, r)
			body := response.Body.Bytes()
			if strings.Contains(r.URL.Path, route) && wrong.Match(body) {
				body = wrong.ReplaceAll(body, []byte(replacement))
				if status != 0 {
					response.Code = status
				}
			}
			w.WriteHeader(response.Code)
			w.Write(body)
		}
	}
}

// misreading changes the requests of a route.
func misreading(route string, change func(*http.Request, object)) fault {
	return func(correct http.Handler) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) {
			o := object{}
			if strings.HasSuffix(r.URL.Path, route) && json.NewDecoder(r.Body).Decode(&o) == nil {
				change(r, o)
				body, _ := json.Marshal(o)
				r.Body = io.NopCloser(bytes.NewReader(body))
			}
			correct.ServeHTTP(w, r)
		}
	}
}

func setting(route, field string, value any) fault {
	return misreading(route, func(_ *http.Request, o object) { o[field] = value })
}

func runCheck(t *testing.T, name string, adapter http.Handler) Result {
	checks := append(Checks(), ValidationCheck())
	i := slices.IndexFunc(checks, func(c Check) bool { return strings.HasPrefix(c.Name, name) })
	return checks[i].Run(serve(t, adapter))
}

// TestWireChecksFindFaultyAdapters has the adapters that break the rules about repeats.
func TestTheKitFailsEachBrokenAdapter(t *testing.T) {
	debiting := func(r *http.Request, o object) { r.URL.Path, o["direction"] = "/postings", "DEBIT" }
	for _, c := range []struct {
		bug, rule string
		fault     fault
	}{
		{"rejects what it has posted", "a repeated reference is executed once", responding("/postings", `.+`, `{"code":"LIMIT_EXCEEDED"}`, 422)},
		{"rejects with status 400", "a rejection is stored", responding("/holds", `INSUFFICIENT_FUNDS`, "$0", 400)},
		{"rejects with its own code", "more than is available is never held", responding("/holds", `INSUFFICIENT_FUNDS`, "E51", 0)},
		{"returns another receipt", "a credit raises the balance", responding("/", `"reference":"`, "${0}x", 0)},
		{"debits a credit", "a credit raises the balance", setting("/postings", "direction", "DEBIT")},
		{"debits a hold", "a hold reserves and does not debit", misreading("/holds", debiting)},
		{"debits a release", "a release frees the funds and does not debit", misreading("/releases", debiting)},
		{"lets a hold expire", "a booking debits and ends its hold", setting("/postings", "hold", "expired")},
		{"lists no hold", "a stale hold is listed and released", responding("/holds", `"holds":\[.*\]`, `"holds":[]`, 0)},
		{"ignores the currency", "another currency is rejected", setting("", "currency", "USD")},
		{"hides its holds", "a hold reserves and does not debit", responding("/accounts", `"available":"`, "${0}1", 0)},
		{"is never healthy", "the system is healthy", responding("/health", `.*`, "", http.StatusBadGateway)},
		{"ignores a freeze", "a frozen account is rejected", setting("/status", "status", "OPEN")},
		{"ignores a closure", "a closed account is rejected", setting("/status", "status", "OPEN")},
		{"finds another account", "an alias resolves to its account", responding("/parties", `"account":"`, "${0}x", 0)},
		{"has a bare 404", "an unknown account is rejected", responding("/", `ACCOUNT_NOT_FOUND`, "", 404)},
		{"lists no signs", "a statement lists every movement and adds up", responding("/statement", `"amount":"-`, `"amount":"`, 0)},
		{"validates any account", "a credit is validated", responding("/validations", `ACCOUNT_NOT_FOUND`, "", 200)},
	} {
		correct := bank.Handler(bank.NewCore(), true)
		if r := runCheck(t, c.rule, correct); r.State != Passed {
			t.Errorf("the correct adapter: %+v", r)
		}
		if r := runCheck(t, c.rule, c.fault(correct)); r.State != Failed {
			t.Errorf("an adapter that %s: %+v", c.bug, r)
		}
	}
}

func TestACheckThatNeedsAStatusSaysHowToEnableIt(t *testing.T) {
	adapter := responding("/status", `.+`, "{}", http.StatusNotImplemented)(bank.Handler(bank.NewCore(), true))
	for _, rule := range []string{"a frozen account is rejected", "a retryable rejection is not stored"} {
		if r := runCheck(t, rule, adapter); r.State != Skipped || !strings.Contains(r.Hint, "/status") {
			t.Errorf("%+v", r)
		}
	}
}
