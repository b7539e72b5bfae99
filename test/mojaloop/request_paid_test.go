//go:build integration || slow

package mojaloop

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// played is bluebank on a scheme whose hub, and whose payers' institution pinkbank, the test plays.
type played struct {
	*dev.Process
	t       *testing.T
	version fspiop.Version
	heard   sync.Map // path without /error → body
}

// startPlayed starts payhub. part are bluebank's settings under mojaloop, and more are its others.
func startPlayed(t *testing.T, part, more string, flags ...string) *played {
	t.Helper()
	p, own := playSwitch(t, part, more)
	p.Process = dev.Start(t, "", append(flags, own...)...)
	return p
}

// playSwitch starts only the switch, and returns the flags of a hub that uses it.
func playSwitch(t *testing.T, part, more string) (_ *played, flags []string) {
	t.Helper()
	p := &played{t: t, version: fspiop.V1_1}
	hub := hubtest.NewServer(t, http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body) // what is cut short is not what the test waits for
		p.heard.Store(strings.TrimSuffix(r.URL.Path, "/error"), string(body))
	}))
	tenants := fmt.Sprintf(`[greenbank, {id: bluebank, scheme: mojaloop, mojaloop: {hub: %q, %s}, %s}]`, hub.URL, part, more)
	return p, []string{"--hub.tenants", tenants, "--scheme-listen", "127.0.0.1:0"}
}

func (p *played) say(method, from string, resource fspiop.Resource, path, body string) {
	p.t.Helper()
	r, err := http.NewRequestWithContext(p.t.Context(), method, "http://"+p.Addresses.Scheme+"/"+string(resource)+path, strings.NewReader(body))
	if err != nil {
		p.t.Fatal(err)
	}
	fspiop.SetHeaders(r.Header, method, resource, p.version, from, dev.PayeeBank, time.Now())
	a, err := http.DefaultClient.Do(r)
	if err != nil {
		p.t.Fatal(err)
	}
	defer a.Body.Close()
	if text, _ := io.ReadAll(a.Body); a.StatusCode/100 != 2 {
		p.t.Fatalf("%s %s: %d %s", method, resource, a.StatusCode, text)
	}
}

func (p *played) hears(path, text string) string {
	p.t.Helper()
	return testkit.Contains(p.t, text, func() string {
		body, _ := p.heard.Load(path)
		return fmt.Sprint(body)
	})
}

// shows waits for a request's state; IN_DOUBT is told as an error code.
func (p *played) shows(request, state string) {
	p.t.Helper()
	testkit.Contains(p.t, `":"`+state+`"`, func() string {
		return p.Ask(http.MethodGet, "/channel/transfer/"+request, "", "Platform-TenantId: "+dev.PayeeBank).Body
	})
}

// request asks a customer of pinkbank for 100 USD, for a payee.
func (p *played) request(payee string) string {
	p.t.Helper()
	var created struct{ TransactionID string }
	p.Ask(http.MethodPost, "/channel/transactionRequest", strings.Replace(dev.TransferBody("100.00", "USD"), dev.Payee, payee, 1),
		"Platform-TenantId: "+dev.PayeeBank, "X-CorrelationID: "+uuid.NewString(), "Content-Type: application/json").JSON(p.t, &created)
	testkit.Contains(p.t, "asked true", func() string { // a response that comes before the lookup is stale
		_, asked := p.heard.LoadAndDelete("/parties/MSISDN/" + dev.Payer)
		return fmt.Sprint("asked ", asked)
	})
	p.say(http.MethodPut, "pinkbank", fspiop.Parties, "/MSISDN/"+dev.Payer,
		`{"party":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":"`+dev.Payer+`","fspId":"pinkbank"}}}`)
	p.hears("/transactionRequests", created.TransactionID)
	return created.TransactionID
}

