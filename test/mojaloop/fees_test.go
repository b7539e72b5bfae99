//go:build integration || slow

package mojaloop

import (
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestTheCallersDetailsReachThePayeesDFSP(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		expectDetailsInQuote(t, newScheme(t, nil, nil), func(payment uuid.UUID) uuid.UUID {
			payment[15] ^= 1
			return payment
		})
	})
}

func expectDetailsInQuote(t *testing.T, s *scheme, quoteID func(payment uuid.UUID) uuid.UUID) {
	details := []string{
		`"amountType":"RECEIVE"`, `"note":"rent"`, `"geoCode":{"latitude":"-1.28","longitude":"36.82"}`,
		`"extensionList":{"extension":[{"key":"invoice","value":"7"}]}`,
		`"transactionType":{"scenario":"PAYMENT","subScenario":"RENT","initiator":"PAYER","initiatorType":"AGENT"}`,
	}
	id := s.Begin("details", strings.TrimSuffix(strings.TrimSpace(dev.TransferBody("10.50", "USD")), "}")+","+strings.Join(details, ",")+"}")
	s.AwaitEnd(id)
	awaitMoney(t, s, paid)
	client, err := hubtest.Dial(s.Addresses.GRPC)
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	quote, err := client.Lookup(t.Context(),
		sdk.OnceKey{Tenant: dev.PayeeBank, API: contract.APISchemeQuotes, Key: quoteID(uuid.MustParse(id)).String()})
	for _, detail := range details {
		if !strings.Contains(string(quote.Variables), detail) {
			t.Errorf("the quote has no %s: %s (%v)", detail, quote.Variables, err)
		}
	}
}
