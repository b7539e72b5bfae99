//go:build slow

package live

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// quoteFor asks for the terms of 10 USD that pay a request.
func (p *payee) quoteFor(request, phone string) (terms fspiop.QuotesPut) {
	p.t.Helper()
	id := uuid.NewString()
	p.say(http.MethodPost, "pinkbank", "quotes", "", fmt.Sprintf(`{"quoteId":%q,"transactionId":%q,"transactionRequestId":%q,
		"amountType":"RECEIVE","amount":{"amount":"10","currency":"USD"},
		"payee":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":%q,"fspId":"greenbank"}},
		"payer":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":"27820000001","fspId":"pinkbank"}},
		"transactionType":{"scenario":"TRANSFER","initiator":"PAYEE","initiatorType":"CONSUMER"}}`, id, uuid.NewString(), request, phone))
	if err := json.Unmarshal([]byte(p.hears("/quotes/"+id, "ilpPacket")), &terms); err != nil {
		p.t.Fatal(err)
	}
	return terms
}

func TestARequestToPayIsMatchedWithItsTransfer(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := newPayee(t)
		var created struct{ TransactionID string }
		p.Ask(http.MethodPost, "/channel/transactionRequest", strings.Replace(dev.TransferBody("10.00", "USD"), dev.Payee, ann, 1),
			"Platform-TenantId: "+dev.PayerBank, "X-CorrelationID: "+uuid.NewString(), "Content-Type: application/json").JSON(t, &created)
		request := created.TransactionID
		shown := func() string {
			return p.Ask(http.MethodGet, "/channel/transfer/"+request, "", "Platform-TenantId: "+dev.PayerBank).Body
		}
		p.transfer(p.quoteFor(request, bob), time.Minute, `"3100"`)
		p.transfer(p.quoteFor(request, ann), time.Minute, "COMMITTED")
		testkit.Contains(t, `"COMMITTED"`, shown)
		p.transfer(p.quoteFor(request, ann), time.Minute, `"3100"`)
		p.owns("Ann 10.00, Bob 0.00")
	})
}
