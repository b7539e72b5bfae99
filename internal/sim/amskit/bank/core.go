package bank

import (
	"fmt"
	"math/big"
	"slices"
	"sync"
	"time"
)

// Account is a customer's account.
type Account struct {
	Account   string `json:"account"`
	Name      string `json:"name"`
	MSISDN    string `json:"msisdn"`
	Currency  string `json:"currency"`
	Status    string `json:"status"`
	Balance   string `json:"balance"`
	Available string `json:"available"`
}

// Operation is a hold, posting or release.
type Operation struct {
	Reference string `json:"reference"`
	Operation string `json:"operation"`
	Account   string `json:"account"`
	Amount    string `json:"amount"`
	Currency  string `json:"currency"`
	Direction string `json:"direction,omitempty"`
	Hold      string `json:"hold,omitempty"`
	Retryable bool   `json:"retryable,omitempty"`
}

// Receipt is an executed operation.
type Receipt struct {
	Operation
	At time.Time `json:"at"`
}

// Statement is a page of an account's postings.
type Statement struct {
	Currency string `json:"currency"`
	Lines    []Line `json:"lines"`
	More     bool   `json:"more"`
}

// Line is one posting.
type Line struct {
	Sequence  int       `json:"sequence"`
	At        time.Time `json:"at"`
	Reference string    `json:"reference"`
	Operation string    `json:"operation"`
	Amount    string    `json:"amount"`
	Balance   string    `json:"balance"`
}

// result is the stored outcome of a reference.
type result struct {
	receipt   Receipt
	rejection *Rejection
}

// Core is a bank in memory. It forgets everything when the process ends.
type Core struct {
	mu       sync.Mutex
	accounts map[string]*Account
	lines    map[string][]Line
	results  map[string]result
	holds    []Receipt
}

// NewCore returns a bank without accounts.
func NewCore() *Core {
	return &Core{accounts: map[string]*Account{}, lines: map[string][]Line{}, results: map[string]result{}}
}

