package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"time"
)

const capabilities = `{
	"operations": ["payout", "collect"], "idempotent": true, "partyLookup": true, "balance": true, "statement": true,
	"requires": {"payout": ["name", "bankCode"], "refund": []}, "bankCodes": "NG-CBN"}`

type adapter struct {
	bank bank
	hub  hub
}

// operation is the body of payhub's PUT.
type operation struct {
	Kind           string
	ShortReference string
	Party          struct{ PartyIDType, PartyIdentifier string }
	Name           string
	BankCode       string
	Description    string
	Amount         money
	Deadline       time.Time
	Refunds        struct{ ProviderReference string }
}

func (a *adapter) contract() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("GET /capabilities", respond(func(*http.Request) (json.RawMessage, error) { return []byte(capabilities), nil }))
	mux.Handle("PUT /operations/{reference}", respond(a.send))
	mux.Handle("GET /operations/{reference}", respond(a.query))
	mux.Handle("GET /parties", respond(a.lookUp))
	mux.Handle("GET /balance", respond(a.balance))
	mux.Handle("GET /statement", respond(a.statement))
	return mux
}

// respond turns every error into a 502, which payhub takes for an unknown outcome.
func respond[T any](handle func(*http.Request) (T, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		result, err := handle(r)
		if err != nil {
			slog.Warn("request failed", "route", r.Pattern, "reference", r.PathValue("reference"), "error", err)
			w.WriteHeader(http.StatusBadGateway)
			if refusal, ok := errors.AsType[bankError](err); ok { // Callers read the reason, and other errors may name an address.
				_ = json.NewEncoder(w).Encode(map[string]string{"reason": refusal.Error()})
			}
			return
		}
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(result) // If the response is lost, payhub asks again.
	}
}

func (a *adapter) send(r *http.Request) (outcome, error) {
	var op operation
	if err := json.NewDecoder(r.Body).Decode(&op); err != nil {
		return outcome{}, fmt.Errorf("read the operation: %w", err)
	}
	units, err := op.Amount.minor()
	if err != nil {
		return outcome{State: "rejected", Reason: err.Error()}, nil
	}
	ctx, cancel := context.WithDeadline(r.Context(), op.Deadline)
	defer cancel()

	body := map[string]any{"reference": op.ShortReference, "amount": units, "currency": op.Amount.Currency, "reason": op.Description}
	switch {
	case op.Refunds.ProviderReference != "":
		body["transaction"] = op.Refunds.ProviderReference
		return a.create(ctx, "/refund", op.ShortReference, body)
	case op.Kind == "collect" && op.Party.PartyIDType == "EMAIL":
		body["email"] = op.Party.PartyIdentifier
		return a.create(ctx, "/checkout", op.ShortReference, body)
	case op.Kind == "payout" && op.Party.PartyIDType == "ACCOUNT_ID":
		return a.pay(ctx, op, body)
	}
	return wrongPartyType, nil
}

// pay registers the recipient each time, which spares the adapter a table of them.
func (a *adapter) pay(ctx context.Context, op operation, body map[string]any) (outcome, error) {
	account := map[string]string{"name": op.Name, "account_number": op.Party.PartyIdentifier, "bank_code": op.BankCode}
	var recipient struct{ ID string }
	err := a.bank.call(ctx, http.MethodPost, "/recipient", account, &recipient)
	if refusal, ok := refusals[codeOf(err)]; ok {
		return a.confirm(ctx, op.ShortReference, refusal)
	}
	if err != nil {
		return outcome{State: "notSent", Reason: err.Error()}, nil
	}
	body["recipient"] = recipient.ID
	return a.create(ctx, "/transfer", op.ShortReference, body)
}

// create makes the only request that can move money.
func (a *adapter) create(ctx context.Context, path, reference string, body map[string]any) (outcome, error) {
	if ctx.Err() != nil {
		return outcome{State: "notSent", Reason: "the deadline has passed"}, nil
	}
	var t transaction
	err := a.bank.call(ctx, http.MethodPost, path, body, &t)
	if codeOf(err) == "duplicate_reference" {
		t, err = a.verify(ctx, reference)
	} else if refusal, ok := refusals[codeOf(err)]; ok {
		return a.confirm(ctx, reference, refusal)
	}
	if err != nil {
		return outcome{}, err
	}
	return t.outcome()
}

// confirm lets a rejection stand only if no earlier PUT has been executed. The bank may check the account or the float before
// the reference, and either can have changed since then.
func (a *adapter) confirm(ctx context.Context, reference string, refusal outcome) (outcome, error) {
	if refusal.State != "rejected" {
		return refusal, nil
	}
	return a.outcomeOr(ctx, reference, refusal)
}

func (a *adapter) query(r *http.Request) (outcome, error) {
	reference := r.Header.Get("Payhub-Short-Reference")
	if reference == "" {
		return outcome{}, errors.New("the query has no Payhub-Short-Reference")
	}
	return a.outcomeOr(r.Context(), reference, outcome{State: "none"})
}

// outcomeOr returns the outcome of a transaction, or absent if the bank says that it has none.
func (a *adapter) outcomeOr(ctx context.Context, reference string, absent outcome) (outcome, error) {
	t, err := a.verify(ctx, reference)
	if codeOf(err) == "transaction_not_found" {
		return absent, nil
	}
	if err != nil {
		return outcome{}, err
	}
	return t.outcome()
}

func (a *adapter) verify(ctx context.Context, reference string) (transaction, error) {
	var t transaction
	err := a.bank.call(ctx, http.MethodGet, "/verify/"+url.PathEscape(reference), nil, &t)
	return t, err
}

func (a *adapter) lookUp(r *http.Request) (outcome, error) {
	if r.FormValue("type") == "EMAIL" {
		return outcome{State: "done"}, nil // Anyone can pay at the checkout.
	}
	if r.FormValue("type") != "ACCOUNT_ID" {
		return wrongPartyType, nil
	}
	query := url.Values{"account_number": {r.FormValue("id")}, "bank_code": {r.FormValue("bankCode")}}
	var account struct{ Name string }
	err := a.bank.call(r.Context(), http.MethodGet, "/resolve?"+query.Encode(), nil, &account)
	if refusal := refusals[codeOf(err)]; refusal.State == "rejected" {
		return refusal, nil
	}
	if err != nil {
		return outcome{}, err
	}
	return outcome{State: "done", Name: account.Name}, nil
}
