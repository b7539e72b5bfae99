//go:build integration || slow

package mobile

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/sim/fineractdouble"
	"github.com/payhub/payhub/internal/sim/mpesasim"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/fineracttest"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

const customer = "254708374149"

type shop struct {
	*hub
	provider    *mpesasim.Provider
	books       *fineracttest.Subject
	queriesFail atomic.Bool
	// takesLess makes M-PESA take 9 shillings in place of 10.
	takesLess atomic.Bool
}

func startShop(t *testing.T) *shop {
	books, err := fineracttest.Make(fineractdouble.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(books.Server.Close)
	if err := books.Advance(time.Since(books.Now())); err != nil { // postings are dated by the hub's clock
		t.Fatal(err)
	}
	if err := books.OpenAccount("shop", "holder", money.Amount{Currency: "KES"}, ams.PartyID{Type: "ACCOUNT_ID", Identifier: "4711"}); err != nil {
		t.Fatal(err)
	}
	s := &shop{provider: mpesasim.New(), books: books}
	t.Cleanup(s.provider.Close)
	s.provider.Open(customer, 1000)
	daraja := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if s.queriesFail.Load() && strings.HasSuffix(r.URL.Path, "/query") {
			w.WriteHeader(http.StatusBadGateway)
			return
		}
		if s.takesLess.Load() {
			body, _ := io.ReadAll(r.Body) // the simulator rejects a part of it
			r.Body = io.NopCloser(strings.NewReader(strings.Replace(string(body), `"Amount":"10"`, `"Amount":"9"`, 1)))
		}
		s.provider.ServeHTTP(w, r)
	})
	s.hub = start(t, daraja, fmt.Sprintf(`latePolicy: book, accountSystem: {kind: fineract, url: %q, tenant: %s, user: mifos, password: password},`,
		books.Server.URL+fineractdouble.Root, fineracttest.Tenant)+` mpesa: {url: %q, callbackUrl: %q, shortcode: "174379", passkey: p, consumerKey: k, consumerSecret: s}`)
	return s
}

func (s *shop) collect(account string, faults ...mpesasim.Fault) string {
	s.t.Helper()
	s.provider.Script(faults...)
	return s.post("/channel/collection", collectionBody(account))
}

func collectionBody(account string) string {
	const body = `{"payer":[{"key":"MSISDN","value":%q},{"key":"ACCOUNTID","value":%q}],"amount":{"amount":"10","currency":"KES"}}`
	return fmt.Sprintf(body, customer, account)
}

// expect checks that so many collections were paid, and so many credited.
func (s *shop) expect(paid, credited int64) {
	s.t.Helper()
	balance, _ := s.books.System().Balance(s.t.Context(), "shop").Value()
	if s.provider.Takings() != 10*paid || balance.Ledger.Minor != 10_00*credited {
		s.t.Errorf("M-PESA has taken %d and the shop has %s, want %d and %d collections", s.provider.Takings(), balance.Ledger, paid, credited)
	}
}

func (s *shop) expectReceipt(id string) {
	s.t.Helper()
	var status struct{ References map[string]string }
	testkit.Contains(s.t, "mpesaReceiptNumber", func() string {
		a := s.Ask(http.MethodGet, "/channel/transfer/"+id, "", "Platform-TenantId: "+dev.PayerBank)
		a.JSON(s.t, &status)
		return a.Body
	})
	testkit.Contains(s.t, id, func() string {
		return s.Ask(http.MethodGet, "/api/v1/search?q="+status.References["mpesaReceiptNumber"], "").Body
	})
}

func TestACustomerPaysOnceWhateverMPESADoes(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s, paid := startShop(t), int64(0)
		if s.await(s.collect("unknown"), "ABORTED"); s.provider.Pushes() > 0 {
			t.Error("the customer was prompted for an unknown account")
		}
		for _, fault := range mpesasim.Faults() {
			t.Logf("fault %q", fault)
			id := s.collect("4711", fault)
			time.Sleep(20 * time.Second) // the first poll has the result before a late callback
			s.provider.Settle()
			switch fault {
			case mpesasim.Broken:
				s.decide(id, "rejected")
				fallthrough
			case mpesasim.Contradicts, mpesasim.Expired, mpesasim.Cancelled:
				s.await(id, "ABORTED")
			default:
				paid++
				if s.await(id, "COMMITTED"); fault != mpesasim.Lost && fault != mpesasim.Wrong {
					s.expectReceipt(id)
				}
			}
			s.expect(paid, paid)
		}
		s.expectNoException()
		s.ExpectReconciled(dev.PayerBank, "")
	})
}

