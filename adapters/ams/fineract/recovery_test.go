package fineract_test

import (
	"context"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/oauth2/clientcredentials"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/fineract"
	"github.com/payhub/payhub/internal/sim/fineractdouble"
)

// A dead key responds so slowly that the deadline of an attempt passes during the first 425.
func TestADeadKeyIsAbandonedByItsAge(t *testing.T) {
	var mu sync.Mutex
	var minutes atomic.Int64
	var endAttempt context.CancelFunc
	dead := map[string]bool{}
	system := bank(t, mifos, func(h http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			mu.Lock()
			defer mu.Unlock()
			key := r.Header.Get("Idempotency-Key")
			if strings.HasSuffix(r.URL.Path, "/transfers") && len(dead) < 2 { // Fineract crashes twice
				dead[key] = true
			}
			if !dead[key] {
				h.ServeHTTP(w, r)
				return
			}
			endAttempt()
			w.WriteHeader(http.StatusTooEarly)
		})
	}, func(o *fineract.Options, url string) {
		basic(o, url)
		o.Now = func() time.Time { return time.Unix(60*minutes.Load(), 0) }
	})
	attempt := func() error {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		mu.Lock()
		endAttempt = cancel
		mu.Unlock()
		return system.Hold(ctx, ams.HoldRequest{Reference: "t:hold", Account: "alice", Amount: usd(200)}).Err()
	}
	for keys := 1; keys <= 2; keys++ {
		for range 3 {
			if err := attempt(); err == nil || len(dead) != keys {
				t.Fatalf("%d keys were used within a minute, want %d (%v)", len(dead), keys, err)
			}
		}
		minutes.Add(2)
		_ = attempt() // abandons the key
	}
	must(t, attempt())
	expectBalance(t, system, 1000, 200)
}

func TestOnlySavingsAccountsTakePartInPayments(t *testing.T) {
	for _, kind := range []string{`{"id":200}`, `{"id":300}`, `{"id":900}`, `{"id":0}`} {
		system := bank(t, mifos, product(`"depositType":`+kind), basic)
		expectRefusal(t, hold(system, t), ams.CodeUnsupported)
		expectRefusal(t, credit(t, system), ams.CodeUnsupported)
		expectBalance(t, system, 1000, 0)
	}
}

func TestARevokedTokenIsReplaced(t *testing.T) {
	var issued atomic.Int32
	system := bank(t, fineractdouble.Options{Token: "valid", ClientID: "hub", ClientSecret: "s3cret"}, func(h http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/token" && issued.Add(1) == 1 {
				w.Header().Set("Content-Type", "application/json")
				_, _ = w.Write([]byte(`{"access_token":"revoked","expires_in":3600}`))
				return
			}
			h.ServeHTTP(w, r)
		})
	}, func(o *fineract.Options, url string) {
		o.OAuth = &clientcredentials.Config{TokenURL: url + "/token", ClientID: "hub", ClientSecret: "s3cret"}
	})
	if outcome := hold(system, t); outcome.Kind() != ams.KindNotSent {
		t.Errorf("with the revoked token: %s", outcome)
	}
	must(t, hold(system, t).Err())
	if issued.Load() != 2 {
		t.Errorf("%d tokens were issued, want 2", issued.Load())
	}
}
