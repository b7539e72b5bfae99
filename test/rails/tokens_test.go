//go:build integration || slow

package rails

import (
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/payhub/payhub/internal/sim/darajasim"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

func TestTheRailsOfOneDarajaAppShareItsToken(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		provider := darajasim.New(0)
		provider.SingleToken = true
		t.Cleanup(provider.Close)
		var tokens atomic.Int64
		server := hubtest.NewServer(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if strings.HasPrefix(r.URL.Path, "/oauth/") {
				tokens.Add(1)
			}
			provider.ServeHTTP(w, r)
		}))
		const rail = "{id: %s, kind: mpesa, url: %q, consumerKey: k, consumerSecret: s, shortcode: %d, passkey: p}"
		h := startKenya(t, 0, fmt.Sprintf(rail+", "+rail, "one", server.URL, 600001, "two", server.URL, 600002), "")
		for _, id := range []string{"one", "two", "one", "two"} {
			h.await(h.collectLoan(id, "254700000000", 10), "COMMITTED")
		}
		if tokens.Load() != 1 {
			t.Errorf("%d tokens were fetched", tokens.Load())
		}
	})
}
