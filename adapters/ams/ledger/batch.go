package ledger

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract/money"
)

// batch is what the operations of one transaction share: the writer's statements, the time, and the accounts they have read.
// Accounts are written back once at the end, so that a busy clearing account costs one update per commit, not one per operation.
type batch struct {
	ctx context.Context
	*writer
	now      time.Time
	accounts map[ams.Account]*account
	touched  []*account
	changes  changes
	seq      int64
	// prefetched replaces all queries, unless it is nil.
	prefetched *prefetched
	// found is set by a request whose own reference is in the books.
	found bool
	// reposting is true during a request of [Ledger.Repost].
	reposting bool
}

func newBatch(w *writer, now time.Time) *batch {
	return &batch{writer: w, now: now, accounts: make(map[ams.Account]*account)}
}

// account is a row of accounts. Internal accounts are the institution's own; only customers appear to the outside.
type account struct {
	id       ams.Account
	internal bool
	holder   string
	standing ams.Standing
	balance  money.Amount
	held     money.Amount
	touched  bool
	// read is the row as the batch found it, and needed is how much of what was then available the batch has relied on.
	read   *account
	needed int64
}

func (a *account) change() balanceChange {
	return balanceChange{
		Account: a.id, Was: a.read.standing, Needed: a.needed,
		Standing: a.standing, Balance: a.balance.Minor - a.read.balance.Minor, Held: a.held.Minor - a.read.held.Minor,
	}
}

func (a *account) currency() money.Currency { return a.balance.Currency }

func (a *account) available() money.Amount {
	return money.Amount{Minor: a.balance.Minor - a.held.Minor, Currency: a.balance.Currency}
}

func (a *account) party() ams.Party {
	return ams.Party{Account: a.id, Name: a.holder, Currency: a.currency(), Standing: a.standing}
}

// load reads an account, nil when there is none.
func (b *batch) load(id ams.Account) (*account, error) {
	if a, known := b.accounts[id]; known {
		return a, nil
	}
	a, err := b.readAccount(id)
	if err == nil && a != nil {
		b.accounts[id], a.read = a, new(*a)
	}
	return a, err
}

func (b *batch) readAccount(id ams.Account) (*account, error) {
	if b.prefetched == nil {
		return scanAccount(id, b.account.QueryRowContext(b.ctx, id))
	}
	row, err := declared(b.prefetched.Accounts, id)
	if row == nil {
		return nil, err
	}
	return row.account(id), nil
}

// storedAccount has the columns of accounts.
type storedAccount struct {
	Kind, Holder  string
	Currency      money.Currency
	Standing      ams.Standing
	Balance, Held int64
}

func (a storedAccount) account(id ams.Account) *account {
	return &account{
		id: id, internal: a.Kind == "INTERNAL", holder: a.Holder, standing: a.Standing,
		balance: money.Amount{Minor: a.Balance, Currency: a.Currency}, held: money.Amount{Minor: a.Held, Currency: a.Currency},
	}
}

// scanAccount reads (kind, holder, currency, standing, balance, held), nil when there is no row.
func scanAccount(id ams.Account, row *sql.Row) (*account, error) {
	var a storedAccount
	err := row.Scan(&a.Kind, &a.Holder, &a.Currency, &a.Standing, &a.Balance, &a.Held)
	if errors.Is(err, sql.ErrNoRows) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read account %q: %w", id, err)
	}
	return a.account(id), nil
}

// customer reads a customer's account; the institution's own accounts do not exist for the outside.
func (b *batch) customer(id ams.Account) (*account, error) {
	a, err := b.load(id)
	if a != nil && a.internal {
		return nil, err
	}
	return a, err
}

// The institution's own accounts, one per currency.
const (
	clearing = "clearing:" // what the institution owes to, or is owed by, the scheme
	opening  = "opening:"  // where opening balances came from
)

func clearingOf(amount money.Amount) ams.Account {
	return ams.Account(clearing + string(amount.Currency))
}

// internal reads or makes the institution's own account of a currency.
func (b *batch) internal(prefix string, currency money.Currency) (*account, error) {
	id := ams.Account(prefix + string(currency))
	a, err := b.load(id)
	if a != nil || err != nil {
		return a, err
	}
	return b.create(id, true, "", currency), nil
}

func (b *batch) create(id ams.Account, internal bool, holder string, currency money.Currency) *account {
	kind := "CUSTOMER"
	if internal {
		kind = "INTERNAL"
	}
	b.changes.Accounts = append(b.changes.Accounts, accountRow{id, kind, holder, currency})
	zero := money.Amount{Currency: currency}
	a := &account{id: id, internal: internal, holder: holder, standing: ams.StandingOpen, balance: zero, held: zero}
	b.accounts[id], a.read = a, new(*a)
	return a
}

// touch marks an account to be written back. It is called after each change.
func (b *batch) touch(a *account) {
	a.needed = max(a.needed, a.read.available().Minor-a.available().Minor)
	if !a.touched {
		a.touched = true
		b.touched = append(b.touched, a)
	}
}
