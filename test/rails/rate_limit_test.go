//go:build integration || slow

package rails

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/sim/darajasim"
	"github.com/payhub/payhub/internal/sim/gsmasim"
	"github.com/payhub/payhub/internal/sim/mtnsim"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// limitingGateway responds with a bare 429 for a minute after the first payout. Every second payout still reaches the provider.
func limitingGateway(t *testing.T, provider http.Handler) (url string) {
	var payouts atomic.Int64
	var isLimiting atomic.Bool
	return hubtest.NewServer(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		isPayout := strings.HasSuffix(r.URL.Path, "/paymentrequest") ||
			strings.HasSuffix(r.URL.Path, "/transfer") ||
			strings.HasSuffix(r.URL.Path, "/type/disbursement")
		var number int64
		if isPayout {
			number = payouts.Add(1)
		}
		if number == 1 {
			isLimiting.Store(true)
			time.AfterFunc(time.Minute, func() { isLimiting.Store(false) })
		}
		if !isLimiting.Load() {
			provider.ServeHTTP(w, r)
			return
		}
		if number%2 == 1 {
			provider.ServeHTTP(httptest.NewRecorder(), r)
		}
		w.WriteHeader(http.StatusTooManyRequests)
	})).URL
}

func TestRateLimitedPayoutsArePaidOnceWithoutAnOperator(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		float := money.Amount{Minor: 100_000, Currency: "KES"}
		mpesa, mtn, gsma := darajasim.New(1000), mtnsim.New(float), gsmasim.New()
		for _, stop := range []func(){mpesa.Close, mtn.Close, gsma.Close} {
			t.Cleanup(stop)
		}
		gsma.Open(wallet, money.Amount{Currency: "KES"})
		h := startKenya(t, 1000, fmt.Sprintf(
			`{id: mpesa, kind: mpesa, url: %q, consumerKey: k, consumerSecret: s, shortcode: 600000, initiator: i, securityCredential: c}, `+
				`{id: mtn, kind: mtn, url: %q, environment: sandbox, disbursement: {subscriptionKey: s, apiUser: u, apiKey: k}}, `+
				`{id: gsma, kind: gsma, url: %q, account: float}`,
			limitingGateway(t, mpesa), limitingGateway(t, mtn), limitingGateway(t, gsma)), "")
		var payments []string
		for _, rail := range []string{"mpesa", "mtn", "gsma"} {
			for range 4 {
				payments = append(payments, h.payWage(rail, wallet, 10))
			}
		}
		time.Sleep(55 * time.Second)
		for _, id := range payments {
			if got := h.Show(id); got.Code() != "" {
				t.Errorf("under the rate limit, a payout has %+v", got.ErrorInformation)
			}
		}
		time.Sleep(time.Minute)
		h.expectBooks("green-1 1000.00, wages 880.00")
		if len(mpesa.Transactions()) != 4 || len(mtn.Transactions()) != 4 || gsma.Balance(wallet).Decimal() != "40.00" {
			t.Errorf("M-PESA has paid %+v, MTN %+v, and the GSMA provider %s", mpesa.Transactions(), mtn.Transactions(), gsma.Balance(wallet))
		}
	})
}
