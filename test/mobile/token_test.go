//go:build integration || slow

package mobile

import (
	"fmt"
	"io"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/sim/gsmasim"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestAWalletIsPaidAfterTroubleWithTheFirstToken(t *testing.T) {
	for _, trouble := range []string{"revoked", "unanswered"} {
		hubtest.Run(t, trouble, func(t *testing.T) {
			provider := gsmasim.New()
			t.Cleanup(provider.Close)
			provider.Open(dev.Payee, money.Amount{Currency: "USD"})
			var requested atomic.Int32
			secured := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				switch {
				case r.URL.Path != "/token" && r.Header.Get("Authorization") == "Bearer token-1":
					w.WriteHeader(http.StatusUnauthorized)
				case r.URL.Path != "/token":
					provider.ServeHTTP(w, r)
				case requested.Add(1) == 1 && trouble == "unanswered":
					_, _ = io.Copy(io.Discard, r.Body) // only then does the server notice that the client has left
					select {
					case <-r.Context().Done():
					case <-t.Context().Done():
					}
				default:
					w.Header().Set("Content-Type", "application/json")
					fmt.Fprintf(w, `{"access_token":"token-%d","expires_in":86400}`, requested.Load())
				}
			})
			const settings = `gsma: {url: %[1]q, callbackUrl: %[2]q, oauth: {tokenUrl: "%[1]s/token", clientId: hub, clientSecret: s3cret}}`
			w := wallets{start(t, secured, settings), provider}
			id := w.pay(dev.Payee)
			time.Sleep(20 * time.Second)
			w.expect(1, 0)
			w.await(id, "COMMITTED")
		})
	}
}
