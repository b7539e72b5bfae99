package fineractdouble

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract/money"
)

// account is a savings account with its client.
type account struct {
	id, clientID int64
	externalID   string
	holder       string
	group        bool
	pending      bool // not yet activated
	closed       bool
	blocked      string // "", BLOCK, BLOCK_CREDIT, BLOCK_DEBIT
	currency     money.Currency
	product      Product
	opened       time.Time
	lines        []*line
	row          map[string]json.RawMessage // in AttributesTable
}

// The ids of savings transaction types.
const (
	typeDeposit    = 1
	typeWithdrawal = 2
	typeFee        = 4
	typeHold       = 20
	typeRelease    = 21
)

// typeNames are what interoperation calls the types that move money.
var typeNames = map[int]string{typeDeposit: "DEPOSIT", typeWithdrawal: "WITHDRAWAL", typeFee: "WITHDRAWAL_FEE"}

// line is a savings transaction.
type line struct {
	id          int64
	kind        int
	amount      money.Amount
	balance     money.Amount
	at          time.Time
	routing     string
	receipt     string
	check       string
	note        string
	reason      string // of a hold by the savings API
	paymentType int64
	reversed    bool
	releaseID   int64
	charges     int64 // the withdrawal that a fee is for
}

// Account is what OpenAccount makes: an active savings account of a new client.
type Account struct {
	Tenant string
	// ExternalID is what interoperation knows it by; empty makes one that interoperation cannot reach.
	ExternalID string
	Holder     string
	Opening    money.Amount
	Product    Product
	// Pending leaves it inactive until the command activate.
	Pending bool
	// Group gives it to a group in place of a client.
	Group bool
	// Aliases are registered as identifiers of interoperation.
	Aliases []ams.PartyID
}

// OpenAccount opens an account, with a deposit when the opening balance is above zero.
func (s *Server) OpenAccount(spec Account) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	b, known := s.banks[spec.Tenant]
	if !known {
		return fmt.Errorf("no tenant %q", spec.Tenant)
	}
	if spec.ExternalID != "" && b.byExternal(spec.ExternalID) != nil {
		return fmt.Errorf("account %q already exists", spec.ExternalID)
	}
	b.clients = append(b.clients, spec.Holder)
	a := b.open(firstClient+int64(len(b.clients))-1, spec.ExternalID, spec.Opening.Currency)
	a.product, a.opened, a.pending, a.group = spec.Product, s.today(b), spec.Pending, spec.Group
	if spec.Opening.Minor > 0 {
		b.post(a, &line{kind: typeDeposit, amount: spec.Opening, at: s.today(b)})
	}
	for _, alias := range spec.Aliases {
		b.identifiers[alias] = a
	}
	return nil
}

// firstClient is the id of the first client.
const firstClient = 1001

// open adds a savings account of a client.
func (b *bank) open(client int64, externalID string, currency money.Currency) *account {
	a := &account{id: int64(len(b.accounts) + 1), clientID: client, externalID: externalID, holder: b.clients[client-firstClient], currency: currency}
	b.accounts = append(b.accounts, a)
	return a
}

func (s *Server) addClient(c *call) answer {
	var name string
	if no := c.fields(map[string]any{"officeId": nil, "legalFormId": nil, "fullname": &name, "active": nil, "activationDate": nil, "locale": nil, "dateFormat": nil}); no != nil {
		return *no
	}
	c.bank.clients = append(c.bank.clients, name)
	id := firstClient + int64(len(c.bank.clients)) - 1
	return answer{200, map[string]any{"officeId": 1, "clientId": id, "resourceId": id}}
}

// addSavings adds an account in USD, whatever the product.
func (s *Server) addSavings(c *call) answer {
	var client int64
	var external string
	if no := c.fields(map[string]any{"clientId": &client, "productId": nil, "externalId": &external, "submittedOnDate": nil, "locale": nil, "dateFormat": nil}); no != nil {
		return *no
	}
	if client < firstClient || client >= firstClient+int64(len(c.bank.clients)) {
		return failed(404, "error.msg.client.id.invalid", "The client does not exist", "")
	}
	if external != "" && c.bank.byExternal(external) != nil {
		return failed(403, "error.msg.savingsaccount.duplicate.externalId", "The external id already exists", "externalId")
	}
	a := c.bank.open(client, external, "USD")
	a.opened = s.options.Now()
	return processed(a, a.id)
}

