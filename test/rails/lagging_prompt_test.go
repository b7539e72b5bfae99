//go:build integration || slow

package rails

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// laggingDaraja accepts one prompt. Its query says that the prompt is in progress until paid is set.
type laggingDaraja struct {
	callbackURL atomic.Pointer[string]
	paid        atomic.Bool
}

func (d *laggingDaraja) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var request struct{ CallBackURL string }
	switch {
	case r.Method == http.MethodGet:
		fmt.Fprint(w, `{"access_token":"t","expires_in":"3599"}`)
	case json.NewDecoder(r.Body).Decode(&request) == nil && request.CallBackURL != "":
		d.callbackURL.Store(&request.CallBackURL)
		fmt.Fprint(w, `{"CheckoutRequestID":"ws_CO_1","ResponseCode":"0"}`)
	case d.paid.Load():
		fmt.Fprint(w, `{"CheckoutRequestID":"ws_CO_1","ResponseCode":"0","ResultCode":"0"}`)
	default:
		http.Error(w, `{"errorCode":"500.001.1001","errorMessage":"The transaction is being processed"}`, http.StatusInternalServerError)
	}
}

func TestAPromptKeepsTheFactsOfItsCallbackWhileTheQueryLags(t *testing.T) {
	for _, c := range []struct{ reported, state, books string }{
		{"100", "COMMITTED", "green-1 1000.00, loan-7 100.00"},
		{"1", "RESERVED", "green-1 1000.00"},
	} {
		t.Run(c.reported+" of 100", func(t *testing.T) {
			hubtest.Test(t, func(t *testing.T) {
				provider := &laggingDaraja{}
				h := startKenya(t, 0, fmt.Sprintf(`{id: mpesa, kind: mpesa, url: %q, consumerKey: k, consumerSecret: s, shortcode: 600000, `+
					`passkey: p, pollEvery: 1s}`, hubtest.NewServer(t, provider).URL), "")
				id := h.collectLoan("mpesa", wallet, 100)
				testkit.Eventually(t, "the prompt is sent", func() bool { return provider.callbackURL.Load() != nil })
				h.Ask(http.MethodPost, strings.TrimPrefix(*provider.callbackURL.Load(), "http://"+h.Addresses.HTTP),
					`{"Body":{"stkCallback":{"CheckoutRequestID":"ws_CO_1","ResultCode":0,"CallbackMetadata":{"Item":[`+
						`{"Name":"Amount","Value":`+c.reported+`},{"Name":"MpesaReceiptNumber","Value":"SGR7RT61SV"}]}}}}`, asJSON)
				provider.paid.Store(true)

				got, _ := h.Await(id, func(p dev.Transfer) bool { return p.TransferState == "COMMITTED" || inDoubt("reports 1.00 KES")(p) })
				shown := h.Ask(http.MethodGet, "/channel/transfer/"+id, "", asGreenbank).Body
				if got.TransferState != c.state || !strings.Contains(shown, "SGR7RT61SV") {
					t.Fatalf("the collection is %s", shown)
				}
				h.expectBooks(c.books)
			})
		})
	}
}
