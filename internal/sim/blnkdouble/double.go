// Package blnkdouble is a small double of Blnk for tests: balances, identities and transactions with their inflight life, as Blnk
// 0.15 was seen to behave on the wire. Transactions are queued unless skip_queue is sent, references are unique for ever, a hold
// stays INFLIGHT after its commit or void, and what has ended cannot be ended again. Filters give a page at a time. A write
// whose request is cancelled leaves its balances locked for five minutes.
package blnkdouble

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"time"
)

// Transaction is a row.
type Transaction struct {
	ID          string         `json:"transaction_id"`
	Parent      string         `json:"parent_transaction"`
	Reference   string         `json:"reference"`
	Source      string         `json:"source"`
	Destination string         `json:"destination"`
	Currency    string         `json:"currency"`
	Status      string         `json:"status"`
	Amount      int64          `json:"precise_amount"`
	Precision   int64          `json:"precision"`
	CreatedAt   time.Time      `json:"created_at"`
	Meta        map[string]any `json:"meta_data"`
}

// Balance is an account in minor units.
type Balance struct {
	ID             string `json:"balance_id"`
	IdentityID     string `json:"identity_id"`
	Indicator      string `json:"indicator"`
	Currency       string `json:"currency"`
	Balance        int64  `json:"balance"`
	InflightDebit  int64  `json:"inflight_debit_balance"`
	InflightCredit int64  `json:"inflight_credit_balance"`
}

// Identity is who a balance belongs to.
type Identity struct {
	ID           string `json:"identity_id"`
	FirstName    string `json:"first_name"`
	LastName     string `json:"last_name"`
	PhoneNumber  string `json:"phone_number"`
	EmailAddress string `json:"email_address"`
}

// Server is a double. It is an http.Handler, safe for concurrent use.
type Server struct {
	mux *http.ServeMux

	mu           sync.Mutex
	now          func() time.Time
	last         time.Time
	identities   []Identity
	balances     []*Balance
	transactions []*Transaction
	locked       map[*Balance]time.Time // until when
	failing      bool
}

// New makes an empty double with a clock. Every row gets a time of its own, as on a machine with a fine clock.
func New(now func() time.Time) *Server {
	s := &Server{mux: http.NewServeMux(), now: now, locked: map[*Balance]time.Time{}}
	for pattern, handle := range map[string]func(*http.Request) (int, any){
		"POST /transactions":                      s.record,
		"POST /transactions/filter":               s.filterTransactions,
		"GET /transactions/{id}":                  s.showTransaction,
		"GET /transactions/reference/{reference}": s.showReference,
		"PUT /transactions/inflight/{id}":         s.update,
		"GET /balances":                           s.listBalances,
		"GET /balances/{id}":                      s.showBalance,
		"POST /balances/filter":                   s.filterBalances,
		"POST /identities/filter":                 s.filterIdentities,
		"POST /identities":                        s.addIdentity,
		"POST /balances":                          s.addBalance,
	} {
		s.mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			s.mu.Lock()
			status, body := refuse(500, "GEN_INTERNAL", "a query failed")
			if !s.failing {
				status, body = handle(r)
			}
			s.failing = false
			text, err := json.Marshal(body)
			s.mu.Unlock()
			if err != nil {
				status = http.StatusInternalServerError
			}
			w.Header().Set("Content-Type", "application/json")
			w.WriteHeader(status)
			_, _ = w.Write(text) // a caller that went away cannot be told
		})
	}
	return s
}

// ServeHTTP serves the API.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) { s.mux.ServeHTTP(w, r) }

// FailNext has the next request fail without an effect, as when a query to Blnk's database fails.
func (s *Server) FailNext() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.failing = true
}

// OpenBalance adds a balance with an identity and an opening amount out of @world.
func (s *Server) OpenBalance(id, firstName, lastName, phone, currency string, opening int64) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.byID(id) != nil {
		return fmt.Errorf("balance %q already exists", id)
	}
	person := Identity{ID: "idt_" + id, FirstName: firstName, LastName: lastName, PhoneNumber: phone}
	s.identities = append(s.identities, person)
	b := &Balance{ID: id, IdentityID: person.ID, Currency: currency}
	s.balances = append(s.balances, b)
	if opening > 0 {
		world := s.resolve("@world", currency)
		s.apply(&Transaction{Reference: "opening-" + id, Source: world.ID, Destination: b.ID, Currency: currency, Amount: opening, Status: "APPLIED"})
		world.Balance -= opening
		b.Balance += opening
	}
	return nil
}

