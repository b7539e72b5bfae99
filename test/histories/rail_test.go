//go:build integration || slow

package histories

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"
)

// The states of an operation at the rail. A silent one is pending too, but the rail responds to no request about it.
const (
	done     = "done"
	rejected = "rejected"
	pending  = "pending"
	silent   = "silent"
)

// operation is a payout or a collection that the rail has received.
type operation struct {
	Kind, CallbackURL, Alias string
	Party                    struct{ PartyIdentifier string }
	Amount                   struct {
		Amount   cents
		Currency string
	}
	Refunds struct{ ProviderReference string }

	reference, state string
	// rail is empty at the first rail.
	rail string
	// submission is the id of the one that had it, if any.
	submission string
	// paid is nil until the money has moved.
	paid *movement
	// bounced means that an operator has seen the money come back, so the rail can only reject the operation.
	bounced bool
	// isMute means that the rail calls it pending for good, so that only its statement has the outcome.
	isMute bool
	// unreported means that the rail has not called back or pushed since the state changed.
	unreported bool
	// looksReturned means that a bank has debited it and credited it back before reporting its rejection.
	looksReturned bool
	// wasRejected stays true after a late success.
	wasRejected bool
}

// movement is a row of the rail's books.
type movement struct {
	// receipt is in the rail's notifications. The statement shows reference and text.
	receipt, reference, text string
	day, rail, wallet        string
	// amount is in dollars, and positive for money that the tenant has received. The rail shows it in euros if those have moved.
	amount  cents
	inEuros bool
	// reported is the amount of its reports, if that is another.
	reported cents
	// A movement has an operation or, as a deposit, its money. A return has those of the movement that it undoes.
	operation *operation
	money     *money
	undoes    *movement
	notified  bool
	at        time.Time
}

// provider is the rail. It keeps the rail contract and its own books, and the history decides its responses.
type provider struct {
	mu sync.Mutex
	// id is the name that the hub has for it now.
	id string
	// submits is true if it takes payouts in submissions.
	submits bool
	bank    bank
	// paused is true while an operator has paused it at the hub.
	paused bool
	// next has the state that a new operation gets, by wallet. The default is done.
	next       map[string]string
	operations []*operation
	movements  []*movement
}

func (p *provider) with(do func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	do()
}

func today() string { return time.Now().UTC().Format(time.DateOnly) }

func (p *provider) move(prefix string, m movement) *movement {
	m.receipt = fmt.Sprintf("%s%05d", prefix, len(p.movements)+1)
	m.reference, m.day, m.rail, m.at = m.receipt, today(), p.id, time.Now()
	if m.undoes != nil && m.undoes.day == nextDay {
		m.day = nextDay
	}
	if m.operation != nil {
		m.rail = cmp.Or(m.operation.rail, p.id)
	}
	p.movements = append(p.movements, &m)
	return &m
}

// resolve gives an operation a state, and moves its money if that is done.
func (p *provider) resolve(o *operation, state string) {
	original := p.byReceipt(o.Refunds.ProviderReference)
	isChanged := len(p.returnsOf(original)) > 0 || original != nil && original.reported != 0
	if isChanged && p.left(original) < o.Amount.Amount {
		state = rejected // it refunds no money that it has reversed, or has never moved
	}
	o.wasRejected = o.wasRejected || state == rejected
	if o.state = state; state != done {
		return
	}
	m := movement{text: "Collection", wallet: wallets[o.Party.PartyIdentifier], operation: o}
	m.amount, m.inEuros = inDollars(o.Amount.Amount, o.Amount.Currency), o.Amount.Currency == "EUR"
	if o.Kind == "payout" {
		m.text, m.amount = "Payout", -m.amount
	}
	o.paid = p.move("RCP", m)
}

func (p *provider) byReceipt(receipt string) *movement {
	return first(p.movements, func(m *movement) bool { return m.receipt == receipt || m.reference == receipt })
}

func (p *provider) returnsOf(original *movement) []*movement {
	return filter(p.movements, func(m *movement) bool { return m.undoes != nil && m.undoes == original })
}

// left is the part of a movement that the rail has neither returned nor refunded.
func (p *provider) left(original *movement) cents {
	sum := original.amount
	for _, m := range p.movements {
		isRefund := m.operation != nil && p.byReceipt(m.operation.Refunds.ProviderReference) == original
		if m.undoes == original || isRefund {
			sum += m.amount
		}
	}
	if original.amount > 0 {
		return max(sum, 0)
	}
	return -sum
}

func (p *provider) giveBack(original *movement, amount cents) *movement {
	if original.amount > 0 {
		amount = -amount
	}
	return p.move("RET", movement{
		text: "Returned item", wallet: original.wallet, amount: amount, operation: original.operation, money: original.money, undoes: original,
		inEuros: original.inEuros,
	})
}

