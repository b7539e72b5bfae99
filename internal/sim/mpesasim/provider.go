package mpesasim

import (
	"math/rand/v2"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/payhub/payhub/internal/sim/darajasim"
)

// Fault is what goes wrong with one push.
type Fault string

// The faults.
const (
	None        Fault = ""              // the customer pays, and the callback says so
	Late        Fault = "late"          // the customer pays, and the callback comes at Settle
	Double      Fault = "double"        // the customer pays, and the callback comes two times
	Lost        Fault = "lost"          // the customer pays, and the callback never comes
	Contradicts Fault = "contradictory" // the customer cancels, and the callback says that it was paid
	Pending     Fault = "pending"       // the customer answers at Settle only, and pays
	Expired     Fault = "expired"       // the customer does not answer, which M-PESA says at Settle
	Wrong       Fault = "wrong-id"      // the customer pays, and the callback is about another push
	AnswerLost  Fault = "answer-lost"   // the customer pays, and the connection is cut before the push is answered
	Cancelled   Fault = "cancelled"     // the customer cancels
	Broken      Fault = "broken"        // 500, and nobody is asked
	Busy        Fault = "busy"          // 429 with Retry-After: 1, and nobody is asked
)

// Faults lists every fault.
func Faults() []Fault {
	return []Fault{None, Late, Double, Lost, Contradicts, Pending, Expired, Wrong, AnswerLost, Cancelled, Broken, Busy}
}

// Provider is the simulator; it is an http.Handler. Close it.
type Provider struct {
	daraja *darajasim.Simulator

	mu       sync.Locker      // the simulator's
	balances map[string]int64 // of customers by phone, in whole shillings
	takings  int64            // of the business
	pushes   []*push          // in their order
	script   []Fault
	draw     func(n int) Fault
	drawn    int
	told     func(*http.Request) (Fault, time.Duration)
	closed   chan struct{}
	pending  sync.WaitGroup // callbacks that are under way
}

// push is one that was taken.
type push struct {
	*darajasim.Transaction
	callback string
	fault    Fault
}

// Option changes a provider.
type Option func(*Provider)

// Seeded draws the faults from a seed: the same seed and pushes give the same faults. share is how often each fault occurs, in
// 1,000; the rest goes well.
func Seeded(seed uint64, share map[Fault]int) Option {
	return func(p *Provider) {
		p.draw = func(n int) Fault {
			at := rand.New(rand.NewPCG(seed, uint64(n))).IntN(1000)
			for _, f := range Faults() {
				if at -= share[f]; at < 0 {
					return f
				}
			}
			return None
		}
	}
}

// Told has somebody else say what goes wrong with a push, and after how long one that is pending is settled.
func Told(by func(*http.Request) (Fault, time.Duration)) Option {
	return func(p *Provider) { p.told = by }
}

// SingleToken makes each new access token invalidate the previous one, as Daraja does for the tokens of one app.
func SingleToken() Option { return func(p *Provider) { p.daraja.SingleToken = true } }

// Through sends the callbacks through a transport.
func Through(transport http.RoundTripper) Option {
	return func(p *Provider) { p.daraja.CallBackThrough(transport) }
}

// New makes a provider without customers.
func New(options ...Option) *Provider {
	p := &Provider{daraja: darajasim.New(0), balances: map[string]int64{}, closed: make(chan struct{})}
	p.mu, p.daraja.Customer = p.daraja.Locker(), p.prompt
	for _, o := range options {
		o(p)
	}
	return p
}

// Close ends the callbacks that are under way, and their connections. It is called once.
func (p *Provider) Close() {
	close(p.closed)
	p.pending.Wait()
	p.daraja.Close()
}

// Open makes a customer with so many shillings.
func (p *Provider) Open(phone string, shillings int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.balances[phone] = shillings
}

// Balance is what a customer has, in shillings.
func (p *Provider) Balance(phone string) int64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.balances[phone]
}

// Takings is what the business was paid, in shillings.
func (p *Provider) Takings() int64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.takings
}

// Pushes is how many pushes reached customers.
func (p *Provider) Pushes() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.pushes)
}

// Script sets what goes wrong with the next pushes, in order.
func (p *Provider) Script(faults ...Fault) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.script = append(p.script, faults...)
}

// Settle has the slow customers answer, and sends the callbacks that are late.
func (p *Provider) Settle() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, s := range slices.Clone(p.pushes) {
		p.settle(s)
		if s.fault == Late {
			s.fault = None
			p.callBack(s, 1)
		}
	}
}

// settle has a customer answer whose answer is still open. The caller holds the lock.
func (p *Provider) settle(s *push) {
	if s.Code == "" {
		p.answer(s)
		p.callBack(s, 1)
	}
}

// settleAfter settles a push when its time has come.
func (p *Provider) settleAfter(s *push, delay time.Duration) {
	p.pending.Go(func() {
		select {
		case <-p.closed:
			return
		case <-time.After(delay):
		}
		p.mu.Lock()
		defer p.mu.Unlock()
		p.settle(s)
	})
}

// next is the fault that is due, and when it is settled by itself; 0 is never. The caller holds the lock.
func (p *Provider) next(r *http.Request) (Fault, time.Duration) {
	if len(p.script) > 0 {
		f := p.script[0]
		p.script = p.script[1:]
		return f, 0
	}
	if p.told != nil {
		return p.told(r)
	}
	p.drawn++
	if p.draw == nil {
		return None, 0
	}
	return p.draw(p.drawn), 0
}

// answer has the customer pay, or not. The caller holds the lock.
func (p *Provider) answer(s *push) {
	switch has, known := p.balances[s.Phone]; {
	case s.fault == Cancelled || s.fault == Contradicts:
		s.Code = "1032"
	case !known || s.fault == Expired:
		s.Code = "1037"
	case has < s.Shillings:
		s.Code = "1"
	default:
		p.balances[s.Phone], p.takings, s.Code = has-s.Shillings, p.takings+s.Shillings, "0"
	}
}

func (p *Provider) nextID() string { return "ws_CO_" + strconv.Itoa(len(p.pushes)+1) }