// Check proves the books: all balances sum to zero, none but payhub's own is overdrawn, and no hold has two commits.
func (s *Server) Check() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	sums := map[string]int64{}
	for _, b := range s.balances {
		sums[b.Currency] += b.Balance
		if b.Indicator == "" && b.Balance < b.InflightDebit {
			return fmt.Errorf("balance %s has %d, %d of it inflight", b.ID, b.Balance, b.InflightDebit)
		}
	}
	for currency, sum := range sums {
		if sum != 0 {
			return fmt.Errorf("all balances in %s sum to %d", currency, sum)
		}
	}
	commits := map[string]int{}
	for _, t := range s.transactions {
		if t.Parent != "" && t.Status == "APPLIED" {
			if commits[t.Parent]++; commits[t.Parent] > 1 {
				return fmt.Errorf("hold %s was committed %d times", t.Parent, commits[t.Parent])
			}
		}
	}
	return nil
}

// Totals sums all balances per currency.
func (s *Server) Totals() map[string]int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	sums := map[string]int64{}
	for _, b := range s.balances {
		sums[b.Currency] += b.Balance
	}
	return sums
}

func (s *Server) byID(id string) *Balance {
	for _, b := range s.balances {
		if b.ID == id {
			return b
		}
	}
	return nil
}

// resolve finds a balance by id, or by indicator, which makes it when it is missing.
func (s *Server) resolve(name, currency string) *Balance {
	if !strings.HasPrefix(name, "@") {
		return s.byID(name)
	}
	for _, b := range s.balances {
		if b.Indicator == name && b.Currency == currency {
			return b
		}
	}
	b := &Balance{ID: fmt.Sprintf("bln_%d", len(s.balances)+1), Indicator: name, Currency: currency}
	s.balances = append(s.balances, b)
	return b
}

func (s *Server) apply(t *Transaction) *Transaction {
	t.ID = fmt.Sprintf("txn_%d", len(s.transactions)+1)
	t.CreatedAt = s.now().UTC()
	if !t.CreatedAt.After(s.last) {
		t.CreatedAt = s.last.Add(time.Microsecond)
	}
	s.last = t.CreatedAt
	s.transactions = append(s.transactions, t)
	return t
}

func refuse(status int, code, message string) (int, any) {
	return status, map[string]any{"error": message, "error_detail": map[string]string{"code": code, "message": message}}
}

func (s *Server) byReference(reference string) *Transaction {
	for _, t := range s.transactions {
		if t.Reference == reference {
			return t
		}
	}
	return nil
}

func (s *Server) record(r *http.Request) (int, any) {
	var in struct {
		Transaction
		Inflight  bool `json:"inflight"`
		Overdraft bool `json:"allow_overdraft"`
		SkipQueue bool `json:"skip_queue"`
	}
	if json.NewDecoder(r.Body).Decode(&in) != nil || in.Reference == "" || in.Amount <= 0 || in.Currency == "" {
		return refuse(400, "TXN_VALIDATION_ERROR", "the transaction is not valid")
	}
	if s.byReference(in.Reference) != nil {
		return refuse(409, "TXN_DUPLICATE_REFERENCE", "reference "+in.Reference+" has already been used")
	}
	source, destination := s.resolve(in.Source, in.Currency), s.resolve(in.Destination, in.Currency)
	switch {
	case source == nil || destination == nil:
		return refuse(404, "TXN_NOT_FOUND", "balance not found")
	case !s.lock(r, source, destination): // the currency is not compared with theirs
		return refuse(423, "GEN_RESOURCE_LOCKED", "failed to acquire all locks within the wait timeout")
	case !in.Overdraft && source.Balance-source.InflightDebit < in.Amount:
		return refuse(400, "TXN_INSUFFICIENT_FUNDS", "insufficient funds in source balance")
	}
	t := in.Transaction
	t.Source, t.Destination, t.Status = source.ID, destination.ID, "APPLIED"
	if in.Inflight {
		t.Status = "INFLIGHT"
	}
	if in.Inflight {
		source.InflightDebit += t.Amount
		destination.InflightCredit += t.Amount
	} else {
		source.Balance -= t.Amount
		destination.Balance += t.Amount
	}
	kept := s.apply(&t)
	if !in.SkipQueue {
		queued := *kept
		queued.Status = "QUEUED"
		return 201, queued
	}
	return 201, kept
}

// lockDuration is the default of Blnk's transaction.lock_duration.
const lockDuration = 5 * time.Minute

// lock reports whether the balances are free. Blnk unlocks them under the request's context, which fails once that is cancelled.
func (s *Server) lock(r *http.Request, source, destination *Balance) bool {
	now := s.now()
	if now.Before(s.locked[source]) || now.Before(s.locked[destination]) {
		return false
	}
	if r.Context().Err() != nil {
		s.locked[source], s.locked[destination] = now.Add(lockDuration), now.Add(lockDuration)
	}
	return true
}

