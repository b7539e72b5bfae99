//go:build integration || slow

package develop

import (
	"net/http"
	"net/http/httptest"
	"net/url"
	"testing"

	"github.com/payhub/payhub/connectors/rail/railtest"
)

func TestAWebhookKeepsWhatItsSignatureMayCover(t *testing.T) {
	adapter := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Seen", r.Host+r.URL.RequestURI())
	}))
	defer adapter.Close()
	address, _ := url.Parse(adapter.URL + "/hooks/payouts")
	routes := webhookRoutes(&railtest.Proxy{}, address, http.NotFoundHandler())
	for called, want := range map[string]string{
		"/hooks/payouts?v=2": "kit.test/hooks/payouts?v=2",
		"/hooks/deposits":    "kit.test/hooks/deposits",
		"/webhook":           "kit.test/hooks/payouts",
		"/rails/results/a/b": "",
	} {
		response := httptest.NewRecorder()
		routes.ServeHTTP(response, httptest.NewRequest(http.MethodPost, "http://kit.test"+called, nil))
		if got := response.Header().Get("Seen"); got != want {
			t.Errorf("%s reaches the adapter as %q, want %q", called, got, want)
		}
	}
}
