package mpesa_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/rail/mpesa"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

func TestOnlyAPayoutWithAnIdempotencyKeyIsRepeated(t *testing.T) {
	for _, c := range []struct {
		version, path string
		resendFor     time.Duration
	}{
		{"", "/mpesa/b2c/v3/paymentrequest", time.Hour},
		{"v1", "/mpesa/b2c/v1/paymentrequest", 0},
	} {
		posted := make(chan string, 2)
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.Method == http.MethodGet {
				fmt.Fprint(w, `{"access_token":"t","expires_in":"3599"}`)
				return
			}
			posted <- r.URL.Path
			http.Error(w, `{"errorCode":"500.002.1001","errorMessage":"System internal error."}`, http.StatusInternalServerError)
		}))
		defer server.Close()
		r, err := mpesa.New(mpesa.Settings{
			URL: server.URL, ConsumerKey: "k", ConsumerSecret: "s", Shortcode: "600000", Initiator: "i", SecurityCredential: "c",
			B2CVersion: c.version,
		}, server.Client())
		if err != nil {
			t.Fatal(err)
		}
		op := rail.Operation{
			Reference: "p:payout", Kind: rail.Payout, CallbackURL: server.URL,
			Party: contract.Party{Type: "MSISDN", ID: "254700000000"}, Amount: money.Amount{Minor: 1000, Currency: "KES"},
		}
		sent, queried := r.Send(t.Context(), op), r.Query(t.Context(), op)
		if path := <-posted; path != c.path || sent.State != rail.Unknown || queried.ResendFor != c.resendFor {
			t.Errorf("%s gives %+v, and its query %+v", path, sent, queried)
		}
	}
}
