// Package darajasim simulates Safaricom's Daraja API for one shortcode. It was written from public documents, and proves nothing about
// the real service. The last four digits of a phone number select what happens:
//
//	0001  is not registered                 0005  gets a result code that no document lists
//	0002  is over its limit                 0006  is executed, and the callback is lost
//	0003  is processed for a second         0007  is called back before the response, and again after it
//	0004  is executed without a response    0008  is executed, and the callback has another amount
package darajasim

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/payhub/payhub/internal/sim"
)

// Transaction is a movement of money at M-PESA.
type Transaction struct {
	// Kind is payout, prompt, paybill or reversal, or the command of a payment to a till or a paybill.
	Kind, Receipt, Phone, Account string
	Shillings                     int64
	// Code is the result code, and empty while the transaction is being processed.
	Code string
	// ID is the CheckoutRequestID of a prompt, and otherwise the id of the conversation.
	ID string

	at       time.Time
	reversed bool
}

// Simulator is an http.Handler. Close it.
type Simulator struct {
	// Customer replaces what the phone number selects for a prompt. It may be nil.
	Customer Customer
	// SingleToken makes each new access token invalidate the previous one, as Daraja does for the tokens of one app.
	SingleToken bool
	// OffsetCountsPages makes the offset of a pull count pages, as it has been seen to in production. Daraja documents rows.
	OffsetCountsPages bool

	tokens  atomic.Int64 // the number of the valid token
	mux     *http.ServeMux
	client  *http.Client
	running sync.WaitGroup

	mu sync.Mutex
	// float is in the utility account, which pays phones. The working account pays tills and paybills.
	float, working int64
	transactions   []*Transaction
	byID           map[string]*Transaction
	// registered has the addresses of validations and confirmations.
	validation, confirmation string
}

// New makes a shortcode whose utility and working accounts each have so many shillings.
func New(float int64) *Simulator {
	s := &Simulator{mux: http.NewServeMux(), float: float, working: float, byID: map[string]*Transaction{}}
	s.client = &http.Client{Timeout: 15 * time.Second, Transport: http.DefaultTransport.(*http.Transport).Clone()}
	s.mux.HandleFunc("GET /oauth/v1/generate", s.issueToken)
	for path, serve := range map[string]func(fields) (int, any){
		"/mpesa/stkpush/v1/processrequest": s.prompt, "/mpesa/stkpushquery/v1/query": s.queryPrompt,
		"/mpesa/stkpushquery/v2/query": s.queryPromptWithReceipt,
		"/mpesa/b2c/v3/paymentrequest": s.payOut, "/mpesa/reversal/v1/request": s.reverse,
		"/mpesa/b2b/v1/paymentrequest":      s.payBusiness,
		"/mpesa/transactionstatus/v1/query": s.status, "/mpesa/accountbalance/v1/query": s.balance,
		"/mpesa/c2b/v2/registerurl": s.register, "/pulltransactions/v1/query": s.pull,
		"/pulltransactions/v1/register": func(fields) (int, any) { return http.StatusOK, object{"ResponseStatus": "1000"} },
	} {
		s.mux.HandleFunc("POST "+path, func(w http.ResponseWriter, r *http.Request) { s.serve(w, r, serve) })
	}
	return s
}

func (s *Simulator) issueToken(w http.ResponseWriter, r *http.Request) {
	key, secret, _ := r.BasicAuth()
	if key == "" || secret == "" || r.FormValue("grant_type") != "client_credentials" {
		status, body := fault(http.StatusBadRequest, "400.008.01", "Invalid Authentication passed")
		respond(w, status, body)
		return
	}
	var number int64
	if s.SingleToken {
		number = s.tokens.Add(1)
	}
	respond(w, http.StatusOK, object{"access_token": token(number), "expires_in": "3599"})
}

func token(number int64) string { return fmt.Sprint("simulated-", number) }

type object = map[string]any

// fields is the body of a request, with the kind of fault that is injected into it.
type fields struct {
	values  object
	fault   string
	request *http.Request
}

func (f fields) text(name string) string {
	if f.values[name] == nil {
		return ""
	}
	return fmt.Sprint(f.values[name])
}

// ServeHTTP implements http.Handler.
func (s *Simulator) ServeHTTP(w http.ResponseWriter, r *http.Request) { s.mux.ServeHTTP(w, r) }

// Two statuses that a route can return beside those of HTTP.
const (
	NoResponse   = 0
	slowResponse = 1
)

