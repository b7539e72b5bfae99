package mpesasim

import (
	"bytes"
	"encoding/json"
	"net/http"
	"strconv"
	"time"
)

func (p *Provider) routes() {
	p.mux.HandleFunc("GET /oauth/v1/generate", func(w http.ResponseWriter, r *http.Request) {
		if key, secret, ok := r.BasicAuth(); !ok || key == "" || secret == "" || r.URL.Query().Get("grant_type") != "client_credentials" {
			fault(w, http.StatusBadRequest, "400.008.01", "Invalid Authentication passed")
			return
		}
		answer(w, http.StatusOK, map[string]string{"access_token": p.issueToken(), "expires_in": "3599"})
	})
	p.mux.HandleFunc("POST /mpesa/stkpush/v1/processrequest", p.process)
	p.mux.HandleFunc("POST /mpesa/stkpushquery/v1/query", p.query)
}

// issueToken returns the valid token: a new one each time with SingleToken.
func (p *Provider) issueToken() string {
	if p.singleToken {
		return token(p.tokens.Add(1))
	}
	return token(0)
}

func token(n int64) string { return "simulated-" + strconv.FormatInt(n, 10) }

// ServeHTTP serves the API.
func (p *Provider) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.Method == http.MethodPost && r.Header.Get("Authorization") != "Bearer "+token(p.tokens.Load()) {
		fault(w, http.StatusNotFound, "404.001.03", "Invalid Access Token")
		return
	}
	p.mux.ServeHTTP(w, r)
}

func answer(w http.ResponseWriter, status int, body any) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(body) // the caller is gone when this fails
}

func fault(w http.ResponseWriter, status int, code, words string) {
	answer(w, status, map[string]string{"requestId": "1-1-1", "errorCode": code, "errorMessage": words})
}

func (p *Provider) process(w http.ResponseWriter, r *http.Request) {
	var body struct{ BusinessShortCode, Password, Timestamp, Amount, PhoneNumber, CallBackURL string }
	err := json.NewDecoder(r.Body).Decode(&body)
	amount, amountErr := strconv.ParseInt(body.Amount, 10, 64)
	if err != nil || amountErr != nil || amount < 1 || body.BusinessShortCode == "" || body.Password == "" || body.Timestamp == "" || body.CallBackURL == "" {
		fault(w, http.StatusBadRequest, "400.002.02", "Bad Request")
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	due, delay := p.next(r)
	made := &push{id: p.nextID(), phone: body.PhoneNumber, callback: body.CallBackURL, amount: amount, fault: due}
	switch made.fault {
	case Broken:
		fault(w, http.StatusInternalServerError, "500.001.1000", "System error")
		return
	case Busy:
		w.Header().Set("Retry-After", "1")
		fault(w, http.StatusTooManyRequests, "500.003.02", "Spike arrest")
		return
	}
	p.pushes = append(p.pushes, made)
	switch {
	case made.fault != Pending && made.fault != Expired:
		p.answer(made)
	case delay > 0:
		p.settleAfter(made, delay)
	}
	switch made.fault {
	case Pending, Expired, Late, Lost:
	case Double:
		p.callBack(made, 2)
	default:
		p.callBack(made, 1)
	}
	if made.fault == AnswerLost {
		if connection, _, err := w.(http.Hijacker).Hijack(); err == nil {
			_ = connection.Close()
		}
		return
	}
	answer(w, http.StatusOK, map[string]string{
		"MerchantRequestID": "merchant-" + made.id, "CheckoutRequestID": made.id, "ResponseCode": "0",
		"ResponseDescription": "Success. Request accepted for processing",
	})
}

func (p *Provider) query(w http.ResponseWriter, r *http.Request) {
	var body struct{ CheckoutRequestID string }
	err := json.NewDecoder(r.Body).Decode(&body)
	p.mu.Lock()
	defer p.mu.Unlock()
	switch s := p.find(body.CheckoutRequestID); {
	case err != nil || s == nil:
		fault(w, http.StatusInternalServerError, "500.001.1001", "The transaction does not exist")
	case s.result == "":
		fault(w, http.StatusInternalServerError, "500.001.1001", "The transaction is being processed")
	default:
		answer(w, http.StatusOK, map[string]string{
			"ResponseCode": "0", "CheckoutRequestID": s.id, "MerchantRequestID": "merchant-" + s.id, "ResultCode": s.result, "ResultDesc": "",
		})
	}
}

// callBack says what the customer answered; again while that is not taken, at most five times. The caller holds the lock.
func (p *Provider) callBack(s *push, times int) {
	id, result := s.id, s.result
	switch s.fault {
	case Contradicts:
		result = "0"
	case Wrong:
		id = "ws_CO_of-another"
	}
	code, _ := strconv.Atoi(result)
	said := map[string]any{"MerchantRequestID": "merchant-" + id, "CheckoutRequestID": id, "ResultCode": code, "ResultDesc": ""}
	if code == 0 {
		said["CallbackMetadata"] = map[string]any{"Item": []map[string]any{
			{"Name": "Amount", "Value": s.amount}, {"Name": "MpesaReceiptNumber", "Value": "R" + s.id}, {"Name": "PhoneNumber", "Value": s.phone},
		}}
	}
	text, err := json.Marshal(map[string]any{"Body": map[string]any{"stkCallback": said}})
	if err != nil {
		return
	}
	url := s.callback
	p.pending.Go(func() {
		for range times {
			for range 5 {
				if p.post(url, text) {
					break
				}
				select {
				case <-p.closed:
					return
				case <-time.After(20 * time.Millisecond):
				}
			}
		}
	})
}

func (p *Provider) post(url string, body []byte) bool {
	response, err := p.client.Post(url, "application/json", bytes.NewReader(body))
	if err != nil {
		return false
	}
	_ = response.Body.Close()
	return response.StatusCode/100 == 2
}
