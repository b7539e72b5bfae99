//go:build integration || slow

package railtest_test

import (
	"bytes"
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"strings"
	"sync"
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
	// idempotent is what it declares. A correct adapter may declare either.
	idempotent bool

	mu sync.Mutex
	// remembered has the state that only a mistaken adapter keeps.
	remembered map[string]string
}

type sampleResponse struct {
	samplesim.Transaction
	Error, Name, Next string
	Transactions      []samplesim.Transaction
	// status is 0 without a response, and isJSON is false for a page.
	status           int
	isJSON, timedOut bool
}

func (a *sampleAdapter) call(ctx context.Context, method, path string, body any) (r sampleResponse) {
	text, _ := json.Marshal(body)
	request, _ := http.NewRequestWithContext(ctx, method, "http://provider.test"+path, bytes.NewReader(text))
	response, err := a.client.Do(request)
	if err != nil {
		r.timedOut = os.IsTimeout(err)
		return r
	}
	defer response.Body.Close()
	r.isJSON = json.NewDecoder(response.Body).Decode(&r) == nil
	r.status = response.StatusCode
	return r
}

func (a *sampleAdapter) Capabilities(context.Context) (rail.Capabilities, error) {
	kinds := []rail.Kind{rail.Payout}
	if a.mistake == "" || a.mistake == "pays out a collection" {
		kinds = append(kinds, rail.Collect)
	}
	return rail.Capabilities{Operations: kinds, Idempotent: a.idempotent, Statement: true, Issuer: "sample"}, nil
}

// remember returns the first value that was given for a name.
func (a *sampleAdapter) remember(name, value string) string {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.remembered[name] = cmp.Or(a.remembered[name], value)
	return a.remembered[name]
}

func (a *sampleAdapter) order(op rail.Operation) samplesim.Order {
	order := samplesim.Order{
		Key: op.Reference, Kind: string(op.Kind), Phone: op.Party.ID, Amount: op.Amount.Decimal(), Currency: string(op.Amount.Currency),
	}
	whole, cents, _ := strings.Cut(order.Amount, ".")
	switch a.mistake {
	case "sends cents":
		order.Amount = fmt.Sprint(op.Amount.Minor)
	case "drops the cents":
		order.Amount = whole
	case "drops a leading zero of the cents":
		order.Amount = whole + "." + cmp.Or(strings.TrimPrefix(cents, "0"), "0")
	case "assumes two decimal places":
		order.Amount = fmt.Sprintf("%d.%02d", op.Amount.Minor/100, op.Amount.Minor%100)
	case "has a fixed currency":
		order.Currency = "USD"
	case "pays the payer":
		order.Phone = op.Instruction.Payer.ID
	case "keeps the first party":
		order.Phone = a.remember("party", order.Phone)
	case "pays out a collection":
		order.Kind = "payout"
	case "finds another payment of the party":
		a.remember(op.Party.ID, order.Key)
	case "has a random key":
		order.Key = rand.Text()
	case "keeps its keys in memory":
		order.Key = a.remember(op.Reference, op.Reference)
	}
	return order
}

