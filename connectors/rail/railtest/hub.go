package railtest

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"strings"
	"sync"

	"github.com/payhub/payhub/connectors/rail"
	railhttp "github.com/payhub/payhub/connectors/rail/http"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

// Hub stands in for payhub: it takes the provider's callbacks and the rail's incoming payments. Serve it, and set its Address.
// The checks that share a Hub must not run in parallel.
type Hub struct {
	// Address is the URL at which the provider reaches the Hub.
	Address string
	// Carry plays an operator. It takes the file of a submission to the provider, and returns the provider's results and statements.
	Carry func(ctx context.Context, submission rail.File) (responses []rail.File, err error)

	mu       sync.Mutex
	inboxes  map[string]*inbox
	listener http.Handler
	// down makes it fail to store incoming payments. reported has all that were offered to it.
	down     bool
	reported []rail.Incoming
	// pushes are in the order of their arrival. invalidPush is why the latest one was rejected.
	pushes      []rail.Push
	invalidPush error
	// changed is nil unless a check waits for news.
	changed chan struct{}
}

// inbox has the callbacks of one operation.
type inbox struct {
	callbacks []callback
	// read is how many of them the rail has seen, or never will. notice is the most that they have proved.
	read   int
	notice rail.Result
}

type callback struct {
	request *http.Request
	body    []byte
}

const (
	callbackPath = "/rails/callbacks/"
	eventsPath   = "/rails/events"
	// IncomingPath is where a Hub takes the reports of an HTTP adapter, for any tenant and rail below it.
	IncomingPath = "/rails/incoming/"
	// ResultsPath is where it takes the results that an HTTP adapter pushes.
	ResultsPath = "/rails/results/"
	// validationsPath is where it accepts every payment that an HTTP adapter validates.
	validationsPath = "/rails/validations/"
)

// ServeHTTP implements http.Handler.
func (h *Hub) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	h.mu.Lock()
	listener := h.listener
	h.mu.Unlock()
	if strings.HasPrefix(r.URL.Path, eventsPath) && listener != nil {
		http.StripPrefix(eventsPath, listener).ServeHTTP(w, r)
		return
	}
	body, _ := io.ReadAll(io.LimitReader(r.Body, 1<<20)) // the rail has to cope with a part of it
	if strings.HasPrefix(r.URL.Path, IncomingPath) {
		h.takeReport(w, r, body)
		return
	}
	if strings.HasPrefix(r.URL.Path, ResultsPath) {
		h.takePush(w, r, body)
		return
	}
	if strings.HasPrefix(r.URL.Path, validationsPath) {
		takeValidation(w, r, body)
		return
	}
	token, _, _ := strings.Cut(strings.TrimPrefix(r.URL.Path, callbackPath), "/")
	h.mu.Lock()
	defer h.mu.Unlock()
	if in := h.inboxes[token]; in != nil {
		in.callbacks = append(in.callbacks, callback{r.Clone(context.WithoutCancel(r.Context())), body})
		h.announce()
		return
	}
	w.WriteHeader(http.StatusNotFound)
}

func (h *Hub) takeReport(w http.ResponseWriter, r *http.Request, body []byte) {
	var report struct {
		ProviderReference, Account string
		Payer                      contract.Party
		Amount                     contract.Amount
	}
	_ = json.Unmarshal(body, &report) // the check names what is missing
	amount, _ := money.Parse(report.Amount.Value, report.Amount.Currency)
	if !strings.HasPrefix(r.Header.Get("Authorization"), "Bearer ") {
		w.WriteHeader(http.StatusUnauthorized)
		return
	}
	in := rail.Incoming{ProviderReference: report.ProviderReference, Payer: report.Payer, Account: report.Account, Amount: amount}
	if (standIn{h}).Receive(r.Context(), in) != nil {
		w.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	_, _ = io.WriteString(w, `{"transactionId":"00000000-0000-0000-0000-000000000000"}`) // the caller is gone if this fails
}

func takeValidation(w http.ResponseWriter, r *http.Request, body []byte) {
	if !strings.HasPrefix(r.Header.Get("Authorization"), "Bearer ") {
		w.WriteHeader(http.StatusUnauthorized)
		return
	}
	if _, err := railhttp.ReadValidation(body); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	_, _ = io.WriteString(w, `{"valid":true,"name":"Test Customer"}`) // the caller is gone if this fails
}

// newInbox returns the callback address of a new operation.
func (h *Hub) newInbox() string {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.inboxes == nil {
		h.inboxes = map[string]*inbox{}
	}
	token := hex.EncodeToString([]byte(rand.Text()))
	h.inboxes[token] = &inbox{}
	return h.Address + callbackPath + token
}

// edit calls do with the inbox of an operation, under the lock.
func (h *Hub) edit(op rail.Operation, do func(*inbox)) {
	h.mu.Lock()
	defer h.mu.Unlock()
	do(h.inboxes[strings.TrimPrefix(op.CallbackURL, h.Address+callbackPath)])
}

// connect gives a rail.Listener its hub, once.
func (h *Hub) connect(r rail.Rail) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if listener, listens := r.(rail.Listener); listens && h.listener == nil {
		h.listener = listener.Listen(standIn{h})
	}
}

// EventsURL is the address of the handler of a rail.Listener.
func (h *Hub) EventsURL() string { return h.Address + eventsPath }

// reset sets whether incoming payments fail, and returns those that were reported since the last call.
func (h *Hub) reset(down bool) (reported []rail.Incoming) {
	h.mu.Lock()
	defer h.mu.Unlock()
	reported, h.reported, h.down = h.reported, nil, down
	return reported
}

// standIn is the rail.Hub of a Hub.
type standIn struct{ *Hub }

func (s standIn) URL() string                               { return s.EventsURL() }
func (standIn) Accepts(context.Context, rail.Incoming) bool { return true }
func (standIn) SetBalance(money.Amount)                     {}
func (standIn) Halt(context.Context, string)                {}

func (s standIn) Receive(_ context.Context, in rail.Incoming) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.reported = append(s.reported, in)
	if s.down {
		return errors.New("the hub is down")
	}
	return nil
}