// pay quotes and sends a transfer to bluebank's customer, for a request or for none by name. It waits for an answer, and gives the id of
// transfer and transaction.
func (p *played) pay(request, amount, answer string) string {
	p.t.Helper()
	id, named := uuid.NewString(), ""
	if request != "" {
		named = `"transactionRequestId":"` + request + `",`
	}
	p.say(http.MethodPost, "pinkbank", fspiop.Quotes, "", fmt.Sprintf(`{"quoteId":%q,"transactionId":%[1]q,%s"amountType":"RECEIVE",
		"amount":{"amount":%q,"currency":"USD"},"transactionType":{"scenario":"TRANSFER","initiator":"PAYEE","initiatorType":"CONSUMER"},
		"payee":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":%q,"fspId":"bluebank"}},
		"payer":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":%q,"fspId":"pinkbank"}}}`, id, named, amount, dev.Payee, dev.Payer))
	var terms fspiop.QuotesPut
	if err := json.Unmarshal([]byte(p.hears("/quotes/"+id, "ilpPacket")), &terms); err != nil {
		p.t.Fatal(err)
	}
	p.say(http.MethodPost, "pinkbank", fspiop.Transfers, "", fmt.Sprintf(`{"transferId":%q,"payerFsp":"pinkbank","payeeFsp":"bluebank",
		"amount":{"amount":%q,"currency":"USD"},"ilpPacket":%q,"condition":%q,"expiration":%q}`, id, amount, terms.ILPPacket, terms.Condition, terms.Expiration))
	p.hears("/transfers/"+id, answer)
	return id
}

// settle has the hub say how a transfer ended, and waits until it has ended here.
func (p *played) settle(id, state string) {
	p.t.Helper()
	p.say(http.MethodPatch, "switch", fspiop.Transfers, "/"+id, `{"completedTimestamp":"2026-12-20T04:00:00.000Z","transferState":"`+state+`"}`)
	testkit.Contains(p.t, `"state":"`+state+`"`, func() string { return p.Ask(http.MethodGet, "/api/v1/transfers/"+id, "").Body })
}

// A merchant hands the goods over when its request is COMMITTED: so that says that what was asked for has come, once.
func TestARequestIsPaidByWhatItAskedFor(t *testing.T) {
	const refused, reserved = `"3100"`, "RESERVED"
	hubtest.Run(t, "another amount or payee is refused", func(t *testing.T) {
		p := startPlayed(t, "", "")
		p.pay(p.request(dev.Payee), "0.01", refused)
		p.pay(p.request("27719999999"), "100", refused)
	})
	hubtest.Run(t, "one transfer at a time, and none after the one that paid", func(t *testing.T) {
		p := startPlayed(t, "", "")
		request := p.request(dev.Payee)
		p.settle(p.pay(request, "100", reserved), "ABORTED")
		p.shows(request, "ABORTED")
		second := p.pay(request, "100", reserved)
		p.pay(request, "100", refused)
		p.settle(second, "COMMITTED")
		p.pay(request, "100", refused)
		p.shows(request, "COMMITTED")
	})
	hubtest.Run(t, "a transaction that the payer names counts if it is what was asked for", func(t *testing.T) {
		p := startPlayed(t, "", "")
		for amount, state := range map[string]string{"0.01": "IN_DOUBT", "100": "COMMITTED"} {
			request := p.request(dev.Payee)
			p.settle(p.pay(request, "100", reserved), "ABORTED") // hides nothing
			paid := p.pay("", amount, reserved)
			p.settle(paid, "COMMITTED")
			p.say(http.MethodPut, "pinkbank", fspiop.TransactionRequests, "/"+request, `{"transactionRequestState":"ACCEPTED","transactionId":"`+paid+`"}`)
			p.shows(request, state)
		}
	})
	hubtest.Run(t, "one payment settles one request", func(t *testing.T) {
		p := startPlayed(t, "", "")
		accept := func(request, transaction string) {
			p.say(http.MethodPut, "pinkbank", fspiop.TransactionRequests, "/"+request, `{"transactionRequestState":"ACCEPTED","transactionId":"`+transaction+`"}`)
		}
		first, second := p.request(dev.Payee), p.request(dev.Payee)
		paid := p.pay("", "100", reserved)
		p.settle(paid, "COMMITTED")
		accept(first, paid)
		p.shows(first, "COMMITTED")
		accept(second, paid)
		p.shows(second, "IN_DOUBT")
		p.shows(first, "COMMITTED")

		named, other := p.request(dev.Payee), p.request(dev.Payee)
		p.settle(p.pay(named, "100", reserved), "COMMITTED")
		accept(other, named)
		p.shows(other, "IN_DOUBT")
		p.shows(named, "COMMITTED")
	})
}

// A tenant that pays by its own copy of a ready flow is paid by the ready flows.
func TestACopyOfAReadyFlowChangesNothingElse(t *testing.T) {
	hubtest.Test(t, testACopyOfAReadyFlowChangesNothingElse)
}

func testACopyOfAReadyFlowChangesNothingElse(t *testing.T) {
	startPlayed(t, "", "flows: {payment-transfer: my-transfer}").pay("", "1", "RESERVED")
}
