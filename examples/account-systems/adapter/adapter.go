// Package adapter puts payhub's credit-only contract in front of three account systems. It keeps no state and never calls payhub.
package adapter

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"net/http"
	"net/url"
	"time"
)

// Payment is a credit, or the check before it.
type Payment struct {
	Reference, Account, Amount, Currency string
	Instruction                          struct {
		Payer struct{ PartyIdentifier string }
	}
	// CustomData is the caller's own. It is nil without the setting sendCustomData.
	CustomData *[]struct {
		Key   string
		Value json.RawMessage
	}
	// TransactionID is the same in a payment's validation and its credit.
	TransactionID string `json:"-"`
	// Receipt is the provider's.
	Receipt string `json:"-"`
}

// Holder is what a system knows of an account.
type Holder struct {
	Name       string
	Attributes map[string]string
}

// Rejection is an error with a code of the contract. Return one only if nothing was posted.
type Rejection string

// Error returns the code.
func (r Rejection) Error() string { return string(r) }

// System is one account system.
type System interface {
	// Validate gets no amount for a lookup.
	Validate(ctx context.Context, p Payment) (Holder, error)
	// Confirm must send its request once. Any error but a Rejection is an unknown outcome, which an operator settles in payhub.
	Confirm(ctx context.Context, p Payment) error
}

// HealthChecker is a System with a health check of its own. Any other must call its system in Validate, which then serves as one.
type HealthChecker interface {
	// Health must call the system. After an outage, payhub risks a credit as soon as it returns nil.
	Health(ctx context.Context) error
}

type object = map[string]any

// Handler serves the contract for a system whose accounts are in one currency.
func Handler(system System, currency string) http.Handler {
	validate := func(r *http.Request, p Payment) (object, error) {
		holder, err := system.Validate(r.Context(), p)
		account := object{"account": p.Account, "name": holder.Name, "currency": currency, "status": "OPEN"}
		if len(holder.Attributes) > 0 {
			account["attributes"] = holder.Attributes
		}
		return account, err
	}
	mux := http.NewServeMux()
	mux.Handle("GET /health", route(func(r *http.Request, _ Payment) (object, error) { return object{}, checkHealth(r.Context(), system) }))
	mux.Handle("POST /validations", route(validate))
	mux.Handle("GET /accounts/{account}", route(func(r *http.Request, p Payment) (object, error) {
		p.Account = r.PathValue("account")
		return validate(r, p)
	}))
	mux.Handle("GET /parties", route(func(r *http.Request, p Payment) (object, error) {
		p.Account = r.FormValue("id")
		account, err := validate(r, p)
		if errors.Is(err, notFound) {
			err = Rejection("PARTY_NOT_FOUND")
		}
		return account, err
	}))
	mux.Handle("POST /postings", route(func(r *http.Request, p Payment) (_ object, err error) {
		if p.Receipt, err = url.PathUnescape(r.Header.Get("Payhub-Receipt")); err != nil {
			return nil, err
		}
		err = system.Confirm(r.Context(), p)
		return object{"reference": p.Reference, "account": p.Account, "amount": p.Amount, "currency": p.Currency, "at": time.Now()}, err
	}))
	return mux
}

// route decodes the body of a POST, and turns an error into the contract's response.
func route(serve func(*http.Request, Payment) (object, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		p := Payment{TransactionID: r.Header.Get("Payhub-Transaction-Id")}
		rejected := http.StatusNotFound
		if r.Method == http.MethodPost {
			rejected = http.StatusUnprocessableEntity
			if err := json.NewDecoder(http.MaxBytesReader(w, r.Body, 1<<16)).Decode(&p); err != nil {
				http.Error(w, err.Error(), http.StatusBadRequest)
				return
			}
		}
		body, err := serve(r, p)
		var status int
		if code, isRejection := errors.AsType[Rejection](err); isRejection {
			status, body = rejected, object{"code": code}
		} else if err != nil {
			slog.Warn("the account system gave no valid response", "route", r.Pattern, "error", err,
				"transactionId", r.Header.Get("Payhub-Transaction-Id"), "traceparent", r.Header.Get("traceparent"))
			status, body = http.StatusBadGateway, object{"code": "UNKNOWN"}
		}
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(cmp.Or(status, http.StatusOK))
		_ = json.NewEncoder(w).Encode(body) // payhub treats a lost response as an unknown outcome
	}
}