func TestACallbackWithAnotherAmountIsAnException(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := startShop(t)
		s.takesLess.Store(true)
		id := s.collect("4711")
		time.Sleep(5 * time.Minute)
		s.await(id, "IN_DOUBT")
		testkit.Contains(t, "mpesa.other-amount", func() string { return s.Ask(http.MethodGet, "/api/v1/inbox?open=true", "").Body })
		s.decide(id, "rejected")
		s.await(id, "ABORTED")
		if balance, _ := s.books.System().Balance(t.Context(), "shop").Value(); balance.Ledger.Minor != 0 {
			t.Errorf("the shop has %s", balance.Ledger)
		}
	})
}

func TestAnOperatorMayAcceptAnotherAmount(t *testing.T) {
	for name, delay := range map[string]time.Duration{"the callback is first": 0, "a poll has credited the payment": 45 * time.Second} {
		hubtest.Run(t, name, func(t *testing.T) {
			s := startShop(t)
			s.takesLess.Store(true)
			s.callbackDelay.Store(int64(delay))
			id := s.collect("4711")
			if delay > 0 {
				s.await(id, "COMMITTED")
			}
			time.Sleep(time.Minute)
			testkit.Contains(t, "mpesa.other-amount", func() string { return s.Ask(http.MethodGet, "/api/v1/inbox?open=true", "").Body })
			if told := s.Show(id); told.Code() != "IN_DOUBT" {
				t.Fatalf("the caller sees %s", told.TransferState)
			}
			s.decide(id, "done")
			s.await(id, "COMMITTED")
			if balance, _ := s.books.System().Balance(t.Context(), "shop").Value(); balance.Ledger.Minor != 10_00 {
				t.Errorf("the shop has %s", balance.Ledger)
			}
		})
	}
}

func TestTheCallerLearnsOfAnotherAmountAfterACredit(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		states := make(chan string, 16)
		caller := hubtest.NewServer(t, http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			var status dev.Transfer
			if err := json.NewDecoder(r.Body).Decode(&status); err != nil {
				t.Error(err)
			}
			states <- status.TransferState + " " + status.Code()
		}))
		expectCallback := func(want string) {
			t.Helper()
			for deadline := time.After(5 * time.Minute); ; {
				select {
				case state := <-states:
					if strings.Contains(state, want) {
						return
					}
				case <-deadline:
					t.Fatalf("the caller got no callback with %s", want)
				}
			}
		}
		s := startShop(t)
		s.headers = []string{"X-CallbackURL: " + caller.URL}
		s.takesLess.Store(true)
		s.callbackDelay.Store(int64(90 * time.Second))
		id := s.collect("4711")
		expectCallback("COMMITTED")
		expectCallback("IN_DOUBT")
		s.decide(id, "done")
		expectCallback("COMMITTED")
	})
}

// M-PESA does not repeat a callback, and here nothing else has the push's id.
func TestACallbackThatCannotBeConfirmedAtOnceIsKept(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := startShop(t)
		s.queriesFail.Store(true)
		id := s.collect("4711", mpesasim.AnswerLost)
		time.Sleep(5 * time.Minute)
		s.await(id, "IN_DOUBT")
		s.queriesFail.Store(false)
		time.Sleep(5 * time.Minute)
		s.await(id, "COMMITTED")
		s.expectReceipt(id)
		s.expect(1, 1)

		client, err := hubtest.Dial(s.Addresses.GRPC)
		if err != nil {
			t.Fatal(err)
		}
		defer client.Close()
		view, err := client.Lookup(t.Context(), sdk.OnceKey{Tenant: dev.PayerBank, API: "collection", Key: id})
		if !slices.ContainsFunc(view.Journal, func(e sdk.JournalEntry) bool { return e.Name == "message mpesa.result done" }) {
			t.Errorf("the journal lacks the result's message: %+v (%v)", view.Journal, err)
		}
	})
}

func TestACustomerWhoPaysAfterARejectionIsCredited(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := startShop(t)
		id := s.collect("4711", mpesasim.Pending)
		time.Sleep(2 * time.Minute)
		s.decide(id, "rejected")
		s.await(id, "ABORTED")
		s.provider.Settle()
		s.await(id, "COMMITTED")
		s.expectReceipt(id)
		s.expect(1, 1)
	})
}

func TestARejectedCreditWaitsForAnOperator(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := startShop(t)
		set := func(standing ams.Standing) {
			if err := s.books.SetStanding("shop", standing); err != nil {
				t.Fatal(err)
			}
		}
		for i, c := range []struct{ decision, state string }{{"retry", "COMMITTED"}, {"rejected", "ABORTED"}, {"done", "COMMITTED"}} {
			id := s.collect("4711", mpesasim.Pending)
			time.Sleep(time.Second)
			set(ams.StandingFrozen)
			s.provider.Settle()
			time.Sleep(10 * time.Second)
			set(ams.StandingOpen)
			s.decide(id, c.decision)
			s.await(id, c.state)
			s.expect(int64(i+1), 1)
		}
	})
}
