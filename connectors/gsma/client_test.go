package gsma_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"
	"pgregory.net/rapid"

	"github.com/payhub/payhub/connectors/gsma"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/sim/gsmasim"
	"github.com/payhub/payhub/internal/testkit"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

var (
	payer = contract.Party{Type: "MSISDN", ID: "27710101999"}
	payee = contract.Party{Type: "MSISDN", ID: "27713803912"}
)

func transfer(id string) gsma.TransferRequest {
	return gsma.TransferRequest{
		Type: "transfer", TransactionID: id, CorrelationID: "corr-" + id, Payer: payer, Payee: payee, Amount: contract.Amount{Value: "10.50", Currency: "USD"},
	}
}

// against is a client of a provider until the test ends.
func against(t testing.TB, provider http.Handler) *gsma.Client {
	t.Helper()
	server := httptest.NewServer(provider)
	t.Cleanup(server.Close)
	c, err := gsma.New(gsma.Config{BaseURL: server.URL + "/", HTTP: server.Client(), APIKey: "key", Tenant: "greenbank"})
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// What a provider may answer to a transfer, and what it means for the money.
func TestTransferAnswers(t *testing.T) {
	for _, test := range []struct {
		name   string
		status int
		body   string
		want   contract.Outcome
		code   contract.Code
	}{
		{"made at once", 201, `{"transactionReference":"R1","transactionStatus":"completed"}`, contract.Done, ""},
		{"made, and failed", 201, `{"transactionReference":"R1","transactionStatus":"failed"}`, contract.Rejected, contract.CodeOther},
		{"a status in the provider's own words is not over", 201, `{"transactionStatus":"in review"}`, contract.Unknown, ""},
		{"accepted", 202, `{"serverCorrelationId":"S1","status":"pending"}`, contract.Unknown, ""},
		{"accepted, and failed already", 202, `{"serverCorrelationId":"S1","status":"failed","error":{"errorCategory":"businessRule","errorCode":"insufficientFunds"}}`, contract.Rejected, contract.CodeInsufficientFunds},
		{"refused", 400, `{"errorCategory":"validation","errorCode":"formatError"}`, contract.Rejected, contract.CodeInvalidRequest},
		{"no such account", 404, `{"errorCategory":"identification","errorCode":"identifierError"}`, contract.Rejected, contract.CodeAccountNotFound},
		{"an unlisted code", 400, `{"errorCategory":"businessRule","errorCode":"databaseBusy"}`, contract.Unknown, ""},
		{"an internal error with a 4xx", 409, `{"errorCategory":"internal","errorCode":"genericError"}`, contract.Unknown, ""},
		{"an unnamed business rule", 400, `{"errorCategory":"businessRule","errorCode":"genericError"}`, contract.Rejected, contract.CodeOther},
		{"a daily limit", 400, `{"errorCategory":"businessRule","errorCode":"dailyValueLimitExceeded"}`, contract.Rejected, contract.CodeLimitExceeded},
		{"a code in upper camel case", 400, `{"errorCategory":"BusinessRule","errorCode":"MaxBalanceExceeded"}`, contract.Rejected, contract.CodeLimitExceeded},
		{"a frozen account", 400, `{"errorCategory":"businessRule","errorCode":"incorrectState"}`, contract.Rejected, contract.CodeAccountFrozen},
		{"declined by the payer", 401, `{"errorCategory":"authorisation","errorCode":"requestDeclined"}`, contract.Rejected, contract.CodeOther},
		{"refused without a word", 400, `<html>`, contract.Unknown, ""},
		{"broken", 500, `{"errorCategory":"internal","errorCode":"genericError"}`, contract.Unknown, ""},
		{"down", 503, `{"errorCategory":"serviceUnavailable","errorCode":"genericError"}`, contract.Unknown, ""},
		{"success without an object", 201, ``, contract.Unknown, ""},
		{"an answer about another payment", 201, `{"requestingOrganisationTransactionReference":"other","transactionStatus":"completed"}`, contract.Unknown, ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			c := against(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if r.Method == http.MethodGet {
					http.NotFound(w, r)
					return
				}
				if r.Header.Get("X-CorrelationID") != "corr-t1" || r.Header.Get("X-API-Key") != "key" || r.Header.Get("X-Date") == "" {
					t.Errorf("headers %v", r.Header)
				}
				w.WriteHeader(test.status)
				fmt.Fprint(w, test.body)
			}))
			answer, err := c.Transfer(t.Context(), transfer("t1"))
			if err != nil || answer.Outcome != test.want || answer.Code != test.code {
				t.Errorf("%+v, %v", answer, err)
			}
		})
	}
}

