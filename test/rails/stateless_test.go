//go:build integration || slow

package rails

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	samplebank "github.com/payhub/payhub/internal/sim/amskit/bank"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// forgetful is a stateless adapter with its core. It counts the writes that reach the core, because a real one would post each of them.
type forgetful struct {
	core *samplebank.Core
	// fate says what happens to the nth write of its kind.
	fate func(n int, o samplebank.Operation) string

	mu     sync.Mutex
	writes map[string]int
	posted map[string]int
	lost   []string
}

const (
	diesBefore = "dies before the core has it"
	diesAfter  = "dies after the core has posted it"
	isLocked   = "finds the account locked"
)

func (f *forgetful) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	contract := samplebank.Handler(f.core, false)
	if r.Method != http.MethodPost {
		contract.ServeHTTP(w, r)
		return
	}
	body, _ := io.ReadAll(r.Body)
	r.Body = io.NopCloser(bytes.NewReader(body))
	var o samplebank.Operation
	_ = json.Unmarshal(body, &o)
	f.mu.Lock()
	defer f.mu.Unlock()
	f.writes[o.Operation]++
	switch f.fate(f.writes[o.Operation], o) {
	case isLocked:
		http.Error(w, `{"code":"ACCOUNT_LOCKED"}`, http.StatusUnprocessableEntity)
		return
	case diesBefore:
		f.lost = append(f.lost, o.Reference)
		panic(http.ErrAbortHandler)
	case diesAfter:
		w = httptest.NewRecorder()
		defer panic(http.ErrAbortHandler)
	}
	f.posted[o.Reference]++
	contract.ServeHTTP(w, r)
}

func (f *forgetful) takeLost() (references []string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	references, f.lost = f.lost, nil
	return references
}

func (f *forgetful) expectAccount(t *testing.T, account, want string) {
	t.Helper()
	if a, _ := f.core.Account(account); a.Balance != want || a.Available != want {
		t.Errorf("%s has %s, and %s available, want %s", account, a.Balance, a.Available, want)
	}
}

func (f *forgetful) expectEachPostedOnce(t *testing.T) {
	t.Helper()
	f.mu.Lock()
	defer f.mu.Unlock()
	for reference, times := range f.posted {
		if times != 1 {
			t.Errorf("the core got %s %d times", reference, times)
		}
	}
}

func newForgetful(fate func(int, samplebank.Operation) string) *forgetful {
	f := &forgetful{core: samplebank.NewCore(), fate: fate, writes: map[string]int{}, posted: map[string]int{}}
	for _, id := range []string{"1", "2", "3"} {
		f.core.Open(id, samplebank.Account{MSISDN: "9990000000" + id, Currency: "USD", Balance: "100.0000"})
	}
	return f
}

// startStateless returns a function that pays 1.00 from the account 1 to another one.
func startStateless(t *testing.T, adapter http.Handler) (h *hub, pay func(payee string) (id string)) {
	tenants := fmt.Sprintf("[{id: greenbank, accountSystem: {kind: http, url: %q, stateless: true}}]", hubtest.NewServer(t, adapter).URL)
	h = startDev(t, "--hub.tenants", tenants)
	green, _ := v1Clients(h)
	party := func(id string) string {
		return `{"type":"MSISDN","id":"9990000000` + id + `","institution":"greenbank"}`
	}
	return h, func(payee string) string {
		return green.payment(createPayment, v1Order(`{"type":"MSISDN","id":"99900000001"}`, party(payee), "1", "")).ID
	}
}

func TestAStatelessAdapterGetsEachOperationOnce(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		f := newForgetful(func(n int, _ samplebank.Operation) string { return map[int]string{2: diesAfter, 0: diesBefore}[n%5] })
		h, pay := startStateless(t, f)
		for range 15 {
			pay("2")
			time.Sleep(time.Second)
		}
		resent := map[string]bool{}
		for range 5 {
			time.Sleep(2 * time.Minute)
			for _, reference := range f.takeLost() {
				id, _, _ := strings.Cut(reference, ":")
				time.Sleep(time.Minute)
				if _, err := f.core.Find(reference); err == nil {
					t.Errorf("%s was sent again without an operator", reference)
				}
				h.run("transfer", "decide", id, "resend", "--reason", "test")
				resent[reference[strings.LastIndex(reference, ":")+1:]] = true
			}
		}
		f.expectAccount(t, "1", "85.0000")
		f.expectAccount(t, "2", "115.0000")
		f.expectEachPostedOnce(t)
		if len(resent) < 3 {
			t.Errorf("the lost requests were %v, want a hold, a credit and a booking", resent)
		}
	})
}

func TestALockedAccountStopsNoOtherPayment(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		f := newForgetful(func(_ int, o samplebank.Operation) string { return map[string]string{"3": isLocked}[o.Account] })
		h, pay := startStateless(t, f)
		for range 10 {
			pay("3")
		}
		time.Sleep(10 * time.Second)
		expectText(t, h.Ask(http.MethodGet, "/api/v1/places", "").Body, `"state":"up"`)
		pay("2")
		time.Sleep(time.Second)
		f.expectAccount(t, "2", "101.0000")
	})
}