// SetStanding blocks, unblocks or closes an account.
func (s *Server) SetStanding(tenant, externalID string, standing ams.Standing) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	a := s.banks[tenant].byExternal(externalID)
	if a == nil {
		return fmt.Errorf("no account %q", externalID)
	}
	a.closed, a.blocked = standing == ams.StandingClosed, ""
	if standing == ams.StandingFrozen {
		a.blocked = "BLOCK"
	}
	return nil
}

// Repost reverses an account's withdrawals and posts them again without their notes, as Fineract does after a backdated deposit on an
// overdrawn account.
func (s *Server) Repost(tenant, externalID string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	b := s.banks[tenant]
	a := b.byExternal(externalID)
	for _, l := range a.lines {
		if l.kind == typeWithdrawal && !l.reversed {
			again := *l
			l.reversed, again.note = true, ""
			b.post(a, &again)
		}
	}
}

// SetWithdrawalFee changes Options.WithdrawalFee, also for transfers that are on hold.
func (s *Server) SetWithdrawalFee(minor int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.options.WithdrawalFee = minor
}

// Check proves the books of a tenant: running balances add up, what is held is covered, no transfer was debited or credited
// twice. It says what is wrong.
func (s *Server) Check(tenant string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, a := range s.banks[tenant].accounts {
		balance, seen := int64(0), map[string]bool{}
		for _, l := range a.lines {
			if l.reversed {
				continue
			}
			switch l.kind {
			case typeDeposit:
				balance += l.amount.Minor
			case typeWithdrawal, typeFee:
				balance -= l.amount.Minor
			}
			once := fmt.Sprint(l.kind, "|", l.receipt)
			if l.routing == interoperation && l.kind != typeRelease && seen[once] {
				return fmt.Errorf("account %s: transfer %s is booked twice", a.externalID, l.receipt)
			}
			seen[once] = seen[once] || l.routing == interoperation
		}
		if balance != a.balance().Minor || a.available().Minor < -a.product.Overdraft {
			return fmt.Errorf("account %s has %s, %s of it available, its transactions sum to %d", a.externalID, a.balance(), a.available(), balance)
		}
	}
	return nil
}

// Totals sums what customers have per currency: with what they put in as opening balances it says what left the institution.
func (s *Server) Totals(tenant string) map[money.Currency]int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	totals := make(map[money.Currency]int64)
	for _, a := range s.banks[tenant].accounts {
		totals[a.currency] += a.balance().Minor
	}
	return totals
}

func (b *bank) byExternal(id string) *account {
	for _, a := range b.accounts {
		if a.externalID == id && id != "" {
			return a
		}
	}
	return nil
}

func (b *bank) byID(id string) *account {
	n, err := strconv.ParseInt(id, 10, 64)
	if err != nil || n < 1 || n > int64(len(b.accounts)) {
		return nil
	}
	return b.accounts[n-1]
}

// number is the account number.
func (a *account) number() string { return fmt.Sprintf("%09d", a.id) }

// line finds a transaction by its id; nil if there is none.
func (a *account) line(id string) *line {
	wanted, _ := strconv.ParseInt(id, 10, 64)
	if i := slices.IndexFunc(a.lines, func(l *line) bool { return l.id == wanted }); i >= 0 {
		return a.lines[i]
	}
	return nil
}

// post adds a transaction to an account.
func (b *bank) post(a *account, l *line) *line {
	b.sequence++
	l.id = b.sequence
	a.lines = append(a.lines, l)
	l.balance = a.available() // Fineract's running balance counts holds
	return l
}

func (a *account) balance() money.Amount {
	sum := money.Amount{Currency: a.currency}
	for _, l := range a.lines {
		switch {
		case l.reversed:
		case l.kind == typeDeposit:
			sum.Minor += l.amount.Minor
		case l.kind == typeWithdrawal || l.kind == typeFee:
			sum.Minor -= l.amount.Minor
		}
	}
	return sum
}

