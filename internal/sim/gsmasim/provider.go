// Package gsmasim is a mobile money provider for tests and demos: wallets behind the GSMA Mobile Money API 1.2, asynchronous
// requests with callbacks, request states and responses, and faults as scripted or drawn from a seed.
package gsmasim

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/payhub/payhub/connectors/gsma"
	"github.com/payhub/payhub/flows/contract/money"
)

// Fault is what goes wrong with one transaction.
type Fault string

// The faults.
const (
	None          Fault = ""               // 202, and a callback when it is done
	Sync          Fault = "sync"           // 201, done at once, no callback
	Broken        Fault = "broken"         // 500, and nothing was done
	AnswerLost    Fault = "answer-lost"    // it is done, and the connection is cut before the answer
	NoCallback    Fault = "no-callback"    // it is done, and the callback never comes
	CallbackTwice Fault = "callback-twice" // it is done, and the callback comes two times
	Declined      Fault = "declined"       // refused at once: requestDeclined
	FailsLater    Fault = "fails-later"    // 202, and then it fails
	Contradicts   Fault = "contradictory"  // 202, then it fails, and the callback says completed
	Pending       Fault = "pending"        // 202, and it stays pending until Settle
	Expired       Fault = "expired"        // 202, and it stays pending until Settle, and fails then
	Busy          Fault = "busy"           // 429 with Retry-After: 1
)

// Faults lists every fault.
func Faults() []Fault {
	return []Fault{None, Sync, Broken, AnswerLost, NoCallback, CallbackTwice, Declined, FailsLater, Contradicts, Pending, Expired, Busy}
}

// Provider is the simulator; it is an http.Handler. Close it.
type Provider struct {
	mux    *http.ServeMux
	client *http.Client
	now    func() time.Time

	mu       sync.Mutex
	wallets  map[string]*wallet // by msisdn
	requests map[string]*request
	order    []*request
	script   []Fault
	draw     func(n int) Fault
	drawn    int
	told     func(*http.Request) (Fault, time.Duration)
	calls    []string
	closed   chan struct{}
	pending  sync.WaitGroup // callbacks that are under way
}

type wallet struct {
	balance money.Amount
	status  string
}

// request is one POST /transactions that was taken.
type request struct {
	correlationID, serverID string
	callback                string
	fault                   Fault
	transaction             gsma.Transaction
	amount                  money.Amount
	state                   string
	err                     *gsma.Error
	finished                time.Time
}

// Option changes a provider.
type Option func(*Provider)

// Seeded draws the faults from a seed: the same seed and requests give the same faults. share is how often each fault occurs, in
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

// Told has somebody else say what goes wrong with a transaction, and after how long one that is pending is settled.
func Told(by func(*http.Request) (Fault, time.Duration)) Option {
	return func(p *Provider) { p.told = by }
}

// Through sends the callbacks through a transport.
func Through(transport http.RoundTripper) Option {
	return func(p *Provider) { p.client.Transport = transport }
}

// New makes a provider without wallets.
func New(options ...Option) *Provider {
	p := &Provider{
		mux: http.NewServeMux(), now: time.Now, wallets: map[string]*wallet{}, requests: map[string]*request{},
		closed: make(chan struct{}),
		client: &http.Client{Timeout: 5 * time.Second, Transport: http.DefaultTransport.(*http.Transport).Clone()},
	}
	for _, o := range options {
		o(p)
	}
	p.routes()
	return p
}

// Close waits for the callbacks that are under way, and ends their connections. It is called once.
func (p *Provider) Close() {
	close(p.closed)
	p.pending.Wait()
	p.client.CloseIdleConnections()
}

// Open makes a wallet.
func (p *Provider) Open(msisdn string, balance money.Amount) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.wallets[msisdn] = &wallet{balance: balance, status: gsma.Available}
}

// SetStatus makes a wallet available, unavailable or unregistered.
func (p *Provider) SetStatus(msisdn, status string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if w := p.wallets[msisdn]; w != nil {
		w.status = status
	}
}

// Balance is what is in a wallet; zero without a currency when there is none.
func (p *Provider) Balance(msisdn string) money.Amount {
	p.mu.Lock()
	defer p.mu.Unlock()
	if w := p.wallets[msisdn]; w != nil {
		return w.balance
	}
	return money.Amount{}
}

// Script sets what goes wrong with the next transactions, in order.
func (p *Provider) Script(faults ...Fault) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.script = append(p.script, faults...)
}

// Calls lists what came in, "METHOD resource" each, in order.
func (p *Provider) Calls() []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.calls)
}

// Settle ends every request that is still pending, and calls back.
func (p *Provider) Settle() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, r := range p.order {
		p.settle(r)
	}
}

// settle ends a request that is still pending. The caller holds the lock.
func (p *Provider) settle(r *request) {
	if r.state == gsma.Pending {
		p.finish(r, r.fault != Expired)
		p.callBack(r, 1)
	}
}

// settleAfter settles a request when its time has come.
func (p *Provider) settleAfter(r *request, delay time.Duration) {
	p.pending.Go(func() {
		select {
		case <-p.closed:
			return
		case <-time.After(delay):
		}
		p.mu.Lock()
		defer p.mu.Unlock()
		p.settle(r)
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

// finish carries a request out, or has it fail. The caller holds the lock.
func (p *Provider) finish(r *request, well bool) {
	to := p.wallets[payee(r.transaction)]
	switch {
	case !well:
		r.err = &gsma.Error{Category: "businessRule", Code: "requestDeclined"}
	case to == nil:
		r.err = &gsma.Error{Category: "identification", Code: "identifierError"}
	case to.status != gsma.Available:
		r.err = &gsma.Error{Category: "businessRule", Code: "accountInactive"}
	case to.balance.Currency != r.amount.Currency:
		r.err = &gsma.Error{Category: "businessRule", Code: "currencyNotSupported"}
	default:
		sum, err := to.balance.Add(r.amount)
		if err != nil {
			r.err = &gsma.Error{Category: "businessRule", Code: "maximumBalanceExceeded"}
			break
		}
		to.balance = sum
	}
	r.state, r.transaction.Status = gsma.Completed, gsma.Completed
	if r.err != nil {
		r.state, r.transaction.Status = gsma.Failed, gsma.Failed
	}
	r.finished = p.now()
	r.transaction.Reference = fmt.Sprintf("REF%06d", slices.Index(p.order, r)+1)
}

func payee(t gsma.Transaction) string {
	if len(t.CreditParty) == 0 {
		return ""
	}
	return t.CreditParty[0].Value
}