// once executes a reference at most once. In a real core, store the result in the same transaction as the posting, under a
// unique index on the reference.
func (c *Core) once(o Operation, execute func(*Account, Receipt) *Rejection) (Receipt, error) {
	if amount, ok := new(big.Rat).SetString(o.Amount); !ok || amount.Sign() <= 0 {
		return Receipt{}, fmt.Errorf("amount %q is not a positive decimal", o.Amount)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	r, seen := c.results[o.Reference]
	if !seen {
		r.receipt = Receipt{o, time.Now().UTC()}
		if r.rejection = check(c.accounts[o.Account], o); r.rejection == nil {
			r.rejection = execute(c.accounts[o.Account], r.receipt)
		}
		if r.rejection == nil || !o.Retryable {
			c.results[o.Reference] = r
		}
	}
	switch {
	case r.receipt.Operation != o:
		return Receipt{}, &Rejection{"REFERENCE_CONFLICT", "the reference belongs to another operation"}
	case r.rejection != nil:
		return Receipt{}, r.rejection
	}
	return r.receipt, nil
}

func check(a *Account, o Operation) *Rejection {
	switch {
	case a == nil:
		return &Rejection{"ACCOUNT_NOT_FOUND", "no such account"}
	case a.Status != "OPEN":
		return &Rejection{"ACCOUNT_" + a.Status, "the account is " + a.Status}
	case a.Currency != o.Currency:
		return &Rejection{"CURRENCY_MISMATCH", "the account is in " + a.Currency}
	}
	return nil
}

// Hold reserves an amount.
func (c *Core) Hold(o Operation) (Receipt, error) {
	return c.once(o, func(a *Account, r Receipt) *Rejection {
		rejection := reserve(a, o.Amount)
		if rejection == nil {
			c.holds = append(c.holds, r)
		}
		return rejection
	})
}

// Release ends a hold without a posting.
func (c *Core) Release(o Operation) (Receipt, error) {
	return c.once(o, func(a *Account, _ Receipt) *Rejection {
		rejection := c.endHold(o.Hold)
		if rejection == nil {
			a.Available = add(a.Available, o.Amount)
		}
		return rejection
	})
}

// Post debits or credits an account.
func (c *Core) Post(o Operation) (Receipt, error) {
	return c.once(o, func(a *Account, r Receipt) (rejection *Rejection) {
		change := "-" + o.Amount
		switch {
		case o.Direction == "CREDIT":
			change, a.Available = o.Amount, add(a.Available, o.Amount)
		case o.Hold != "":
			rejection = c.endHold(o.Hold)
		default:
			rejection = reserve(a, o.Amount)
		}
		if rejection == nil {
			a.Balance = add(a.Balance, change)
			c.lines[a.Account] = append(c.lines[a.Account], Line{len(c.lines[a.Account]) + 1, r.At, o.Reference, o.Operation, change, a.Balance})
		}
		return rejection
	})
}

func reserve(a *Account, amount string) *Rejection {
	rest := add(a.Available, "-"+amount)
	if rest[0] == '-' {
		return &Rejection{"INSUFFICIENT_FUNDS", "the available balance is too low"}
	}
	a.Available = rest
	return nil
}

func (c *Core) endHold(reference string) *Rejection {
	i := slices.IndexFunc(c.holds, func(h Receipt) bool { return h.Reference == reference })
	if i < 0 {
		return &Rejection{"HOLD_NOT_FOUND", "no such open hold"}
	}
	c.holds = slices.Delete(c.holds, i, i+1)
	return nil
}

// add sums two decimals exactly. No currency has more than four decimal places.
func add(a, b string) string {
	var x, y big.Rat
	x.SetString(a)
	y.SetString(b)
	return x.Add(&x, &y).FloatString(4)
}

// Find returns the receipt of an executed operation.
func (c *Core) Find(reference string) (Receipt, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if r, seen := c.results[reference]; seen && r.rejection == nil {
		return r.receipt, nil
	}
	return Receipt{}, &Rejection{"OPERATION_NOT_FOUND", "nothing was executed under this reference"}
}

// Party finds the account of an alias.
func (c *Core) Party(kind, id string) (Account, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, a := range c.accounts {
		if kind == "MSISDN" && a.MSISDN == id {
			return *a, nil
		}
	}
	return Account{}, &Rejection{"PARTY_NOT_FOUND", "no account has this alias"}
}

// Account reads an account.
func (c *Core) Account(id string) (Account, error) { return c.withAccount(id, func(*Account) {}) }

// Statement lists the postings after a sequence number.
func (c *Core) Statement(id string, after, limit int) (s Statement, err error) {
	_, err = c.withAccount(id, func(a *Account) {
		rest := c.lines[id][min(after, len(c.lines[id])):]
		s = Statement{a.Currency, append([]Line{}, rest[:min(limit, len(rest))]...), len(rest) > limit}
	})
	return s, err
}

// Holds lists the open holds that were placed before a time.
func (c *Core) Holds(before time.Time, limit int) ([]Receipt, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	old := slices.DeleteFunc(append([]Receipt{}, c.holds...), func(h Receipt) bool { return !h.At.Before(before) })
	return old[:min(limit, len(old))], nil
}

// Open opens a test account.
func (c *Core) Open(id string, a Account) (Account, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	a.Account, a.Status, a.Available = id, "OPEN", a.Balance
	c.accounts[id] = &a
	return a, nil
}

// SetStatus freezes, unfreezes or closes a test account.
func (c *Core) SetStatus(id, status string) (Account, error) {
	return c.withAccount(id, func(a *Account) { a.Status = status })
}

func (c *Core) withAccount(id string, use func(*Account)) (Account, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	a := c.accounts[id]
	if a == nil {
		return Account{}, &Rejection{"ACCOUNT_NOT_FOUND", "no such account"}
	}
	use(a)
	return *a, nil
}