// left is what of an inflight transaction has neither been committed nor voided, and how it ended.
func (s *Server) left(hold *Transaction) (amount int64, voided bool) {
	amount = hold.Amount
	for _, t := range s.transactions {
		if t.Parent == hold.ID {
			amount -= t.Amount
			voided = voided || t.Status == "VOID"
		}
	}
	return amount, voided
}

func (s *Server) update(r *http.Request) (int, any) {
	var in struct {
		Status    string `json:"status"`
		Amount    int64  `json:"precise_amount"`
		SkipQueue bool   `json:"skip_queue"`
	}
	if json.NewDecoder(r.Body).Decode(&in) != nil {
		return refuse(400, "GEN_INVALID_INPUT", "invalid input")
	}
	var hold *Transaction
	for _, t := range s.transactions {
		if t.ID == r.PathValue("id") {
			hold = t
		}
	}
	if hold == nil || hold.Status != "INFLIGHT" {
		return refuse(400, "TXN_NOT_INFLIGHT", "transaction is not inflight")
	}
	left, voided := s.left(hold)
	switch {
	case voided:
		return refuse(409, "TXN_ALREADY_VOIDED", "transaction has already been voided")
	case left == 0:
		return refuse(409, "TXN_ALREADY_COMMITTED", "transaction has already been committed")
	case in.Amount > left:
		return refuse(400, "TXN_COMMIT_AMOUNT_EXCEEDED", "cannot commit more than is left")
	}
	source, destination := s.byID(hold.Source), s.byID(hold.Destination)
	if !s.lock(r, source, destination) {
		return refuse(423, "GEN_RESOURCE_LOCKED", "failed to acquire all locks within the wait timeout")
	}
	child := new(*hold)
	child.Parent, child.Reference = hold.ID, fmt.Sprintf("ref_%d", len(s.transactions))
	switch in.Status {
	case "commit":
		child.Status, child.Amount = "APPLIED", left
		if in.Amount > 0 {
			child.Amount = in.Amount
		}
		source.Balance -= child.Amount
		destination.Balance += child.Amount
	case "void":
		child.Status, child.Amount = "VOID", left
	default:
		return refuse(400, "TXN_INVALID_STATUS_ACTION", "status not supported")
	}
	source.InflightDebit -= child.Amount
	destination.InflightCredit -= child.Amount
	s.apply(child)
	if !in.SkipQueue {
		queued := *hold
		return 200, map[string]any{"transaction_id": queued.ID, "status": queued.Status, "queued": true}
	}
	return 200, child
}

func (s *Server) showTransaction(r *http.Request) (int, any) {
	for _, t := range s.transactions {
		if t.ID == r.PathValue("id") {
			return 200, t
		}
	}
	return refuse(404, "TXN_NOT_FOUND", "transaction not found")
}

func (s *Server) showReference(r *http.Request) (int, any) {
	if strings.Contains(r.PathValue("reference"), "/") { // Blnk's router decodes the path first
		return 404, "404 page not found"
	}
	if t := s.byReference(r.PathValue("reference")); t != nil {
		shown := *t
		shown.Precision = 0 // this route leaves it out
		return 200, shown
	}
	return refuse(404, "TXN_NOT_FOUND", "transaction not found")
}

func (s *Server) listBalances(r *http.Request) (int, any) {
	limit, err := strconv.Atoi(r.URL.Query().Get("limit"))
	if err != nil || limit < 1 {
		limit = usualRows
	}
	return 200, s.balances[:min(limit, len(s.balances))]
}

func (s *Server) showBalance(r *http.Request) (int, any) {
	if b := s.byID(r.PathValue("id")); b != nil {
		return 200, b
	}
	return refuse(404, "BAL_NOT_FOUND", "balance not found")
}

func (s *Server) addIdentity(r *http.Request) (int, any) {
	var in Identity
	if json.NewDecoder(r.Body).Decode(&in) != nil {
		return refuse(400, "GEN_INVALID_INPUT", "invalid input")
	}
	in.ID = fmt.Sprintf("idt_%d", len(s.identities)+1)
	s.identities = append(s.identities, in)
	return 201, in
}

func (s *Server) addBalance(r *http.Request) (int, any) {
	var in Balance
	if json.NewDecoder(r.Body).Decode(&in) != nil || in.Currency == "" {
		return refuse(400, "GEN_INVALID_INPUT", "invalid input")
	}
	b := &Balance{ID: fmt.Sprintf("bln_%d", len(s.balances)+1), IdentityID: in.IdentityID, Currency: in.Currency}
	s.balances = append(s.balances, b)
	return 201, b
}