// report returns the outcome that tells of a movement.
func (m *movement) report() object {
	if m.undoes == nil {
		return object{"state": done, "providerReference": m.receipt}
	}
	amount, currency := m.shown()
	returned := object{"amount": abs(amount), "currency": currency}
	return object{"state": "returned", "providerReference": m.undoes.receipt, "returnId": m.receipt, "returnedAmount": returned}
}

// shown returns the amount as the rail shows it.
func (m *movement) shown() (amount cents, currency string) {
	if m.inEuros {
		return m.amount * eurosPerDollar, "EUR"
	}
	return m.amount, "USD"
}

// returnRequest is the body of an operator's report of a return.
func (m *movement) returnRequest() object {
	amount, _ := m.shown()
	return object{"returnId": m.receipt, "amount": abs(amount)}
}

// outcome returns the rail's latest word on an operation.
func (p *provider) outcome(o *operation) object {
	if o.isMute {
		return object{"state": pending}
	}
	if o.paid == nil {
		return object{"state": o.state, "code": map[string]string{rejected: "LIMIT_EXCEEDED"}[o.state]}
	}
	return cmp.Or(last(p.returnsOf(o.paid)), o.paid).report()
}

func (p *provider) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	p.mu.Lock()
	defer p.mu.Unlock()
	var rail string
	if rest, isSecond := strings.CutPrefix(r.URL.Path, "/"+secondRail); isSecond {
		rail, r.URL.Path = secondRail, rest
	}
	if r.URL.Path == "/capabilities" {
		can := object{"operations": []string{"payout", "collect"}, "idempotent": true, "issuer": cmp.Or(rail, firstRail)}
		if p.submits && rail == "" {
			can["submissions"] = object{"dropsDuplicates": true, "files": p.isBank()}
		}
		respond(w, http.StatusOK, can)
		return
	}
	if p.serveFiles(w, r) {
		return
	}
	if id, isSubmission := strings.CutPrefix(r.URL.Path, "/submissions/"); isSubmission {
		p.serveSubmission(w, r, id)
		return
	}
	reference := strings.TrimPrefix(r.URL.Path, "/operations/")
	o := first(p.operations, func(o *operation) bool { return o.reference == reference && o.rail == rail })
	if o == nil && r.Method == http.MethodPut {
		o = &operation{reference: reference, rail: rail}
		if err := json.NewDecoder(r.Body).Decode(o); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		p.operations = append(p.operations, o)
		p.resolve(o, cmp.Or(p.next[wallets[o.Party.PartyIdentifier]], done))
	}
	switch {
	case o == nil:
		respond(w, http.StatusOK, object{"state": "none"})
	case o.state == silent:
		w.WriteHeader(http.StatusBadGateway)
	default:
		respond(w, http.StatusOK, p.outcome(o))
	}
}

// statement returns a day's rows under a rail's id, or "" if it has none. A short one lacks the last row.
func (p *provider) statement(rail, day string, short bool) string {
	var rows []string
	moved := map[string]cents{}
	for _, m := range p.bookedRows() {
		amount, currency := m.shown()
		if (m.rail == secondRail) == (rail == secondRail) {
			moved[currency] += amount
		}
		if m.day == day && m.rail == rail {
			rows = append(rows, fmt.Sprintf("%s,%s,%s,%s,%s,%s\n", day, m.reference, m.text, amount, openingBalance+moved[currency], currency))
		}
	}
	if short && len(rows) > 1 {
		rows = rows[:len(rows)-1]
	}
	if len(rows) == 0 {
		return ""
	}
	return statementHeader + strings.Join(withBalanceLines(rows), "")
}

const statementHeader = "Date,Reference,Details,Amount,Balance,Currency\n"

// withBalanceLines states the balances of two rows that cancel. Their running balances would fit either order of the rows.
func withBalanceLines(rows []string) []string {
	if len(rows) != 2 {
		return rows
	}
	const date, amount, balance, currency = 0, 3, 4, 5
	a, b := strings.Split(rows[0], ","), strings.Split(rows[1], ",")
	if a[currency] != b[currency] || strings.TrimPrefix(a[amount], "-") != strings.TrimPrefix(b[amount], "-") || a[amount] == b[amount] {
		return rows
	}
	line := func(label string) string {
		return fmt.Sprintf("%s,,%s balance,,%s,%s", b[date], label, b[balance], b[currency])
	}
	return []string{line("Opening"), rows[0], rows[1], line("Closing")}
}

func (o *operation) isOpen() bool { return o != nil && (o.state == pending || o.state == silent) }

func abs(c cents) cents { return max(c, -c) }

func filter[T any](all []T, keep func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(all), func(x T) bool { return !keep(x) })
}

func first[T any](all []*T, fits func(*T) bool) *T {
	if i := slices.IndexFunc(all, fits); i >= 0 {
		return all[i]
	}
	return nil
}

func last[T any](all []*T) *T {
	if len(all) == 0 {
		return nil
	}
	return all[len(all)-1]
}