func (s *Simulator) serve(w http.ResponseWriter, r *http.Request, route func(fields) (int, any)) {
	body := fields{request: r}
	body.fault, _ = sim.Due(r)
	decoder := json.NewDecoder(r.Body)
	decoder.UseNumber()
	status, response := fault(http.StatusNotFound, "404.001.03", "Invalid Access Token")
	switch {
	case body.fault == sim.Unauthorized:
	case body.fault == sim.Busy:
		status, response = spikeArrest()
	case body.fault == InternalError:
		status, response = fault(http.StatusInternalServerError, "500.002.1001", "Internal Server Error")
	case r.Header.Get("Authorization") == "Bearer "+token(s.tokens.Load()):
		_ = decoder.Decode(&body.values) // a route rejects the missing fields
		s.mu.Lock()
		status, response = route(body)
		s.mu.Unlock()
	}
	if status == NoResponse {
		panic(http.ErrAbortHandler)
	}
	if status == http.StatusTooManyRequests {
		w.Header().Set("Retry-After", "1")
	}
	if status == slowResponse {
		time.Sleep(time.Second)
		status = http.StatusOK
	}
	respond(w, status, response)
}

func respond(w http.ResponseWriter, status int, body any) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(body) // the caller is gone if this fails
}

func fault(status int, code, message string) (int, any) {
	return status, object{"requestId": "1-1-1", "errorCode": code, "errorMessage": message}
}

func spikeArrest() (int, any) { return fault(http.StatusTooManyRequests, "500.003.02", "Spike arrest") }

// Close waits for the callbacks that are under way.
func (s *Simulator) Close() {
	s.running.Wait()
	s.client.CloseIdleConnections()
}

// Post sends a callback once, and returns the ResultCode of the response.
func (s *Simulator) Post(address string, body any) (code string, delivered bool) {
	text, _ := json.Marshal(body) // plain maps
	response, err := s.client.Post(address, "application/json", bytes.NewReader(text))
	if err != nil {
		return "", false
	}
	defer func() { _ = response.Body.Close() }()
	var result fields
	_ = json.NewDecoder(response.Body).Decode(&result.values) // the body is optional
	return result.text("ResultCode"), response.StatusCode/100 == 2
}

// Transactions lists those that have moved money, in order.
func (s *Simulator) Transactions() (moved []Transaction) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, t := range s.transactions {
		if t.Code == "0" {
			moved = append(moved, *t)
		}
	}
	return moved
}

// TopUp adds to the utility account and to the working account.
func (s *Simulator) TopUp(shillings int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.float += shillings
	s.working += shillings
}

// add stores a transaction. The caller holds the lock.
func (s *Simulator) add(t *Transaction) *Transaction {
	t.Receipt = cmp.Or(t.Receipt, fmt.Sprintf("SIM%07d", len(s.transactions)+1))
	t.ID = cmp.Or(t.ID, "ws_CO_"+t.Receipt)
	t.at = time.Now()
	s.transactions = append(s.transactions, t)
	s.byID[t.ID], s.byID[t.Receipt] = t, t
	return t
}

func (t *Transaction) ends(digits string) bool { return strings.HasSuffix(t.Phone, digits) }

// process gives a transaction its result and calls back, as its phone number asks. It returns the status of the response. The caller
// holds the lock, and so does the caller of outcome.
func (s *Simulator) process(t *Transaction, address string, outcome func() (code string), message func(shillings int64) any) int {
	s.running.Go(func() {
		if t.ends("0003") {
			time.Sleep(time.Second)
		} else if !t.ends("0007") {
			time.Sleep(20 * time.Millisecond)
		}
		s.mu.Lock()
		t.Code = outcome()
		reported := t.Shillings
		if t.ends("0008") {
			reported++
		}
		body, confirmation, confirmed := message(reported), s.confirmation, t.confirmation()
		paidPrompt := t.Kind == "prompt" && t.Code == "0"
		s.mu.Unlock()
		if !t.ends("0006") {
			s.Post(address, body)
		}
		if t.ends("0007") {
			time.Sleep(2 * time.Second)
			s.Post(address, body)
		}
		if paidPrompt && confirmation != "" {
			s.Post(confirmation, confirmed)
		}
	})
	switch {
	case t.ends("0004"):
		return NoResponse
	case t.ends("0007"):
		return slowResponse
	}
	return http.StatusOK
}

func shillingsOf(f fields) (int64, bool) {
	n, err := strconv.ParseInt(f.text("Amount"), 10, 64)
	return n, err == nil && n > 0
}
