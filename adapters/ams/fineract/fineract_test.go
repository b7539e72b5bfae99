package fineract_test

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/oauth2/clientcredentials"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/amstest"
	"github.com/payhub/payhub/adapters/ams/fineract"
	"github.com/payhub/payhub/adapters/ams/guard"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/sim/fineractdouble"
	"github.com/payhub/payhub/internal/testkit/fineracttest"
)

func usd(cents int64) money.Amount { return money.Amount{Minor: cents, Currency: "USD"} }

// Some versions have the codes of a second PREPARE and a second CREATE the other way round; the books decide, so nothing changes.
func TestSwappedCodesChangeNothing(t *testing.T) {
	amstest.Run(t, func() (amstest.Subject, error) { return fineracttest.Make(fineractdouble.Options{SwappedCodes: true}) })
}

func TestWhatIsMissingIsNamed(t *testing.T) {
	notes := guard.NewMemory()
	for _, o := range []fineract.Options{
		{},
		{URL: "http://x", Tenant: "t", Notes: notes},
		{URL: "http://x", Tenant: "t", User: "u"},
		{URL: "http://x", Tenant: "t", User: "u", Notes: notes, OAuth: &clientcredentials.Config{}},
	} {
		if _, err := fineract.New(o); err == nil {
			t.Errorf("%+v was taken", o)
		}
	}
}

// recorder is what the adapter sends, in front of a double.
type recorder struct {
	http.Handler
	mu   sync.Mutex
	seen []string
}

func (r *recorder) ServeHTTP(w http.ResponseWriter, request *http.Request) {
	r.mu.Lock()
	if request.Method == http.MethodPost && strings.Contains(request.URL.Path, "transfers") {
		body, _ := io.ReadAll(request.Body)
		request.Body = io.NopCloser(strings.NewReader(string(body)))
		r.seen = append(r.seen, fmt.Sprint(request.URL.RawQuery, " ", request.Header.Get("Idempotency-Key"), " ", string(body)))
	}
	r.mu.Unlock()
	r.Handler.ServeHTTP(w, request)
}

// bank is a double with alice (10.00 USD), what stands before it, and the adapter.
func bank(t *testing.T, options fineractdouble.Options, before func(http.Handler) http.Handler, credentials func(*fineract.Options, string)) ams.System {
	t.Helper()
	options.Tenants = []string{"green"}
	double := fineractdouble.New(options)
	err := double.OpenAccount(fineractdouble.Account{Tenant: "green", ExternalID: "alice", Holder: "Alice", Opening: usd(1000), Aliases: []ams.PartyID{{Type: "MSISDN", Identifier: "27"}}})
	if err != nil {
		t.Fatal(err)
	}
	server := httptest.NewServer(before(double))
	transport := &http.Transport{}
	t.Cleanup(func() {
		transport.CloseIdleConnections()
		server.Close()
		if err := double.Check("green"); err != nil {
			t.Error(err)
		}
	})
	o := fineract.Options{URL: server.URL + fineractdouble.Root, Tenant: "green", Notes: guard.NewMemory(), HTTP: &http.Client{Transport: transport}, Timeout: time.Minute}
	credentials(&o, server.URL)
	system, err := fineract.New(o)
	if err != nil {
		t.Fatal(err)
	}
	return system
}

func plain(h http.Handler) http.Handler { return h }

func basic(o *fineract.Options, _ string) { o.User, o.Password = "mifos", "password" }

func hold(system ams.System, t *testing.T) ams.Outcome[ams.Receipt] {
	return system.Hold(t.Context(), ams.HoldRequest{Reference: "t:hold", Account: "alice", Amount: usd(200)})
}

