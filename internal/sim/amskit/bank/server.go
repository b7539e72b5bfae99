// Package bank is a sample adapter for payhub's account system contract (openapi.yaml).
//
// server.go serves the contract. core.go is a bank in memory, which stores each reference. remote.go stores nothing, and calls a core.
package bank

import (
	"encoding/json"
	"errors"
	"log/slog"
	"net/http"
	"strconv"
	"time"
)

// Rejection is an error with a code of the contract. Return one only if nothing was posted. Any other error becomes HTTP 500,
// which payhub treats as an unknown outcome.
type Rejection struct {
	Code    string `json:"code"`
	Message string `json:"message"`
}

// Error returns the code and the message.
func (r *Rejection) Error() string { return r.Code + ": " + r.Message }

// ErrBusy reports that the core limits the rate of requests. The outcome of a write stays unknown.
var ErrBusy = errors.New("the core limits the rate of requests")

// System is what the contract needs from a core. [Core] documents each method.
type System interface {
	Hold(Operation) (Receipt, error)
	Release(Operation) (Receipt, error)
	Post(Operation) (Receipt, error)
	Find(reference string) (Receipt, error)
	Party(kind, id string) (Account, error)
	Account(id string) (Account, error)
	Statement(id string, after, limit int) (Statement, error)
	Holds(before time.Time, limit int) ([]Receipt, error)
	Open(id string, a Account) (Account, error)
	SetStatus(id, status string) (Account, error)
}

// Handler serves the contract. With sandbox it also serves the routes that open test accounts.
func Handler(core System, sandbox bool) http.Handler {
	mux := http.NewServeMux()
	handle := func(pattern string, serve func(*http.Request) (any, error)) {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			body, err := serve(r)
			respond(w, r, body, err)
		})
	}
	handle("GET /health", func(*http.Request) (any, error) { return struct{}{}, health(core) })
	handle("GET /parties", func(r *http.Request) (any, error) { return core.Party(r.FormValue("type"), r.FormValue("id")) })
	handle("GET /accounts/{account}", func(r *http.Request) (any, error) { return core.Account(r.PathValue("account")) })
	handle("GET /accounts/{account}/statement", func(r *http.Request) (any, error) {
		return core.Statement(r.PathValue("account"), number(r, "after"), number(r, "limit"))
	})
	handle("GET /operations", func(r *http.Request) (any, error) { return core.Find(r.FormValue("reference")) })
	handle("GET /holds", func(r *http.Request) (any, error) {
		before, err := time.Parse(time.RFC3339, r.FormValue("before"))
		if err != nil {
			return nil, err
		}
		holds, err := core.Holds(before, number(r, "limit"))
		return map[string]any{"holds": holds}, err
	})
	handle("POST /validations", withBody(func(_ string, o Operation) (Account, error) { return core.Account(o.Account) }))
	handle("POST /holds", withBody(func(_ string, o Operation) (Receipt, error) { return core.Hold(o) }))
	handle("POST /postings", withBody(func(_ string, o Operation) (Receipt, error) { return core.Post(o) }))
	handle("POST /releases", withBody(func(_ string, o Operation) (Receipt, error) { return core.Release(o) }))
	if sandbox {
		handle("PUT /sandbox/accounts/{account}", withBody(core.Open))
		handle("PUT /sandbox/accounts/{account}/status", withBody(func(id string, a Account) (Account, error) { return core.SetStatus(id, a.Status) }))
	}
	return mux
}

// health reads from the core, because after an outage payhub may risk a credit once it passes. A rejection proves that the core works too.
func health(core System) error {
	_, err := core.Account("health")
	var rejection *Rejection
	if errors.As(err, &rejection) {
		return nil
	}
	return err
}

// withBody decodes the JSON body, and passes it on with the account in the path.
func withBody[In, Out any](serve func(account string, body In) (Out, error)) func(*http.Request) (any, error) {
	return func(r *http.Request) (any, error) {
		var body In
		if err := json.NewDecoder(http.MaxBytesReader(nil, r.Body, 1<<16)).Decode(&body); err != nil {
			return nil, err
		}
		return serve(r.PathValue("account"), body)
	}
}

// number returns a query parameter, or 0 if it is not a positive number.
func number(r *http.Request, name string) int {
	n, _ := strconv.Atoi(r.FormValue(name))
	return max(n, 0)
}

func respond(w http.ResponseWriter, r *http.Request, body any, err error) {
	status := http.StatusOK
	var rejection *Rejection
	switch {
	case errors.As(err, &rejection) && r.Method == http.MethodPost:
		status, body = http.StatusUnprocessableEntity, rejection
	case rejection != nil:
		status, body = http.StatusNotFound, rejection
	case errors.Is(err, ErrBusy) && r.Method == http.MethodGet: // After a 429 to a write, payhub would send it again.
		status, body = http.StatusTooManyRequests, Rejection{Code: "BUSY"}
	case err != nil:
		slog.Error("request failed", "route", r.Pattern, "error", err)
		status, body = http.StatusInternalServerError, Rejection{Code: "INTERNAL"}
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(body) // payhub queries the outcome of a lost response
}
