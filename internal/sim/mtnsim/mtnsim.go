// Package mtnsim simulates the collection and disbursement APIs of MTN MoMo. It was written from public documents, and proves nothing
// about the real service. The last four digits of a phone number select what happens:
//
//	0001  has no account                    0005  gets a status that no document lists
//	0002  may not be paid or charged        0006  is executed, and the callback is lost
//	0003  is processed for a second         0007  is accepted and forgotten once
//	0004  is executed without a response    0008  gets the firewall's page with HTTP 200 once
//
// As in MTN's sandbox, 46733123450 fails, 46733123451 is rejected, 46733123452 expires, and 46733123453 and 46733123454 stay pending.
package mtnsim

import (
	"bytes"
	"cmp"
	"encoding/json"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/sim"
)

// Transaction is a request that the simulator has accepted.
type Transaction struct {
	// Kind is requesttopay, transfer or refund.
	Kind, Receipt, Phone, Status, Reason string
	Amount                               money.Amount
	ExternalID                           string

	callback string
}

// Simulator is an http.Handler. Close it.
type Simulator struct {
	mux     *http.ServeMux
	client  *http.Client
	running sync.WaitGroup

	mu           sync.Mutex
	float        money.Amount
	transactions []*Transaction
	byID         map[string]*Transaction
	tried        map[string]bool
}

type object = map[string]any

// New makes a provider in the currency of the disbursement account's balance.
func New(float money.Amount) *Simulator {
	s := &Simulator{mux: http.NewServeMux(), float: float, byID: map[string]*Transaction{}, tried: map[string]bool{}}
	s.client = &http.Client{Timeout: 15 * time.Second, Transport: http.DefaultTransport.(*http.Transport).Clone()}
	s.mux.HandleFunc("POST /{product}/token/", func(w http.ResponseWriter, r *http.Request) {
		if _, key, ok := r.BasicAuth(); !ok || key == WrongKey || r.Header.Get("Ocp-Apim-Subscription-Key") == "" {
			respond(w, http.StatusUnauthorized, object{"error": "login_failed"})
			return
		}
		respond(w, http.StatusOK, object{"access_token": r.PathValue("product"), "token_type": "access_token", "expires_in": 3600})
	})
	for _, path := range []string{"/collection/v1_0/requesttopay", "/disbursement/v1_0/transfer", "/disbursement/v1_0/refund"} {
		s.route("POST "+path, s.create)
		s.route("GET "+path+"/{id}", s.show)
	}
	for _, product := range []string{"/collection", "/disbursement"} {
		s.route("GET "+product+"/v1_0/account/balance", func(*http.Request) (int, any) {
			return http.StatusOK, object{"availableBalance": s.float.Decimal(), "currency": s.float.Currency}
		})
		s.route("GET "+product+"/v1_0/accountholder/{type}/{phone}/{what}", holder)
	}
	return s
}

// WrongKey is the one API key that the simulator rejects.
const WrongKey = "wrong"

// ServeHTTP implements http.Handler.
func (s *Simulator) ServeHTTP(w http.ResponseWriter, r *http.Request) { s.mux.ServeHTTP(w, r) }

const noResponse = 0

func (s *Simulator) route(pattern string, serve func(*http.Request) (int, any)) {
	s.mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
		product := strings.Split(r.URL.Path, "/")[1]
		if r.Header.Get("Authorization") != "Bearer "+product || r.Header.Get("X-Target-Environment") == "" {
			respond(w, http.StatusUnauthorized, nil)
			return
		}
		status, body := s.execute(r, serve)
		if status == noResponse {
			panic(http.ErrAbortHandler)
		}
		respond(w, status, body)
	})
}

func (s *Simulator) execute(r *http.Request, serve func(*http.Request) (int, any)) (int, any) {
	switch fault, _ := sim.Due(r); fault {
	case sim.Forbidden:
		return http.StatusInternalServerError, object{"code": "NOT_ALLOWED"}
	case sim.Lagging:
		return notFound()
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return serve(r)
}

func respond(w http.ResponseWriter, status int, body any) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	if body != nil {
		_ = json.NewEncoder(w).Encode(body) // the caller is gone if this fails
	}
}

func notFound() (int, any) { return http.StatusNotFound, object{"code": "RESOURCE_NOT_FOUND"} }

func holder(r *http.Request) (int, any) {
	known := !strings.HasSuffix(r.PathValue("phone"), "0001")
	switch {
	case r.PathValue("what") == "active":
		return http.StatusOK, object{"result": known}
	case !known:
		return notFound()
	}
	return http.StatusOK, object{"given_name": "Sand", "family_name": "Box"}
}

