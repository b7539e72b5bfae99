package gsmasim

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/gsma"
	"github.com/payhub/payhub/flows/contract/money"
)

func (p *Provider) routes() {
	p.mux.HandleFunc("GET /heartbeat", func(w http.ResponseWriter, _ *http.Request) {
		answer(w, http.StatusOK, map[string]string{"serviceStatus": gsma.Available})
	})
	p.mux.HandleFunc("GET /accounts/{type}/{id}/status", p.accountStatus)
	p.mux.HandleFunc("GET /accounts/{type}/{id}/balance", func(w http.ResponseWriter, r *http.Request) {
		balance := p.Balance(r.PathValue("id"))
		if balance.Currency == "" {
			refuse(w, http.StatusNotFound, "identification", "identifierError")
			return
		}
		answer(w, http.StatusOK, map[string]string{"availableBalance": balance.Decimal(), "currency": string(balance.Currency)})
	})
	p.mux.HandleFunc("GET /accounts/{type}/{id}/statemententries", p.statement)
	p.mux.HandleFunc("POST /transactions/type/{type}", p.create)
	p.mux.HandleFunc("GET /transactions/{reference}", p.transaction)
	p.mux.HandleFunc("GET /requeststates/{id}", p.requestState)
	p.mux.HandleFunc("GET /responses/{id}", p.response)
}

// ServeHTTP serves the API.
func (p *Provider) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	p.mu.Lock()
	p.calls = append(p.calls, r.Method+" "+strings.SplitN(r.URL.Path, "/", 3)[1])
	p.mu.Unlock()
	p.mux.ServeHTTP(w, r)
}

func answer(w http.ResponseWriter, status int, body any) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(body) // the caller is gone when this fails
}

func refuse(w http.ResponseWriter, status int, category, code string) {
	answer(w, status, gsma.Error{Category: category, Code: code})
}

func (p *Provider) accountStatus(w http.ResponseWriter, r *http.Request) {
	p.mu.Lock()
	defer p.mu.Unlock()
	found := p.wallets[r.PathValue("id")]
	if found == nil {
		refuse(w, http.StatusNotFound, "identification", "identifierError")
		return
	}
	answer(w, http.StatusOK, gsma.AccountStatus{Status: found.status})
}

func (p *Provider) create(w http.ResponseWriter, r *http.Request) {
	id := r.Header.Get("X-CorrelationID")
	var body gsma.Transaction
	if err := json.NewDecoder(r.Body).Decode(&body); err != nil || id == "" {
		refuse(w, http.StatusBadRequest, "validation", "formatError")
		return
	}
	amount, err := money.Parse(body.Amount, body.Currency)
	if err != nil {
		refuse(w, http.StatusBadRequest, "validation", "formatError")
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.requests[id] != nil {
		refuse(w, http.StatusBadRequest, "businessRule", gsma.CodeDuplicate)
		return
	}
	fault, delay := p.next(r)
	switch fault {
	case Broken:
		refuse(w, http.StatusInternalServerError, "internal", "genericError")
		return
	case Busy:
		w.Header().Set("Retry-After", "1")
		refuse(w, http.StatusTooManyRequests, "businessRule", "rateLimitError")
		return
	case Declined:
		refuse(w, http.StatusBadRequest, "businessRule", "requestDeclined")
		return
	}
	made := &request{
		correlationID: id, serverID: fmt.Sprintf("SRV%06d", len(p.order)+1), callback: r.Header.Get("X-Callback-URL"),
		fault: fault, transaction: body, amount: amount, state: gsma.Pending,
	}
	made.transaction.Type, made.transaction.Status = r.PathValue("type"), gsma.Pending
	p.requests[id], p.order = made, append(p.order, made)
	switch {
	case fault != Pending && fault != Expired:
		p.finish(made, fault != FailsLater && fault != Contradicts)
	case delay > 0:
		p.settleAfter(made, delay)
	}
	p.reply(w, made)
}

// reply answers a request that was taken, and calls back. The caller holds the lock.
func (p *Provider) reply(w http.ResponseWriter, made *request) {
	switch made.fault {
	case AnswerLost:
		if connection, _, err := w.(http.Hijacker).Hijack(); err == nil {
			_ = connection.Close()
		}
		return // nor does a callback come
	case Sync:
		if made.err == nil {
			answer(w, http.StatusCreated, made.transaction)
			return
		}
	case Pending, Expired, NoCallback:
	case CallbackTwice:
		p.callBack(made, 2)
	default:
		p.callBack(made, 1)
	}
	answer(w, http.StatusAccepted, gsma.RequestState{ServerCorrelationID: made.serverID, Status: gsma.Pending, NotificationMethod: "callback", PollLimit: 10})
}

// callBack sends the finished resource, or the error, to where the client wants it; again while that answers no success, at most
// five times. The caller holds the lock.
func (p *Provider) callBack(made *request, times int) {
	if made.callback == "" {
		return
	}
	var body any = made.transaction
	switch {
	case made.fault == Contradicts:
		claim := made.transaction
		claim.Status = gsma.Completed
		body = claim
	case made.err != nil:
		body = made.err
	}
	text, err := json.Marshal(body)
	if err != nil {
		return
	}
	p.pending.Add(1)
	go func() {
		defer p.pending.Done()
		for range times {
			for range 5 {
				if p.put(made.callback, text) {
					break
				}
				time.Sleep(20 * time.Millisecond)
			}
		}
	}()
}

func (p *Provider) put(url string, body []byte) bool {
	r, err := http.NewRequest(http.MethodPut, url, bytes.NewReader(body))
	if err != nil {
		return false
	}
	r.Header.Set("Content-Type", "application/json")
	response, err := p.client.Do(r)
	if err != nil {
		return false
	}
	_ = response.Body.Close()
	return response.StatusCode/100 == 2
}

func (p *Provider) transaction(w http.ResponseWriter, r *http.Request) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, made := range p.order {
		if made.transaction.Reference != "" && made.transaction.Reference == r.PathValue("reference") {
			answer(w, http.StatusOK, made.transaction)
			return
		}
	}
	refuse(w, http.StatusNotFound, "identification", "identifierError")
}

func (p *Provider) requestState(w http.ResponseWriter, r *http.Request) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, made := range p.order {
		if made.serverID == r.PathValue("id") {
			state := gsma.RequestState{ServerCorrelationID: made.serverID, Status: made.state, NotificationMethod: "callback", PollLimit: 10, Error: made.err}
			if made.state == gsma.Completed {
				state.ObjectReference = made.transaction.Reference
			}
			answer(w, http.StatusOK, state)
			return
		}
	}
	refuse(w, http.StatusNotFound, "identification", "identifierError")
}

func (p *Provider) response(w http.ResponseWriter, r *http.Request) {
	p.mu.Lock()
	defer p.mu.Unlock()
	made := p.requests[r.PathValue("id")]
	switch {
	case made == nil:
		refuse(w, http.StatusNotFound, "identification", "identifierError")
	case made.state == gsma.Pending:
		answer(w, http.StatusOK, map[string]string{"link": "/requeststates/" + made.serverID})
	default:
		answer(w, http.StatusOK, map[string]string{"link": "/transactions/" + made.transaction.Reference})
	}
}
