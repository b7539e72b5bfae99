// Package simhub simulates a Mojaloop scheme: the switch, its oracle of parties, its books, and DFSPs of its own that pay and are paid.
// It does what a hub does (routes, keeps each transfer's state, checks expiry, fulfilment, duplicates and signatures) and, when told
// so, what a scheme must not do: see Fault. Everything it decides comes from the messages, the injected clock and the seed, so that
// the same messages at the same times with the same seed give the same trace.
//
// It is for demos, staging and tests; nothing it knows outlives it.
package simhub

import (
	"context"
	"crypto"
	"crypto/rand"
	"crypto/rsa"
	"fmt"
	"net/http"
	"sync"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/adapters/mojaloop/jws"
	"github.com/payhub/payhub/internal/platform/libcrypto"
)

// Options are how a scheme is set up. The zero value is a scheme with signatures and the wall clock.
type Options struct {
	// ID is the hub's own FSP id in messages that it writes itself; default "switch".
	ID string
	// Seed makes the faults of a share repeatable, and the ids that simulated DFSPs make.
	Seed uint64
	// Now is the clock; default time.Now.
	Now func() time.Time
	// Client sends to participants outside; default one with a timeout of 10 s.
	Client *http.Client
	// Unsigned leaves signatures out: nothing is signed and nothing is checked.
	Unsigned bool
	// Key signs the hub's own messages, and those of simulated DFSPs that have no key of their own; default a new RSA key.
	Key crypto.Signer
	// Grace is how long after a transfer's expiration the hub still waits; default 0.
	Grace time.Duration
	// ISO20022 makes the scheme use that format instead of FSPIOP with participants outside.
	ISO20022 bool
	// CoreOnly responds with 404 to /services and /transactions, which none of Mojaloop's core services has. As in those, a
	// lookup whose destination is no participant deletes its party from the oracle.
	CoreOnly bool
	// SignedRemovals rejects an unsigned DELETE with 3105, as Mojaloop's lookup service does when it verifies signatures.
	SignedRemovals bool
	// NoOnUs rejects a transfer within one DFSP with 3100, as Mojaloop's ledger does by default.
	NoOnUs bool
}

// Hub is a simulated scheme. It is safe for concurrent use.
type Hub struct {
	options Options
	book    *directory
	faults  *Plan
	trace   *Trace
	wake    chan struct{}
	iso     isoState

	mu        sync.Mutex
	queue     queue
	outbox    []outgoing
	held      map[string]func(time.Time) // by destination: a message that waits to be overtaken
	transfers map[string]*Transfer
	order     []string // of transfers, as they came
	bulks     map[string]*bulk
	exchanges map[string]*exchange
	threads   map[string][2]string
	positions positions
	peers     map[string]*Peer
}

// outgoing is a message for a participant outside.
type outgoing struct {
	to      Participant
	message Message
	then    func(now time.Time) // runs under the lock if the participant accepts the message; may be nil
}

// New sets up a scheme without participants. The error says why no key could be made.
func New(options Options) (*Hub, error) {
	if options.ID == "" {
		options.ID = "switch"
	}
	if options.Now == nil {
		options.Now = time.Now
	}
	if options.Client == nil {
		transport := http.DefaultTransport.(*http.Transport).Clone()
		transport.MaxIdleConns, transport.MaxIdleConnsPerHost = mostAtOnce, mostAtOnce // by default all but two are made anew for each message
		options.Client = &http.Client{Timeout: 10 * time.Second, Transport: transport}
	}
	if options.Key == nil && !options.Unsigned {
		key, err := rsa.GenerateKey(rand.Reader, 2048)
		if err != nil {
			return nil, fmt.Errorf("simulated scheme: %w", err)
		}
		options.Key = libcrypto.Signer(key)
	}
	h := &Hub{
		options: options, book: newDirectory(), faults: newPlan(options.Seed), trace: &Trace{}, wake: make(chan struct{}, 1),
		held: map[string]func(time.Time){}, transfers: map[string]*Transfer{}, bulks: map[string]*bulk{}, exchanges: map[string]*exchange{}, threads: map[string][2]string{},
		positions: positions{}, peers: map[string]*Peer{},
	}
	self := Participant{FSPID: options.ID}
	if options.Key != nil {
		self.keys = []crypto.PublicKey{options.Key.Public()}
	}
	h.book.put(self)
	return h, nil
}

