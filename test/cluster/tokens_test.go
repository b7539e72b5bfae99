//go:build integration || slow

package cluster

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/payhub/payhub/internal/sim/darajasim"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/ledgertest"
)

// Each node's health check makes one call to M-PESA with a token.
func TestNodesShareTheTokenOfADarajaApp(t *testing.T) {
	provider := darajasim.New(0)
	provider.SingleToken = true
	t.Cleanup(provider.Close)
	var tokens, calls atomic.Int64
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, "/oauth/") {
			tokens.Add(1)
		} else {
			calls.Add(1)
		}
		provider.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	const tenants = "[{id: greenbank, accountSystem: {url: %q}, " +
		"mpesa: {url: %q, callbackUrl: %[2]q, shortcode: '174379', passkey: p, consumerKey: k, consumerSecret: s}}]"
	g := form(t, shape{partitions: 1, settings: map[string]string{
		"roles": "[engine, gateway, hub, connectors]", "operations.store": "none",
		"hub.tenants": fmt.Sprintf(tenants, ledgertest.PostgresFor(t).URL(""), server.URL),
	}})
	for _, n := range g.members {
		testkit.Succeeds(t, "the node is ready", func() error { return healthy(n.Management, "ready") })
	}
	for _, n := range g.members {
		testkit.Succeeds(t, "the node reaches M-PESA", func() error { return healthy(n.Management, "connectors") })
	}
	if tokens.Load() != 1 || calls.Load() < 3 {
		t.Errorf("%d tokens were fetched for %d calls", tokens.Load(), calls.Load())
	}
}

func healthy(management, check string) error {
	response, err := http.Get("http://" + management + "/health/" + check)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if body, err := io.ReadAll(response.Body); err != nil || response.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %s (%v)", response.Status, body, err)
	}
	return nil
}
