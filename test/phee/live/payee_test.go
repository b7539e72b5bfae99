//go:build slow

package live

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/sim/fineractdouble"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/fineracttest"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// payee is greenbank with the published payee's flow and two customers, on a scheme that the test plays. All quotes are of one transaction.
type payee struct {
	overdue
	books     *fineracttest.Subject
	callbacks sync.Map    // path → body
	media     sync.Map    // path → content type
	version   string      // that answers are asked for in
	queries   sync.Map    // path of a GET → true
	rejects   atomic.Bool // the switch responds 400 to callbacks
}

const ann, bob = "27710000001", "27710000002"

func newPayee(t *testing.T) *payee {
	flow, err := os.ReadFile(filepath.Join(corpus(t), "PayeeQuoteTransfer-DFSPID.bpmn"))
	if err != nil {
		t.Fatal(err)
	}
	p := &payee{overdue: overdue{t: t, id: uuid.NewString()}, version: "1.1"}
	if p.books, err = fineracttest.Make(fineractdouble.Options{}); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.books.Server.Close)
	for _, phone := range []string{ann, bob} {
		if err := p.books.OpenAccount(ams.Account(phone), "holder", money.Amount{Currency: "USD"}, ams.PartyID{Type: "MSISDN", Identifier: phone}); err != nil {
			t.Fatal(err)
		}
	}
	scheme := hubtest.NewServer(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodGet {
			p.queries.Store(r.URL.Path, true)
			return
		}
		if p.rejects.Load() {
			w.WriteHeader(http.StatusBadRequest)
		}
		body, _ := io.ReadAll(r.Body)
		p.media.Store(strings.TrimSuffix(r.URL.Path, "/error"), r.Header.Get("Content-Type"))
		p.callbacks.Store(strings.TrimSuffix(r.URL.Path, "/error"), string(body))
	}))
	t.Cleanup(scheme.Close)
	p.run(fmt.Sprintf(`scheme: mojaloop, mojaloop: {hub: %q}, flows: {payment-transfer: "PayerFundTransfer-{dfspid}"},
		accountSystem: {kind: fineract, url: %q, tenant: %s, user: mifos, password: password}`, scheme.URL, p.books.Server.URL+fineractdouble.Root, fineracttest.Tenant),
		bytes.ReplaceAll(flow, []byte("DFSPID"), []byte(dev.PayerBank)), "--scheme-listen", "127.0.0.1:0")
	return p
}

// say sends what the scheme sends.
func (p *payee) say(method, source, resource, path, body string) {
	p.t.Helper()
	r, err := http.NewRequestWithContext(p.t.Context(), method, "http://"+p.Addresses.Scheme+"/fspiop/greenbank/"+resource+path, strings.NewReader(body))
	if err != nil {
		p.t.Fatal(err)
	}
	media := "application/vnd.interoperability." + resource + "+json;version=" + p.version
	r.Close, r.Header = true, http.Header{
		"Content-Type": {media}, "Accept": {media}, "Date": {time.Now().UTC().Format(http.TimeFormat)}, "Fspiop-Source": {source}, "Fspiop-Destination": {"greenbank"},
	}
	answer, err := http.DefaultClient.Do(r)
	if err != nil {
		p.t.Fatal(err)
	}
	defer answer.Body.Close()
	if text, _ := io.ReadAll(answer.Body); answer.StatusCode/100 != 2 {
		p.t.Fatalf("%s: %d %s", resource, answer.StatusCode, text)
	}
}

// hears waits for a callback with a text in it.
func (p *payee) hears(path, text string) (body string) {
	p.t.Helper()
	testkit.Contains(p.t, text, func() string {
		got, _ := p.callbacks.Load(path)
		body = fmt.Sprint(got)
		return body
	})
	return body
}

// askQuote asks for the terms of 10 USD to a customer.
func (p *payee) askQuote(id, phone string) {
	p.t.Helper()
	p.say(http.MethodPost, "pinkbank", "quotes", "", fmt.Sprintf(`{"quoteId":%q,"transactionId":%q,"amountType":"SEND","amount":{"amount":"10","currency":"USD"},
		"payee":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":%q,"fspId":"greenbank"}},
		"payer":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":"27820000001","fspId":"pinkbank"}},
		"transactionType":{"scenario":"TRANSFER","initiator":"PAYER","initiatorType":"CONSUMER"}}`, id, p.id, phone))
}

// quote asks for terms and waits for them; instance is its flow from then on.
func (p *payee) quote(phone string) (terms fspiop.QuotesPut) {
	p.t.Helper()
	id := uuid.NewString()
	p.askQuote(id, phone)
	flow, err := p.client.Lookup(p.t.Context(), sdk.OnceKey{Tenant: dev.PayerBank, API: contract.APISchemeQuotes, Key: id})
	if err == nil {
		err = json.Unmarshal([]byte(p.hears("/quotes/"+id, "ilpPacket")), &terms)
	}
	if err != nil {
		p.t.Fatal(err)
	}
	p.instance = flow.Key
	return terms
}

