// Package fineractdouble is a double of Apache Fineract 1.x for tests and simulations: its interoperation API, and as much of
// savings, loans, clients and payment types as goes with it, on the wire as Fineract has it, faults included. It exists because
// Fineract itself cannot be had from a package registry; it is made from Fineract's source and from recordings of 1.10.1 and 1.14.0.
//
// What it reproduces on purpose: accounts are named by external id; one tenant per header; HTTP Basic or a bearer token; commands
// are stored under their Idempotency-Key and replayed with x-served-from-cache, failures too; 425 while a command with the key
// runs; 409 on optimistic locks; one error code for a hold that never was, was released or was committed; a commit after a
// release; no status query; holds that never expire, show no transfer code and are accepted on blocked accounts; a business
// date that lags; batches that store their keys only when they succeed; a savings API that takes a receipt number twice.
package fineractdouble

import (
	"encoding/json"
	"math/rand/v2"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract/money"
)

// Root is the path that the API begins with.
const Root = "/fineract-provider/api/v1"

// Options are what a double is made with.
type Options struct {
	// Tenants are the values of Fineract-Platform-TenantId that exist.
	Tenants []string
	// User and Password are those of HTTP Basic. Empty: bearer tokens (see Token) are asked for instead; Fineract takes one or the other.
	User, Password string
	// Token is the bearer token that is taken; POST /token gives it to the client User/Password of ClientID and ClientSecret.
	Token, ClientID, ClientSecret string
	// Now is the clock. Nil means time.Now.
	Now func() time.Time
	// Seed decides about the faults below.
	Seed uint64
	// Conflicts is the share of commands that end with 409, an optimistic lock, before they did anything: 0 to 1.
	Conflicts float64
	// Slow is how long at most a command runs, which is when the same key gets 425.
	Slow time.Duration
	// SwappedCodes has the errors of a second PREPARE and a second CREATE carry each other's code, as in version 1.10.1.
	SwappedCodes bool
	// BrokenStatement has the interoperation statement fail with 500 unless it is empty, as in version 1.10.1.
	BrokenStatement bool
	// WithdrawalFee is the fee in minor units that a quote to a payer names and the commit of a payer's transfer charges, whatever
	// its fspFee says. Zero is none. An account's Product may have its own.
	WithdrawalFee int64
}

// Server is a double. It is an http.Handler, safe for concurrent use.
type Server struct {
	options Options
	mux     *http.ServeMux

	mu     sync.Mutex // the books
	random *rand.Rand
	banks  map[string]*bank

	keys    sync.Mutex // the command store
	results map[string]*result

	fault atomic.Value
}

// bank is one tenant's books.
type bank struct {
	accounts     []*account
	loans        []*loan
	identifiers  map[ams.PartyID]*account
	clients      []string // names; ids begin at 1001
	sequence     int64
	audits       []audited
	purged       int // how many commands the audit trail has lost
	journal      []journalLine
	businessDate time.Time
	holidays     map[string]bool
	closed       bool // the accounting period
}

// New makes a double without accounts.
func New(options Options) *Server {
	if options.Now == nil {
		options.Now = time.Now
	}
	s := &Server{
		options: options, mux: http.NewServeMux(), random: rand.New(rand.NewPCG(options.Seed, 1)),
		banks: make(map[string]*bank), results: make(map[string]*result),
	}
	for _, tenant := range options.Tenants {
		s.banks[tenant] = &bank{identifiers: make(map[ams.PartyID]*account), holidays: map[string]bool{}}
	}
	s.routes()
	return s
}

