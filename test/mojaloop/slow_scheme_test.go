//go:build integration || slow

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
	hubtest.Test(t, func(t *testing.T) { payOverASlowScheme(t, newScheme(t, nil, nil), 200) })
}

// payOverASlowScheme pays a batch of 1.00 a row over a scheme that responds to one quote a second.
func payOverASlowScheme(t *testing.T, s *scheme, rows int) {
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
	time.Sleep(time.Duration(rows) * time.Second * 3 / 2)
	awaitMoney(t, s, fmt.Sprintf("green %d.00 (held 0.00), blue %d.00", 1000-rows, rows))
	if quotes := int(s.front.quotes.Load()); quotes > rows+rows/10 {
		t.Errorf("%d quote requests for %d rows", quotes, rows)
	}
}
