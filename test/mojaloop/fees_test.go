package mojaloop

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/payhub/payhub/adapters/mojaloop/simhub"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// The examples of API Definition §5.1.1, with a payee that takes a fee of 2 and pays a commission of 1.
func TestFeesAndCommissions(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newSchemeWithoutLegs(t, nil)
		if _, err := s.hub.AddPeer(simhub.PeerOptions{FSPID: "pinkbank", Fee: "2", Commission: "1", Accounts: []simhub.PeerAccount{
			{PartyIDType: "MSISDN", PartyIdentifier: abroad, Balance: money.Amount{Currency: "USD"}},
		}}); err != nil {
			t.Fatal(err)
		}
		statement := "Transfer ID,Amount,Currency\n"
		for _, c := range []struct{ amountType, amount, want string }{
			{"SEND", "100.00", "COMMITTED, transfer 99, payee 98.00, green 900.00 (held 0.00)"},
			{"RECEIVE", "100.00", "COMMITTED, transfer 101, payee 198.00, green 799.00 (held 0.00)"},
			{"RECEIVE", "5.00", "ABORTED, transfer , payee 198.00, green 799.00 (held 0.00)"}, // the fee is above the limit
		} {
			body := strings.Replace(dev.TransferBody(c.amount, "USD"), dev.Payee, abroad, 1)
			id := s.Begin(c.amountType+c.amount, strings.TrimSuffix(strings.TrimSpace(body), "}")+`,"amountType":"`+c.amountType+`"}`)
			end, _ := s.AwaitEnd(id)
			transfer, _ := s.hub.Transfer(id)
			accounts, _ := s.hub.Accounts("pinkbank")
			got := fmt.Sprintf("%s, transfer %s, payee %s, %s", end.TransferState, transfer.Amount.Amount, accounts[0].Balance.Decimal(), s.Money())
			if !strings.HasPrefix(got, c.want) {
				t.Errorf("%s %s: %s (%+v)\nwant %s", c.amountType, c.amount, got, end.ErrorInformation, c.want)
			}
			if end.TransferState == "COMMITTED" {
				statement += id + "," + transfer.Amount.Amount + ",USD\n"
			}
		}
		s.ExpectReconciled(dev.PayerBank, statement)
		if breaks := s.Reconcile(dev.PayerBank, strings.Replace(statement, ",99,", ",98,", 1)).Breaks; len(breaks) != 1 || breaks[0].FoundAmount != "98.00" {
			t.Errorf("a statement with another amount: %+v", breaks)
		}
	})
}

func TestTheCallersDetailsReachThePayeesDFSP(t *testing.T) {
	hubtest.Run(t, "with legs", func(t *testing.T) {
		expectDetailsInQuote(t, newScheme(t, nil, nil), func(payment uuid.UUID) uuid.UUID {
			payment[15] ^= 1
			return payment
		})
	})
	hubtest.Run(t, "without legs", func(t *testing.T) {
		expectDetailsInQuote(t, newSchemeWithoutLegs(t, nil), func(payment uuid.UUID) uuid.UUID { return uuid.NewSHA1(payment, []byte("quote")) })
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
