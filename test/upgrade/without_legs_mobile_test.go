//go:build integration || slow

package upgrade

import (
	"errors"
	"fmt"
	"net/http"
	"sync"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/sim/gsmasim"
	"github.com/payhub/payhub/internal/sim/mpesasim"
)

// mobilePayments are a GSMA transfer of 10 USD and an M-PESA collection of 20 KES. Both are pending at their provider.
type mobilePayments struct {
	Transfer, Collection string
	GSMA, MPESA          []recordedRequest
}

const (
	walletOwner   = "254708374149"
	walletPayment = `{"amount":"10.00","currency":"USD","type":"transfer","debitParty":[{"key":"msisdn","value":"27710101999"}],` +
		`"creditParty":[{"key":"msisdn","value":"` + walletOwner + `"}]}`
	mpesaCollection = `{"payer":[{"key":"MSISDN","value":"` + walletOwner + `"},{"key":"ACCOUNTID","value":"till"}],` +
		`"amount":{"amount":"20","currency":"KES"}}`
)

// providers keep their first payment pending until Settle. They lose every callback, so the hub must query them.
type providers struct {
	gsma  *gsmasim.Provider
	mpesa *mpesasim.Provider
	// mu guards the requests of the payments.
	mu sync.Mutex
	mobilePayments
}

type lostCallbacks struct{}

func (lostCallbacks) RoundTrip(*http.Request) (*http.Response, error) {
	return nil, errors.New("the callback is lost")
}

// newProviders replays the requests of some payments.
func (h *hub) newProviders(m mobilePayments) *providers {
	p := &providers{gsma: gsmasim.New(gsmasim.Through(lostCallbacks{})), mpesa: mpesasim.New(mpesasim.Through(lostCallbacks{}))}
	h.t.Cleanup(p.gsma.Close)
	h.t.Cleanup(p.mpesa.Close)
	p.gsma.Open(walletOwner, money.Amount{Currency: "USD"})
	p.gsma.Script(gsmasim.Pending)
	p.mpesa.Open(walletOwner, 1000)
	p.mpesa.Script(mpesasim.Pending)
	for _, r := range m.GSMA {
		r.replay(p.gsma)
	}
	for _, r := range m.MPESA {
		r.replay(p.mpesa)
	}
	return p
}

func (h *hub) startWithProviders(p *providers) {
	recording := func(provider http.Handler, requests *[]recordedRequest) string {
		return serve(h.t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			p.mu.Lock()
			defer p.mu.Unlock()
			*requests = append(*requests, recordRequest(r))
			provider.ServeHTTP(w, r)
		}))
	}
	const tenants = `[{id: greenbank, gsma: {url: %q}, mpesa: {url: %q, callbackUrl: "http://` + receiverHost + `", shortcode: "174379",
		passkey: p, consumerKey: k, consumerSecret: s}}, bluebank]`
	h.start("--data", "mobile", "--hub.tenants", fmt.Sprintf(tenants, recording(p.gsma, &p.GSMA), recording(p.mpesa, &p.MPESA)))
}

func (h *hub) leaveMobile() mobilePayments {
	p := h.newProviders(mobilePayments{})
	h.startWithProviders(p)
	h.act("/api/v1/ledgers/greenbank/accounts",
		`,"account":"till","displayName":"Till","currency":"KES","aliases":[{"partyIdType":"ACCOUNT_ID","partyIdentifier":"till"}]`)
	transfer, collection := h.begin("wallet", "/channel/gsma/transfer", walletPayment), h.begin("till", "/channel/collection", mpesaCollection)
	for _, id := range []string{transfer, collection} {
		h.awaitGet("/api/v1/transfers/"+id, `"certain"`) // The flow has the provider's response.
	}
	h.kill()
	p.mu.Lock()
	defer p.mu.Unlock()
	return mobilePayments{transfer, collection, p.GSMA, p.MPESA}
}

func (h *hub) finishMobile(m mobilePayments) {
	p := h.newProviders(m)
	p.gsma.Settle()
	p.mpesa.Settle()
	h.startWithProviders(p)
	h.awaitState(m.Transfer, "COMMITTED")
	h.awaitState(m.Collection, "COMMITTED")
	if again := h.begin("wallet", "/channel/gsma/transfer", walletPayment); again != m.Transfer {
		h.t.Errorf("repeating the transfer %s started %s", m.Transfer, again)
	}
	if again := h.begin("till", "/channel/collection", mpesaCollection); again != m.Collection {
		h.t.Errorf("repeating the collection %s started %s", m.Collection, again)
	}
	h.expectRefusal("/channel/gsma/transfer", walletPayment, "gsma-transfer: mobile-gsma-transfer")
	h.expectRefusal("/channel/collection", mpesaCollection, "mobile-{scheme}-collection")

	h.expectBooks("990.00", "0.00")
	h.expectBalance("greenbank", "till", "20.00")
	h.expectNothingOpen()
	got := fmt.Sprintf("wallet %s, pushes %d, takings %d", p.gsma.Balance(walletOwner).Decimal(), p.mpesa.Pushes(), p.mpesa.Takings())
	if want := "wallet 10.00, pushes 1, takings 20"; got != want {
		h.t.Errorf("the providers have %s, want %s", got, want)
	}
}