func (a *sampleAdapter) Send(ctx context.Context, op rail.Operation) rail.Result {
	if a.mistake == "ignores the deadline" {
		a.call(context.WithoutCancel(ctx), http.MethodPost, "/transactions", a.order(op))
	}
	if ctx.Err() != nil {
		return rail.Result{State: rail.NotSent}
	}
	if a.call(ctx, http.MethodGet, "/balance", nil).Amount == "" { // This request moves no money, as that for a token.
		return rail.Result{State: rail.NotSent}
	}
	order := a.order(op)
	r := a.call(ctx, http.MethodPost, "/transactions", order)
	switch {
	case a.mistake == "rejects a 502" && r.status == http.StatusBadGateway,
		a.mistake == "rejects a 408" && r.status == http.StatusRequestTimeout,
		a.mistake == "rejects a page" && r.status == http.StatusOK && !r.isJSON,
		a.mistake == "rejects a duplicate" && r.Error == "DUPLICATE",
		a.mistake == "rejects its own timeout" && r.timedOut:
		return rail.Result{State: rail.Rejected}
	case a.mistake == "calls a 429 not sent" && r.status == http.StatusTooManyRequests,
		a.mistake == "calls a broken connection not sent" && r.status == 0:
		return rail.Result{State: rail.NotSent}
	case a.mistake == "trusts HTTP 200" && r.status == http.StatusOK && !r.isJSON:
		return rail.Result{State: rail.Done}
	case a.mistake == "retries with a new key" && r.status == http.StatusServiceUnavailable,
		a.mistake == "repeats a lost request with a new key" && r.status == 0 && !r.timedOut,
		a.mistake == "repeats with a new key after its own timeout" && r.timedOut:
		order.Key += "-2"
		r = a.call(ctx, http.MethodPost, "/transactions", order)
	case a.idempotent && r.status == 0: // A repeat with the same key is correct.
		r = a.call(ctx, http.MethodPost, "/transactions", order)
	}
	if r.Error == "DUPLICATE" {
		return rail.Result{State: rail.Pending}
	}
	if a.mistake == "reports the operation's own amount" {
		r.Amount = order.Amount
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
	if a.mistake == "reports the operation's own currency" {
		t.Currency = string(op.Amount.Currency)
	}
	switch {
	case t.Status == "SUCCESSFUL":
		return rail.Executed(op, t.Receipt, a.amountOf(t))
	case t.Status == "PROCESSING":
		return rail.Result{State: rail.Pending}
	case t.Status == "OVER_LIMIT", t.Status != "" && a.mistake == "rejects every other status":
		return rail.Result{State: rail.Rejected}
	}
	return rail.Result{}
}

func (a *sampleAdapter) Query(ctx context.Context, op rail.Operation) rail.Result {
	key := op.Reference
	if a.mistake == "keeps its keys in memory" && a.remember(key, "") == "" {
		return rail.Result{State: rail.None}
	}
	r := a.call(ctx, http.MethodGet, "/transactions/"+key, nil)
	if a.mistake == "finds another payment of the party" && r.Error == "NOT_FOUND" {
		r = a.call(ctx, http.MethodGet, "/transactions/"+a.remember(op.Party.ID, ""), nil)
	}
	switch {
	case a.mistake == "sends again in a query" && r.Error == "NOT_FOUND":
		return a.Send(ctx, op)
	case r.Error == "NOT_FOUND", a.mistake == "trusts a bare 404" && r.status == http.StatusNotFound,
		a.mistake == "finds nothing after its own timeout" && r.timedOut:
		return rail.Result{State: rail.None}
	case a.mistake == "rejects a failed query" && r.status == http.StatusInternalServerError:
		return rail.Result{State: rail.Rejected}
	case a.mistake == "takes processing as done" && r.Status == "PROCESSING":
		r.Status = "SUCCESSFUL"
	case a.mistake == "takes processing as rejected" && r.Status == "PROCESSING":
		r.Status = "OVER_LIMIT"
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
			moved := a.amountOf(t)
			if t.Kind == "payout" {
				moved = moved.Neg()
			}
			s.Movements = append(s.Movements, rail.Movement{Kind: rail.MovementPayment, Reference: t.Key, Amount: moved})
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

// ServeHTTP takes a notification whose body is its receipt and its amount.
func (a *sampleAdapter) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	receipt, decimal, _ := strings.Cut(string(body), " ")
	in := rail.Incoming{ProviderReference: receipt, Payer: contract.Party{Type: "MSISDN"}}
	if in.Amount, _ = money.Parse(decimal, "USD"); a.mistake == "reads a notification in cents" {
		in.Amount.Minor /= 100
	}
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

func sampleSubject(mistake string, idempotent bool) proxiedSubject {
	provider := samplesim.New(money.Amount{Minor: 1e12, Currency: "USD"}, &http.Client{Transport: inMemory{http.NotFoundHandler()}})
	proxy := &railtest.Proxy{Transport: inMemory{provider.Handler()}}
	client := &http.Client{Transport: proxy, Timeout: 2 * time.Second}
	adapter := &sampleAdapter{mistake: mistake, idempotent: idempotent, client: client, remembered: map[string]string{}}
	webhooks := &railtest.Proxy{Transport: inMemory{adapter}}
	notify := func(ctx context.Context) (bool, error) {
		request, _ := http.NewRequestWithContext(ctx, http.MethodPost, "http://adapter.test", strings.NewReader("RKTQDM7W6S 25.00"))
		request.Header.Set("Signature", sign([]byte("RKTQDM7W6S 25.00")))
		response, err := webhooks.RoundTrip(request)
		return err == nil && response.StatusCode == http.StatusOK, err
	}
	subject := railtest.Subject{
		Rail: adapter, Amount: amount, Paid: contract.Party{ID: "99900000000"}, Rejected: contract.Party{ID: "99900000002"},
		Pending: contract.Party{ID: "99900000003"}, Hub: &railtest.Hub{}, Notify: notify,
	}
	return proxiedSubject{subject, railtest.Proxies{Provider: proxy, Unit: "major", Webhooks: webhooks}}
}
