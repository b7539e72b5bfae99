package rails

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestMain(m *testing.M) { dev.Main(m) }

const (
	wallet      = "254708374149"
	incomingKey = "0123456789abcdef0123456789abcdef"
	asJSON      = "Content-Type: application/json"
	asGreenbank = "Platform-TenantId: " + dev.PayerBank

	done     = `{"state":"done","providerReference":"R-1"}`
	pending  = `{"state":"pending","providerReference":"R-1"}`
	rejected = `{"state":"rejected","code":"LIMIT_EXCEEDED","reason":"the wallet is full"}`
	none     = `{"state":"none"}`
	// lost closes the connection without a response.
	lost = "lost"
)

// order is the body of a PUT, with its reference.
type order struct {
	Reference, Kind, Deadline, CallbackURL string
	ShortReference, Name                   string
	Party                                  map[string]string
	Amount                                 struct{ Amount, Currency string }
}

// adapter is a fake adapter. It responds to each PUT and GET of an operation with the text that the test has set.
type adapter struct {
	mu              sync.Mutex
	url             string
	capabilities    string
	onSend, onQuery string
	orders          []order
	queries         int
	capabilityReads int
	// onPost responds to a quote or a one-time password, by a part of the request's body.
	onPost map[string]string
}

func (a *adapter) respond(onSend, onQuery string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.onSend, a.onQuery = onSend, onQuery
}

func (a *adapter) seen() (orders []order, queries int) {
	a.mu.Lock()
	defer a.mu.Unlock()
	return slices.Clone(a.orders), a.queries
}

func (a *adapter) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	a.mu.Lock()
	defer a.mu.Unlock()
	response := a.onQuery
	switch {
	case r.URL.Path == "/capabilities":
		a.capabilityReads++
		response = a.capabilities
	case r.Method == http.MethodPut:
		o := order{Reference: strings.TrimPrefix(r.URL.Path, "/operations/")}
		if err := json.NewDecoder(r.Body).Decode(&o); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		a.orders, response = append(a.orders, o), a.onSend
	case r.Method == http.MethodPost:
		body, _ := io.ReadAll(r.Body)
		for part, text := range a.onPost {
			if strings.Contains(string(body), part) {
				response = text
			}
		}
	default:
		a.queries++
	}
	if response == lost {
		panic(http.ErrAbortHandler)
	}
	fmt.Fprint(w, response)
}

// hub is payhub dev, in which greenbank has the rail acme.
type hub struct {
	*dev.Process
	t        *testing.T
	adapter  *adapter
	payments int
	// args are those of its start.
	args []string
}

// setup has further settings of the rail and of its tenant, each with a leading comma.
type setup struct {
	rail, tenant  string
	notIdempotent bool
	noIssuer      bool
	args          []string
	// can has further capabilities, each with a leading comma.
	can    string
	onPost map[string]string
}

func start(t *testing.T, s setup) *hub {
	a := &adapter{onSend: done, onQuery: none, onPost: s.onPost}
	a.capabilities = fmt.Sprintf(`{"operations":["payout","collect"],"idempotent":%t,"issuer":"acme"%s}`, !s.notIdempotent, s.can)
	if s.noIssuer {
		a.capabilities = `{"operations":[]}`
	}
	a.url = hubtest.NewServer(t, a).URL
	tenants := fmt.Sprintf("[{id: greenbank, rails: [{id: acme, kind: http, url: %q, incomingKeys: [%q]%s}]%s}, bluebank]",
		a.url, incomingKey, s.rail, s.tenant)
	h := startDev(t, append(s.args, "--hub.tenants", tenants)...)
	h.adapter = a
	return h
}

func startDev(t *testing.T, args ...string) *hub {
	data := hubtest.NewDataFolder(t)
	return &hub{t: t, args: args, Process: dev.StartCommand(t, data, append([]string{"dev", "--data", data}, args...)...)}
}

func (h *hub) nextID() string {
	h.payments++
	return fmt.Sprint("p", h.payments)
}

func payoutBody(rail, phone, amount string) string {
	return strings.Replace(dev.TransferBody(amount, "USD"), `"`+dev.Payee+`"`, fmt.Sprintf(`%q,"fspId":%q`, phone, rail), 1)
}

func (h *hub) payOut(amount string, header ...string) (transactionID string) {
	h.t.Helper()
	return h.Begin(h.nextID(), payoutBody("acme", wallet, amount), header...)
}