func TestNothingWasSent(t *testing.T) {
	closed := testkit.StoppableServer(t, nil)
	closed.Close()
	c, err := gsma.New(gsma.Config{BaseURL: closed.URL})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := c.Transfer(t.Context(), transfer("t1")); !errors.Is(err, gsma.ErrNotSent) {
		t.Errorf("no connection: %v", err)
	}
	for status, check := range map[int]func(error) bool{
		401: func(err error) bool { return errors.Is(err, gsma.ErrNotSent) },
		429: func(err error) bool {
			busy := (*sdk.Busy)(nil)
			return errors.As(err, &busy) && busy.After == 7*time.Second
		},
	} {
		c := against(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Retry-After", "7")
			w.WriteHeader(status)
			if status == http.StatusTooManyRequests {
				_, _ = w.Write([]byte(`{"errorCategory":"businessRule","errorCode":"rateLimitError"}`))
			}
		}))
		if _, err := c.Transfer(t.Context(), transfer("t1")); !check(err) {
			t.Errorf("%d: %v", status, err)
		}
	}
	if _, err := gsma.New(gsma.Config{BaseURL: "provider/v1"}); err == nil {
		t.Error("a base URL without a host was taken")
	}
}

// A repeat that the provider refuses for another reason than being one does not hide that the first went through.
func TestARefusedRepeatIsAskedFor(t *testing.T) {
	c := against(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.Method == http.MethodPost:
			w.WriteHeader(http.StatusBadRequest)
			fmt.Fprint(w, `{"errorCategory":"businessRule","errorCode":"accountInactive"}`)
		case strings.HasPrefix(r.URL.Path, "/responses/"):
			fmt.Fprint(w, `{"link":"/transactions/R1"}`)
		default:
			fmt.Fprint(w, `{"transactionReference":"R1","transactionStatus":"completed"}`)
		}
	}))
	if answer, err := c.Transfer(t.Context(), transfer("t1")); err != nil || answer.Outcome != contract.Done {
		t.Errorf("%+v, %v", answer, err)
	}
}

func TestLinksToTheProviderAreResolved(t *testing.T) {
	for _, link := range []string{"/transactions/R1", "transactions/R1", "/v1.2/mm/transactions/R1", "http://HOST/v1.2/mm/transactions/R1"} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			switch r.URL.Path {
			case "/v1.2/mm/responses/c":
				fmt.Fprintf(w, `{"link":%q}`, strings.Replace(link, "HOST", r.Host, 1))
			case "/v1.2/mm/transactions/R1":
				fmt.Fprint(w, `{"transactionReference":"R1","transactionStatus":"completed"}`)
			default:
				http.NotFound(w, r)
			}
		}))
		t.Cleanup(server.Close)
		c, err := gsma.New(gsma.Config{BaseURL: server.URL + "/v1.2/mm", HTTP: server.Client()})
		if err != nil {
			t.Fatal(err)
		}
		if answer := c.Became(t.Context(), "c", ""); answer.Outcome != contract.Done {
			t.Errorf("%s: %+v", link, answer)
		}
	}
}

func TestALinkThatLeadsElsewhereIsNotFollowed(t *testing.T) {
	c := against(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !strings.HasPrefix(r.URL.Path, "/responses/") {
			t.Errorf("%s was asked for", r.URL)
		}
		fmt.Fprint(w, `{"link":"http://elsewhere.example/transactions/R1"}`)
	}))
	if answer := c.Became(t.Context(), "c", ""); answer.Outcome != contract.Unknown {
		t.Errorf("%+v", answer)
	}
}

