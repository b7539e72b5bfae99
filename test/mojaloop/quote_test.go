//go:build integration || slow

package mojaloop

import (
	"encoding/json"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

const openPayeeFeeAccount = "account open fees --tenant bluebank --holder Fees --currency USD --alias ACCOUNT_ID:fees --reason test"

func payeeHooks() string { return filepath.Join(dev.Root(), "test", "mojaloop", "testdata", "hooks") }

func asBlue(key string) []string {
	return []string{"Platform-TenantId: " + dev.PayeeBank, "X-CorrelationID: " + key, "Content-Type: application/json"}
}

// newPlayed is startPlayed with the hooks of testdata, in version 2.0.
func newPlayed(t *testing.T, part, more string) *played {
	t.Helper()
	p := startPlayed(t, `version: "2.0", `+part, more, "--flows", payeeHooks())
	p.version = fspiop.V2_0
	return p
}

// quote requests the terms on which bluebank's customer receives 100 USD. The quote has the id of its transaction.
func (p *played) quote(id, payerName, response string) fspiop.QuotesPut {
	p.t.Helper()
	return p.quoteOfType("RECEIVE", id, payerName, response)
}

func (p *played) quoteOfType(amountType, id, payerName, response string) (terms fspiop.QuotesPut) {
	p.t.Helper()
	p.say(http.MethodPost, "pinkbank", fspiop.Quotes, "", fmt.Sprintf(`{"quoteId":%q,"transactionId":%[1]q,"amountType":%q,
		"amount":{"amount":"100","currency":"USD"},"transactionType":{"scenario":"PAYMENT","initiator":"PAYER","initiatorType":"CONSUMER"},
		"payee":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":%q,"fspId":"bluebank"},"merchantClassificationCode":"5411"},
		"payer":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":%q,"fspId":"pinkbank"},"name":%q},
		"note":"invoice 4711","extensionList":{"extension":[{"key":"till","value":"7"}]}}`, id, amountType, dev.Payee, dev.Payer, payerName))
	if err := json.Unmarshal([]byte(p.hears("/quotes/"+id, response)), &terms); err != nil {
		p.t.Fatal(err)
	}
	return terms
}

func (p *played) transfer(id string, terms fspiop.QuotesPut, response string) string {
	p.t.Helper()
	p.say(http.MethodPost, "pinkbank", fspiop.Transfers, "", fmt.Sprintf(`{"transferId":%q,"payerFsp":"pinkbank","payeeFsp":"bluebank",
		"amount":{"amount":%q,"currency":"USD"},"ilpPacket":%q,"condition":%q,"expiration":%q}`,
		id, terms.TransferAmount.Amount, terms.ILPPacket, terms.Condition, terms.Expiration))
	p.hears("/transfers/"+id, response)
	return id
}

// take waits for a request, and forgets it.
func (p *played) take(path string) string {
	p.t.Helper()
	var body any
	testkit.Eventually(p.t, "a request for "+path, func() (heard bool) {
		body, heard = p.heard.LoadAndDelete(path)
		return heard
	})
	return fmt.Sprint(body)
}

// takeQuote responds to the lookup of pinkbank's customer, and returns the id of the quote that follows. That must have some texts.
func (p *played) takeQuote(texts ...string) string {
	p.t.Helper()
	p.take("/parties/MSISDN/" + dev.Payer)
	p.say(http.MethodPut, "pinkbank", fspiop.Parties, "/MSISDN/"+dev.Payer,
		`{"party":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":"`+dev.Payer+`","fspId":"pinkbank"},"name":"Tomas Velde"}}`)
	body := p.take("/quotes")
	quote, problem := fspiop.DecodeQuotesPost(p.version, []byte(body))
	if problem != nil || quote.Payer.Name == "" || quote.Payer.Name == "Impostor" || quote.Payee.Name != "Tomas Velde" {
		p.t.Errorf("the quote is invalid or lacks the account holders' names: %s (%v)", body, problem)
	}
	for _, text := range texts {
		if !strings.Contains(body, text) {
			p.t.Errorf("the quote has no %s: %s", text, body)
		}
	}
	return quote.QuoteID
}

// The tariff is 1 %, so it would take 1.01 of the transfer.
func TestThePayeeGetsWhatWeQuoted(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := newPlayed(t, "",
			"fees: {accounts: {USD: fees}}, hooks: {payee: {screening: {decision: payee-screening}, fees: {decision: payee-tariff}}}")
		if code, out, errs := p.Command(strings.Fields(openPayeeFeeAccount)...); code != 0 {
			t.Fatal(out, errs)
		}
		terms := p.quote(uuid.NewString(), "Tomas Velde", `"payeeFspFee":{"amount":"1",`)
		if terms.TransferAmount.Amount != "101" || terms.PayeeReceiveAmount.Amount != "100" {
			t.Errorf("the quote transfers %v and promises %v", terms.TransferAmount, terms.PayeeReceiveAmount)
		}
		p.settle(p.transfer(uuid.NewString(), terms, "RESERVED"), "COMMITTED")
		testkit.Contains(t, "blue 100.00", p.Money)
		p.quote(uuid.NewString(), "Listed Person", fspiop.CodePayeeFSPRejectedQuote+`"`)
	})
}