// transfer sends a transfer that lives so long, waits for an answer with a text in it, and gives its id.
func (p *payee) transfer(terms fspiop.QuotesPut, life time.Duration, answer string) string {
	p.t.Helper()
	return p.transferAs(uuid.NewString(), terms, time.Now().Add(life), answer)
}

// transferAs is transfer with an id and a time of expiry. The switch confirms a fulfilment, as Mojaloop's does by default.
func (p *payee) transferAs(id string, terms fspiop.QuotesPut, expires time.Time, answer string) string {
	p.t.Helper()
	if body := p.prepare(id, terms, expires, answer); answer == "COMMITTED" {
		p.say(http.MethodPut, "switch", "transfers", "/"+id, body)
	}
	return id
}

// prepare sends a transfer and returns the payee's callback, which must contain answer.
func (p *payee) prepare(id string, terms fspiop.QuotesPut, expires time.Time, answer string) string {
	p.t.Helper()
	p.say(http.MethodPost, "pinkbank", "transfers", "", fmt.Sprintf(`{"transferId":%q,"payerFsp":"pinkbank","payeeFsp":"greenbank","amount":{"amount":"10","currency":"USD"},
		"ilpPacket":%q,"condition":%q,"expiration":%q}`, id, terms.ILPPacket, terms.Condition, fspiop.FormatDateTime(expires)))
	return p.hears("/transfers/"+id, answer)
}

// owns waits until Ann and Bob have so much.
func (p *payee) owns(want string) {
	p.t.Helper()
	testkit.Contains(p.t, want, func() string {
		first, _ := p.books.System().Balance(p.t.Context(), ann).Value()
		second, _ := p.books.System().Balance(p.t.Context(), bob).Value()
		return "Ann " + first.Ledger.Decimal() + ", Bob " + second.Ledger.Decimal()
	})
}

// The published flow knows a transfer by its transaction only, and nothing of its expiry.
func TestThePayeeGetsWhatTheSchemeSettles(t *testing.T) {
	hubtest.Run(t, "an expired transfer is refused", func(t *testing.T) {
		p := newPayee(t)
		p.transfer(p.quote(ann), -time.Second, `"3303"`)
		p.owns("Ann 0.00, Bob 0.00")
	})
	hubtest.Run(t, "two transfers of one transaction are two credits", func(t *testing.T) {
		p := newPayee(t)
		for range 2 {
			p.transfer(p.quote(ann), time.Minute, "COMMITTED")
		}
		p.owns("Ann 20.00, Bob 0.00")
	})
	hubtest.Run(t, "a transfer that reaches the flow of another payee's quote is refused", func(t *testing.T) {
		p := newPayee(t)
		forAnn := p.quote(ann)
		p.transfer(forAnn, time.Minute, "COMMITTED")
		p.quote(bob)
		p.transfer(forAnn, time.Minute, "errorInformation")
		p.owns("Ann 10.00, Bob 0.00")
	})
	hubtest.Run(t, "the scheme aborts what it has confirmed: an operator has the credit reversed", func(t *testing.T) {
		p := newPayee(t)
		id := p.transfer(p.quote(ann), time.Minute, "COMMITTED")
		p.over()
		p.say(http.MethodPut, "switch", "transfers", "/"+id+"/error", `{"errorInformation":{"errorCode":"3303","errorDescription":"expired"}}`)
		var queue struct {
			Items []struct{ Key, Outcome string }
		}
		testkit.Contains(p.t, "late", func() string {
			p.Ask(http.MethodGet, "/api/v1/inbox?open=true", "").JSON(t, &queue)
			return fmt.Sprint(queue)
		})
		shown := func() string { return p.Ask(http.MethodGet, "/api/v1/transfers/"+p.id, "").Body }
		testkit.Contains(p.t, `"state":"IN_DOUBT"`, shown)
		p.queries.Clear()
		var refund sync.WaitGroup
		refund.Go(func() { p.order("/inbox/" + queue.Items[0].Key + "/refund") })
		testkit.Eventually(t, "the switch is queried", func() bool {
			_, queried := p.queries.Load("/transfers/" + id)
			return queried
		})
		p.say(http.MethodPut, "switch", "transfers", "/"+id, `{"transferState":"ABORTED"}`)
		refund.Wait()
		p.owns("Ann 0.00, Bob 0.00")
		testkit.Contains(p.t, `"state":"ABORTED"`, shown)
		testkit.Contains(p.t, `"key":"`+id+`:credit"`, shown)
	})
}
