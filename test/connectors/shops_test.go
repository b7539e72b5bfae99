//go:build slow

package connectors

import (
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/shopspring/decimal"

	"github.com/payhub/payhub/connectors/client"
	"github.com/payhub/payhub/internal/platform/freeport"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/test/executable"
)

// A shop is a web application that uses only a client library for its payments. It has these routes, each with an idempotency key:
//
//	POST /sales/KEY?amount=A              a customer pays; responds with the payment's id, reference and final state
//	POST /refunds/KEY?payment=ID&amount=A responds in the same way
//	POST /wages/KEY                       uploads the body as a batch; responds with its id
//	POST /webhook                         verifies an event, and writes the payment's signed amount to the file books/ID
//
// It responds with 400 if the library reports that a call has had no effect, and with 500 after any other error.

const pipInstall = `python3 -m venv .venv && .venv/bin/pip install -q --no-compile -r requirements.txt packages/*.whl`

var shops = []struct{ name, language, install, run string }{
	{"django", "python", pipInstall, `.venv/bin/gunicorn --preload -w 4 -t 0 -b 127.0.0.1:$PORT --no-control-socket shop:app`},
	{"fastapi", "python", pipInstall, `.venv/bin/uvicorn --host 127.0.0.1 --port $PORT shop:app`},
	{"express", "typescript", `npm install --no-audit --no-fund --ignore-scripts --prefer-offline ./packages/*.tgz`, `node shop.js`},
	{
		"spring", "java",
		`mvn -q -B install:install-file -Dfile=$(ls packages/*.jar) -DpomFile=$(ls packages/*.pom) compile dependency:copy-dependencies`,
		`java -cp 'target/classes:target/dependency/*' shop.Shop --server.address=127.0.0.1 --server.port=$PORT`,
	},
}

// Each shop sells, refunds and pays wages while a proxy drops every third response of the hub, which is also killed twice.
func TestShopsKeepExactBooks(t *testing.T) {
	tests, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	for _, shop := range shops {
		t.Run(shop.name, func(t *testing.T) {
			p := project{t, t.TempDir(), tests}
			p.must("cp", "-r", filepath.Join(tests, "shops", shop.name)+"/.", ".")
			p.packageClient(shop.language)
			p.must("env", quickJVM, "sh", "-ec", "mkdir books && "+shop.install)
			hub := startUnreliableHub(t)
			day := &tradingDay{project: p, hub: hub, shop: p.openShop(shop.run, hub), want: map[string]string{}}
			before := hub.balance()
			day.trade()
			day.checkBooks(before)
		})
	}
}

// unreliableHub is a sandbox behind a proxy that drops responses.
type unreliableHub struct {
	t              *testing.T
	data, key, url string
	process        *executable.Process
	address        atomic.Pointer[url.URL]
	requests       atomic.Int64
}

func startUnreliableHub(t *testing.T) *unreliableHub {
	h := &unreliableHub{t: t, data: t.TempDir()}
	h.start()
	key, err := os.ReadFile(filepath.Join(h.data, "shop.key"))
	if err != nil {
		t.Fatal(err)
	}
	forward := &httputil.ReverseProxy{
		Rewrite:      func(r *httputil.ProxyRequest) { r.SetURL(h.address.Load()) },
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) },
	}
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if h.requests.Add(1)%3 == 1 {
			dropResponse(w, r, forward)
		}
		forward.ServeHTTP(w, r)
	}))
	t.Cleanup(proxy.Close)
	h.key, h.url = strings.TrimSpace(string(key)), proxy.URL
	return h
}

func (h *unreliableHub) start() {
	h.process = executable.Start(h.t, executable.Command(executable.Path(h.t), executable.Dev("--data", h.data, "--keys")...))
	h.address.Store(&url.URL{Scheme: "http", Host: h.process.Addresses.HTTP})
}

// direct returns a client that bypasses the proxy.
func (h *unreliableHub) direct() *client.Client {
	return &client.Client{URL: h.address.Load().String(), Key: h.key}
}

func (h *unreliableHub) balance() decimal.Decimal {
	balance, err := h.direct().Balance(h.t.Context(), "ACCOUNT_ID", "green-shop")
	if err != nil || !balance.Held.IsZero() {
		h.t.Fatalf("the shop's balance is %+v: %v", balance, err)
	}
	return balance.Booked
}

// openShop runs a shop, and returns its URL once it rejects an event without a signature.
func (p project) openShop(script string, hub *unreliableHub) string {
	address, err := freeport.Address("127.0.0.1")
	if err != nil {
		p.Fatal(err)
	}
	_, port, _ := net.SplitHostPort(address)
	c := executable.Command("sh", "-c", "exec "+script)
	c.Dir, c.Env = p.dir, append(c.Env, quickJVM, "HUB_URL="+hub.url, "API_KEY="+hub.key, "PORT="+port)
	shop := executable.Launch(p.T, c)
	p.Cleanup(func() { shop.End(syscall.SIGTERM) }) // A kill would leave the workers running.
	testkit.Eventually(p.T, "the shop is open", func() bool {
		const forged = `{"id":"e","type":"payment.committed","data":{"id":"forged","amount":"1","to":{"id":"green-shop"}}}`
		status, text := postToShop("http://"+address+"/webhook", "application/json", forged)
		if !shop.Running() || status != 0 && status != http.StatusBadRequest {
			p.Fatalf("the shop has ended, or responds to a forged event with %d %s", status, text)
		}
		return status != 0
	})
	return "http://" + address
}