func (s *Server) routes() {
	s.mux.HandleFunc("POST /token", s.token)
	s.mux.HandleFunc("POST "+Root+"/batches", s.batch)
	interop := Root + "/interoperation"
	for pattern, handle := range map[string]func(*call) answer{
		"GET " + interop + "/health":                                          func(*call) answer { return answer{200, "OK"} },
		"GET " + interop + "/accounts/{account}":                              s.showAccount,
		"GET " + interop + "/accounts/{account}/transactions":                 s.listTransactions,
		"GET " + interop + "/accounts/{account}/identifiers":                  s.listIdentifiers,
		"GET " + interop + "/parties/{type}/{value}":                          s.showParty,
		"GET " + interop + "/parties/{type}/{value}/{sub}":                    s.showParty,
		"GET " + interop + "/transactions/{transaction}/requests/{request}":   s.showRequest,
		"GET " + interop + "/transactions/{transaction}/quotes/{quote}":       nothing,
		"GET " + interop + "/transactions/{transaction}/transfers/{transfer}": nothing,
		"GET " + Root + "/savingsaccounts":                                    s.listSavings,
		"GET " + Root + "/savingsaccounts/{id}":                               s.showSavings,
		"GET " + Root + "/savingsaccounts/{id}/transactions/search":           searchTransactions,
		"POST " + Root + "/savingsaccounts/{id}/transactions/query":           queryTransactions,
		"GET " + Root + "/savingsaccounts/external-id/{external}":             s.showSavings,
		"GET " + Root + "/savingsaccounts/{id}/transactions/template":         s.showTemplate,
		"GET " + Root + "/loans/{id}/transactions/template":                   s.showTemplate,
		"GET " + Root + "/offices/template":                                   s.showTemplate,
		"GET " + Root + "/search":                                             searchSavings,
		"GET " + Root + "/glaccounts/{id}":                                    showLedgerAccount,
		"GET " + Root + "/journalentries":                                     listJournal,
		"POST " + Root + "/authentication":                                    showUser,
		"GET " + Root + "/userdetails":                                        showUser,
		"GET " + Root + "/configurations/name/maker-checker":                  showMakerChecker,
		"GET " + Root + "/permissions":                                        listApprovedCommands,
		"GET " + Root + "/configurations/name/" + chargesSetting:              showChargesSetting,
		"GET " + Root + "/savingsproducts":                                    listProducts,
		"GET " + Root + "/savingsproducts/1":                                  showProduct,
		"GET " + Root + "/loanproducts":                                       listProducts,
		"GET " + Root + "/loanproducts/1":                                     showProduct,
		"GET " + Root + "/charges/{id}":                                       showCharge,
		"GET " + Root + "/datatables/{table}/{id}":                            onDataTable(showRow),
		"GET " + Root + "/audits":                                             listAudits,
		"GET " + Root + "/loans":                                              s.listLoans,
		"GET " + Root + "/loans/{id}/transactions/external-id/{external}":     onLoan(showLoanTransaction),
		"GET " + Root + "/loans/{id}/transactions/{transaction}":              onLoan(showLoanTransactionByID),
		"GET " + Root + "/loans/{id}/transactions":                            onLoan(listLoanTransactions),
		"GET " + Root + "/loans/{id}":                                         onLoan(showLoan),
		"GET " + Root + "/clients/{id}":                                       s.showClient,
		"GET " + Root + "/paymenttypes":                                       s.listPaymentTypes,
	} {
		s.mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) { s.read(w, r, handle) })
	}
	s.commandRoutes()
}

func (s *Server) commandRoutes() {
	interop := Root + "/interoperation"
	for pattern, c := range map[string]command{
		"POST " + interop + "/parties/{type}/{value}":                       {"CREATE", "INTERID", s.addParty},
		"POST " + interop + "/parties/{type}/{value}/{sub}":                 {"CREATE", "INTERID", s.addParty},
		"DELETE " + interop + "/parties/{type}/{value}":                     {"DELETE", "INTERID", s.removeParty},
		"DELETE " + interop + "/parties/{type}/{value}/{sub}":               {"DELETE", "INTERID", s.removeParty},
		"POST " + interop + "/requests":                                     {"CREATE", "INTERREQUEST", s.createRequest},
		"POST " + interop + "/quotes":                                       {"CREATE", "INTERQUOTE", s.createQuote},
		"POST " + interop + "/transfers":                                    {"", "INTERTRANSFER", s.transfer},
		"POST " + interop + "/transactions/{loan}/loanrepayment":            {"REPAYMENT", "LOAN", onLoan(s.repayLoan)},
		"POST " + interop + "/transactions/{loan}/disburse":                 {"DISBURSE", "LOAN", onLoan(s.disburseLoan)},
		"POST " + Root + "/loans/{id}/transactions":                         {"", "LOAN", onLoan(s.commandLoan)},
		"POST " + Root + "/loans/{id}/transactions/{transaction}":           {"ADJUST", "LOAN", onLoan(s.adjustRepayment)},
		"POST " + Root + "/loans":                                           {"CREATE", "LOAN", s.addLoan},
		"POST " + Root + "/loans/{id}":                                      {"", "LOAN", onLoan(s.commandApplication)},
		"POST " + Root + "/journalentries":                                  {"CREATE", "JOURNALENTRY", s.addJournalEntry},
		"POST " + Root + "/datatables/{table}/{id}":                         {"CREATE", AttributesTable, onDataTable(writeRow)},
		"PUT " + Root + "/datatables/{table}/{id}":                          {"UPDATE", AttributesTable, onDataTable(writeRow)},
		"POST " + Root + "/clients":                                         {"CREATE", "CLIENT", s.addClient},
		"POST " + Root + "/savingsaccounts":                                 {"CREATE", "SAVINGSACCOUNT", s.addSavings},
		"POST " + Root + "/savingsaccounts/{id}":                            {"", "SAVINGSACCOUNT", s.commandSavings},
		"POST " + Root + "/savingsaccounts/{id}/transactions":               {"", "SAVINGSACCOUNT", s.commandTransaction},
		"POST " + Root + "/savingsaccounts/{id}/transactions/{transaction}": {"", "SAVINGSACCOUNT", s.commandOneTransaction},
	} {
		s.mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) { s.command(w, r, c) })
	}
}

