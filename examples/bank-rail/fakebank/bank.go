package main

import (
	"cmp"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"strconv"
	"sync"
	"time"
)

const (
	currency     = "USD"
	transferFee  = 25
	returnCharge = 50
	pageSize     = 100
	checkoutTime = 2 * time.Minute
)

// These parties have a fate of their own. Every other account at the bank 058 is paid at once.
const (
	closedAccount        = "99900000002"
	slowAccount          = "99900000003"
	lostAccount          = "99900000004"
	unlistedAccount      = "99900000005"
	returningAccount     = "99900000006"
	returningLessAccount = "99900000007"
	closedPayer          = "broke@mail.example"
)

var validReference = regexp.MustCompile(`^[a-z0-9_-]{16,50}$`)

type bank struct {
	mu           sync.Mutex
	balance      int64
	transactions map[string]*transaction
	ledger       []entry
}

type transaction struct {
	ID          string `json:"id"`
	Reference   string `json:"reference"`
	Status      string `json:"status"`
	Recipient   string `json:"recipient,omitzero"`
	Email       string `json:"email,omitzero"`
	Amount      int64  `json:"amount"`
	Fee         int64  `json:"fee"`
	Currency    string `json:"currency"`
	CheckoutURL string `json:"authorization_url,omitzero"`
	ReversalID  string `json:"reversal_id,omitzero"`
	Reversed    int64  `json:"reversed_amount,omitzero"`
}

type entry struct {
	Type     string    `json:"type"`
	ID       string    `json:"id,omitzero"`
	Parent   string    `json:"parent,omitzero"`
	Amount   int64     `json:"amount"`
	Currency string    `json:"currency"`
	Time     time.Time `json:"time"`
}

func resolve(r *http.Request) (any, string) {
	return account(r.FormValue("bank_code"), r.FormValue("account_number"))
}

func register(r *http.Request) (any, string) {
	var recipient map[string]string
	if err := json.NewDecoder(r.Body).Decode(&recipient); err != nil || recipient["name"] == "" {
		return nil, "invalid_request"
	}
	return account(recipient["bank_code"], recipient["account_number"])
}

func account(bankCode, number string) (any, string) {
	if bankCode != "058" {
		return nil, "account_not_found"
	}
	return map[string]string{"id": number, "name": "ADA OBI"}, ""
}

// read returns the transaction that a request asks for, or the code of an error.
func (b *bank) read(r *http.Request) (*transaction, string) {
	t := &transaction{ID: "TX" + rand.Text()}
	switch err := json.NewDecoder(r.Body).Decode(t); {
	case err != nil, !validReference.MatchString(t.Reference), t.Amount <= 0, t.Currency != currency:
		return nil, "invalid_request"
	case b.transactions[t.Reference] != nil:
		return nil, "duplicate_reference"
	case t.Recipient == closedAccount, t.Email == closedPayer:
		return nil, "account_closed"
	}
	return t, ""
}

func (b *bank) transfer(r *http.Request) (any, string) {
	t, code := b.read(r)
	if code != "" {
		return nil, code
	}
	if t.Amount+transferFee > b.balance {
		return nil, "insufficient_balance"
	}
	t.Status, t.Fee = "pending", transferFee
	b.transactions[t.Reference] = t
	b.book(entry{Type: "transaction", ID: t.ID, Amount: -t.Amount})
	b.book(entry{Type: "fee", Parent: t.ID, Amount: -t.Fee})
	accepted := *t
	if t.Recipient == slowAccount {
		b.after(2*time.Second, func() { t.become("success") })
		return accepted, ""
	}
	t.become("success")
	switch t.Recipient {
	case lostAccount:
		return nil, unavailable
	case unlistedAccount:
		return nil, "switch_error"
	case returningAccount:
		b.after(time.Second, func() { b.reverse(t, t.Amount) })
	case returningLessAccount:
		b.after(time.Second, func() { b.reverse(t, max(t.Amount-returnCharge, 1)) })
	}
	return accepted, ""
}

func (b *bank) reverse(t *transaction, amount int64) {
	t.ReversalID, t.Reversed = "RV"+rand.Text(), amount
	b.book(entry{Type: "reversal", ID: t.ReversalID, Parent: t.ID, Amount: amount})
	t.become("reversed")
}

func (b *bank) checkout(r *http.Request) (any, string) {
	t, code := b.read(r)
	if code != "" {
		return nil, code
	}
	t.Status, t.CheckoutURL = "abandoned", "http://"+r.Host+"/pay/"+t.Reference
	b.transactions[t.Reference] = t
	b.after(checkoutTime, func() {
		if t.Status == "abandoned" {
			t.become("expired")
		}
	})
	return *t, ""
}

// pay is the checkout page. To open it is to pay.
func (b *bank) pay(w http.ResponseWriter, r *http.Request) {
	b.mu.Lock()
	defer b.mu.Unlock()
	t := b.transactions[r.PathValue("reference")]
	if t == nil {
		http.NotFound(w, r)
		return
	}
	if t.Status == "abandoned" {
		b.book(entry{Type: "transaction", ID: t.ID, Amount: t.Amount})
		t.become("success")
	}
	fmt.Fprintln(w, t.Status)
}

func (b *bank) verify(r *http.Request) (any, string) {
	t := b.transactions[r.PathValue("reference")]
	if t == nil {
		return nil, "transaction_not_found"
	}
	return *t, ""
}

func (b *bank) readBalance(*http.Request) (any, string) {
	return map[string]any{"balance": b.balance, "currency": currency}, ""
}

func (b *bank) readLedger(r *http.Request) (any, string) {
	from, fromErr := time.Parse(time.RFC3339, r.FormValue("from"))
	to, toErr := time.Parse(time.RFC3339, r.FormValue("to"))
	cursor, cursorErr := strconv.ParseUint(cmp.Or(r.FormValue("cursor"), "0"), 10, 31)
	if errors.Join(fromErr, toErr, cursorErr) != nil {
		return nil, "invalid_request"
	}
	var entries []entry
	for i := int(cursor); i < len(b.ledger); i++ {
		if len(entries) == pageSize {
			return map[string]any{"entries": entries, "next": strconv.Itoa(i)}, ""
		}
		if e := b.ledger[i]; !e.Time.Before(from) && e.Time.Before(to) {
			entries = append(entries, e)
		}
	}
	return map[string]any{"entries": entries}, ""
}

func (b *bank) book(e entry) {
	e.Currency, e.Time = currency, time.Now()
	b.balance += e.Amount
	b.ledger = append(b.ledger, e)
}

func (b *bank) after(d time.Duration, change func()) {
	time.AfterFunc(d, func() {
		b.mu.Lock()
		defer b.mu.Unlock()
		change()
	})
}

func (t *transaction) become(status string) {
	t.Status = status
	go notify(*t)
}