// postToShop returns the status 0 without a whole response.
func postToShop(address, mediaType, body string) (status int, text string) {
	response, err := (&http.Client{Timeout: testkit.Timeout}).Post(address, mediaType, strings.NewReader(body))
	if err != nil {
		return 0, err.Error()
	}
	defer response.Body.Close()
	content, err := io.ReadAll(response.Body)
	if err != nil {
		return 0, err.Error()
	}
	return response.StatusCode, string(content)
}

// tradingDay is the work of one shop.
type tradingDay struct {
	project
	hub  *unreliableHub
	shop string

	mu sync.Mutex
	// want has the signed amount of each payment that the shop has ordered, by its reference.
	want map[string]string
}

const tills, salesOfATill = 6, 8

func (d *tradingDay) trade() {
	sold := make(chan struct{}, tills*salesOfATill)
	var working sync.WaitGroup
	defer working.Wait()
	for till := range tills {
		working.Go(func() {
			for n := range salesOfATill {
				key, amount := fmt.Sprint("sale-", till, "-", n), fmt.Sprintf("%d.%d0", 5+till, n)
				id := d.pay("/sales/", key, "amount="+amount, amount)
				sold <- struct{}{}
				if n%2 == 0 && id != "" {
					d.pay("/refunds/", "back-"+key, "amount=1.25&payment="+id, "-1.25")
				}
				if n == till+2 {
					d.payWages(till)
				}
			}
		})
	}
	for range 2 {
		for range cap(sold) / 3 {
			testkit.Receive(d.T, "a sale", sold)
		}
		d.hub.process.End(syscall.SIGKILL)
		d.hub.start()
	}
}

// order repeats a request, as a customer does after an error. Every order is valid, so a rejection is wrong.
func (d *tradingDay) order(path, body string) (text string) {
	var status int
	for range 10 {
		if status, text = postToShop(d.shop+path, "text/csv", body); status != 0 && status != http.StatusInternalServerError {
			break
		}
		d.Log(path, text)
	}
	if status != http.StatusOK {
		d.Errorf("%s: %d %s", path, status, text)
		return ""
	}
	return text
}

func (d *tradingDay) expect(reference, amount string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.want[reference] = decimal.RequireFromString(amount).String()
}

func (d *tradingDay) pay(route, key, query, amount string) (id string) {
	d.expect(key, amount)
	id, outcome, _ := strings.Cut(d.order(route+key+"?"+query, ""), " ")
	if outcome != key+" COMMITTED" {
		d.Errorf("%s gets the payment %s %s", key, id, outcome)
	}
	return id
}

func (d *tradingDay) payWages(till int) {
	file := "request_id,payer_identifier_type,payer_identifier,payee_identifier_type,payee_identifier,payee_dfsp_id,amount,currency\n"
	for row := range 3 {
		reference, amount := fmt.Sprint("wage-", till, "-", row), fmt.Sprintf("1.%d%d", till, row)
		file += reference + ",ACCOUNT_ID,green-shop,MSISDN,27713803912,bluebank," + amount + ",USD\n"
		d.expect(reference, "-"+amount)
	}
	d.order(fmt.Sprint("/wages/", till), file)
}

// checkBooks requires one payment and one entry in the shop's books for each order, and that the ledger has their sum.
func (d *tradingDay) checkBooks(before decimal.Decimal) {
	if d.Failed() {
		return
	}
	testkit.Succeeds(d.T, "the shop's books", func() error {
		entries, err := os.ReadDir(filepath.Join(d.dir, "books"))
		if err != nil || len(entries) != len(d.want) {
			return fmt.Errorf("they have %d of %d entries: %v", len(entries), len(d.want), err)
		}
		booked := map[string]string{}
		for payment, err := range d.hub.direct().Payments(d.Context(), nil) {
			text, _ := os.ReadFile(filepath.Join(d.dir, "books", payment.ID))
			amount, unbooked := decimal.NewFromString(string(text))
			if err != nil || unbooked != nil || booked[payment.Reference] != "" {
				return fmt.Errorf("the payment %s for %s is not booked, or is a second one: %v", payment.ID, payment.Reference, err)
			}
			booked[payment.Reference] = amount.String()
		}
		if !maps.Equal(booked, d.want) {
			return fmt.Errorf("they have %v, want %v", booked, d.want)
		}
		return nil
	})
	want := before
	for _, amount := range d.want {
		want = want.Add(decimal.RequireFromString(amount))
	}
	if got := d.hub.balance(); !got.Equal(want) {
		d.Errorf("the ledger has %s, want %s", got, want)
	}
	d.Logf("%d payments in %d requests to the proxy", len(d.want), d.hub.requests.Load())
}
