package guard

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/auth"
)

func TestARecordHidesThePersonInAPath(t *testing.T) {
	var got string
	name := func(_ http.ResponseWriter, r *http.Request) { got = nameOf(r) }
	mux := http.NewServeMux()
	mux.HandleFunc("/", name)
	for pattern := range auth.HTTPRules {
		mux.HandleFunc(pattern, name)
	}
	const ledger = "POST /api/v1/ledgers/greenbank/accounts"
	for request, want := range map[string]string{
		ledger + "/4400123456/fund":                 ledger + "/***/fund",
		ledger + "/44%2F00123456/unblock":           ledger + "/***/unblock",
		ledger + "/44/00123456/unblock":             "POST /api/v1/ledgers/***/accounts/***/***/unblock",
		ledger + "/4400123456":                      "POST /api/v1/ledgers/***/accounts/***",
		ledger:                                      ledger,
		"POST /accounts/validate/MSISDN/4400123456": "POST /accounts/validate/***/***",
		"GET /v1/parties/MSISDN/4400123456":         "GET /v1/parties/***/***",
		"GET /v1/party/4400123456":                  "GET /v1/***/***",
		"POST /v1/payments/p-17/cancel":             "POST /v1/payments/p-17/cancel",
	} {
		method, path, _ := strings.Cut(request, " ")
		mux.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest(method, path, nil))
		if got != want {
			t.Errorf("%s is recorded as %s, want %s", request, got, want)
		}
	}
}