// ServeHTTP serves the API.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) { s.mux.ServeHTTP(w, r) }

// call is one request of a known tenant.
type call struct {
	*http.Request
	bank  *bank
	body  map[string]json.RawMessage
	fault Fault
}

// answer is what is answered: a status and what becomes JSON.
type answer struct {
	status int
	body   any
}

// nothing is what Fineract has stored of quotes and transfers.
func nothing(*call) answer { return answer{200, nil} }

// admit finds the tenant and checks who asks; nil when it has answered.
func (s *Server) admit(w http.ResponseWriter, r *http.Request) *call {
	tenant := r.Header.Get("Fineract-Platform-TenantId")
	if tenant == "" {
		tenant = r.URL.Query().Get("tenantIdentifier")
	}
	b, known := s.banks[tenant]
	if !known {
		write(w, bare(400), false)
		return nil
	}
	user, password, basic := r.BasicAuth()
	token, bearer := strings.CutPrefix(r.Header.Get("Authorization"), "Bearer ")
	switch {
	case s.options.User != "" && basic && user == s.options.User && password == s.options.Password:
	case s.options.User == "" && bearer && token == s.options.Token:
	default:
		w.Header().Set("WWW-Authenticate", "Basic realm=\"Fineract Platform API\"")
		write(w, bare(401), false)
		return nil
	}
	fault := s.takeFault()
	if fault == FaultForbidden {
		write(w, forbidden(), false)
		return nil
	}
	if fault == FaultDatabase {
		write(w, bare(500), false)
		return nil
	}
	return &call{Request: r, bank: b, fault: fault}
}

func (s *Server) read(w http.ResponseWriter, r *http.Request, handle func(*call) answer) {
	c := s.admit(w, r)
	if c == nil {
		return
	}
	s.mu.Lock()
	a := handle(c)
	s.mu.Unlock()
	write(w, a, false)
}

// token gives the bearer token for client credentials, as an identity provider in front of Fineract would.
func (s *Server) token(w http.ResponseWriter, r *http.Request) {
	id, secret, basic := r.BasicAuth()
	if !basic {
		id, secret = r.PostFormValue("client_id"), r.PostFormValue("client_secret")
	}
	if r.PostFormValue("grant_type") != "client_credentials" || id != s.options.ClientID || secret != s.options.ClientSecret || s.options.Token == "" {
		write(w, answer{401, map[string]string{"error": "invalid_client"}}, false)
		return
	}
	write(w, answer{200, map[string]any{"access_token": s.options.Token, "token_type": "Bearer", "expires_in": 300}}, false)
}

func write(w http.ResponseWriter, a answer, cached bool) {
	if cached {
		w.Header().Set("x-served-from-cache", "true")
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(a.status)
	if text, plain := a.body.(string); plain {
		_, _ = w.Write([]byte(text)) // a caller that went away cannot be told
		return
	}
	_ = json.NewEncoder(w).Encode(a.body)
}

// decimal is an amount as Fineract writes it: a JSON number with six places.
func decimal(a money.Amount) json.Number {
	text := a.Decimal()
	if !strings.Contains(text, ".") {
		text += "."
	}
	places := len(text) - strings.Index(text, ".") - 1
	return json.Number(text + strings.Repeat("0", max(0, 6-places)))
}

// date is a day as Fineract writes it.
func date(t time.Time) []int { return []int{t.Year(), int(t.Month()), t.Day()} }
