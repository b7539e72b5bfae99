package samplesim

import (
	"encoding/json"
	"errors"
	"net/http"
	"strconv"
	"time"
)

type object = map[string]any

func failure(status int, code string) (int, any) { return status, object{"error": code} }

// Handler serves the provider's API.
func (p *Provider) Handler() http.Handler {
	mux := http.NewServeMux()
	for pattern, serve := range map[string]func(*http.Request) (status int, body any){
		"POST /transactions":            p.send,
		"GET /transactions/{key}":       p.find,
		"POST /transactions/{key}/stop": p.stop,
		"POST /batches":                 p.sendBatch,
		"GET /batches/{id}":             p.findBatch,
		"GET /wallets/{phone}":          findWallet,
		"GET /balance":                  p.balance,
		"GET /statement":                p.statement,
	} {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			p.mu.Lock()
			defer p.mu.Unlock()
			status, body := serve(r)
			w.Header().Set("Content-Type", "application/json")
			w.WriteHeader(status)
			_ = json.NewEncoder(w).Encode(body) // The caller is gone if this fails.
		})
	}
	return mux
}

func (p *Provider) send(r *http.Request) (int, any) {
	var order Order
	if json.NewDecoder(r.Body).Decode(&order) != nil {
		return failure(http.StatusBadRequest, "INVALID_REQUEST")
	}
	if p.transactions[order.Key] != nil {
		return failure(http.StatusConflict, "DUPLICATE")
	}
	return respond(p.execute(order), order)
}

// respond loses the response if one of the orders asks for that.
func respond(body any, orders ...Order) (int, any) {
	for _, order := range orders {
		if ending(order.Phone) == "0004" {
			return failure(http.StatusGatewayTimeout, "TIMEOUT")
		}
	}
	return http.StatusOK, body
}

func (p *Provider) find(r *http.Request) (int, any) {
	if t := p.transactions[r.PathValue("key")]; t != nil {
		return http.StatusOK, t
	}
	return failure(http.StatusNotFound, "NOT_FOUND")
}

func (p *Provider) stop(r *http.Request) (int, any) {
	if t := p.transactions[r.PathValue("key")]; t != nil {
		p.end(t, "STOPPED")
	}
	return p.find(r)
}

func (p *Provider) sendBatch(r *http.Request) (int, any) {
	var batch struct {
		ID     string
		Orders []Order
	}
	if json.NewDecoder(r.Body).Decode(&batch) != nil {
		return failure(http.StatusBadRequest, "INVALID_REQUEST")
	}
	if p.batches[batch.ID] != nil {
		return failure(http.StatusConflict, "DUPLICATE")
	}
	for _, order := range batch.Orders {
		p.batches[batch.ID] = append(p.batches[batch.ID], p.execute(order))
	}
	return respond(object{"id": batch.ID}, batch.Orders...)
}

func (p *Provider) findBatch(r *http.Request) (int, any) {
	if rows := p.batches[r.PathValue("id")]; rows != nil {
		return http.StatusOK, object{"transactions": rows}
	}
	return failure(http.StatusNotFound, "NOT_FOUND")
}

func findWallet(r *http.Request) (int, any) {
	if ending(r.PathValue("phone")) == "0001" {
		return failure(http.StatusNotFound, "NOT_FOUND")
	}
	return http.StatusOK, object{"name": "Wanjiku Kamau"}
}

func (p *Provider) balance(*http.Request) (int, any) {
	return http.StatusOK, object{"amount": p.float.Decimal(), "currency": p.float.Currency}
}

const pageSize = 50

// statement returns a page of the successful transactions of a period. next is absent on the last page.
func (p *Provider) statement(r *http.Request) (int, any) {
	from, fromErr := time.Parse(time.RFC3339, r.FormValue("from"))
	to, toErr := time.Parse(time.RFC3339, r.FormValue("to"))
	if errors.Join(fromErr, toErr) != nil {
		return failure(http.StatusBadRequest, "INVALID_REQUEST")
	}
	first, _ := strconv.Atoi(r.FormValue("after")) // The first page has none.
	rows := []*Transaction{}
	for i, t := range p.booked {
		if i < first || t.bookedAt.Before(from) || !t.bookedAt.Before(to) {
			continue
		}
		if len(rows) == pageSize {
			return http.StatusOK, object{"transactions": rows, "next": strconv.Itoa(i)}
		}
		rows = append(rows, t)
	}
	return http.StatusOK, object{"transactions": rows}
}