func (h *hub) accepted(a dev.Answer) (transactionID string) {
	h.t.Helper()
	var created struct{ TransactionID string }
	if a.JSON(h.t, &created); created.TransactionID == "" {
		h.t.Fatalf("the payment was not accepted: %d %s", a.Status, a.Body)
	}
	return created.TransactionID
}

func (h *hub) collect(rail, account, amount string) (transactionID string) {
	h.t.Helper()
	body := fmt.Sprintf(`{"payer":[{"key":"MSISDN","value":%q},{"key":"ACCOUNTID","value":%q}],"amount":{"amount":%q,"currency":"USD"}}`,
		wallet, account, amount)
	return h.accepted(h.Ask(http.MethodPost, "/channel/collection", body, asJSON, asGreenbank,
		"X-CorrelationID: "+h.nextID(), "X-Payment-Scheme: "+rail))
}

func incomingBody(receipt, payee, amount string) string {
	return fmt.Sprintf(`{"providerReference":%q,"payer":{"partyIdType":"MSISDN","partyIdentifier":"2547*****149"},%s,`+
		`"amount":{"amount":%q,"currency":"USD"}}`, receipt, payee, amount)
}

// report reports an incoming payment. payee is the member payee or account.
func (h *hub) report(receipt, payee, amount string) dev.Answer {
	h.t.Helper()
	return h.Ask(http.MethodPost, "/rails/incoming/greenbank/acme", incomingBody(receipt, payee, amount), asJSON,
		"Authorization: Bearer "+incomingKey)
}

// awaitOrder waits until the payment's operation is at the adapter, and the hub is idle.
func (h *hub) awaitOrder() order {
	h.t.Helper()
	var orders []order
	testkit.Eventually(h.t, "the adapter gets the operation", func() bool {
		orders, _ = h.adapter.seen()
		return len(orders) > 0
	})
	return orders[0]
}

// callBack calls an address of the hub with a body that claims a success.
func (h *hub) callBack(address string) int {
	h.t.Helper()
	path, isHubs := strings.CutPrefix(address, "http://"+h.Addresses.HTTP)
	if !isHubs {
		h.t.Fatalf("the callback address %q is not the hub's", address)
	}
	return h.Ask(http.MethodPost, path, done, asJSON).Status
}

func (h *hub) await(id, state string) dev.Transfer {
	h.t.Helper()
	transfer, _ := h.Await(id, func(t dev.Transfer) bool { return t.TransferState == state })
	return transfer
}

// expectBooks waits until the accounts of greenbank that have money or holds are as given, such as "green-1 990.00 (held 10.00)".
func (h *hub) expectBooks(want string) {
	h.t.Helper()
	testkit.Succeeds(h.t, "the books", func() error {
		var books struct{ Accounts []dev.Account }
		h.Ask(http.MethodGet, "/sim/ledgers/greenbank/accounts", "").JSON(h.t, &books)
		var accounts []string
		for _, a := range books.Accounts {
			if a.Internal || a.Balance == "0.00" {
				continue
			}
			accounts = append(accounts, strings.TrimSuffix(fmt.Sprintf("%s %s (held %s)", a.Account, a.Balance, a.Held), " (held 0.00)"))
		}
		slices.Sort(accounts)
		if got := strings.Join(accounts, ", "); got != want {
			return fmt.Errorf("they are %s, want %s", got, want)
		}
		return nil
	})
	h.CheckBooks()
}

func (h *hub) expectSends(want int) {
	h.t.Helper()
	if orders, _ := h.adapter.seen(); len(orders) != want {
		h.t.Errorf("the adapter got %d PUTs, want %d: %+v", len(orders), want, orders)
	}
}

// listen returns the header of a caller that wants callbacks, and a function that lists the states in those so far.
func listen(t *testing.T) (header string, states func() string) {
	var mu sync.Mutex
	var told []string
	server := hubtest.NewServer(t, http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		var transfer dev.Transfer
		if err := json.NewDecoder(r.Body).Decode(&transfer); err != nil {
			t.Error(err)
		}
		mu.Lock()
		defer mu.Unlock()
		told = append(told, transfer.TransferState)
	}))
	return "X-CallbackURL: " + server.URL, func() string {
		mu.Lock()
		defer mu.Unlock()
		return fmt.Sprint(told)
	}
}