func (s *Simulator) create(r *http.Request) (int, any) {
	var body struct {
		Amount, Currency, ExternalID, ReferenceIDToRefund string
		Payer, Payee                                      struct{ PartyID string }
	}
	invalid := json.NewDecoder(r.Body).Decode(&body)
	amount, err := money.Parse(body.Amount, body.Currency)
	id := r.Header.Get("X-Reference-Id")
	if parsed, malformed := uuid.Parse(id); cmp.Or(invalid, err, malformed) != nil || parsed.Version() != 4 {
		return http.StatusBadRequest, nil
	}
	t := &Transaction{
		Kind: r.URL.Path[strings.LastIndex(r.URL.Path, "/")+1:], Phone: cmp.Or(body.Payer.PartyID, body.Payee.PartyID), Status: "PENDING",
		Receipt: strconv.Itoa(1_000_000 + len(s.transactions)), Amount: amount,
		ExternalID: body.ExternalID, callback: r.Header.Get("X-Callback-Url"),
	}
	original, repeated := s.byID[body.ReferenceIDToRefund], s.tried[id]
	s.tried[id] = true
	switch {
	case s.byID[id] != nil:
		return http.StatusConflict, object{"code": "RESOURCE_ALREADY_EXIST"}
	case amount.Currency != s.float.Currency:
		return http.StatusInternalServerError, object{"code": "INVALID_CURRENCY"}
	case t.Kind == "refund" && (original == nil || original.Status != "SUCCESSFUL"):
		return http.StatusInternalServerError, object{"code": "PAYEE_NOT_FOUND"}
	case t.ends("0001"):
		return http.StatusInternalServerError, object{"code": "PAYEE_NOT_FOUND"}
	case t.ends("0007") && !repeated:
		return http.StatusAccepted, nil
	case t.ends("0008") && !repeated:
		return http.StatusOK, "<html>Request Rejected</html>"
	}
	s.byID[id], s.transactions = t, append(s.transactions, t)
	s.running.Go(func() { s.process(t) })
	if t.ends("0004") {
		return noResponse, nil
	}
	return http.StatusAccepted, nil
}

func (t *Transaction) ends(digits string) bool { return strings.HasSuffix(t.Phone, digits) }

var sandboxFailures = map[string]string{
	"46733123450": "INTERNAL_PROCESSING_ERROR", "46733123451": "APPROVAL_REJECTED", "46733123452": "EXPIRED",
}

func (s *Simulator) process(t *Transaction) {
	if t.Phone == "46733123453" || t.Phone == "46733123454" {
		return
	}
	if t.ends("0003") {
		time.Sleep(time.Second)
	}
	s.mu.Lock()
	pays := t.Kind != "requesttopay"
	switch {
	case sandboxFailures[t.Phone] != "":
		t.Status, t.Reason = "FAILED", sandboxFailures[t.Phone]
	case t.ends("0002"):
		t.Status, t.Reason = "FAILED", "PAYEE_NOT_ALLOWED_TO_RECEIVE"
	case t.ends("0005"):
		t.Status = "PARKED"
	case pays && s.float.Minor < t.Amount.Minor:
		t.Status, t.Reason = "FAILED", "NOT_ENOUGH_FUNDS"
	case pays:
		t.Status, s.float.Minor = "SUCCESSFUL", s.float.Minor-t.Amount.Minor
	default:
		t.Status = "SUCCESSFUL"
	}
	text, _ := json.Marshal(t.resource()) // a plain map
	s.mu.Unlock()
	request, err := http.NewRequest(http.MethodPut, t.callback, bytes.NewReader(text))
	if err != nil || t.callback == "" || t.ends("0006") {
		return
	}
	if response, err := s.client.Do(request); err == nil {
		_ = response.Body.Close()
	}
}

func (t *Transaction) resource() object {
	party := "payee"
	if t.Kind == "requesttopay" {
		party = "payer"
	}
	body := object{
		"amount": t.Amount.Decimal(), "currency": t.Amount.Currency, "externalId": t.ExternalID, "status": t.Status,
		party: object{"partyIdType": "MSISDN", "partyId": t.Phone},
	}
	if t.Status == "SUCCESSFUL" {
		body["financialTransactionId"] = t.Receipt
	}
	if t.Reason != "" {
		body["reason"] = t.Reason
	}
	return body
}

func (s *Simulator) show(r *http.Request) (int, any) {
	t := s.byID[r.PathValue("id")]
	if t == nil || !strings.Contains(r.URL.Path, "/"+t.Kind+"/") {
		return notFound()
	}
	return http.StatusOK, t.resource()
}

// Transactions lists those that have moved money, in order.
func (s *Simulator) Transactions() (moved []Transaction) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, t := range s.transactions {
		if t.Status == "SUCCESSFUL" {
			moved = append(moved, *t)
		}
	}
	return moved
}

// TopUp adds minor units to the disbursement account.
func (s *Simulator) TopUp(minor int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.float.Minor += minor
}

// Close waits for the callbacks that are under way.
func (s *Simulator) Close() {
	s.running.Wait()
	s.client.CloseIdleConnections()
}