// Register adds or changes a participant that is reached by HTTP. The error says what is wrong with it.
func (h *Hub) Register(p Participant) error {
	if err := p.check(); err != nil {
		return err
	}
	h.book.put(p)
	return nil
}

// RegisterParty tells the oracle which FSP holds a party.
func (h *Hub) RegisterParty(idType, id, subID, fspID string) {
	h.book.bind(partyKey(idType, id, subID), fspID)
}

// PartyHolder is the FSP that a party is registered for; false when there is none.
func (h *Hub) PartyHolder(idType, id, subID string) (fspID string, known bool) {
	return h.book.holder(partyKey(idType, id, subID))
}

// Faults is the plan of what goes wrong.
func (h *Hub) Faults() *Plan { return h.faults }

// Trace is what happened, in order.
func (h *Hub) Trace() *Trace { return h.trace }

// Keys are the public keys of all participants, the hub's own included: what a scheme hands out to each of them.
func (h *Hub) Keys() jws.Keys { return h.book }

// Receive takes a message of a participant. The error is the synchronous answer to it; nil is 202, or 200 to a callback.
func (h *Hub) Receive(m Message) *fspiop.Error {
	in, problem := acceptWire(h, m)
	h.mu.Lock()
	defer h.mu.Unlock()
	defer h.wakeUp()
	return h.handle(h.options.Now(), in, problem)
}

// handle routes a message that was found good, and notes it. The lock is held.
func (h *Hub) handle(now time.Time, in incoming, problem *fspiop.Error) *fspiop.Error {
	h.trace.Add(now, eventOf("received", in.Message, nil))
	if problem == nil {
		problem = h.route(now, in)
	}
	if problem != nil {
		h.trace.Add(now, eventOf("refused", in.Message, problem))
	}
	return problem
}

// accept checks what every message has: a path of the API, its headers, a sender that is known, and its signature.
func (h *Hub) accept(m Message) (incoming, *fspiop.Error) {
	in, problem := h.parse(m)
	if problem != nil || !h.options.verifies(m.Method) || len(h.book.Keys(in.from())) == 0 {
		return in, problem
	}
	if err := jws.Verify(h.book, m.Method, m.Path, m.Header, m.Body); err != nil {
		return in, jws.AsProblem(err)
	}
	return in, nil
}

func (o Options) verifies(method string) bool {
	return !o.Unsigned && (jws.MustSign(method) || o.SignedRemovals && method == http.MethodDelete)
}

// parse is accept without the signature.
func (h *Hub) parse(m Message) (incoming, *fspiop.Error) {
	in := incoming{Message: m}
	var problem *fspiop.Error
	if in.path, problem = fspiop.SplitPath(m.Path); problem != nil {
		return in, problem
	}
	if !allowed(m.Method, in.path.Resource) {
		return in, fspiop.MethodNotAllowed(m.Method, in.path.Resource)
	}
	if in.headers, problem = fspiop.CheckHeaders(m.Method, in.path.Resource, m.Header, fspiop.Versions()); problem != nil {
		return in, problem
	}
	if !shaped(m.Method, in.path) {
		return in, fspiop.NewError(fspiop.CodeUnknownURI, "the path "+m.Path+" is not part of this API")
	}
	if m.Method == http.MethodPost && len(in.path.Rest) == 0 && newIDOf(in.path.Resource, m.Body) == "" {
		return in, idMissing(in)
	}
	if _, known := h.book.participant(in.headers.Source); !known {
		return in, fspiop.NewError(fspiop.CodePayerFSPNotFound, "the header fspiop-source names no participant of this scheme")
	}
	return in, nil
}

