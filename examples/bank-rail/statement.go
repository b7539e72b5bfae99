package main

import (
	"fmt"
	"net/http"
	"net/url"
)

type statementPage struct {
	Movements []movement `json:"movements"`
	Next      string     `json:"next,omitzero"`
}

type movement struct {
	Kind              string `json:"kind"`
	ProviderReference string `json:"providerReference,omitzero"`
	Original          string `json:"original,omitzero"`
	Amount            money  `json:"amount"`
}

// movementKinds maps the types of the bank's ledger entries to payhub's kinds.
var movementKinds = map[string]string{"transaction": "payment", "fee": "charge", "reversal": "reversal", "topup": "transfer"}

func (a *adapter) statement(r *http.Request) (statementPage, error) {
	query := url.Values{"from": {r.FormValue("from")}, "to": {r.FormValue("to")}, "cursor": {r.FormValue("after")}}
	var ledger struct {
		Entries []struct {
			Type, ID, Parent, Currency string
			Amount                     int64
		}
		Next string
	}
	if err := a.bank.call(r.Context(), http.MethodGet, "/ledger?"+query.Encode(), nil, &ledger); err != nil {
		return statementPage{}, err
	}
	page := statementPage{Movements: make([]movement, len(ledger.Entries)), Next: ledger.Next}
	for i, e := range ledger.Entries {
		kind, ok := movementKinds[e.Type]
		if !ok {
			return statementPage{}, fmt.Errorf("the bank's ledger has an entry of the unknown type %q", e.Type)
		}
		page.Movements[i] = movement{Kind: kind, ProviderReference: e.ID, Original: e.Parent, Amount: fromMinor(e.Amount, e.Currency)}
	}
	return page, nil
}

func (a *adapter) balance(r *http.Request) (money, error) {
	var float struct {
		Balance  int64
		Currency string
	}
	if err := a.bank.call(r.Context(), http.MethodGet, "/balance", nil, &float); err != nil {
		return money{}, err
	}
	return fromMinor(float.Balance, float.Currency), nil
}