// Every attempt of an operation, by whichever worker, sends the same transfer code and Idempotency-Key.
func TestAnAttemptSendsWhatTheOneBeforeItSent(t *testing.T) {
	var sent []string
	for range 2 {
		seen := &recorder{}
		system := bank(t, fineractdouble.Options{User: "mifos", Password: "password"}, func(h http.Handler) http.Handler {
			seen.Handler = h
			return seen
		}, basic)
		if err := hold(system, t).Err(); err != nil {
			t.Fatal(err)
		}
		if err := system.Book(t.Context(), ams.BookRequest{Reference: "t:book", Hold: "t:hold", Amount: usd(200)}).Err(); err != nil {
			t.Fatal(err)
		}
		sent = append(sent, strings.Join(seen.seen, "\n"))
	}
	if sent[0] != sent[1] {
		t.Errorf("one worker sends\n%s\nanother\n%s", sent[0], sent[1])
	}
	if !strings.Contains(sent[0], `"transferCode":"t:hold"`) || strings.Count(sent[0], "t:hold") < 4 {
		t.Errorf("the transfer code is not the hold's reference:\n%s", sent[0])
	}
}

func TestOAuth(t *testing.T) {
	options := fineractdouble.Options{Token: "secret-token", ClientID: "hub", ClientSecret: "s3cret"}
	oauth := func(secret string) func(*fineract.Options, string) {
		return func(o *fineract.Options, url string) {
			o.OAuth = &clientcredentials.Config{TokenURL: url + "/token", ClientID: "hub", ClientSecret: secret}
		}
	}
	system := bank(t, options, plain, oauth("s3cret"))
	if err := hold(system, t).Err(); err != nil {
		t.Error(err)
	}
	if err := system.Health(t.Context()); err != nil {
		t.Error(err)
	}
	system = bank(t, options, plain, oauth("wrong"))
	if outcome := hold(system, t); outcome.Kind() != ams.KindNotSent || strings.Contains(outcome.String(), "wrong") {
		t.Errorf("without a token: %s", outcome)
	}
}

// Answers that say nothing about the money are never taken for a no: nothing of them is kept, and the hold comes in the end.
func TestAnswersThatAreNoAnswer(t *testing.T) {
	for _, test := range []struct {
		name   string
		status int
		body   string
		kind   ams.Kind
	}{
		{"an internal error", 500, `{"httpStatusCode":"500"}`, ams.KindUnknown},
		{"a proxy's page", 502, `<html>`, ams.KindUnknown},
		{"a page where JSON should be", 200, `<html>`, ams.KindUnknown},
		{"an answer about another transfer", 200, `{"state":"ACCEPTED","transferCode":"another"}`, ams.KindUnknown},
		{"an approval is needed", 200, `{"commandId":7,"resourceId":1}`, ams.KindUnknown},
		{"still running, however long", 425, `{}`, ams.KindUnknown},
		{"always a lock", 409, `{}`, ams.KindUnknown},
		{"wrong password", 401, `{}`, ams.KindNotSent},
		{"no permission", 403, `{"userMessageGlobalisationCode":"error.msg.not.authorized","errors":[]}`, ams.KindNotSent},
		{"a refusal without a code", 403, `denied by the firewall`, ams.KindNotSent},
	} {
		t.Run(test.name, func(t *testing.T) {
			var mu sync.Mutex
			broken := true
			system := bank(t, fineractdouble.Options{User: "mifos", Password: "password"}, func(h http.Handler) http.Handler {
				return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
					mu.Lock()
					answer := broken && r.URL.Query().Has("action")
					mu.Unlock()
					if answer {
						w.WriteHeader(test.status)
						_, _ = io.WriteString(w, test.body)
						return
					}
					h.ServeHTTP(w, r)
				})
			}, basic)
			if outcome := hold(system, t); outcome.Kind() != test.kind {
				t.Fatalf("got %s", outcome)
			}
			if status, _ := system.Status(t.Context(), "t:hold").Value(); status.State != ams.StateNone {
				t.Errorf("the status is %s", status.State)
			}
			mu.Lock()
			broken = false
			mu.Unlock()
			if outcome := hold(system, t); outcome.Err() != nil {
				t.Errorf("afterwards: %s", outcome)
			}
		})
	}
}

