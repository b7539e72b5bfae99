// Command fakebank is the provider behind the example adapter. It keeps one USD account in memory, and can be slow and unreliable.
package main

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha512"
	"encoding/hex"
	"encoding/json"
	"flag"
	"log"
	"math/rand/v2"
	"net/http"
	"time"
)

var (
	listen  = flag.String("listen", "127.0.0.1:9300", "address to serve at")
	webhook = flag.String("webhook", "http://127.0.0.1:9202", "URL that gets the events")
	secret  = flag.String("secret", "test-secret", "key of the API and of the events' signatures")
	float   = flag.Int64("float", 10_000_000, "opening balance in cents")
	latency = flag.Duration("latency", 0, "longest delay of a response, which an event can overtake")
	faults  = flag.Float64("faults", 0, "share of each fault: 503 before a request's effect, 503 after it, lost event, doubled event")
)

func main() {
	flag.Parse()
	b := &bank{balance: *float, transactions: map[string]*transaction{}}
	mux := http.NewServeMux()
	mux.Handle("GET /resolve", b.api(resolve))
	mux.Handle("POST /recipient", b.api(register))
	mux.Handle("POST /transfer", b.api(b.transfer))
	mux.Handle("POST /refund", b.api(b.transfer))
	mux.Handle("POST /checkout", b.api(b.checkout))
	mux.Handle("GET /verify/{reference}", b.api(b.verify))
	mux.Handle("GET /balance", b.api(b.readBalance))
	mux.Handle("GET /ledger", b.api(b.readLedger))
	mux.HandleFunc("GET /pay/{reference}", b.pay)
	server := &http.Server{Addr: *listen, Handler: mux, ReadTimeout: 10 * time.Second, IdleTimeout: 2 * time.Minute}
	log.Fatal(server.ListenAndServe())
}

// An endpoint runs under the bank's lock. It returns data, or the code of an error.
type endpoint func(*http.Request) (data any, code string)

// unavailable is the code that becomes a 503.
const unavailable = "unavailable"

func (b *bank) api(handle endpoint) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		data, code := b.execute(handle, r)
		time.Sleep(rand.N(*latency + 1))
		if code == unavailable || fault() {
			w.WriteHeader(http.StatusServiceUnavailable)
			return
		}
		if code != "" {
			w.WriteHeader(http.StatusBadRequest)
		}
		_ = json.NewEncoder(w).Encode(map[string]any{"code": code, "data": data})
	}
}

func (b *bank) execute(handle endpoint, r *http.Request) (any, string) {
	if r.Header.Get("Authorization") != "Bearer "+*secret {
		return nil, "invalid_key"
	}
	if fault() {
		return nil, unavailable
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	return handle(r)
}

func fault() bool { return rand.Float64() < *faults }

// notify repeats an event for a minute, or until it is acknowledged.
func notify(t transaction) {
	if fault() {
		return
	}
	body, _ := json.Marshal(map[string]any{"data": t}) // Strings and integers always encode.
	for range 60 {
		if deliver(body) && !fault() {
			return
		}
		time.Sleep(time.Second)
	}
}

func deliver(body []byte) bool {
	req, err := http.NewRequest(http.MethodPost, *webhook, bytes.NewReader(body))
	if err != nil {
		log.Fatalf("-webhook: %v", err)
	}
	mac := hmac.New(sha512.New, []byte(*secret))
	mac.Write(body)
	req.Header.Set("X-Signature", hex.EncodeToString(mac.Sum(nil)))
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return false
	}
	defer resp.Body.Close()
	return resp.StatusCode == http.StatusOK
}