// available is the balance without what is on hold.
func (a *account) available() money.Amount {
	sum := a.balance()
	for _, l := range a.lines {
		if l.kind == typeHold && l.releaseID == 0 {
			sum.Minor -= l.amount.Minor
		}
	}
	return sum
}

// find is the first transaction of a kind with a transfer code.
func (a *account) find(kind int, receipt string) *line {
	for _, l := range a.lines {
		if l.kind == kind && l.receipt == receipt && l.routing == interoperation {
			return l
		}
	}
	return nil
}

// allows says whether a debit or credit may touch the account.
func (a *account) allows(debit bool) bool {
	switch {
	case a.closed || a.pending || a.blocked == "BLOCK":
		return false
	case debit:
		return a.blocked != "BLOCK_DEBIT"
	default:
		return a.blocked != "BLOCK_CREDIT"
	}
}

func (s *Server) showAccount(c *call) answer {
	a := c.bank.byExternal(c.PathValue("account"))
	if a == nil {
		return noSavings(c.PathValue("account"))
	}
	if a.group {
		return bare(500)
	}
	status, sub := "ACTIVE", "NONE"
	if a.closed {
		status = "CLOSED"
	}
	if a.pending {
		status = "APPROVED"
	}
	if a.blocked != "" {
		sub = a.blocked
	}
	return answer{200, map[string]any{
		"accountId": a.externalID, "savingProductId": "1", "productName": "Wallet", "shortProductName": "W", "currency": a.currency,
		"accountBalance": decimal(a.balance()), "availableBalance": decimal(a.withdrawable()), "status": status, "subStatus": sub,
		"accountType": "INDIVIDUAL", "depositType": "SAVINGS_DEPOSIT", "clientId": a.clientID, "identifiers": c.bank.identifiersOf(a),
	}}
}

func noSavings(id string) answer {
	return failed(404, codeNoSavings, "Savings account with identifier "+id+" does not exist", "")
}

func (s *Server) listTransactions(c *call) answer {
	a := c.bank.byExternal(c.PathValue("account"))
	if a == nil {
		return noSavings(c.PathValue("account"))
	}
	wants := func(name string, usual bool) bool {
		v := c.URL.Query().Get(name)
		return v == "true" || v == "" && usual
	}
	list := []map[string]any{}
	for _, l := range slices.Backward(a.lines) {
		debit, credit := l.kind == typeWithdrawal || l.kind == typeFee, l.kind == typeDeposit
		if !(debit && wants("debit", true) || credit && wants("credit", false)) {
			continue
		}
		list = append(list, map[string]any{
			"accountId": a.externalID, "savingTransactionId": strconv.FormatInt(l.id, 10), "transactionType": typeNames[l.kind],
			"amount": decimal(l.amount), "chargeAmount": 0, "currency": a.currency, "accountBalance": decimal(l.balance),
			"bookingDateTime": date(l.at), "valueDateTime": date(l.at), "note": l.shownNote(),
		})
	}
	if s.options.BrokenStatement && len(list) > 0 {
		return bare(500)
	}
	return answer{200, map[string]any{"transactions": list}}
}

func (s *Server) showClient(c *call) answer {
	id, err := strconv.ParseInt(c.PathValue("id"), 10, 64)
	if n := id - firstClient; err == nil && n >= 0 && n < int64(len(c.bank.clients)) {
		return answer{200, map[string]any{"id": id, "displayName": c.bank.clients[n], "active": true}}
	}
	return failed(404, "error.msg.client.id.invalid", "Client with identifier "+c.PathValue("id")+" does not exist", "")
}

// shownNote is the name of a transaction's type, and after it its note with a blank behind.
func (l *line) shownNote() string {
	name := map[int]string{typeDeposit: "Deposit", typeWithdrawal: "Withdrawal", typeFee: "Withdrawal Fee"}[l.kind]
	if l.note == "" {
		return name
	}
	return name + " " + l.note + " "
}
