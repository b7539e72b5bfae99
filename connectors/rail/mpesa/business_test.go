package mpesa

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"sync/atomic"
	"testing"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

var businessPayout = rail.Operation{
	Reference: "p:payout", Kind: rail.Payout, CallbackURL: "https://hub.test/callback",
	Party: contract.Party{Type: partyBusiness, ID: "510000"}, Amount: money.Amount{Minor: 1000, Currency: "KES"},
}

func TestTheChargeOfAPaybillIsReadFromResultsAndStatuses(t *testing.T) {
	const body = `{"Result":{"ResultCode":0,"TransactionID":"R1","ResultParameters":{"ResultParameter":[` +
		`{"Key":"TransactionStatus","Value":"Completed"},{"Key":"DebitPartyCharges","Value":%q}]}}}`
	for text, want := range map[string]struct {
		minor   int64
		leftOut bool
	}{
		"Business Pay Bill Charge|KES|2.00": {minor: 200},
		"22.40":                             {minor: 2240},
		"":                                  {},
		"Charge|USD|2.00":                   {leftOut: true},
		"Charge|KES|-2.00":                  {leftOut: true},
	} {
		for _, path := range []string{resultPath, statusPath} {
			got := new(Rail).readPayout(businessPayout, httptest.NewRequest(http.MethodPost, "/"+path, nil), fmt.Appendf(nil, body, text))
			if got.State != rail.Done || got.Charge.Minor != want.minor || (got.Reason != "") != want.leftOut {
				t.Errorf("the %s with the charge %q is read as %+v", path, text, got)
			}
		}
	}
}

func TestAPayoutToATillIsNotSentIfTheProxyDeniesTheTunnel(t *testing.T) {
	daraja := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Connection", "close")
		fmt.Fprint(w, `{"access_token":"t","expires_in":"3599"}`)
	}))
	defer daraja.Close()
	var tunnels atomic.Int32
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		tunnels.Add(1)
		w.WriteHeader(http.StatusForbidden)
	}))
	defer proxy.Close()
	client := daraja.Client()
	client.Transport.(*http.Transport).Proxy = func(r *http.Request) (*url.URL, error) {
		if r.Method == http.MethodGet { // The token is issued before the proxy begins to deny.
			return nil, nil
		}
		return url.Parse(proxy.URL)
	}
	r, err := New(Settings{
		URL: daraja.URL, ConsumerKey: "k", ConsumerSecret: "s", Shortcode: "600000", Initiator: "i", SecurityCredential: "c", B2B: true,
	}, client)
	if err != nil {
		t.Fatal(err)
	}
	if got := r.Send(t.Context(), businessPayout); got.State != rail.NotSent || tunnels.Load() != 1 {
		t.Errorf("%+v after %d requests for a tunnel", got, tunnels.Load())
	}
}
