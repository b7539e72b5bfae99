//go:build integration || slow

package payments_test

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"testing"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestAPartyIDStaysOneSegmentOfAURL(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		var requested sync.Map
		books, settings := fineractBooks(t, "blue-1", dev.Payee, 0)
		server := hubtest.NewServer(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if _, party, ok := strings.Cut(r.RequestURI, "/interoperation/parties/"); ok {
				requested.Store(party, true)
			}
			books.ServeHTTP(w, r)
		}))
		p := dev.Start(t, "", "--hub.tenants", fmt.Sprintf("[greenbank, {id: bluebank, accountSystem: %s}]", settings(server.URL)))
		to := func(alias string) string {
			return strings.Replace(dev.TransferBody("1.00", "USD"), `"MSISDN","partyIdentifier":"`+dev.Payee,
				`"ALIAS","fspId":"bluebank","partyIdentifier":"`+alias, 1)
		}
		for _, alias := range []string{".", ".."} {
			if got := p.Post("dots", to(alias)); got.Status != http.StatusBadRequest {
				t.Errorf("%q: %d %s", alias, got.Status, got.Body)
			}
		}
		for i, alias := range []string{"../MSISDN/" + dev.Payee, "a?b=c#d", "%2e%2e", "a;b c"} {
			end, _ := p.AwaitEnd(p.Begin(fmt.Sprint("alias-", i), to(alias)))
			if _, whole := requested.Load("ALIAS/" + url.PathEscape(alias)); !whole || end.TransferState != "ABORTED" {
				t.Errorf("%q: requested as one segment: %v; the payment is %s", alias, whole, end.TransferState)
			}
		}
	})
}