func TestAQuoteIsFulfilledOnce(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) { testAQuoteIsFulfilledOnce(newPlayed(t, "", "")) })
}

func testAQuoteIsFulfilledOnce(p *played) {
	terms := p.quote(uuid.NewString(), "Tomas Velde", "ilpPacket")
	p.settle(p.transfer(uuid.NewString(), terms, "RESERVED"), "ABORTED")
	second := p.transfer(uuid.NewString(), terms, "RESERVED")
	p.transfer(uuid.NewString(), terms, `"3100"`)
	p.settle(second, "COMMITTED")
	p.transfer(uuid.NewString(), terms, `"3100"`)
}

func TestLegsWithoutReserveStillWaitForTheSwitch(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := newPlayed(t, "reserve: false", "")
		id := p.transfer(uuid.NewString(), p.quote(uuid.NewString(), "Tomas Velde", "ilpPacket"), "COMMITTED")
		fulfilment := p.take("/transfers/" + id)
		time.Sleep(time.Second)
		testkit.Contains(t, "blue 0.00", p.Money)
		p.say(http.MethodPut, "Hub", fspiop.Transfers, "/"+id, fulfilment)
		testkit.Contains(t, "blue 100.00", p.Money)
	})
}

func TestAPeerChoosesItsIDs(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		const transaction, transfer, request = "01JB7Q2M4N5P6R7S8T9V0W1X2A", "01JB7Q2M4N5P6R7S8T9V0W1X2B", "01JB7Q2M4N5P6R7S8T9V0W1X2C"
		p := newPlayed(t, "", "")
		post := func(path, body string) {
			testkit.Contains(t, "status 200", func() string {
				a := p.Ask(http.MethodPost, path, body, asBlue("key")...)
				return fmt.Sprintf("status %d %s", a.Status, a.Body)
			})
		}
		p.settle(p.transfer(transfer, p.quote(transaction, "Tomas Velde", "ilpPacket"), "RESERVED"), "COMMITTED")
		p.say(http.MethodGet, "pinkbank", fspiop.Transactions, "/"+transaction, "")
		p.hears("/transactions/"+transaction, "COMPLETED")
		post("/channel/transfer/"+transfer+"/refund", `{}`)
		p.takeQuote(`"originalTransactionId":"` + transaction)

		p.say(http.MethodPost, "pinkbank", fspiop.TransactionRequests, "", fmt.Sprintf(`{"transactionRequestId":%q,"note":"cash",
			"payee":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":%q,"fspId":"pinkbank"},"merchantClassificationCode":"6010"},
			"payer":{"partyIdType":"MSISDN","partyIdentifier":%q,"fspId":"bluebank"},"amount":{"amount":"7","currency":"USD"},
			"transactionType":{"scenario":"WITHDRAWAL","initiator":"PAYEE","initiatorType":"AGENT"}}`, request, dev.Payer, dev.Payee))
		post("/channel/transactionRequest/"+request+"/consent", `{"accept":true}`)
		p.takeQuote("WITHDRAWAL", "AGENT", `"6010"`, `"cash"`)
	})
}

