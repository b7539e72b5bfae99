//go:build integration || slow

package histories

import (
	"encoding/json"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"time"
)

const openingBalance cents = 10_000_00

// openingOf is zero for the suspense account, which has only the money of its open items.
func openingOf(account string) cents {
	if account == suspense {
		return 0
	}
	return openingBalance
}

// The standings of an account.
const (
	open   = "OPEN"
	frozen = "FROZEN"
	closed = "CLOSED"
)

// entry is a hold, a release or a posting that an account system has executed.
type entry struct {
	Reference string    `json:"reference"`
	Operation string    `json:"operation"`
	Account   string    `json:"account"`
	Amount    cents     `json:"amount"`
	Currency  string    `json:"currency"`
	Direction string    `json:"direction,omitempty"`
	Hold      string    `json:"hold,omitempty"`
	Retryable bool      `json:"retryable,omitempty"`
	At        time.Time `json:"at"`
}

// change is what the entry has added to its account's balance.
func (e entry) change() cents {
	return map[string]cents{"CREDIT": e.Amount, "DEBIT": -e.Amount}[e.Direction]
}

// core is a tenant's account system. It keeps the account system contract, and its own books.
type core struct {
	mu        sync.Mutex
	standings map[string]string // by account
	aliases   map[string]string // accounts by phone number
	entries   []entry
	holds     map[string]entry  // the open ones, by reference
	rejected  map[string]string // codes by reference
	// stalled has the requests that it has not executed during an outage.
	stalled []entry
	// withdrawn is the cash that each customer has taken out, of which the hub knows nothing.
	withdrawn map[string]cents
	// hidesFunds lets a planted bug show each account as empty.
	hidesFunds bool
	// losesResponse makes it execute the next write without responding.
	losesResponse bool
	// stalls makes it fail each write, without executing it.
	stalls bool
	// tamper lets a planted bug replace an entry.
	tamper func(entry) []entry
}

func newCore(accounts ...string) *core {
	c := &core{standings: map[string]string{}, aliases: map[string]string{}, holds: map[string]entry{}, rejected: map[string]string{}}
	c.withdrawn = map[string]cents{}
	c.tamper = func(e entry) []entry { return []entry{e} }
	for _, account := range accounts {
		c.standings[account] = open
		if phone := firstPhones[account]; phone != "" {
			c.aliases[phone] = account
		}
	}
	return c
}

func (c *core) with(do func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	do()
}

func respond(w http.ResponseWriter, status int, body any) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(body) // a hub that has hung up queries again
}

func (c *core) handler() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /health", func(http.ResponseWriter, *http.Request) {})
	mux.HandleFunc("GET /parties", func(w http.ResponseWriter, r *http.Request) {
		account := r.FormValue("id")
		if r.FormValue("type") != "ACCOUNT_ID" {
			account = c.aliases[account]
		}
		c.showAccount(w, account, "PARTY_NOT_FOUND")
	})
	mux.HandleFunc("GET /accounts/{account}", func(w http.ResponseWriter, r *http.Request) {
		c.showAccount(w, r.PathValue("account"), "ACCOUNT_NOT_FOUND")
	})
	mux.HandleFunc("GET /accounts/{account}/statement", c.showStatement)
	mux.HandleFunc("GET /holds", func(w http.ResponseWriter, _ *http.Request) {
		respond(w, http.StatusNotFound, object{"code": "UNSUPPORTED"})
	})
	mux.HandleFunc("GET /operations", func(w http.ResponseWriter, r *http.Request) {
		if e, found := c.find(r.FormValue("reference")); found {
			respond(w, http.StatusOK, e)
			return
		}
		respond(w, http.StatusNotFound, object{"code": "OPERATION_NOT_FOUND"})
	})
	mux.HandleFunc("POST /{kind}", c.write)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { c.with(func() { mux.ServeHTTP(w, r) }) })
}

func (c *core) find(reference string) (entry, bool) {
	i := slices.IndexFunc(c.entries, func(e entry) bool { return e.Reference == reference })
	if i < 0 {
		return entry{}, false
	}
	return c.entries[i], true
}

func (c *core) showAccount(w http.ResponseWriter, account, missing string) {
	if c.standings[account] == "" {
		respond(w, http.StatusNotFound, object{"code": missing})
		return
	}
	available := c.available(account)
	if c.hidesFunds {
		available = 0
	}
	respond(w, http.StatusOK, object{
		"account": account, "name": account, "currency": currencyOf(account), "status": c.standings[account],
		"balance": c.balance(account), "available": available, "attributes": accountAttributes[account],
	})
}

func (c *core) balance(account string) cents {
	balance := openingOf(account) - c.withdrawn[account]
	for _, e := range c.entries {
		if e.Account == account {
			balance += e.change()
		}
	}
	return balance
}

func (c *core) available(account string) cents {
	available := c.balance(account)
	for _, hold := range c.holds {
		if hold.Account == account {
			available -= hold.Amount
		}
	}
	return available
}

func (c *core) showStatement(w http.ResponseWriter, r *http.Request) {
	after, _ := strconv.Atoi(r.FormValue("after")) // without it the statement begins at its first line
	lines, balance := []object{}, openingOf(r.PathValue("account"))-c.withdrawn[r.PathValue("account")]
	for i, e := range c.entries {
		if e.Account != r.PathValue("account") || e.change() == 0 {
			continue
		}
		balance += e.change()
		if i+1 > after {
			lines = append(lines, object{
				"sequence": i + 1, "at": e.At, "reference": e.Reference, "operation": e.Operation, "amount": e.change(), "balance": balance,
			})
		}
	}
	respond(w, http.StatusOK, object{"currency": currencyOf(r.PathValue("account")), "lines": lines, "more": false})
}

func (c *core) write(w http.ResponseWriter, r *http.Request) {
	var e entry
	if err := json.NewDecoder(r.Body).Decode(&e); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	if c.stalls {
		c.stalled = append(c.stalled, e)
		w.WriteHeader(http.StatusBadGateway)
		return
	}
	code := c.execute(e)
	if c.losesResponse {
		c.losesResponse = false
		panic(http.ErrAbortHandler)
	}
	if code != "" {
		respond(w, http.StatusUnprocessableEntity, object{"code": code})
		return
	}
	e, _ = c.find(e.Reference)
	respond(w, http.StatusOK, e)
}

// execute returns the code of a rejection, or "". Only a customer who has spent its money has too little, so most wrong debits show in
// the books.
func (c *core) execute(e entry) string {
	if first, repeated := c.find(e.Reference); repeated {
		if e.At = first.At; e != first {
			return "REFERENCE_CONFLICT"
		}
		return ""
	}
	code := c.rejected[e.Reference]
	_, isHeld := c.holds[e.Hold]
	switch {
	case code != "", isHeld:
	case e.Hold != "":
		code = "HOLD_NOT_FOUND"
	case c.standings[e.Account] == "":
		code = "ACCOUNT_NOT_FOUND"
	case c.standings[e.Account] != open:
		code = "ACCOUNT_" + c.standings[e.Account]
	case e.Currency != currencyOf(e.Account):
		code = "CURRENCY_MISMATCH"
	case e.Direction != "CREDIT" && e.Amount > c.available(e.Account):
		code = "INSUFFICIENT_FUNDS"
	}
	if code != "" {
		if !e.Retryable {
			c.rejected[e.Reference] = code
		}
		return code
	}
	e.At = time.Now().UTC()
	c.entries = append(c.entries, c.tamper(e)...)
	delete(c.holds, e.Hold)
	if e.Direction == "" && e.Hold == "" {
		c.holds[e.Reference] = e
	}
	return ""
}
