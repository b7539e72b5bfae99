package mojaloop

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestABatchDoesNotOverrunASlowScheme(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		const rows = 80
		s := newScheme(t, true)
		s.front.quoteInterval.Store(int64(time.Second))
		var file strings.Builder
		file.WriteString("request_id,payer_identifier_type,payer_identifier,payee_identifier_type,payee_identifier,amount,currency\n")
		for row := range rows {
			fmt.Fprintf(&file, "%d,msisdn,%s,msisdn,%s,1.00,USD\n", row, dev.Payer, dev.Payee)
		}
		form := "--b\r\nContent-Disposition: form-data; name=\"data\"; filename=\"rows.csv\"\r\n\r\n" + file.String() + "\r\n--b--\r\n"
		a := s.Ask(http.MethodPost, "/batchtransactions", form,
			"Content-Type: multipart/form-data; boundary=b", "Platform-TenantId: "+dev.PayerBank, "X-CorrelationID: wages")
		if a.Status != http.StatusAccepted {
			t.Fatalf("%d %s", a.Status, a.Body)
		}
		time.Sleep(rows * time.Second * 3 / 2)
		awaitMoney(t, s, "green 920.00 (held 0.00), blue 80.00")
		if quotes := s.front.quotes.Load(); quotes > rows+rows/10 {
			t.Errorf("%d quote requests for %d rows", quotes, rows)
		}
	})
}