func TestThePayerSeesWhatThePayeeGets(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := newPlayed(t, "", "")
		seal := p.quote(uuid.NewString(), "Tomas Velde", "ilpPacket") // a payer does not read the packet
		p.settle(p.transfer(uuid.NewString(), seal, "RESERVED"), "COMMITTED")
		respond := func(id, transfer, member, amount string) {
			p.say(http.MethodPut, "pinkbank", fspiop.Quotes, "/"+id, fmt.Sprintf(`{"transferAmount":{"amount":%q,"currency":"USD"},
				%q:{"amount":%q,"currency":"USD"},"ilpPacket":%q,"condition":%q,"expiration":%q}`,
				transfer, member, amount, seal.ILPPacket, seal.Condition, fspiop.FormatDateTime(time.Now().Add(5*time.Second))))
		}
		var created struct{ TransactionID string }
		for i, c := range []struct{ amountType, transfer, member, amount, shown string }{
			{"SEND", "10", "payeeReceiveAmount", "7", "7.00"},
			{"RECEIVE", "11", "payeeFspFee", "1", "10.00"},
			{"SEND", "10", "payeeFspFee", "2", "8.00"},
		} {
			p.Ask(http.MethodPost, "/channel/transfer", fmt.Sprintf(`{"confirm":true,"amountType":%q,"amount":{"amount":"10","currency":"USD"},
				"payer":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":%q},"name":"Impostor"},
				"payee":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":%q},"merchantClassificationCode":"5411"}}`,
				c.amountType, dev.Payee, dev.Payer), asBlue(fmt.Sprint(i))...).JSON(t, &created)
			respond(p.takeQuote(`"5411"`), c.transfer, c.member, c.amount)
			testkit.Contains(t, `"payeeAmount":{"amount":"`+c.shown, func() string {
				return p.Ask(http.MethodGet, "/channel/transfer/"+created.TransactionID, "", asBlue("show")...).Body
			})
		}

		// The last quote expires before the payer confirms, and the new one gives the payee less.
		time.Sleep(6 * time.Second)
		p.Ask(http.MethodPost, "/channel/transfer/"+created.TransactionID+"/consent", `{"accept":true}`, asBlue("consent")...)
		again, _ := fspiop.DecodeQuotesPost(p.version, []byte(p.take("/quotes")))
		respond(again.QuoteID, "10", "payeeFspFee", "3")
		p.shows(created.TransactionID, "ABORTED")
		if body, sent := p.heard.Load("/transfers"); sent {
			t.Errorf("the transfer was sent: %s", body)
		}
	})
}

func TestARequestToPayCarriesItsDetails(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := newPlayed(t, "", "")
		body := `{"payer":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":"` + dev.Payer + `"}},` +
			`"payee":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":"` + dev.Payee + `"},` +
			`"name":"Corner Shop","merchantClassificationCode":"5411"},"amount":{"amount":"5","currency":"USD"},"note":"invoice 4711",` +
			`"transactionType":{"scenario":"PAYMENT","subScenario":"GROCERIES","initiator":"PAYER","initiatorType":"BUSINESS"},` +
			`"geoCode":{"latitude":"1.5","longitude":"36.8"},"extensionList":{"extension":[{"key":"till","value":"7"}]}}`
		if a := p.Ask(http.MethodPost, "/channel/transactionRequest", body, asBlue("invoice")...); a.Status != http.StatusOK {
			t.Fatalf("%d %s", a.Status, a.Body)
		}
		p.take("/parties/MSISDN/" + dev.Payer)
		p.say(http.MethodPut, "pinkbank", fspiop.Parties, "/MSISDN/"+dev.Payer,
			`{"party":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":"`+dev.Payer+`","fspId":"pinkbank"}}}`)
		sent := p.take("/transactionRequests")
		if _, problem := fspiop.DecodeTransactionRequestsPost(p.version, []byte(sent)); problem != nil {
			t.Errorf("the request is invalid: %v", problem)
		}
		for _, text := range []string{`"PAYMENT"`, "GROCERIES", `"PAYEE"`, "BUSINESS", "invoice 4711", "Corner Shop", "5411", "36.8", "till"} {
			if !strings.Contains(sent, text) {
				t.Errorf("the request has no %s: %s", text, sent)
			}
		}
	})
}