// A callback gets its success only when it was taken, and 503 else, so that the provider calls again.
func TestCallbacks(t *testing.T) {
	var taken gsma.Notification
	fail := errors.New("no")
	err := fail
	h := gsma.Callbacks("/cb", func(_ context.Context, n gsma.Notification) error { taken = n; return err })
	put := func(body string) int {
		w := httptest.NewRecorder()
		h.ServeHTTP(w, httptest.NewRequest(http.MethodPut, "/cb/greenbank/t-1", strings.NewReader(body)))
		return w.Code
	}
	if got := put(`{}`); got != http.StatusServiceUnavailable {
		t.Errorf("not taken: %d", got)
	}
	err = nil
	if got := put(`{"transactionStatus":"completed"}`); got != http.StatusNoContent || taken.Tenant != "greenbank" || taken.TransactionID != "t-1" {
		t.Errorf("taken: %d, %+v", got, taken)
	}
	if got := put(`<xml/>`); got != http.StatusBadRequest {
		t.Errorf("no JSON: %d", got)
	}
}

// Whatever goes wrong, a client that repeats until it knows pays each payment once, and knows which ones.
func TestRandomFaultsPayOnce(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		share := map[gsmasim.Fault]int{}
		for _, f := range []gsmasim.Fault{gsmasim.Sync, gsmasim.Broken, gsmasim.AnswerLost, gsmasim.NoCallback, gsmasim.Declined, gsmasim.FailsLater, gsmasim.Pending} {
			share[f] = rapid.IntRange(0, 140).Draw(r, string(f))
		}
		provider := gsmasim.New(gsmasim.Seeded(rapid.Uint64().Draw(r, "seed"), share))
		provider.Open(payee.ID, money.Amount{Currency: "USD"})
		server := httptest.NewServer(provider)
		defer server.Close()
		defer provider.Close()
		c, err := gsma.New(gsma.Config{BaseURL: server.URL, HTTP: server.Client()})
		if err != nil {
			r.Fatal(err)
		}
		paid := int64(0)
		for i := range rapid.IntRange(1, 8).Draw(r, "payments") {
			if known(r, c, provider, transfer(fmt.Sprint(i))).Outcome == contract.Done {
				paid++
			}
		}
		if got := provider.Balance(payee.ID).Minor; got != paid*1050 {
			r.Fatalf("%d payments are known as done, and the wallet has %d cents", paid, got)
		}
	})
}

// known sends a transfer until it is known what became of it.
func known(r *rapid.T, c *gsma.Client, provider *gsmasim.Provider, request gsma.TransferRequest) gsma.Answer {
	for range 50 {
		answer, err := c.Transfer(context.Background(), request)
		if err == nil && answer.Outcome == contract.Unknown {
			answer = c.Became(context.Background(), request.CorrelationID, answer.ServerCorrelationID)
		}
		if err == nil && (answer.Outcome == contract.Done || answer.Outcome == contract.Rejected) {
			return answer
		}
		provider.Settle()
	}
	r.Fatal("the outcome is not known after 50 tries")
	return gsma.Answer{}
}

// The same seed gives the same faults.
func TestSeededFaultsRepeat(t *testing.T) {
	run := func() (states []string) {
		provider := gsmasim.New(gsmasim.Seeded(7, map[gsmasim.Fault]int{gsmasim.Declined: 300, gsmasim.FailsLater: 300, gsmasim.Broken: 200}))
		defer provider.Close()
		provider.Open(payee.ID, money.Amount{Currency: "USD"})
		c := against(t, provider)
		for i := range 30 {
			answer, _ := c.Transfer(t.Context(), transfer(fmt.Sprint(i)))
			states = append(states, string(answer.Outcome)+" "+answer.Reason)
		}
		return states
	}
	if a, b := fmt.Sprint(run()), fmt.Sprint(run()); a != b {
		t.Errorf("first %s\nthen %s", a, b)
	}
}