// A command that failed inside Fineract is kept as failed under its key for ever, so another key is used; the transfer code keeps
// it from being done twice.
func TestAKeyWithAStoredFailureIsLeftBehind(t *testing.T) {
	var mu sync.Mutex
	failed := map[string]bool{}
	system := bank(t, fineractdouble.Options{User: "mifos", Password: "password"}, func(h http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			key := r.Header.Get("Idempotency-Key")
			mu.Lock()
			cached, first := failed[key], len(failed) == 0
			if r.URL.Query().Has("action") && first {
				failed[key] = true
			}
			mu.Unlock()
			if r.URL.Query().Has("action") && (first || cached) {
				if cached {
					w.Header().Set("x-served-from-cache", "true")
				}
				w.WriteHeader(http.StatusInternalServerError)
				return
			}
			h.ServeHTTP(w, r)
		})
	}, basic)
	if outcome := hold(system, t); outcome.Kind() != ams.KindUnknown {
		t.Fatalf("the first attempt: %s", outcome)
	}
	if outcome := hold(system, t); outcome.Err() != nil {
		t.Errorf("the second attempt: %s", outcome)
	}
}

// A booking that Fineract refuses because the account is blocked is taken under the same reference once it is open again; until
// then the hold is neither released nor forgotten.
func TestABookingIsRepeatedUntilItIsTaken(t *testing.T) {
	subject, err := fineracttest.Make(fineractdouble.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := subject.Close(); err != nil {
			t.Error(err)
		}
	}()
	if err := subject.OpenAccount("alice", "Alice", usd(1000), ams.PartyID{}); err != nil {
		t.Fatal(err)
	}
	system := subject.System()
	if err := hold(system, t).Err(); err != nil {
		t.Fatal(err)
	}
	book := func() ams.Outcome[ams.Receipt] {
		return system.Book(t.Context(), ams.BookRequest{Reference: "t:book", Hold: "t:hold", Amount: usd(200)})
	}
	if err := subject.SetStanding("alice", ams.StandingFrozen); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		if no, refused := book().Rejection(); !refused || no.Code != ams.CodeAccountFrozen {
			t.Fatalf("a booking on a blocked account: %v", no)
		}
	}
	release := system.Release(t.Context(), ams.ReleaseRequest{Reference: "t:release", Hold: "t:hold"})
	if no, refused := release.Rejection(); !refused || no.Code != ams.CodeHoldBooked {
		t.Errorf("a release beside a booking that must come: %s", release)
	}
	if status, _ := system.Status(t.Context(), "t:hold").Value(); status.State != ams.StateHeld {
		t.Errorf("the hold is %s", status.State)
	}
	if err := subject.SetStanding("alice", ams.StandingOpen); err != nil {
		t.Fatal(err)
	}
	if err := book().Err(); err != nil {
		t.Errorf("on the open account: %v", err)
	}
	if status, _ := system.Status(t.Context(), "t:hold").Value(); status.State != ams.StateBooked || status.By != "t:book" {
		t.Errorf("the hold is %+v", status)
	}
}

func TestAQuoteTellsTheFee(t *testing.T) {
	system := bank(t, fineractdouble.Options{User: "mifos", Password: "password", WithdrawalFee: 25}, plain, basic)
	quote, _ := system.Quote(t.Context(), ams.QuoteRequest{Reference: "t:quote", Account: "alice", Direction: ams.DirectionDebit, Amount: usd(100)}).Value()
	if quote.Fee != usd(25) || quote.Total != usd(125) {
		t.Errorf("the quote is %+v", quote)
	}
}

func TestAFineractThatIsNotThere(t *testing.T) {
	system, err := fineract.New(fineract.Options{URL: "http://127.0.0.1:1", Tenant: "green", User: "u", Password: "geheim", Notes: guard.NewMemory()})
	if err != nil {
		t.Fatal(err)
	}
	if outcome := hold(system, t); !errors.Is(outcome.Err(), ams.ErrNotSent) {
		t.Errorf("got %s", outcome)
	}
	if err := system.Health(t.Context()); err == nil || strings.Contains(err.Error(), "geheim") {
		t.Errorf("its health: %v", err)
	}
}
