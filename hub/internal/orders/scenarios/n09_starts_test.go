//go:build integration || slow

package scenarios_test

import (
	"encoding/json"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/sim/simhub"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/internal/testkit/phee/retiredflows"
	"github.com/payhub/payhub/test/payments/dev"
)

// request is a message of a scheme to the payee's bank about a payment.
func request(name, id string) contract.Inbound {
	return contract.Inbound{
		Tenant: dev.PayeeBank, Channel: contract.ChannelMojaloop, Source: "payerfsp", Name: name, Key: id, ID: name + " " + id,
		Variables: json.RawMessage(`{"transactionId":"` + id + `","amount":{"amount":"10.50","currency":"USD"}}`),
		Raw:       contract.RawMessage{Method: "POST", Path: "/" + name},
		Facts:     contract.Facts{Amount: contract.Amount{Value: "10.50", Currency: "USD"}, Payer: dev.Payer, Payee: dev.Payee},
	}
}

// credits counts the credits of the payee's account.
func (s *site) credits() int {
	s.t.Helper()
	return strings.Count(s.Ask("GET", "/sim/ledgers/bluebank/accounts/blue-1/statement?limit=1000", "").Body, `:credit"`)
}

// A request of the scheme starts an instance; it comes several times, also at once.
func TestN9_SchemeInitiated(t *testing.T) {
	hubtest.Run(t, "one instance, and the repeats are known as such", func(t *testing.T) {
		s := one(t)
		id := uuid.NewString()
		var all []received
		var mutex sync.Mutex
		var senders sync.WaitGroup
		for range 5 {
			senders.Go(func() {
				r := s.deliver(request("quote-request", id))
				mutex.Lock()
				defer mutex.Unlock()
				all = append(all, r)
			})
		}
		senders.Wait()
		if fresh := slices.DeleteFunc(slices.Clone(all), func(r received) bool { return r.Duplicate }); len(fresh) != 1 {
			t.Errorf("%d of 5 were new", len(fresh))
		}
		s.becomes(all[0].Instance, contract.InboxStarted)
		s.becomes(s.deliver(request("transfer-request", id)).Instance, contract.InboxCorrelated)
		s.eventually("the payee is credited", func() (string, bool) { return "", s.credits() == 1 })
		s.money(given)
	})
	hubtest.Run(t, "contrast: plain publishing starts twins", func(t *testing.T) {
		s := one(t)
		id := uuid.NewString()
		for range 2 {
			m := request("quote-request", id)
			m.Key = "" // a key of its own for each start, as without one
			s.publish(m, 30*time.Second)
		}
		time.Sleep(500 * time.Millisecond)
		s.publish(request("transfer-request", id), 30*time.Second)
		s.publish(request("transfer-request", id), 30*time.Second)
		s.eventually("both wait no more", func() (string, bool) {
			body := s.Ask("GET", "/api/v1/instances?processDefinitionId=test-quote&limit=10", "").Body
			return body, strings.Count(body, "processInstanceKey") == 2
		})
	})
}

// N9 on a real protocol: the scheme delivers each request twice at once, those of a payment and a request to pay.
func TestN9_SchemeInitiatedOnMojaloop(t *testing.T) {
	hubtest.Test(t, testN9_SchemeInitiatedOnMojaloop)
}

func testN9_SchemeInitiatedOnMojaloop(t *testing.T) {
	blue, green, scheme := onSchemeWith(t, patient)
	if _, err := scheme.Faults().Add(simhub.Fault{Kind: simhub.Double, Method: http.MethodPost, Share: 1}); err != nil {
		t.Fatal(err)
	}
	shop := simhub.DemoPeers()[1]
	if _, err := scheme.AddPeer(shop); err != nil {
		t.Fatal(err)
	}
	if _, err := scheme.RequestPayment(shop.FSPID, simhub.RequestOrder{
		Payee:  fspiop.PartyIDInfo{PartyIDType: "MSISDN", PartyIdentifier: shop.Accounts[0].PartyIdentifier},
		Payer:  fspiop.PartyIDInfo{PartyIDType: "MSISDN", PartyIdentifier: dev.Payer, FSPID: dev.PayerBank},
		Amount: fspiop.Money{Amount: "3", Currency: "USD"},
	}); err != nil {
		t.Fatal(err)
	}
	green.committed(green.Begin("one", dev.TransferBody("10.50", "USD")))
	for _, c := range []struct {
		at            *site
		path, process string
	}{
		{blue, "/quotes", flows.MojaloopQuote},
		{blue, "/transfers", retiredflows.MojaloopIncomingTransfer},
		{green, "/transactionRequests", flows.MojaloopRequest},
	} {
		c.at.eventually("both copies of "+c.path+" were taken", func() (string, bool) { return "", delivered(scheme, http.MethodPost, c.path) == 2 })
		if n := c.at.instances(c.process); n != 1 {
			t.Errorf("%s has %d instances", c.process, n)
		}
	}
	green.money(debited)
	blue.money(credited)
}

// instances counts those of a process that were started until now. Lists are behind the log: it starts one more of another
// process, and reads when that is listed.
func (s *site) instances(process string) int {
	s.t.Helper()
	list := func(process string) string {
		return s.Ask(http.MethodGet, "/api/v1/instances?limit=100&processDefinitionId="+process, "").Body
	}
	last, _, err := s.client.CreateOnce(s.t.Context(), sdk.Once{
		OnceKey: sdk.OnceKey{Tenant: dev.PayerBank, API: "test", Key: uuid.NewString()}, BodyHash: []byte{1}, ProcessID: flows.AccountNote,
	})
	if err != nil {
		s.t.Fatal(err)
	}
	s.eventually("the lists have caught up", func() (string, bool) {
		body := list(flows.AccountNote)
		return body, strings.Contains(body, strconv.FormatInt(last.Key, 10))
	})
	return strings.Count(list(process), `"processInstanceKey"`)
}
