package simhub

import (
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract/money"
)

// Position is what an FSP owes the scheme (negative) or is owed by it, in one currency. All positions of a currency sum to zero.
type Position struct {
	FSPID    string       `json:"fspId"`
	Net      money.Amount `json:"net"`
	Reserved money.Amount `json:"reserved"` // of transfers under way, as payer
	// Cap is the most that it may owe, transfers under way included; nil is no limit.
	Cap *money.Amount `json:"netDebitCap,omitempty"`
}

type account struct {
	fspID    string
	currency money.Currency
}

// positions are the scheme's books.
type positions map[account]*Position

func (p positions) of(fspID string, currency money.Currency) *Position {
	key := account{fspID, currency}
	if p[key] == nil {
		zero := money.Amount{Currency: currency}
		p[key] = &Position{FSPID: fspID, Net: zero, Reserved: zero}
	}
	return p[key]
}

// affords tells whether a payer may owe so much more.
func (p positions) affords(payer string, amount money.Amount) bool {
	position := p.of(payer, amount.Currency)
	if position.Cap == nil {
		return true
	}
	owed, err := position.Reserved.Sub(position.Net)
	if err == nil {
		owed, err = owed.Add(amount)
	}
	return err == nil && owed.Minor <= position.Cap.Minor
}

// reserve, release and commit move a transfer through the books. The error is an overflow: nothing has changed then.
func (p positions) reserve(payer string, amount money.Amount) error {
	position := p.of(payer, amount.Currency)
	sum, err := position.Reserved.Add(amount)
	if err == nil {
		position.Reserved = sum
	}
	return err
}

func (p positions) release(payer string, amount money.Amount) error {
	return p.reserve(payer, amount.Neg())
}

func (p positions) commit(payer, payee string, amount money.Amount) error {
	if payer == payee {
		return p.release(payer, amount)
	}
	less, more, err := p.after(payer, payee, amount)
	if err != nil {
		return err
	}
	if err := p.release(payer, amount); err != nil {
		return err
	}
	p.of(payer, amount.Currency).Net, p.of(payee, amount.Currency).Net = less, more
	return nil
}

// after is what payer and payee have when a transfer is committed. The error is an overflow.
func (p positions) after(payer, payee string, amount money.Amount) (less, more money.Amount, err error) {
	if less, err = p.of(payer, amount.Currency).Net.Sub(amount); err != nil {
		return less, more, err
	}
	more, err = p.of(payee, amount.Currency).Net.Add(amount)
	return less, more, err
}

// SetNetDebitCap limits what an FSP may owe in a currency; transfers beyond it are rejected with 4200.
func (h *Hub) SetNetDebitCap(fspID string, most money.Amount) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.positions.of(fspID, most.Currency).Cap = &most
}

// Positions are the scheme's books, by FSP and currency.
func (h *Hub) Positions() []Position {
	h.mu.Lock()
	defer h.mu.Unlock()
	list := make([]Position, 0, len(h.positions))
	for _, p := range h.positions {
		list = append(list, *p)
	}
	slices.SortFunc(list, func(a, b Position) int {
		return strings.Compare(a.FSPID+" "+string(a.Net.Currency), b.FSPID+" "+string(b.Net.Currency))
	})
	return list
}