// idMissing says what is wrong with a body that starts something and gives it no id: what its own reader says of it, else just that.
func idMissing(in incoming) *fspiop.Error {
	_, problem := decoded(in)
	if problem == nil {
		problem = fspiop.NewError(fspiop.CodeMissingElement, "the body has no id")
	}
	return problem
}

// decoded reads the body of a POST with its resource's reader.
func decoded(in incoming) (body any, problem *fspiop.Error) {
	v := in.headers.Version
	switch in.path.Resource {
	case fspiop.Quotes:
		body, problem = fspiop.DecodeQuotesPost(v, in.Body)
	case fspiop.Transfers:
		body, problem = fspiop.DecodeTransfersPost(v, in.Body)
	case fspiop.TransactionRequests:
		body, problem = fspiop.DecodeTransactionRequestsPost(v, in.Body)
	case fspiop.Participants:
		body, problem = fspiop.DecodeParticipantsPost(v, in.Body)
	case fspiop.BulkQuotes:
		body, problem = fspiop.DecodeBulkQuotesPost(v, in.Body)
	case fspiop.BulkTransfers:
		body, problem = fspiop.DecodeBulkTransfersPost(v, in.Body)
	case fspiop.FXQuotes:
		body, problem = fspiop.DecodeFXQuotesPost(v, in.Body)
	case fspiop.FXTransfers:
		body, problem = fspiop.DecodeFXTransfersPost(v, in.Body)
	}
	return body, problem
}

// Step does everything that is due by now: messages are delivered, one after the other, and time runs out for what has expired. It
// returns when the next thing is due, and false when nothing is.
func (h *Hub) Step(ctx context.Context) (next time.Time, more bool) {
	for {
		batch := h.take()
		if len(batch) == 0 {
			h.mu.Lock()
			defer h.mu.Unlock()
			return h.queue.next()
		}
		for _, out := range batch {
			h.deliver(ctx, out)
		}
	}
}

// take does what is due inside until something has to be sent outside, and returns that: it does not wait for the signatures of all
// that is due behind it.
func (h *Hub) take() []outgoing {
	h.mu.Lock()
	defer h.mu.Unlock()
	now := h.options.Now()
	for len(h.outbox) == 0 {
		do, due := h.queue.pop(now)
		if !due {
			break
		}
		do(now)
	}
	batch := h.outbox
	h.outbox = nil
	return batch
}

// mostAtOnce bounds the requests to participants that are under way.
const mostAtOnce = 256

// Run delivers until the context ends, then waits for what is under way.
func (h *Hub) Run(ctx context.Context) {
	var running sync.WaitGroup
	defer h.options.Client.CloseIdleConnections()
	defer running.Wait()
	room := make(chan struct{}, mostAtOnce)
	for ctx.Err() == nil {
		for _, out := range h.take() {
			room <- struct{}{}
			running.Go(func() {
				defer func() { <-room }()
				h.deliver(ctx, out)
			})
		}
		h.mu.Lock()
		next, more := h.queue.next()
		waiting := len(h.outbox) > 0
		h.mu.Unlock()
		if waiting {
			continue
		}
		pause := time.Minute
		if more {
			pause = max(next.Sub(h.options.Now()), 0)
		}
		timer := time.NewTimer(pause)
		select {
		case <-ctx.Done():
		case <-h.wake:
		case <-timer.C:
		}
		timer.Stop()
	}
}

// wakeUp tells Run that there is something new.
func (h *Hub) wakeUp() {
	select {
	case h.wake <- struct{}{}:
	default:
	}
}

// at puts something off until then. The lock is held.
func (h *Hub) at(then time.Time, do func(now time.Time)) { h.queue.push(then, do) }
