package railtest_test

import (
	"bytes"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/rail/railtest"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/sim/samplesim"
)

// inMemory is a transport to a handler.
type inMemory struct{ http.Handler }

func (m inMemory) RoundTrip(r *http.Request) (*http.Response, error) {
	response := httptest.NewRecorder()
	m.ServeHTTP(response, r)
	return response.Result(), nil
}

// sampleAdapter is a correct adapter for the sample provider, unless it has a mistake.
type sampleAdapter struct {
	mistake string
	client  *http.Client
	hub     rail.Hub
}

type sampleResponse struct {
	samplesim.Transaction
	Error, Name, Next string
	Transactions      []samplesim.Transaction
	// status is 0 without a response, and isJSON is false for a page.
	status int
	isJSON bool
}

func (a *sampleAdapter) call(ctx context.Context, method, path string, body any) (r sampleResponse) {
	text, _ := json.Marshal(body)
	request, _ := http.NewRequestWithContext(ctx, method, "http://provider.test"+path, bytes.NewReader(text))
	response, err := a.client.Do(request)
	if err != nil {
		return r
	}
	defer response.Body.Close()
	r.isJSON = json.NewDecoder(response.Body).Decode(&r) == nil
	r.status = response.StatusCode
	return r
}

func (a *sampleAdapter) Capabilities(context.Context) (rail.Capabilities, error) {
	return rail.Capabilities{Operations: []rail.Kind{rail.Payout}, Statement: true, Issuer: "sample"}, nil
}

func (a *sampleAdapter) Send(ctx context.Context, op rail.Operation) rail.Result {
	if ctx.Err() != nil {
		return rail.Result{State: rail.NotSent}
	}
	if a.call(ctx, http.MethodGet, "/balance", nil).Amount == "" { // This request moves no money, as that for a token.
		return rail.Result{State: rail.NotSent}
	}
	order := samplesim.Order{
		Key: op.Reference, Kind: "payout", Phone: op.Party.ID, Amount: op.Amount.Decimal(), Currency: string(op.Amount.Currency),
	}
	switch a.mistake {
	case "sends cents":
		order.Amount = fmt.Sprint(op.Amount.Minor)
	case "has a fixed currency":
		order.Currency = "USD"
	}
	r := a.call(ctx, http.MethodPost, "/transactions", order)
	switch {
	case a.mistake == "rejects a 502" && r.status == http.StatusBadGateway,
		a.mistake == "rejects a page" && r.status == http.StatusOK && !r.isJSON:
		return rail.Result{State: rail.Rejected}
	case a.mistake == "calls a 429 not sent" && r.status == http.StatusTooManyRequests,
		a.mistake == "calls a broken connection not sent" && r.status == 0:
		return rail.Result{State: rail.NotSent}
	case a.mistake == "trusts HTTP 200" && r.status == http.StatusOK && !r.isJSON:
		return rail.Result{State: rail.Done}
	case a.mistake == "retries with a new key" && r.status == http.StatusServiceUnavailable:
		order.Key += "-2"
		r = a.call(ctx, http.MethodPost, "/transactions", order)
	}
	return a.result(op, r.Transaction)
}

func (a *sampleAdapter) amountOf(t samplesim.Transaction) money.Amount {
	moved, _ := money.Parse(t.Amount, t.Currency)
	if a.mistake == "sends cents" { // The mistake is the same both ways, so the adapter's own reports agree.
		moved.Minor /= 100
	}
	return moved
}

func (a *sampleAdapter) result(op rail.Operation, t samplesim.Transaction) rail.Result {
	switch t.Status {
	case "SUCCESSFUL":
		return rail.Executed(op, t.Receipt, a.amountOf(t))
	case "OVER_LIMIT":
		return rail.Result{State: rail.Rejected}
	}
	return rail.Result{}
}

func (a *sampleAdapter) Query(ctx context.Context, op rail.Operation) rail.Result {
	r := a.call(ctx, http.MethodGet, "/transactions/"+op.Reference, nil)
	switch {
	case r.Error == "NOT_FOUND", a.mistake == "trusts a bare 404" && r.status == http.StatusNotFound:
		return rail.Result{State: rail.None}
	case a.mistake == "rejects a failed query" && r.status == http.StatusInternalServerError:
		return rail.Result{State: rail.Rejected}
	}
	return a.result(op, r.Transaction)
}

func (a *sampleAdapter) FindParty(ctx context.Context, party contract.Party) (string, rail.Result) {
	switch r := a.call(ctx, http.MethodGet, "/wallets/"+party.ID, nil); {
	case r.Name != "":
		return r.Name, rail.Result{State: rail.Done}
	case r.Error == "NOT_FOUND", a.mistake == "rejects a failed lookup":
		return "", rail.Result{State: rail.Rejected}
	}
	return "", rail.Result{}
}

func (a *sampleAdapter) Statement(ctx context.Context, from, to time.Time) (s rail.Statement, _ error) {
	query := url.Values{"from": {from.Format(time.RFC3339)}, "to": {to.Format(time.RFC3339)}}
	for {
		r := a.call(ctx, http.MethodGet, "/statement?"+query.Encode(), nil)
		if r.Transactions == nil && a.mistake != "ends a statement at a failed page" {
			return s, fmt.Errorf("HTTP %d", r.status)
		}
		for _, t := range r.Transactions {
			s.Movements = append(s.Movements, rail.Movement{Kind: rail.MovementPayment, Reference: t.Key, Amount: a.amountOf(t).Neg()})
		}
		if r.Next == "" || a.mistake == "reads one page" {
			return s, nil
		}
		query.Set("after", r.Next)
	}
}

func sign(body []byte) string {
	mac := hmac.New(sha256.New, []byte("secret"))
	mac.Write(body)
	return hex.EncodeToString(mac.Sum(nil))
}

func (a *sampleAdapter) Listen(hub rail.Hub) http.Handler {
	a.hub = hub
	return a
}

// ServeHTTP takes a notification whose body is its receipt.
func (a *sampleAdapter) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	in := rail.Incoming{ProviderReference: string(body), Payer: contract.Party{Type: "MSISDN"}, Amount: amount}
	isSigned := r.Header.Get("Signature") == sign(body) || a.mistake == "verifies no signature"
	isSigned = isSigned || a.mistake == "accepts a missing signature" && r.Header.Get("Signature") == ""
	if !isSigned || a.hub.Receive(r.Context(), in) != nil {
		w.WriteHeader(http.StatusBadGateway)
	}
}

type proxiedSubject struct {
	railtest.Subject
	railtest.Proxies
}

func sampleSubject(mistake string) proxiedSubject {
	provider := samplesim.New(money.Amount{Minor: 1e12, Currency: "USD"}, nil)
	proxy := &railtest.Proxy{Transport: inMemory{provider.Handler()}}
	adapter := &sampleAdapter{mistake: mistake, client: &http.Client{Transport: proxy}}
	webhooks := &railtest.Proxy{Transport: inMemory{adapter}}
	notify := func(ctx context.Context) (bool, error) {
		request, _ := http.NewRequestWithContext(ctx, http.MethodPost, "http://adapter.test", strings.NewReader("RKTQDM7W6S"))
		request.Header.Set("Signature", sign([]byte("RKTQDM7W6S")))
		response, err := webhooks.RoundTrip(request)
		return err == nil && response.StatusCode == http.StatusOK, err
	}
	subject := railtest.Subject{
		Rail: adapter, Amount: amount, Paid: contract.Party{ID: "99900000000"}, Rejected: contract.Party{ID: "99900000002"},
		Hub: &railtest.Hub{}, Notify: notify,
	}
	return proxiedSubject{subject, railtest.Proxies{Provider: proxy, Unit: "major", Webhooks: webhooks}}
}

func checksWhere(t *testing.T, s proxiedSubject, matches func(railtest.Result) bool) (names []string) {
	for _, check := range railtest.Checks() {
		if r := check.RunThrough(t.Context(), s.Subject, s.Proxies); matches(r) {
			names = append(names, r.Check)
		}
	}
	return names
}

func hasFailed(r railtest.Result) bool { return r.State == railtest.Failed }

const (
	afterExecution = "payout: a failure after the provider has executed is not a rejection"
	afterQuery     = "payout: a failed query is not an outcome"
	longStatement  = "payout: a statement longer than a page is complete"
)

var checkByMistake = map[string]string{
	"rejects a 502":                      afterExecution,
	"rejects a page":                     afterExecution,
	"calls a 429 not sent":               afterExecution,
	"calls a broken connection not sent": afterExecution,
	"trusts HTTP 200":                    "payout: a failure hides no rejection",
	"retries with a new key":             "payout: a failed request is not repeated",
	"trusts a bare 404":                  afterQuery,
	"rejects a failed query":             afterQuery,
	"rejects a failed lookup":            "a failed lookup is not a rejection",
	"sends cents":                        "payout: the provider gets the amount in its unit",
	"has a fixed currency":               "payout: the provider gets the currency",
	"reads one page":                     longStatement,
	"ends a statement at a failed page":  longStatement,
	"accepts a missing signature":        "a changed copy of a notification does not reach the hub",
	"verifies no signature":              "a changed copy of a notification does not reach the hub",
}

func TestTheProxyFailsEachBrokenAdapterByName(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		if failed := checksWhere(t, sampleSubject(""), hasFailed); failed != nil {
			t.Errorf("the correct adapter fails %q", failed)
		}
		for mistake, want := range checkByMistake {
			if failed := checksWhere(t, sampleSubject(mistake), hasFailed); !slices.Equal(failed, []string{want}) {
				t.Errorf("an adapter that %s fails %q, want %q", mistake, failed, want)
			}
		}
	})
}

func TestWithoutTheProxyItsChecksAreUnproven(t *testing.T) {
	for name, proxy := range map[string]*railtest.Proxy{"no proxy": nil, "a proxy that the adapter does not call": {}} {
		synctest.Test(t, func(t *testing.T) {
			subject := sampleSubject("")
			subject.Provider, subject.Webhooks = proxy, nil
			unproven := checksWhere(t, subject, func(r railtest.Result) bool { return r.State == railtest.Skipped && r.Hint != "" })
			for _, check := range checkByMistake {
				if !slices.Contains(unproven, check) {
					t.Errorf("with %s, %q is not unproven", name, check)
				}
			}
		})
	}
}
